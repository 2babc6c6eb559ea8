import { ErrorCode, ZooKeeperError } from '@meerkat/client';
import { errorText, parentOf } from '@meerkat/protocol';
import { CliError, reasonOf, type ShellCommand, UsageError } from '@meerkat/shell';
import { commandLine } from '../../../../base/command-line.ts';
import { shellLine } from './shell-line.ts';

/** Says in plain words why a command has failed, and what to do. */
export function plainError(error: unknown, command?: ShellCommand): string {
  if (error instanceof UsageError)
    return `${error.problem}. Usage: ${command?.name} ${command?.syntax}`;
  const cause = error instanceof CliError ? (error.cause ?? error) : error;
  if (!(cause instanceof ZooKeeperError)) return errorText(cause);
  if (cause.mayHaveHappened) {
    return 'The server has not answered. A write may have happened: check before you repeat it.';
  }
  if (cause.code === ErrorCode.connectionLoss) {
    const reason = cause.cause instanceof Error ? ` (${reasonOf(cause.cause)})` : '';
    return `No server answers${reason}. Check the address, that the ensemble has a leader, and that your user is not removed or expired: see \`${commandLine(['user', 'list'])}\`.`;
  }
  const explain = explanations[cause.code];
  return explain === undefined || cause.path === null
    ? cause.message
    : explain(cause.path, command?.name);
}

const explanations: Readonly<Record<number, (path: string, command?: string) => string>> = {
  [ErrorCode.noNode]: (path, command) =>
    command === 'create'
      ? `The parent ${parentOf(path)} does not exist. Create it too with: create -p`
      : `${path} does not exist. See its siblings with: ${shellLine('ls', parentOf(path))}`,
  [ErrorCode.nodeExists]: (path) => `${path} exists already. Change it with set or edit.`,
  [ErrorCode.notEmpty]: (path) =>
    `${path} has children. Delete them too with: ${shellLine('deleteall', path)}`,
  [ErrorCode.badVersion]: (path) =>
    `${path} has another version. See it with: ${shellLine('get -s', path)}`,
  [ErrorCode.noAuth]: (path, command) =>
    command === 'reconfig'
      ? 'A reconfiguration needs a superuser. Sign in as one, or get one with: meerkat adopt'
      : `The ACL of ${command === 'create' || command === 'delete' ? parentOf(path) : path} does not allow this. Sign in with: addauth digest user:password`,
  [ErrorCode.noChildrenForEphemerals]: (path) =>
    `${parentOf(path)} is ephemeral, so it cannot have children.`,
  [ErrorCode.invalidAcl]: (path) =>
    `The ACL for ${path} is not valid. Write it like world:anyone:r, or auth::cdrwa after addauth. Put data with spaces in quotes.`,
  [ErrorCode.quotaExceeded]: (path) =>
    `${path} would exceed a quota. If \`${commandLine(['status'])}\` does not name the memory quota, it is a znode quota: see listquota.`,
  [ErrorCode.notReadOnly]: () =>
    'This server has no leader and only serves reads. Try again later.',
};
