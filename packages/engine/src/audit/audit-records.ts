/**
 * The binary records of the audit log. A write takes about two microseconds, in which there is no
 * time to format a line. The engine only copies numbers and paths, and another thread makes text of
 * them. Records also stay small: as text, one multi of 1 MB can take 400 MB. They never leave the
 * process.
 */
import type { JuteWriter } from '@meerkat/protocol';

/** Receives the records of a replica. */
export interface AuditSink {
  /** The buffer to append to. It may be emptied or replaced in `onRecorded` and between turns. */
  readonly records: JuteWriter;
  /** An origin and its `count` events were appended, from offset `start`. */
  onRecorded(start: number, count: number): void;
  /** Whether no more requests may be read, because too many records wait. */
  readonly isBlocking: boolean;
  /**
   * Size of the further records with which it is behind, so that clients which cause many have to
   * wait, bytes. Infinity while it makes no progress, because they would wait in vain.
   */
  readonly roomBytes: number;
}

/** The types of records. All others are changes, with the operation code of their request. */
export const AuditType = {
  /**
   * The origin of the changes that follow: time in ms and session as longs, then a vector of ids.
   * The first id is the client's address. The server itself has no ids.
   */
  origin: 1000,
  /** A change: the end of a session has deleted one of its znodes. */
  ephemeralDeleted: 1001,
  /** A finished line, in UTF-8. */
  line: 1002,
} as const;

/** Offsets in a record. All fields are 32-bit integers, except for `zxid` and `path`. */
export const AuditField = {
  /** Length of the whole record, bytes. */
  size: 0,
  type: 4,
  /** The content of an origin or a line. Changes have the following fields instead. */
  content: 8,
  /** An error code, or `unknownOutcome`. */
  error: 8,
  /** The flags of a create. For a multi, the number of changes that follow and belong to it. */
  detail: 12,
  /** A double; 0 if there is no transaction. */
  zxid: 16,
  /** After a success: the new version of data or ACL, or the counter of a sequential znode. */
  number: 24,
  /** -1 for no path. */
  pathLength: 28,
  /**
   * The path of the request, padded to a multiple of four bytes. Its ACL vector follows, unless
   * that is the open ACL.
   */
  path: 32,
} as const;

/** In place of an error code: the server stopped serving before it knew the result. */
export const unknownOutcome = 1;

/** Starts a record, and returns the argument of `endAuditRecord`. */
export function beginAuditRecord(writer: JuteWriter, type: number, bytes: number): number {
  const at = writer.reserve(bytes);
  writer.view.setInt32(at + AuditField.type, type);
  return at;
}

/** Ends the record that starts at `at`. */
export function endAuditRecord(writer: JuteWriter, at: number): void {
  writer.view.setInt32(at + AuditField.size, writer.length - at);
}
