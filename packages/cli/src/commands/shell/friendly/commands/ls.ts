import type { Stat } from '@meerkat/client';
import { asUnread } from '@meerkat/client/walk';
import { childPath } from '@meerkat/protocol';
import {
  checkPath,
  formatStat,
  hex,
  listChildren,
  lsCommand,
  type ParsedCommandLine,
  shellLimits,
  visitSubtree,
} from '@meerkat/shell';
import { type Column, tableLines } from '../../../../base/terminal/table.ts';
import { utcText } from '../../../../base/time-text.ts';
import type { FriendlyCommand, FriendlyContext } from '../base/friendly-command.ts';

export const longLsCommand: FriendlyCommand = {
  ...lsCommand,
  syntax: '[-l] [-s] [-w] [-R] [path]',
  options: {
    options: [...lsCommand.options.options, { name: 'l', description: 'a table with stats' }],
  },
  async run(parsed, context) {
    const { args, options } = parsed;
    const [name = '', path = context.workingPath.current] = args;
    if (!options.has('l')) return lsCommand.run({ args: [name, path], options }, context);
    const listing = await listZnodes(parsed, context);
    context.show(tableLines(columns, await entriesOf(listing, context), context.display));
    if (options.has('s')) context.write(formatStat(listing.stat));
  },
};

/** The result of an `ls`. */
export interface Listing {
  readonly path: string;
  readonly stat: Stat;
  /** The sorted names of the children; with `-R`, the paths of the subtree. */
  readonly names: readonly string[];
}

/** A listed znode. Its stat is null if the session cannot read it. */
export interface Entry {
  readonly name: string;
  readonly stat: Stat | null;
}

/** Lists the znodes that the words of an `ls` ask for. */
export async function listZnodes(
  { args, options }: ParsedCommandLine,
  { client, watcher, signal, workingPath }: FriendlyContext,
): Promise<Listing> {
  const [, path = workingPath.current] = args;
  checkPath(path);
  const watch = options.has('w') ? { watch: watcher } : {};
  if (!options.has('R')) return { path, ...(await listChildren(client, path, watch)) };
  const { stat } = await client.getData(path);
  const names: string[] = [];
  await visitSubtree(client, path, { ...watch, signal }, (paths) => void names.push(...paths));
  return { path, stat, names };
}

/** Adds the stats to a listing. Leaves out znodes that are deleted meanwhile. */
export async function entriesOf(
  { path, names }: Listing,
  { client, signal }: FriendlyContext,
): Promise<Entry[]> {
  const entriesFor = async (name: string): Promise<Entry[]> => {
    const reply = await client
      .exists(name.startsWith('/') ? name : childPath(path, name))
      .catch(asUnread);
    return reply === null ? [] : [{ name, stat: typeof reply === 'string' ? null : reply }];
  };
  const entries: Entry[] = [];
  for (let at = 0; at < names.length; at += shellLimits.concurrentReadsMax) {
    signal.throwIfAborted();
    const part = names.slice(at, at + shellLimits.concurrentReadsMax);
    entries.push(...(await Promise.all(part.map(entriesFor))).flat());
  }
  return entries;
}

const columns: readonly Column<Entry>[] = [
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'CHILDREN', isNumber: true, cell: ({ stat }) => stat && String(stat.numChildren) },
  { title: 'BYTES', isNumber: true, cell: ({ stat }) => stat && String(stat.dataLength) },
  { title: 'VERSION', isNumber: true, cell: ({ stat }) => stat && String(stat.version) },
  { title: 'MODIFIED', cell: ({ stat }) => stat && utcText(stat.mtimeMs) },
  { title: 'OWNER', cell: ({ stat }) => (stat?.ephemeralOwner ? hex(stat.ephemeralOwner) : null) },
];
