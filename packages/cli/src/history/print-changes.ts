import {
  beginsEmpty,
  type Change,
  earlierLineHint,
  findBoundary,
  foldDeletions,
  type Gap,
  type HistoryQuery,
  isGap,
  type Point,
  type Revision,
  revisions,
  type Source,
  selectPaths,
  selectSubtree,
} from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { pointBefore } from '../base/arguments.ts';
import { printNote } from '../base/run-operation.ts';
import { ToolTerminal } from '../files/tool-terminal.ts';
import { printable } from '../terminal/printable.ts';
import { authorshipOf } from './authorship.ts';
import { changeJson, type DescribedChange, diffLines, historyLine } from './change-lines.ts';
import { dataDiff } from './data-diff.ts';
import { DeletionNote } from './deletion-note.ts';
import { openPast, type Past, type PastOptions } from './open-past.ts';

/** Runs `meerkat history`. */
export async function printHistory(path: string, options: ChangesOptions): Promise<void> {
  const past = await openPast(options);
  const query = { ...(await queryOf(past.source, path, options)), newestFirst: true };
  const all = revisions(past.search, query, options.only?.includes('set') === false ? [] : ['set']);
  const results = options.recursive && options.fold && !options.json ? foldDeletions(all) : all;
  const note = new DeletionNote();
  await print(past, results, options, (change) => {
    if ('first' in change) note.add(change);
    return [historyLine(change, options.full)];
  });
  if (note.text !== undefined) printNote(note.text);
}

/** Runs `meerkat diff`. */
export async function printDiff(path: string, options: ChangesOptions): Promise<void> {
  const past = await openPast(options);
  const query = await queryOf(past.source, path, options);
  const results = revisions(past.search, query, ['set', 'delete']);
  const only = ['create', 'set', 'delete'] as const;
  await print(past, results, { ...options, only }, (change) =>
    diffLines(change, options.recursive),
  );
}

/** The options of `meerkat history` and `meerkat diff`. */
export interface ChangesOptions extends PastOptions {
  readonly recursive?: boolean;
  readonly from?: Point;
  readonly to?: Point;
  readonly session?: string;
  readonly only?: readonly Change['type'][];
  readonly limit?: number;
  readonly full?: boolean;
  readonly fold?: boolean;
}

async function queryOf(
  source: Source,
  path: string,
  options: ChangesOptions,
): Promise<HistoryQuery> {
  const zxidOf = async (point: Point) =>
    point.kind === 'zxid' ? point.zxid : ((await findBoundary(source, point)).lastIn?.zxid ?? 0);
  return {
    paths: options.recursive ? selectSubtree(path) : selectPaths(new Set([path])),
    afterZxid: options.from ? Math.max(0, await zxidOf(pointBefore(options.from))) : 0,
    throughZxid: options.to ? await zxidOf(options.to) : Infinity,
  };
}

function print(
  { source, authors }: Past,
  results: AsyncIterable<Revision | Gap>,
  options: ChangesOptions,
  linesOf: (change: DescribedChange) => string[],
): Promise<void> {
  return ToolTerminal.run(async (terminal) => {
    let count = 0;
    for await (const result of results) {
      if (isGap(result)) {
        if (await isStartOfHistory(result, source)) continue;
        if (options.json) await terminal.line(JSON.stringify(gapJson(result)));
        else printNote(gapText(result, source));
      } else if (isWanted(result, options)) {
        const authorship = await authorshipOf(authors, result.transaction);
        const change = { ...result, authorship, diff: dataDiff(result, options.full) };
        const lines = options.json ? [JSON.stringify(changeJson(change))] : linesOf(change);
        await terminal.line(lines.map(printable).join('\n'));
        // The next change can be many logs away.
        await terminal.flush();
        if (++count === options.limit) return;
      }
    }
    const hint =
      (options.recursive ? '' : ' Add -r for the descendants.') + earlierLineHint(source);
    if (count === 0 && !options.json) printNote(`${source.name} has no matching change.${hint}`);
  });
}

function isWanted({ change, transaction }: Revision, { only, session }: ChangesOptions): boolean {
  if (session !== undefined && BigInt(session) !== BigInt(transaction.session)) return false;
  return only?.includes(change.type) ?? true;
}

async function isStartOfHistory({ afterZxid, beforeZxid }: Gap, source: Source): Promise<boolean> {
  return afterZxid === 0 && source.earlierName === undefined && beginsEmpty(source, beforeZxid);
}

function gapJson({ afterZxid, beforeZxid }: Gap): object {
  return { type: 'gap', after: formatZxid(afterZxid), before: formatZxid(beforeZxid) };
}

function gapText({ afterZxid, beforeZxid }: Gap, source: Source): string {
  const { name } = source;
  const [after, before] = [afterZxid, beforeZxid].map(formatZxid);
  if (afterZxid === 0)
    return `${name} has no transactions before ${before}.${earlierLineHint(source)}`;
  return `${name} may lack transactions between ${after} and ${before}. Try another source.`;
}
