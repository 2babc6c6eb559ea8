/** Tells whether a member has the history of a line: by their ids and by their files. */
import { listSnapshots } from '@meerkat/engine';
import { asZxid, formatZxid, type Zxid } from '@meerkat/protocol';
import { backupLimits } from '../base/limits.ts';
import { memoryFile } from '../base/memory-file.ts';
import type { PastZnode } from '../base/znode.ts';
import { loadSnapshot } from '../source/load-snapshot.ts';
import { lastRecordThrough, recordAt } from '../source/read-records.ts';
import { replaySubtree } from '../source/replay-subtree.ts';
import { SnapshotDecoder } from '../source/snapshot-decoder.ts';
import { nullIfIncomplete, type Source, type SourceSnapshot } from '../source/source.ts';
import { Subtree } from '../source/subtree-state.ts';
import { collect } from '../store/chunks.ts';
import type { Line } from '../store/line.ts';
import { lineSource, type Stage, type StagedFile } from '../store/line-source.ts';
import type { Repository } from '../store/repository.ts';
import { returnDamage } from '../store/store-errors.ts';
import {
  type ArchivedMember,
  emptyStartRemedy,
  ForkError,
  type MemberHistory,
  memberSource,
  requireSameRecord,
} from './member.ts';

/** A line, with the means to read it. */
export interface StoredHistory {
  readonly repository: Repository;
  readonly line: Line;
  /** Default: in memory. */
  readonly stage?: Stage | undefined;
}

/**
 * Compares a member, which need not be running, with a line that it is about to join.
 *
 * @throws ForkError
 */
export async function requireJoinable(
  member: ArchivedMember,
  history: MemberHistory,
  stored: StoredHistory,
): Promise<void> {
  const { line } = stored;
  const lineId = await line.historyId();
  // Equal ids do not end the comparison: a copy of a data directory has the id of its original.
  compareIds(history, line, lineId);
  if (lineId === null) await refuseUnrestored(member, history, stored);
  const endZxid = (await line.ranges()).at(-1)?.throughZxid;
  if (endZxid === undefined) return;
  const own = await lastRecordThrough(await memberSource(member).logs(), endZxid);
  const logs = await (await lineSource(line, inMemory)).logs();
  const record = own && (await recordAt(logs, own.zxid));
  if (own !== null && record !== null) requireSameRecord({ zxid: own.zxid, record }, own.bytes);
  else await requireSameZnodes(member, stored, () => true);
}

/**
 * Returns true if the ids are equal, and false if they do not decide.
 *
 * @throws ForkError
 */
export function compareIds(
  { id, formerId }: MemberHistory,
  line: Line,
  lineId: string | null,
): boolean {
  if (lineId === null) return false;
  if (id === lineId) return true;
  if (formerId === lineId) {
    throw new ForkError(
      `This member has left the history of ${line.address}: it is a clone, or was restored ` +
        'without this store.',
    );
  }
  if (id === null) return false;
  throw new ForkError(
    `This member has another history than ${line.address}: its id is ${id}, not ${lineId}, ` +
      'so it belongs to another ensemble, has missed a restore, or has started empty.',
    emptyStartRemedy,
  );
}

/**
 * The line of a restore has no id until the restored members have agreed on one.
 *
 * @throws ForkError when the member still has the id of an earlier line
 */
export async function refuseUnrestored(
  member: ArchivedMember,
  { id }: MemberHistory,
  stored: StoredHistory,
): Promise<void> {
  const earlier = await unrestoredLineOf(member, id, stored);
  if (earlier === null) return;
  throw new ForkError(
    `This member was not restored: it has the history of ${earlier.address}, but the backup ` +
      `continues from the restore ${stored.line.origin.name}. Restore it, or let it join the restored members.`,
  );
}

/** Returns the earlier line with the id of a member that has missed a restore; otherwise null. */
export async function unrestoredLineOf(
  member: ArchivedMember,
  id: string | null,
  { repository, line }: StoredHistory,
): Promise<Line | null> {
  if (id === null || line.origin.reason !== 'restore') return null;
  // The restore of an earlier release leaves the id as it is, but its epoch shows it.
  const newest = listSnapshots(member.disk, member.folders.snapshots).at(-1)?.zxid ?? 0;
  if (newest >= ((await line.ranges())[0]?.fromZxid ?? Number.POSITIVE_INFINITY)) return null;
  for (const earlier of await repository.lines()) {
    if (earlier.number >= line.number) break;
    if ((await earlier.historyId().catch(returnDamage)) === id) return earlier;
  }
  return null;
}

/**
 * In one history, a znode has the same `czxid` and `ctime` in every state that has it. Looks up the
 * znodes of the member's newest snapshot in the line, or else those of the line's in the member.
 *
 * @param isCurrent whether the member's files at a zxid are not from a replaced history
 * @throws ForkError
 */
export async function requireSameZnodes(
  member: ArchivedMember,
  { line, stage = inMemory }: StoredHistory,
  isCurrent: (zxid: Zxid) => boolean,
): Promise<void> {
  const endZxid = (await line.ranges()).at(-1)?.throughZxid;
  if (endZxid === undefined) return;
  const files: StagedFile[] = [];
  const own = memberSource(member);
  const stored = await lineSource(line, async (chunks) => {
    const file = await stage(chunks);
    files.push(file);
    return file;
  });
  try {
    for (const snapshot of (await own.snapshots()).toReversed()) {
      const zxid = asZxid(Math.min(snapshot.zxid, endZxid));
      const znodes = await createdBy(snapshot, zxid).catch(nullIfIncomplete);
      if (znodes === null || !isCurrent(snapshot.zxid)) continue;
      if (await compareZnodes(znodes, stored, zxid, line)) return;
      break;
    }
    const newest = (await stored.snapshots()).at(-1);
    if (newest === undefined || !isCurrent(newest.zxid)) return;
    const znodes = await createdBy(newest, newest.zxid).catch(nullIfIncomplete);
    await compareZnodes(znodes ?? [], own, newest.zxid, line);
  } finally {
    for (const file of files) file.close?.();
  }
}

type Creation = Pick<PastZnode, 'path' | 'czxid' | 'ctime'>;

const inMemory: Stage = async (chunks) => memoryFile(await collect(chunks, Infinity));

/** Returns some of the znodes in a snapshot that clients have created up to a zxid. */
async function createdBy(snapshot: SourceSnapshot, zxid: Zxid): Promise<Creation[]> {
  const znodes: Creation[] = [];
  const onZnode = ({ path, czxid, ctime }: PastZnode) => {
    if (czxid > 0 && czxid <= zxid && znodes.length < backupLimits.comparedZnodesMax) {
      znodes.push({ path, czxid, ctime });
    }
  };
  await loadSnapshot(snapshot, new SnapshotDecoder({ onZnode }));
  return znodes;
}

/** Returns false if there is nothing to compare. */
async function compareZnodes(
  znodes: readonly Creation[],
  other: Source,
  zxid: Zxid,
  line: Line,
): Promise<boolean> {
  if (znodes.length === 0) return false;
  const paths = new Set(znodes.map(({ path }) => path));
  const state = new Subtree('/', { paths });
  if ((await replaySubtree(other, state, zxid).catch(nullIfIncomplete)) === null) return false;
  for (const { path, czxid, ctime } of znodes) {
    const same = state.get(path);
    if (same?.czxid === czxid && same.ctime === ctime) continue;
    throw new ForkError(
      `This member has another history than ${line.address}: only one of them has created ` +
        `${path} with the transaction ${formatZxid(czxid)} at ${new Date(ctime).toJSON()}, ` +
        'so it belongs to another ensemble, or has started empty.',
      emptyStartRemedy,
    );
  }
  return true;
}
