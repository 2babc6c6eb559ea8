/**
 * Finds the line of a member that serves. A restore cannot tell stopped members from lost ones, so
 * the members on both sides of it may serve afterwards. Each side continues its own line.
 */
import { listSnapshots } from '@meerkat/engine';
import { asZxid, epochOf } from '@meerkat/protocol';
import type { Line } from '../store/line.ts';
import { highestKeyZxid, restoreEpochOf } from '../store/lost-end.ts';
import type { Repository } from '../store/repository.ts';
import { returnDamage } from '../store/store-errors.ts';
import type { ArchivedMember, MemberProgress } from './member.ts';
import { unrestoredLineOf } from './same-history.ts';

/**
 * Returns the newest line that no restore separates from a member. That is no proof of a common
 * history: `HistoryGuard` compares the two, and also refuses a member that has no line.
 *
 * @param progress without a zxid for a member that may be stopped
 * @param newest the result of `Repository.currentLine`, and the default
 */
export async function findOwnLine(
  member: ArchivedMember,
  progress: Partial<MemberProgress>,
  repository: Repository,
  newest: Line,
): Promise<Line> {
  const { id = null, formerId = null } = progress.history ?? {};
  if (id !== null && id === (await newest.historyId())) return newest;
  const lines = await repository.lines().catch(returnDamage);
  // The remedy for damage is a new line, so an earlier line must not stop the newest one.
  if (lines instanceof Error) return newest;
  const ids = await Promise.all(lines.map((line) => line.historyId().catch(returnDamage)));
  const isAcrossRestore = async (line: Line): Promise<boolean> => {
    const lineId = await line.historyId();
    if (lineId !== null && lineId === id) return false;
    if (lineId !== null && lineId === formerId) return true;
    if (lineId !== null && id !== null) return line.origin.reason === 'restore' || ids.includes(id);
    for (const restore of lines) {
      if (restore.number > line.number) break;
      if (await separates(restore, line, member, progress)) return true;
    }
    return lineId === null && (await unrestoredLineOf(member, id, { repository, line })) !== null;
  };
  if (!(await isAcrossRestore(newest))) return newest;
  for (const line of lines.toReversed()) {
    if (line.number >= newest.number || !(await line.hasBegun())) continue;
    if (await isAcrossRestore(line)) continue;
    const lineId = await line.historyId();
    // A member with a former id was restored, so its line has its id, or is that of a restore.
    // A line with another id than the member's is of another ensemble.
    const mayBeOwn =
      lineId === null
        ? formerId === null || line.origin.reason === 'restore'
        : lineId === (id ?? lineId);
    return mayBeOwn ? line : newest;
  }
  return newest;
}

/**
 * Whether a member and a line are on different sides of a restore. ZooKeeper has no ids, but a
 * restore begins an epoch that the original has not reached.
 */
async function separates(
  restore: Line,
  line: Line,
  { disk, folders }: ArchivedMember,
  progress: Partial<MemberProgress>,
): Promise<boolean> {
  const epoch = restoreEpochOf(restore);
  if (epoch === 0 || !(await restore.hasBegun())) return false;
  const startZxid = (await line.chains())[0]?.baseZxid ?? line.origin.forkZxid;
  if (startZxid === undefined) return false;
  const isBefore = (zxid = 0) => epochOf(asZxid(zxid)) < epoch;
  // Every server that has started empty has a snapshot 0.
  const snapshots = listSnapshots(disk, folders.snapshots).filter(({ zxid }) => zxid > 0);
  if (!isBefore(startZxid)) return isBefore(progress.zxid ?? snapshots.at(-1)?.zxid);
  // Elections bring the original to that epoch too, but with older snapshots, and with its line.
  return !isBefore(snapshots[0]?.zxid) && isBefore(await highestKeyZxid(line));
}

/** The lines after that of a member. */
export interface LaterLines {
  readonly repository: Repository;
  /** The newest one, if other members have taken any of them; null if all are unused restores. */
  readonly taken: Line | null;
  /** The number for a further line. */
  readonly nextNumber: number;
}

/** Looks at the lines after that of a member. */
export async function linesAfter(repository: Repository, own: Line): Promise<LaterLines> {
  const lines = await repository.lines(own.number);
  const nextNumber = (lines.at(-1) ?? own).number + 1;
  for (const line of lines) {
    if (await isTaken(line))
      return { repository, taken: await repository.currentLine(own.number), nextNumber };
  }
  return { repository, taken: null, nextNumber };
}

/** Returns the problem of a member whose line is followed by one that others have taken. */
export function rivalText(own: Line, taken: Line): string {
  return (
    `Two ensembles use the store since a restore. The writes of this one go to ${own.address}, without ` +
    `restore tests, but the latest state of the store is that of the other one, in ${taken.address}. ` +
    'Stop the ensemble with the wrong data. If that is the other one, run ' +
    '`meerkat backup init <zoo.cfg> --new-timeline` here.'
  );
}

/** Whether members have served a line, or were named as the successors of running ones. */
async function isTaken(line: Line): Promise<boolean> {
  if (line.origin.reason !== 'restore' || (await line.historyId()) !== null) return true;
  if (line.origin.replacesRunning) return line.hasBegun();
  for await (const _ of line.objects.store.list(`${line.prefix}logs/`)) return true;
  return false;
}
