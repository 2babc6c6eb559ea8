import {
  type ChangeFilter,
  countDeletions,
  earlierLineHint,
  foldDeletions,
  type Gap,
  historyQuery,
  isGap,
  isSelected,
  isStartOfHistory,
  type Revision,
  revisions,
  type Source,
} from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { printNote } from '../base/run-operation.ts';
import type { ConnectionOptions } from '../connection/connection-options.ts';
import { ToolTerminal } from '../files/tool-terminal.ts';
import { withMembers } from '../status/past-client.ts';
import { printable } from '../terminal/printable.ts';
import { askHistory } from './ask-history.ts';
import { authorshipOf } from './authorship.ts';
import {
  changeJson,
  type DescribedChange,
  diffLines,
  type ExplainedGap,
  historyLine,
} from './change-lines.ts';
import { dataDiff } from './data-diff.ts';
import { DeletionNote } from './deletion-note.ts';
import { openPast, type Past, type PastOptions } from './open-past.ts';

/** Runs `meerkat history` with a source. */
export async function printHistory(path: string, options: ChangesOptions): Promise<void> {
  const past = await openPast(options);
  const query = { ...(await historyQuery(past.source, path, options)), newestFirst: true };
  const all = revisions(past.search, query, options.only?.includes('set') === false ? [] : ['set']);
  const fold = options.recursive ? foldDeletions : countDeletions;
  const results = isFolded(options) ? fold(all, past.search, query) : all;
  await printHistoryLines(described(past, results, options), past.source, options);
}

/** Runs `meerkat history` without a source. */
export function printAskedHistory(path: string, options: ChangesOptions): Promise<void> {
  return withMembers(options, (client) => {
    const changes = askHistory(client, path, { ...options, fold: isFolded(options) });
    return printHistoryLines(changes, { name: client.url }, options);
  });
}

/** Runs `meerkat diff`. */
export async function printDiff(path: string, options: ChangesOptions): Promise<void> {
  const past = await openPast(options);
  const query = await historyQuery(past.source, path, options);
  const results = revisions(past.search, query, ['set', 'delete']);
  const changes = described(past, results, { ...options, only: ['create', 'set', 'delete'] });
  await print(changes, past.source, options, (change) => diffLines(change, options.recursive));
}

/** The options of `meerkat history` and `meerkat diff`. */
export interface ChangesOptions extends PastOptions, ChangeFilter, ConnectionOptions {
  readonly limit?: number;
  readonly full?: boolean;
  readonly fold?: boolean;
}

type Changes = AsyncIterable<DescribedChange | ExplainedGap>;
type Origin = Pick<Source, 'name' | 'earlierName'>;

function isFolded({ fold, json }: ChangesOptions): boolean {
  return fold === true && !json;
}

async function* described(
  { source, authors }: Past,
  results: AsyncIterable<Revision | Gap>,
  options: ChangesOptions,
): Changes {
  for await (const result of results) {
    if (isGap(result)) {
      if (!(await isStartOfHistory(result, source)))
        yield { ...result, text: gapText(result, source) };
    } else if (isSelected(result, options)) {
      const authorship = await authorshipOf(authors, result.transaction);
      yield { ...result, authorship, diff: dataDiff(result, options.full) };
    }
  }
}

async function printHistoryLines(
  changes: Changes,
  origin: Origin,
  options: ChangesOptions,
): Promise<void> {
  const note = new DeletionNote();
  await print(changes, origin, options, (change) => {
    if (options.recursive && 'first' in change) note.add(change);
    return [historyLine(change, options.full)];
  });
  if (note.text !== undefined) printNote(note.text);
}

function print(
  changes: Changes,
  origin: Origin,
  options: ChangesOptions,
  linesOf: (change: DescribedChange) => string[],
): Promise<void> {
  return ToolTerminal.run(async (terminal) => {
    let count = 0;
    for await (const change of changes) {
      if (isGap(change)) {
        if (options.json) await terminal.line(JSON.stringify(gapJson(change)));
        else printNote(change.text);
        continue;
      }
      const lines = options.json ? [JSON.stringify(changeJson(change))] : linesOf(change);
      await terminal.line(lines.map(printable).join('\n'));
      // The next change can be many logs away.
      await terminal.flush();
      if (++count === options.limit) return;
    }
    const hint =
      (options.recursive ? '' : ' Add -r for the descendants.') + earlierLineHint(origin);
    if (count === 0 && !options.json) printNote(`${origin.name} has no matching change.${hint}`);
  });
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
