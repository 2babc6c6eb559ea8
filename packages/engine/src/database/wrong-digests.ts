/**
 * Tells wrong digests in a log from a wrong tree.
 *
 * A leader predicts the digest of each transaction before any tree has it, and a wrong prediction
 * reaches the logs of all members. But a tree that was right stays right while it gets the
 * transactions of its own history, and all of them. Checksums and zxids prove that within a log file
 * and an epoch. Elsewhere, only the record of a member can.
 */
import { asZxid, epochOf } from '@meerkat/protocol';
import type { Disk } from '../base/ports.ts';
import {
  type HistoryRecord,
  LogFileReader,
  listLogs,
  type RecoveryReport,
} from '../storage/index.ts';
import { digestIn, type RecordedDigest } from '../transactions/transaction-bytes.ts';
import type { Database, Difference } from './database.ts';

/**
 * Whether a recovered tree is proved to be right, although the last digests differ.
 *
 * @param record that of a member, whose `durableZxids` were all recovered; null for none
 */
export function areDigestsWrong(
  { equalZxid, lastZxid }: Difference,
  { disk, database, report }: Recovered,
  record: HistoryRecord | null,
): boolean {
  const provedZxid = equalZxid >= 0 ? equalZxid : provedSnapshotZxid(disk, report);
  if (provedZxid < 0) return false;
  const epochEnds = database.replayedEpochEnds.filter((end) => end >= provedZxid && end < lastZxid);
  // A leader that runs Meerkat has compared the trees when this member joined it.
  if (record !== null && epochOf(asZxid(lastZxid)) <= record.quorumEpoch) {
    return epochEnds.every((end) => record.durableZxids.includes(end));
  }
  // A server that continues another history begins a new file.
  const logs = listLogs(disk, report.directories.logs);
  return epochEnds.length === 0 && !logs.some(({ zxid }) => zxid > provedZxid && zxid <= lastZxid);
}

interface Recovered {
  readonly disk: Disk;
  readonly database: Database;
  readonly report: RecoveryReport;
}

/** Returns the end of the snapshot, if the log has the same digest there; otherwise -1. */
function provedSnapshotZxid(disk: Disk, { snapshot, directories }: RecoveryReport): number {
  const own = snapshot?.digest;
  const log = own && listLogs(disk, directories.logs).findLast(({ zxid }) => zxid <= own.zxid);
  // The replay has compared the digests at the end of a fuzzy snapshot.
  if (!own || !log || own.zxid !== snapshot.zxid) return -1;
  const reader = new LogFileReader(disk, log.path);
  let logged: RecordedDigest = 'unknown';
  try {
    while (reader.next() && reader.zxid <= own.zxid) {
      const digest = digestIn(reader.bytes, reader.start, reader.end);
      if (digest !== 'unknown') logged = digest;
    }
  } finally {
    reader.close();
  }
  const isEqual =
    typeof logged === 'object' && logged.hi === own.digestHi && logged.lo === own.digestLo;
  return isEqual ? own.zxid : -1;
}
