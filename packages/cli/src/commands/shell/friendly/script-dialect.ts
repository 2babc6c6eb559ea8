import type { ZnodeStat } from '@meerkat/api';
import { encodeData } from '@meerkat/api/transfer';
import { formatPerms, NoNodeError, type Stat, ZooKeeperError } from '@meerkat/client';
import { errorName } from '@meerkat/protocol';
import {
  checkPath,
  createZnode,
  type Dialect,
  getCommand,
  hex,
  type ParsedCommandLine,
  setZnode,
} from '@meerkat/shell';
import { plainStyle } from '../../../base/terminal/style.ts';
import type { Cluster } from './base/cluster.ts';
import type { FriendlyCommand, FriendlyContext } from './base/friendly-command.ts';
import { plainError } from './base/plain-error.ts';
import { friendlyCommands } from './command-table.ts';
import { entriesOf, listZnodes, longLsCommand } from './commands/ls.ts';
import { friendlyDialect } from './friendly-dialect.ts';

/** The outputs for scripts: values as they are, or one line of JSON for each command. */
export type ScriptForm = 'bare' | 'json';

/** The friendly commands, with the output of `--bare` or `--json`. */
export function scriptDialect(
  form: ScriptForm,
  cluster: Cluster,
  write: (output: string | Uint8Array) => void,
): Dialect {
  const surroundings = { cluster, terminal: undefined, display: { style: plainStyle }, write };
  const commands = friendlyCommands.map((command) => {
    const run = form === 'json' ? jsonRun(command, write) : bareRuns(write)[command.name];
    return run === undefined ? command : { ...command, run };
  });
  const dialect = friendlyDialect(surroundings, commands);
  if (form === 'bare') return { ...dialect, output: (text) => text };
  return {
    ...dialect,
    error(error, command) {
      const { cause } = error;
      const code = cause instanceof ZooKeeperError ? errorName(cause.code) : null;
      return JSON.stringify({ error: plainError(error, command), code });
    },
  };
}

type Run<Result> = (parsed: ParsedCommandLine, context: FriendlyContext) => Promise<Result>;

function bareRuns(write: (output: string | Uint8Array) => void): Record<string, Run<void>> {
  return {
    async get(parsed, context) {
      if (parsed.options.size > 0) return getCommand.run(parsed, context);
      write((await context.client.getData(pathOf(parsed))).data ?? '');
    },
    async ls(parsed, context) {
      if (parsed.options.size > 0) return longLsCommand.run(parsed, context);
      for (const name of (await listZnodes(parsed, context)).names) context.out(name);
    },
    create: async (parsed, context) => context.out((await createZnode(parsed, context)).path),
  };
}

function jsonRun(command: FriendlyCommand, write: (text: string) => void): Run<void> {
  const resultOf = jsonResults[command.name] ?? linesOf(command);
  return async (parsed, context) => write(`${JSON.stringify(await resultOf(parsed, context))}\n`);
}

/** The results of commands, with the field names of the HTTP API. */
const jsonResults: Readonly<Record<string, Run<object>>> = {
  async get(parsed, { client }) {
    const { data, stat } = await client.getData(pathOf(parsed));
    return { ...encodeData(data), stat: statJson(stat) };
  },
  async stat(parsed, { client }) {
    const path = pathOf(parsed);
    const stat = await client.exists(path);
    if (stat === null) throw new NoNodeError({ path });
    return { stat: statJson(stat) };
  },
  async ls(parsed, context) {
    const listing = await listZnodes(parsed, context);
    const stat = statJson(listing.stat);
    if (!parsed.options.has('l')) return { children: listing.names, stat };
    const entries = await entriesOf(listing, context);
    const children = entries.map((each) => ({ ...each, stat: each.stat && statJson(each.stat) }));
    return { children, stat };
  },
  async getAcl(parsed, { client }) {
    const { acl, stat } = await client.getAcl(pathOf(parsed));
    const entries = acl.map(({ perms, ...id }) => ({ ...id, permissions: formatPerms(perms) }));
    return { acl: entries, stat: statJson(stat) };
  },
  create: async (parsed, context) => ({ path: (await createZnode(parsed, context)).path }),
  set: async (parsed, context) => ({ stat: statJson(await setZnode(parsed, context)) }),
};

/** The result of any other command is the text that it prints. */
function linesOf(command: FriendlyCommand): Run<object> {
  return async (parsed, context) => {
    let text = '';
    const write = (part: string): void => {
      text += part;
    };
    const out = (line: string): void => write(`${line}\n`);
    const show = (lines: readonly string[]): void => lines.forEach(out);
    await command.run(parsed, { ...context, write, out, show });
    return { lines: text === '' ? [] : text.replace(/\n$/, '').split('\n') };
  };
}

function pathOf({ args: [, path = ''] }: ParsedCommandLine): string {
  checkPath(path);
  return path;
}

function statJson(stat: Stat): ZnodeStat {
  const { version, cversion, aversion, dataLength, numChildren } = stat;
  return {
    czxid: hex(stat.czxid),
    mzxid: hex(stat.mzxid),
    pzxid: hex(stat.pzxid),
    ctime: stat.ctimeMs,
    mtime: stat.mtimeMs,
    version,
    cversion,
    aversion,
    ephemeralOwner: stat.ephemeralOwner === 0n ? null : hex(stat.ephemeralOwner),
    dataLength,
    numChildren,
  };
}
