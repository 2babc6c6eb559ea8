import {
  digestVersion,
  hasPathList,
  type TransactionCode,
  transactionBytesMin,
  typeIn,
  unknownTransaction,
} from '@meerkat/engine';
import {
  type Acl,
  asZxid,
  type ChangeTag,
  formatLong,
  JuteError,
  JuteReader,
  OpCode,
  readAcl,
  readChangeTag,
} from '@meerkat/protocol';
import type { Stamp } from './point.ts';
import type { Lifetime } from './znode.ts';
import { joinDigest } from './znode-digest.ts';

/** A transaction of the log. */
export interface Transaction extends Stamp {
  /** The session id, in hexadecimal. */
  readonly session: string;
  readonly cxid: number;
  readonly type: TransactionCode;
  /** None if the request has failed, or if a closeSession does not list its ephemerals. */
  readonly changes: readonly Change[];
  /** Only of a multi that one of Meerkat's tools has written. */
  readonly tag?: ChangeTag;
}

/** The effect of a transaction on one znode. */
export type Change = CreateChange | SetChange | SetAclChange | DeleteChange;

/** A new znode. */
export interface CreateChange extends Lifetime {
  readonly type: 'create';
  readonly path: string;
  readonly version: 0;
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** The parent's create counter afterwards; -1 in logs from before ZooKeeper 3.4. */
  readonly parentCreateCounter: number;
}

/** New data, with the version afterwards. */
export interface SetChange {
  readonly type: 'set';
  readonly path: string;
  readonly version: number;
  readonly data: Uint8Array | null;
}

/** A new ACL, with the ACL version afterwards. */
export interface SetAclChange {
  readonly type: 'setAcl';
  readonly path: string;
  readonly version: number;
  readonly acl: readonly Acl[];
}

/** A deletion by a client, by the end of a session, or by the expiry of a container or TTL. */
export interface DeleteChange {
  readonly type: 'delete';
  readonly path: string;
  readonly version: null;
}

/**
 * Decodes the body of a log record. The data of its changes are views of `bytes`.
 *
 * @throws JuteError
 */
export function decodeTransaction(bytes: Uint8Array, start: number, end: number): Transaction {
  const reader = new JuteReader(bytes, start, end);
  const session = formatLong(reader.readInt(), reader.readInt());
  const cxid = reader.readInt();
  const zxid = asZxid(reader.readSafeLong());
  const timeMs = reader.readSafeLong();
  const type = reader.readInt() as TransactionCode;
  if (type === OpCode.multi)
    return { zxid, timeMs, session, cxid, type, ...readMulti(reader, session, zxid) };
  return { zxid, timeMs, session, cxid, type, changes: readChanges(type, reader, session) };
}

/** Returns the digest of the leader's tree after a transaction; null if the record has none. */
export function decodeDigest(record: Uint8Array): bigint | null {
  const reader = new JuteReader(record, transactionBytesMin, record.length);
  const type = typeIn(record, 0) as TransactionCode;
  if (type === OpCode.multi) {
    for (let left = reader.readVectorCount(8); left > 0; left--) {
      reader.readInt();
      reader.skipBuffer();
    }
  } else readChanges(type, reader, '');
  if (type === OpCode.check) reader.skipBuffer();
  if (type === OpCode.check || type === OpCode.createSession || type === OpCode.error) {
    reader.readInt();
  }
  const hasDigest = reader.remaining >= 12 && reader.readInt() === digestVersion;
  return hasDigest ? joinDigest(reader.readInt(), reader.readInt()) : null;
}

/** Whether a record is a closeSession that does not list the ephemerals that it deletes. */
export function hasUnlistedChanges(record: Uint8Array): boolean {
  const reader = new JuteReader(record, transactionBytesMin, record.length);
  return typeIn(record, 0) === OpCode.closeSession && !hasPathList(reader);
}

/** Reads a vector of ACL entries. */
export function readAclList(reader: JuteReader): Acl[] {
  const acl: Acl[] = [];
  for (let left = reader.readVectorCount(12); left > 0; left--) acl.push(readAcl(reader));
  return acl;
}

/** Reads a path. In contrast to `readString`, the result takes no more memory than its length. */
export function readPath(reader: JuteReader): string {
  return decoder.decode(reader.readBuffer() ?? undefined);
}

/** Decodes the path at `bytes[start, start + length)` in the same way. */
export function pathAt(bytes: Uint8Array, start: number, length: number): string {
  return decoder.decode(bytes.subarray(start, start + length));
}

const decoder = new TextDecoder();

function readChanges(type: TransactionCode, reader: JuteReader, session: string): Change[] {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return [readCreation(type, reader, session)];
    case OpCode.setData:
    case OpCode.reconfig: {
      const path = readPath(reader);
      return [{ type: 'set', path, data: reader.readBuffer(), version: reader.readInt() }];
    }
    case OpCode.setACL: {
      const path = readPath(reader);
      return [{ type: 'setAcl', path, acl: readAclList(reader), version: reader.readInt() }];
    }
    case OpCode.delete:
    case OpCode.deleteContainer:
      return [readDeletion(reader)];
    case OpCode.closeSession:
      if (!hasPathList(reader)) return [];
      return Array.from({ length: reader.readVectorCount(4) }, () => readDeletion(reader));
    case OpCode.multi:
      throw new JuteError('A multi contains another multi');
    case OpCode.check:
    case OpCode.createSession:
    case OpCode.error:
      return [];
    default:
      throw unknownTransaction(type);
  }
}

function readCreation(type: TransactionCode, reader: JuteReader, session: string): CreateChange {
  const path = readPath(reader);
  const data = reader.readBuffer();
  const acl = readAclList(reader);
  const kind = readKind(type, reader);
  const parentCreateCounter = reader.remaining >= 4 ? reader.readInt() : -1;
  const ttlMs = kind === 'ttl' ? reader.readSafeLong() : null;
  const owner = kind === 'ephemeral' ? session : null;
  return { type: 'create', path, version: 0, data, acl, kind, owner, ttlMs, parentCreateCounter };
}

function readKind(type: TransactionCode, reader: JuteReader): Lifetime['kind'] {
  if (type === OpCode.createContainer) return 'container';
  if (type === OpCode.createTTL) return 'ttl';
  return reader.readBoolean() ? 'ephemeral' : 'persistent';
}

function readDeletion(reader: JuteReader): DeleteChange {
  return { type: 'delete', path: readPath(reader), version: null };
}

/** Java keeps the operations before an error in the record, but they have no effect. */
function readMulti(
  reader: JuteReader,
  session: string,
  zxid: number,
): Pick<Transaction, 'changes' | 'tag'> {
  const changes: Change[] = [];
  let tag: ChangeTag | undefined;
  const part = new JuteReader();
  for (let left = reader.readVectorCount(8); left > 0; left--) {
    const type = reader.readInt() as TransactionCode;
    if (type === OpCode.error) return { changes: [] };
    const length = Math.max(0, reader.skipBuffer());
    part.reset(reader.bytes, reader.position - length, reader.position);
    for (const change of readChanges(type, part, session)) changes.push(change);
    if (type !== OpCode.check) tag ??= readChangeTag(part, zxid);
  }
  return tag === undefined ? { changes } : { changes, tag };
}
