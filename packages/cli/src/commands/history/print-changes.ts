import {
  ArchiveError,
  allRows,
  type ChangeFilter,
  countDeletions,
  earlierLineHint,
  type Gap,
  historyQuery,
  isGap,
  isSelected,
  isStartOfHistory,
  type Revision,
  resolvePoint,
  revisions,
  type Source,
} from '@meerkat/archive';
import { formatZxid } from '@meerkat/protocol';
import { printNote } from '../../base/run-operation.ts';
import { printable } from '../../base/terminal/printable.ts';
import { ToolTerminal } from '../../past/files/tool-terminal.ts';
import {
  type AskedFilter,
  askDiff,
  askHistory,
  type Changes,
} from '../../past/history/ask-history.ts';
import { authorshipOf } from '../../past/history/authorship.ts';
import {
  changeJson,
  type DescribedChange,
  diffLines,
  type ExplainedGap,
  historyLine,
} from '../../past/history/change-lines.ts';
import { dataDiff } from '../../past/history/data-diff.ts';
import { pointText } from '../../past/points.ts';
import { fromPast, type Past, type PastOptions } from './open-past.ts';

/** Runs `meerkat history`. */
export async function printHistory(path: string, options: ChangesOptions): Promise<void> {
  const { changes, origin } = await fromPast<Listing>(
    options,
    async (members) => ({
      changes: await askHistory(members, path, { ...options, fold: isFolded(options) }),
      origin: { name: members.client.url },
    }),
    async (past) => {
      const query = { ...(await historyQuery(past.source, path, options)), newestFirst: true };
      const compared = options.only?.includes('set') === false ? [] : (['set'] as const);
      const read = (zxid: number) =>
        revisions(
          past.search,
          { ...query, throughZxid: Math.min(zxid, query.throughZxid) },
          compared,
        );
      if (isFolded(options) && options.recursive) {
        const rows = allRows(read, (revision) => isSelected(revision, options));
        return { changes: described(past, rows, { full: options.full }), origin: past.source };
      }
      const all = read(Infinity);
      const results = isFolded(options) ? countDeletions(all, past.search, query) : all;
      return { changes: described(past, results, options), origin: past.source };
    },
  );
  await print({ changes, origin }, options, (change) => [historyLine(change, options.full)]);
}

/** Runs `meerkat history diff`. */
export async function printDiff(path: string, options: ChangesOptions): Promise<void> {
  const listing = await fromPast<Listing>(
    options,
    async (members) => ({
      changes: await askDiff(members, path, options),
      origin: { name: members.client.url },
    }),
    async (past) => {
      const query = await historyQuery(past.source, path, options);
      const results = revisions(past.search, query, ['set', 'delete']);
      const changes = described(past, results, { ...options, only: ['create', 'set', 'delete'] });
      return { changes, origin: past.source };
    },
  );
  await print(listing, options, (change) => diffLines(change, options.recursive));
}

/** The options of `meerkat history` and `meerkat history diff`. */
export interface ChangesOptions extends PastOptions, AskedFilter {}

interface Listing {
  readonly changes: Changes | Iterable<DescribedChange | ExplainedGap>;
  readonly origin: Source | Pick<Source, 'name' | 'earlierName'>;
}

function isFolded({ fold, json }: ChangesOptions): boolean {
  return fold === true && !json;
}

async function* described(
  { source, authors }: Past,
  results: AsyncIterable<Revision | Gap>,
  options: ChangeFilter & { readonly full?: boolean | undefined },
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

function print(
  { changes, origin }: Listing,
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
    if (count > 0 || options.json) return;
    const end = 'logs' in origin ? await endText(origin) : '.';
    const hint =
      (options.recursive ? '' : ' Add -r for the descendants.') + earlierLineHint(origin);
    printNote(`${origin.name} has no matching change${end}${hint}`);
  });
}

/** Ends a sentence with the last transaction of a source: a store lags behind the members. */
async function endText(source: Source): Promise<string> {
  const end = await resolvePoint(source, { kind: 'latest' }).catch((error: unknown) => {
    if (error instanceof ArchiveError) return null;
    throw error;
  });
  if (end === null) return '.';
  const isCopy = source.dataLogDir === undefined;
  return ` up to its end at ${pointText(end)}.${isCopy ? ' For later changes, ask the members: name no source or store.' : ''}`;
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
