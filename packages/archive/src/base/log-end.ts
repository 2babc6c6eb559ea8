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

/**
 * Whether a file has transactions behind the place at which its reader has ended.
 *
 * A server cuts them off if they may be of a group that was never synced. Other readers cannot know
 * that the machine has stopped at that moment, so they must not take the place for the end.
 */
export function hidesRecords(file: LogSource, path: string, reader: LogFileReader): boolean {
  const { offset } = reader;
  const { usedBytes } = classifyTail(file, path, offset, false, defaultLimits.logGroupBytesMax);
  // A log is written in order: once a later record is there, the earlier ones are complete.
  return (
    usedBytes > 0 &&
    hasLaterRecord(file.readRange(path, offset, usedBytes), reader) &&
    endingNow(file, path, reader) !== null
  );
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
