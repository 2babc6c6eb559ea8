import { type CreateMode, NodeExistsError } from '@meerkat/client/browser';
import { ErrorCode } from '@meerkat/protocol';
import { parseAcl } from '../base/acl-text.ts';
import { CliError, isCodedError, keeperMessage } from '../base/cli-error.ts';
import { type CommandContext, parseWhole, type ShellCommand } from '../base/command.ts';
import type { ParsedCommandLine } from '../base/command-line.ts';
import { checkPath, checkSequentialPath } from '../base/znode-path.ts';

/** The longest TTL that a server can store: 40 bits (`EphemeralType.java`). */
const ttlMsMax = 1099511627775;

export const createCommand: ShellCommand = {
  name: 'create',
  syntax: '[-s] [-e] [-c] [-t ttl] path [data] [acl]',
  options: {
    options: [
      { name: 'e', description: 'ephemeral' },
      { name: 's', description: 'sequential' },
      { name: 'c', description: 'container' },
      { name: 't', takesValue: true, description: 'ttl' },
      // zkCli lacks this option, so the syntax in its usage text does too.
      { name: 'p', description: 'create missing parents, with the same ACL' },
    ],
  },
  argsMin: 1,
  async run(parsed, context) {
    const { path, isNew } = await createZnode(parsed, context);
    if (isNew) context.err(`Created ${path}`);
  },
};

/** Like `mkdir -p`, `create -p` with nothing but a path accepts a znode that exists. */
export async function createZnode(
  parsed: ParsedCommandLine,
  context: CommandContext,
): Promise<{ path: string; isNew: boolean }> {
  const ttlMs = ttlOf(parsed);
  const mode = modeOf(parsed);
  const [, path = '', data = null, aclText] = parsed.args;
  if (parsed.options.has('s')) checkSequentialPath(path);
  else checkPath(path);
  const acl = aclText === undefined ? undefined : parseAcl(aclText, context.err);
  const hasParents = parsed.options.has('p');
  const options = {
    mode,
    ...(acl === undefined ? {} : { acl }),
    ...(ttlMs === undefined ? {} : { ttlMs }),
    ...(hasParents ? { parents: 'persistent' as const } : {}),
  };
  try {
    const created = await context.client.create(path, data, options);
    if (parsed.options.has('e')) context.markEphemeralOwner();
    return { path: created, isNew: true };
  } catch (error) {
    const mayExist = hasParents && data === null && mode === 'persistent';
    if (mayExist && error instanceof NodeExistsError) return { path, isNew: false };
    explain(error, context);
    throw error;
  }
}

function ttlOf({ options }: ParsedCommandLine): number | undefined {
  const text = options.get('t');
  if (options.has('c') && (options.has('e') || options.has('s'))) {
    throw new CliError(
      '-c cannot be combined with -s or -e. Containers cannot be ephemeral or sequential.',
    );
  }
  if (text === undefined) return undefined;
  const ttlMs = parseWhole(text);
  if (ttlMs === undefined) throw new CliError('-t argument must be a long value');
  if (options.has('e')) throw new CliError('TTLs cannot be used with Ephemeral znodes');
  if (options.has('c')) throw new CliError('TTLs cannot be used with Container znodes');
  if (ttlMs <= 0 || ttlMs > ttlMsMax) {
    throw new CliError(`ttl must be positive and cannot be larger than: ${ttlMsMax}`);
  }
  return ttlMs;
}

function modeOf({ options }: ParsedCommandLine): CreateMode {
  const isSequential = options.has('s');
  if (options.has('e')) return isSequential ? 'ephemeralSequential' : 'ephemeral';
  if (options.has('c')) return 'container';
  if (options.has('t')) {
    return isSequential ? 'persistentSequentialWithTtl' : 'persistentWithTtl';
  }
  return isSequential ? 'persistentSequential' : 'persistent';
}

function explain(error: unknown, { err }: CommandContext): void {
  if (!isCodedError(error)) return;
  if (error.code === ErrorCode.ephemeralOnLocalSession) {
    err('Unable to create ephemeral node on a local session');
  } else if (error.code === ErrorCode.invalidAcl) {
    err(keeperMessage(error.code, error.path));
  }
}
