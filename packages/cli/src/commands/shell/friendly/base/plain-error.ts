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

/** Says what to do about NOAUTH, which does not tell whether an ACL or a rule is the cause. */
export function accessAdvice(): string {
  return `A superuser sees which with getAcl and \`${commandLine(['rules'])}\`. To be another user, start the shell with its --client-configuration, or give its password to addauth.`;
}

/** Among the users of `meerkat init`, the ACL of a private znode protects it from deletion too. */
function aclOwner(path: string, command?: string): string {
  if (command === 'delete') return `${path} or of its parent`;
  return command === 'create' ? parentOf(path) : path;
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
      : `The ACL of ${aclOwner(path, command)}, or a rule, does not allow this. ${accessAdvice()}`,
  [ErrorCode.noChildrenForEphemerals]: (path) =>
    `${parentOf(path)} is ephemeral, so it cannot have children.`,
  [ErrorCode.invalidAcl]: (path) =>
    `The ACL for ${path} is not valid. Write it like world:anyone:r, or auth::cdrwa after addauth. Put data with spaces in quotes.`,
  [ErrorCode.quotaExceeded]: (path) =>
    `${path} would exceed a quota. If \`${commandLine(['status'])}\` does not name the memory quota, it is a znode quota: see listquota.`,
  [ErrorCode.notReadOnly]: () =>
    'This server has no leader and only serves reads. Try again later.',
};
