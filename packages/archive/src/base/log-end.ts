/** Tells the end of a log from damage, also while a server appends to the file. */
import {
  classifyTail,
  defaultLimits,
  findRecord,
  follows,
  LogFileReader,
  type LogSource,
  recordHeadBytes,
  transactionBytesMin,
  zxidIn,
} from '@meerkat/engine';
import type { Zxid } from '@meerkat/protocol';
import { archiveLimits } from './limits.ts';

const { logGroupBytesMax } = defaultLimits;

/**
 * Whether a file has transactions behind the place at which its reader has ended.
 *
 * This is stricter than the recovery of a server, on purpose. After a power failure, the last group
 * can lack a sector and have complete records behind it. A server therefore cuts off all records
 * within 4 MB of a missing sector in its newest log, and reports that. A sector that was lost later
 * gives the same bytes, and then the cut drops up to tens of thousands of committed transactions.
 * A server has to start unattended, and has its leader to copy from. A restore may be reading the
 * last copy, so it leaves the decision to the operator, who can name the last readable zxid.
 */
export function hidesRecords(file: LogSource, path: string, reader: LogFileReader): boolean {
  const { offset } = reader;
  const { usedBytes } = classifyTail(file, path, offset, false, logGroupBytesMax);
  const hasRecord =
    (usedBytes > 0 && hasLaterRecord(file.readRange(path, offset, usedBytes), reader)) ||
    hasDistantRecord(file, path, offset + Math.max(usedBytes, 2 * logGroupBytesMax));
  // A log is written in order: once a later record is there, the earlier ones are complete.
  return hasRecord && endingNow(file, path, reader) !== null;
}

/** Whether a server takes a record with a wrong checksum for the torn end of its newest log. */
export function isTornRecord(file: LogSource, path: string, { offset }: LogFileReader): boolean {
  return classifyTail(file, path, offset, true, logGroupBytesMax).kind === 'torn';
}

/** Whether a reader has ended at an unreadable record, which no server has completed since. */
export function endsUnreadable(file: LogSource, path: string, reader: LogFileReader): boolean {
  const isBroken = reader.ending === 'partial' || reader.ending === 'mismatch';
  return isBroken && endingNow(file, path, reader) !== null;
}

/** Reads the place at which a reader has ended again. Returns null if it has a record now. */
export function endingNow(
  file: LogSource,
  path: string,
  { offset, record }: LogFileReader,
): LogFileReader['ending'] | null {
  const again = new LogFileReader(file, path, { offset, record });
  try {
    return again.next() ? null : again.ending;
  } finally {
    again.close();
  }
}

/** The data of an incomplete record may be a copy of a log, whose records do not count. */
function hasLaterRecord(bytes: Uint8Array, reader: LogFileReader): boolean {
  if (bytes.length < recordHeadBytes + transactionBytesMin) return false;
  const ownZxid = zxidIn(bytes, recordHeadBytes) as Zxid;
  const isHeadSound = reader.record === 0 ? ownZxid > 0 : follows(reader.zxid, ownZxid);
  const length = new DataView(bytes.buffer, bytes.byteOffset).getInt32(recordHeadBytes - 4);
  const ownBytes = reader.ending === 'partial' && isHeadSound ? length : 0;
  for (let at = findRecord(bytes, 1); at >= 0; at = findRecord(bytes, at + 1)) {
    if (at > ownBytes || zxidIn(bytes, at + recordHeadBytes) === ownZxid + 1) return true;
  }
  return false;
}

/**
 * Searches the part of a file that `classifyTail` does not read. That is usually most of the 64 MB
 * of a preallocated log, so only samples are read. Records between two samples are not found.
 */
function hasDistantRecord(file: LogSource, path: string, start: number): boolean {
  const { tailSampleBytes, tailSampleDistanceBytes } = archiveLimits;
  const sizeBytes = file.sizeBytes(path);
  for (let at = start; at < sizeBytes; at += tailSampleDistanceBytes) {
    if (file.readRange(path, at, tailSampleBytes).every((byte) => byte === 0)) continue;
    const from = at - tailSampleDistanceBytes;
    return findRecord(file.readRange(path, from, 2 * logGroupBytesMax), 0) >= 0;
  }
  return false;
}
