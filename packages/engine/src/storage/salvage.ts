/**
 * Makes a tree of files that a recovery refuses, for an operator who accepts the loss. Like
 * ZooKeeper, it applies every transaction that it finds, whatever is missing before it.
 */
import { asZxid, epochOf, formatZxid, JuteError, type Zxid } from '@meerkat/protocol';
import type { Disk } from '../base/ports.ts';
import type { DataDirectories } from './files/data-directories.ts';
import { listLogs, listSnapshots } from './files/file-names.ts';
import { LogFileReader } from './log/log-file-reader.ts';
import { logsFrom } from './log/log-replay.ts';
import { classifyTail, findRecord } from './log/log-tail.ts';
import type { RecoveryOptions, RecoveryState } from './recover.ts';
import { type LoadedSnapshot, readSnapshot } from './snapshot/snapshot-reader.ts';

/** The history of an accepted tree. */
export interface AcceptedTree {
  /** The last transaction that may have left a trace in it. */
  readonly lastZxid: Zxid;
  /** The places before that where transactions may be missing, oldest first. */
  readonly gaps: readonly Gap[];
}

/** Two zxids, between which the tree lacks all transactions, or has parts of them. */
export type Gap = readonly [after: number, before: number];

/** The state to salvage. */
interface SalvageState extends RecoveryState {
  /** Returns the last transaction that has left a trace in the tree. */
  highestZxid(): Zxid;
}

interface SalvageScope {
  /** False if the logs belong to another history. */
  readonly withLogs: boolean;
  readonly isMember: boolean;
}

/**
 * Loads the newest snapshot that can be read, or else an empty tree, and applies all later
 * transactions that can be read. Changes no file.
 *
 * @throws DiskError
 */
export function salvage(
  disk: Disk,
  directories: DataDirectories,
  options: RecoveryOptions,
  state: SalvageState,
  { withLogs, isMember }: SalvageScope,
): AcceptedTree {
  const snapshot = loadNewest(disk, directories.snapshots, options, state);
  let last = snapshot?.zxid ?? asZxid(0);
  const gaps: Gap[] = [];
  const logs = withLogs ? listLogs(disk, directories.logs) : [];
  const files = [...listSnapshots(disk, directories.snapshots), ...logs];
  let seenZxid = files.reduce((highest, { zxid }) => Math.max(highest, zxid), 0);
  for (const { path } of logsFrom(logs, last)) {
    for (const { bytes, start, end, zxid } of soundRecords(disk, path)) {
      if (zxid <= last) continue;
      seenZxid = Math.max(seenZxid, zxid);
      try {
        state.applyRecord(bytes, start, end, zxid);
      } catch (error) {
        if (error instanceof JuteError) continue;
        throw error;
      }
      if (zxid !== last + 1) gaps.push([last, zxid]);
      last = zxid;
    }
  }
  // The zxids that a fuzzy snapshot has in part must not be assigned again.
  const tracedZxid = Math.max(last, snapshot?.coveredZxid ?? 0, state.highestZxid());
  // Nor must those that cannot be read. A member begins a new epoch, and they would raise its vote.
  const lastZxid = asZxid(isMember ? tracedZxid : Math.max(tracedZxid, seenZxid));
  if (lastZxid > last) gaps.push([last, lastZxid + 1]);
  return { lastZxid, gaps };
}

/** The gaps that a message names. Each takes some 30 characters of one line in the log. */
const namedGapsMax = 20;

/** Names the transactions that are given up with a tree. Nothing shows where a history ended. */
export function lossText({ lastZxid, gaps }: AcceptedTree): string {
  const named = gaps.slice(0, namedGapsMax).map(gapText);
  if (gaps.length > namedGapsMax) named.push(`those in ${gaps.length - namedGapsMax} more gaps`);
  const later = `after ${formatZxid(lastZxid)}`;
  if (named.length === 0) return `any transaction ${later}`;
  return `these transactions: ${named.join(', ')}, and any ${later}`;
}

function gapText([after, before]: Gap): string {
  const [first, last] = [after + 1, before - 1];
  if (epochOf(asZxid(first)) !== epochOf(asZxid(last)))
    return `any between ${formatZxid(after)} and ${formatZxid(before)}`;
  return first === last ? formatZxid(first) : `${formatZxid(first)} to ${formatZxid(last)}`;
}

function loadNewest(
  disk: Disk,
  directory: string,
  { itemBytesMax, limits }: RecoveryOptions,
  state: RecoveryState,
): LoadedSnapshot | null {
  for (const file of listSnapshots(disk, directory).reverse()) {
    state.reset();
    const loaded = readSnapshot(disk, file, state, itemBytesMax, limits);
    if (!('reason' in loaded)) return loaded;
  }
  state.reset();
  return null;
}

/** Yields a reader at each record with a correct checksum, also behind unreadable bytes. */
function* soundRecords(disk: Disk, path: string): Generator<LogFileReader> {
  for (let from = null; ;) {
    const reader: LogFileReader = new LogFileReader(disk, path, from);
    try {
      while (reader.next()) yield reader;
    } finally {
      reader.close();
    }
    const { offset, record } = reader;
    const { usedBytes } = classifyTail(disk, path, offset, false, Number.POSITIVE_INFINITY);
    const next = findRecord(disk.readRange(path, offset, usedBytes), 1);
    if (next < 0) return;
    from = { offset: offset + next, record: record + 1 };
  }
}
