/**
 * Finds the line of a member that serves. A restore cannot tell stopped members from lost ones, so
 * the members on both sides of it may serve afterwards. Each side continues its own line.
 */
import { epochOf } from '@meerkat/protocol';
import type { Line } from '../store/line.ts';
import type { Repository } from '../store/repository.ts';
import type { ArchivedMember, MemberProgress } from './member.ts';
import { unrestoredLineOf } from './same-history.ts';

/**
 * Returns the newest line that no restore separates from a member. That is no proof of a common
 * history: `HistoryGuard` compares the two, and also refuses a member that has no line.
 *
 * @param newest the result of `Repository.currentLine`, and the default
 */
export async function findOwnLine(
  member: ArchivedMember,
  progress: MemberProgress,
  repository: Repository,
  newest: Line,
): Promise<Line> {
  const { id = null, formerId = null } = progress.history ?? {};
  const isAcrossRestore = async (line: Line): Promise<boolean> => {
    const lineId = await line.historyId();
    if (lineId !== null && lineId === id) return false;
    if (lineId !== null && lineId === formerId) return true;
    if (line.origin.reason !== 'restore') return false;
    if (lineId !== null && id !== null) return true;
    // ZooKeeper has no ids, but a restore begins an epoch that the original has not reached.
    const [first] = await line.chains();
    if (first !== undefined && epochOf(progress.zxid) < epochOf(first.baseZxid)) return true;
    return lineId === null && (await unrestoredLineOf(member, id, { repository, line })) !== null;
  };
  if (!(await isAcrossRestore(newest))) return newest;
  for (const line of (await repository.lines()).reverse()) {
    if (line.number >= newest.number || !(await line.hasBegun())) continue;
    if (await isAcrossRestore(line)) continue;
    const lineId = await line.historyId();
    const mayBeOwn =
      lineId === null
        ? formerId === null || line.origin.reason === 'restore'
        : lineId === (id ?? lineId);
    return mayBeOwn ? line : newest;
  }
  return newest;
}

/** The lines after that of a member. */
export interface LaterLines {
  readonly repository: Repository;
  /** The newest one that other members have served; null if all are restores that never ran. */
  readonly served: Line | null;
  /** The number for a further line. */
  readonly nextNumber: number;
}

/** Looks at the lines after that of a member. */
export async function linesAfter(repository: Repository, own: Line): Promise<LaterLines> {
  const lines = await repository.lines(own.number);
  const nextNumber = (lines.at(-1) ?? own).number + 1;
  let served: Line | null = null;
  for (const line of lines) if (await wasServed(line)) served = line;
  return { repository, served, nextNumber };
}

/** Returns the problem of a member whose line is followed by one that others have served. */
export function rivalText(own: Line, served: Line): string {
  return (
    `Two ensembles have served since a restore. The writes of this one go to ${own.address}, without ` +
    `restore tests, but the latest state of the store is that of the other one, in ${served.address}. ` +
    'Stop the ensemble with the wrong data. If that is the other one, run ' +
    '`meerkat backup init <zoo.cfg> --new-timeline` here.'
  );
}

async function wasServed(line: Line): Promise<boolean> {
  if (line.origin.reason !== 'restore' || (await line.historyId()) !== null) return true;
  for await (const _ of line.objects.store.list(`${line.prefix}logs/`)) return true;
  return false;
}
