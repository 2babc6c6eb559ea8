/**
 * Tells wrong digests in a log from a wrong tree.
 *
 * A leader predicts the digest of each transaction before any tree has it, so a wrong prediction
 * reaches the logs of all members. A tree that was right stays right while it gets all transactions
 * of its own history.
 */
import { asZxid, epochOf, JuteError } from '@meerkat/protocol';
import type { Disk } from '../base/ports.ts';
import {
  type DataFile,
  type HistoryRecord,
  LogFileReader,
  listLogs,
  logsFrom,
  type RecoveryReport,
} from '../storage/index.ts';
import { wrapsCounter } from '../transactions/transaction-bytes.ts';
import type { Difference } from './database.ts';

/** The evidence about a recovered tree. */
interface Recovered {
  readonly disk: Disk;
  readonly report: RecoveryReport;
  readonly record: HistoryRecord;
  /** `Database.contradictedZxid` before the recovery. */
  readonly contradictedZxid: number;
}

/** Whether a recovered tree is right, although the last digests in its log differ. */
export function areDigestsWrong(difference: Difference, recovered: Recovered): boolean {
  if (wasSeenInMemory(difference, recovered)) return true;
  const { disk, report } = recovered;
  const logs = listLogs(disk, report.directories.logs);
  if (difference.equalZxid >= 0) return isWithinOneLog(difference, logs);
  const fromSnapshot = logsFrom(logs, asZxid((report.snapshot?.zxid ?? 0) - 1));
  return fromSnapshot.some((log) => hasWrappedCounter(disk, log, difference));
}

/**
 * Whether the running tree had the same difference, so that neither memory nor files have caused
 * it. The leader has to run Meerkat, which compares the trees when a member joins.
 */
function wasSeenInMemory(
  { firstZxid, lastZxid }: Difference,
  { contradictedZxid, report, record }: Recovered,
): boolean {
  return (
    contradictedZxid > (report.snapshot?.coveredZxid ?? 0) &&
    (firstZxid === contradictedZxid || firstZxid <= record.acceptedZxid) &&
    epochOf(asZxid(lastZxid)) <= record.quorumEpoch
  );
}

/**
 * Whether checksums and zxids prove all transactions after the last equal digest. A new epoch could
 * hide a gap, and a new file could be of another history.
 */
function isWithinOneLog({ equalZxid, lastZxid }: Difference, logs: readonly DataFile[]): boolean {
  const hasNewFile = logs.some(({ zxid }) => zxid > equalZxid && zxid <= lastZxid);
  return areOfOneEpoch(equalZxid, lastZxid) && !hasNewFile;
}

/** Whether the leader of the differing digests had wrapped a counter before the replay began. */
function hasWrappedCounter(
  disk: Disk,
  log: DataFile,
  { firstZxid, lastZxid }: Difference,
): boolean {
  const reader = new LogFileReader(disk, log.path);
  try {
    while (reader.next() && reader.zxid <= firstZxid) {
      const { zxid, bytes, start, end } = reader;
      if (areOfOneEpoch(zxid, lastZxid) && wrapsCounter(bytes, start, end)) return true;
    }
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
  } finally {
    reader.close();
  }
  return false;
}

function areOfOneEpoch(a: number, b: number): boolean {
  return epochOf(asZxid(a)) === epochOf(asZxid(b));
}
