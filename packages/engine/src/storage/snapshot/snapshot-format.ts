/**
 * The bytes of a snapshot (`FileSnap.java`, `SerializeUtils.java`, `DataTree.java`). Wire format:
 * do not change.
 *
 * ```
 * header   "ZKSN" int version=2 long dbid=-1
 * sessions int count, {long id, int timeout}*
 * ACLs     int count, {long id, vector of ACL}*
 * nodes    {ustring path, DataNode}*, parents first, the root with path ""; then ustring "/"
 * seal     long Adler-32 of all bytes before it, ustring "/"
 * digest   [long zxid, int version, long digest (a ustring when version < 2); seal]
 * zxid     [long last processed zxid; seal]
 * DataNode = buffer data, long aclId, StatPersisted (60 bytes)
 * ```
 *
 * The last two sections depend on settings of the writer, and Java's reader expects them according
 * to its own settings; this one detects them. The zxid in the file name is the last transaction
 * that was applied before the walk over the tree began; transactions applied during the walk are
 * partly in the file, and the log from that zxid on makes it consistent.
 */
import type { JuteReader, JuteWriter, Zxid } from '@meerkat/protocol';

/** "ZKSN". */
export const snapshotMagic = 0x5a4b534e;

/** Size of a session: id and timeout. */
export const sessionBytes = 12;

/** Size of a DataNode after its data: aclId and StatPersisted. */
export const nodeTailBytes = 68;

/** Size of a seal: Adler-32 as a long, the string "/". */
export const sealBytes = 13;

/** Size of the digest section without its seal, since digest version 2. */
export const digestBytes = 20;

/** Size of the zxid section without its seal. */
export const zxidBytes = 8;

/** The last bytes of every complete snapshot: the string "/". */
export const snapshotEnd: readonly number[] = [0, 0, 0, 1, 0x2f];

/** The tree digest in a snapshot, at transaction `zxid`; 0 when there is none. */
export interface SnapshotDigest {
  readonly zxid: Zxid;
  readonly version: number;
  readonly digestHi: number;
  readonly digestLo: number;
}

/** The source of a snapshot: sessions and tree, which change while they are read. */
export interface SnapshotSource {
  /** Returns the last applied transaction. Called before the walk, for the name, and after it. */
  lastZxid(): Zxid;
  /** Writes the sessions: int count, then long id and int timeout of each. */
  writeSessions(writer: JuteWriter): void;
  /** Writes the ACL table: int count, then long id and ACL vector of each. */
  writeAcls(writer: JuteWriter): void;
  /** The same in parts, for a table whose copy may not fit into the memory. */
  openAcls?(partBytes: number): WritePart;
  /** Starts a walk over the znodes. */
  openCursor(): SnapshotCursor;
  /**
   * Returns the digest after the last applied transaction, after the walk; null when there is none.
   */
  digest(): SnapshotDigest | null;
}

/** A walk over the znodes, parents before children. The tree may change between two calls. */
export interface SnapshotCursor {
  /**
   * Writes path and DataNode of the next znode. Returns false at the end, when nothing was written.
   * A `ReceivedSnapshot` writes all bytes that have arrived, which may be none.
   */
  writeNext(writer: JuteWriter): boolean;
  /** Number of znodes in the end, if it is not that of the calls. */
  readonly nodeCount?: number | undefined;
  /** Ends the walk. May be called before its end. */
  close(): void;
}

/** The target of a snapshot. Every method may throw `JuteError` when the data is malformed. */
export interface SnapshotTarget {
  /** Removes everything, before a snapshot or after a damaged one. */
  reset(): void;
  loadSession(idHi: number, idLo: number, timeoutMs: number): void;
  /** Called after the sessions and before the ACLs. */
  beginAcls(): void;
  /** Reads an entry of the ACL table, as written by `SnapshotSource.writeAcls`. */
  loadAcl(reader: JuteReader): void;
  /** Loads a znode: path and DataNode are `bytes[start, end)`, valid during the call. */
  loadNode(bytes: Uint8Array, start: number, end: number): void;
  /** Called after the znodes. `digest` is null when the snapshot has none. */
  finishLoad(zxid: Zxid, digest: SnapshotDigest | null): void;
}

/** Writes the file header of a snapshot. */
export function writeSnapshotHeader(writer: JuteWriter): void {
  writer.writeInt(snapshotMagic);
  writer.writeInt(2);
  writer.writeLong(-1, -1);
}

/** Writes the next part of a table, and returns whether more follows. */
export type WritePart = (writer: JuteWriter) => boolean;

/** Writes the sessions and the first ACLs. Returns the writer of the others; null for none. */
export function beginTables(source: SnapshotSource, writer: JuteWriter): WritePart | null {
  source.writeSessions(writer);
  const writePart = source.openAcls?.(aclPartBytes);
  if (writePart === undefined) source.writeAcls(writer);
  return writePart?.(writer) === true ? writePart : null;
}

const aclPartBytes = 65_536;
