import {
  ArchiveError,
  type Line,
  lostEndError,
  type Point,
  RestoredLine,
  returnDamage,
  type Source,
} from '@meerkat/archive';
import { formatZxid, shellWord } from '@meerkat/protocol';
import { noFullBackupError, splitPlace } from '../open-repository.ts';

/** A line of the store that a restore reads. */
export interface StoredLine {
  readonly line: Line;
  readonly source: Source;
  /** The result of `lostEndOf`. */
  readonly lostEnd: string | null;
}

/**
 * Returns the line that `place` names, or the newest one that had begun at the point.
 *
 * @throws ArchiveError when a time or `latest` would silently give an earlier state, or that of
 *   another ensemble
 */
export async function chooseLine(
  lines: readonly StoredLine[],
  place: string,
  point: Point,
): Promise<StoredLine> {
  const { number } = splitPlace(place);
  const isOpen = number === null && point.kind !== 'zxid';
  let chosen: StoredLine | undefined;
  for (const each of lines
    .filter(({ line }) => number === null || line.number === number)
    .reverse()) {
    const [first] = await each.source.snapshots();
    const isLater =
      point.kind === 'zxid'
        ? (first?.zxid ?? 0) > point.zxid
        : point.kind === 'time' && each.line.origin.createdMs > point.timeMs;
    if (isOpen && !isLater) await refuseLostEnd(each, point);
    if (first === undefined) continue;
    chosen = each;
    if (!isLater) break;
  }
  if (chosen === undefined) throw noFullBackupError(place);
  if (!isOpen) return chosen;
  await refuseUnusedRestore(chosen, lines);
  await refuseRivals(chosen, lines);
  return chosen;
}

/** The store cannot know which of two ensembles the clients have used. */
async function refuseRivals({ line }: StoredLine, lines: readonly StoredLine[]): Promise<void> {
  const numbers = await line.rivals();
  const rivals = lines.map((each) => each.line).filter(({ number }) => numbers.includes(number));
  if (rivals.length === 0) return;
  const options = [...rivals, line].map(({ address }) => `--source ${shellWord(address)}`);
  throw new ArchiveError(
    'Cannot choose a timeline: since a restore, more than one ensemble has served, each with a ' +
      'timeline of its own. Compare them with `meerkat backup list --store <store>`, and pass ' +
      `${options.join(' or ')} to meerkat restore.`,
  );
}

async function refuseLostEnd({ line, lostEnd }: StoredLine, point: Point): Promise<void> {
  if (lostEnd === null) return;
  const endMs = (await line.ranges()).at(-1)?.throughTimeMs ?? 0;
  if (point.kind !== 'time' || point.timeMs >= endMs) throw lostEndError(line, lostEnd);
}

/** A restore that no server has run may be a mistake, which a second try must not repeat. */
async function refuseUnusedRestore(
  chosen: StoredLine,
  lines: readonly StoredLine[],
): Promise<void> {
  const restore = (await isUnusedRestore(chosen)) ? await RestoredLine.of(chosen.line) : null;
  if (restore === null) return;
  const { name, facts } = restore;
  for (const earlier of lines.slice(0, lines.indexOf(chosen)).reverse()) {
    const ranges = await earlier.line.ranges().catch(returnDamage);
    if (ranges instanceof Error) return;
    const endZxid = ranges.at(-1)?.throughZxid;
    if (endZxid === undefined || (await isUnusedRestore(earlier))) continue;
    if (endZxid <= facts.targetZxid) return;
    const same =
      chosen === lines.at(-1) ? `--as ${name}` : `--source ${shellWord(chosen.line.address)}`;
    throw new ArchiveError(
      `Cannot choose a timeline: the restore ${name} went back to ${formatZxid(facts.targetZxid)}, and ` +
        `the store has no transaction after it, but the timeline before it goes on to ${formatZxid(endZxid)}. ` +
        `For the state of ${name}, pass ${same}. For the other one, pass --source ${shellWord(earlier.line.address)}.`,
    );
  }
}

async function isUnusedRestore({ line, source }: StoredLine): Promise<boolean> {
  return line.origin.reason === 'restore' && (await source.logs()).length === 0;
}
