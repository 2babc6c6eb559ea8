/**
 * Infers what a chain would say, for files that have none or an outdated one: those of ZooKeeper
 * and of earlier releases, and a log that a crash has kept out of the chain. The replay of such
 * files has only the order of their zxids (`read-order.ts`), which hides a gap before a new epoch.
 */
import type { Disk } from '../base/ports.ts';
import {
  type Chain,
  chainAt,
  chainEnd,
  closedEnd,
  type DataDirectories,
  type DataFile,
  type HistoryRecord,
  LogFileReader,
  listLogs,
  type RecoveryReport,
  withEnd,
} from '../storage/index.ts';
import type { Database } from './database.ts';
import { areDigestsWrong } from './wrong-digests.ts';

/**
 * Returns null if the chain names all logs. If it lacks only later ones, `closedZxid` is the end of
 * its last closed log. No program appends to an old log, so those up to that zxid have nothing
 * after it, unless a cut was interrupted.
 */
export function unrecordedLogs(
  disk: Disk,
  { logs }: DataDirectories,
  chain: Chain,
): { readonly closedZxid?: number } | null {
  const first = listLogs(disk, logs).find((file) => isUnrecorded(disk, chain, file));
  if (first === undefined) return null;
  return first.zxid > chainEnd(chain) ? { closedZxid: closedEnd(chain) } : {};
}

/** A crash can leave a log without a transaction, which says nothing. */
function isUnrecorded(disk: Disk, chain: Chain, { zxid, path }: DataFile): boolean {
  if (zxid <= chain.startZxid || chain.logs.some(({ firstZxid }) => firstZxid === zxid))
    return false;
  const reader = new LogFileReader(disk, path);
  try {
    return reader.next();
  } finally {
    reader.close();
  }
}

/** The traces that a hidden gap leaves. They count beside a chain too, which may be damaged. */
export interface Traces {
  /** A zxid in the record of a member that the files lack. */
  readonly missingZxid: number | null;
  /** The digests at the end of the log that the tree contradicts, and whether the tree is right. */
  readonly digests: { readonly firstZxid: number; readonly areWrong: boolean } | null;
}

export const noTraces: Traces = { missingZxid: null, digests: null };

/** @param contradictedZxid that of the database before it was loaded */
export function findTraces(
  disk: Disk,
  facts: { config: { ensemble: unknown }; record: HistoryRecord; laterEpoch: number | null },
  database: Database,
  report: RecoveryReport,
  contradictedZxid: number,
): Traces {
  const { record } = facts;
  const isMember = facts.config.ensemble !== null;
  // ZooKeeper and earlier releases cut logs without a change of the record.
  const recorded = isMember && facts.laterEpoch === null ? record.durableZxids : [];
  const missingZxid = recorded.find((zxid) => !database.hasRecovered(zxid)) ?? null;
  const isFuzzy = report.snapshot?.zxid === record.fuzzyZxid;
  const difference = isFuzzy ? null : database.findDifference(report.snapshot, isMember);
  if (difference === null || difference.lastZxid <= record.acceptedZxid)
    return { missingZxid, digests: null };
  const areWrong = areDigestsWrong(difference, { disk, report, record, contradictedZxid });
  return { missingZxid, digests: { firstZxid: difference.firstZxid, areWrong } };
}

/**
 * Returns the chain of files that a start has proved. No log is open, because none is appended to.
 * Unless the recorded chain leads from the snapshot to the end, a new one begins at the snapshot,
 * with the logs as they are.
 */
export function recoveredChain(report: RecoveryReport): Chain {
  const recorded = recordedChain(report);
  if (recorded !== null) return recorded;
  const startZxid = report.snapshot?.zxid ?? 0;
  const read = report.replay?.logs ?? [];
  const logs = read.filter((log) => log.lastZxid > startZxid);
  return {
    ...chainAt(startZxid),
    logs: logs.map(({ firstZxid, lastZxid }) => ({ firstZxid, lastZxid })),
  };
}

/** Returns the recorded chain, closed, if it leads from the snapshot to the end; else null. */
function recordedChain({ chain, snapshot, replay, lastZxid }: RecoveryReport): Chain | null {
  if (chain === null || chain.startZxid > (snapshot?.zxid ?? 0)) return null;
  const last = replay?.logs.find(({ firstZxid }) => firstZxid === chain.logs.at(-1)?.firstZxid);
  const closed = last && last.lastZxid >= chainEnd(chain) ? withEnd(chain, last.lastZxid) : chain;
  return !closed.isOpen && chainEnd(closed) === lastZxid ? closed : null;
}
