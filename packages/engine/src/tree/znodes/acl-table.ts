import {
  type Acl,
  JuteError,
  JuteReader,
  JuteWriter,
  readAcl,
  utf8,
  writeAcl,
} from '@meerkat/protocol';
import { continueHash } from '../memory/path-index.ts';

/**
 * Stores each distinct ACL once, under a number that znodes refer to, and counts its uses. An
 * unused ACL is removed. The numbers are local to one server. Source:
 * `ReferenceCountedACLCache.java`.
 *
 * `convertAcls` and `fromWire` count one use for the caller, which passes it on to
 * `Tree.createNode` or `Tree.setAcl`, or releases it with `removeUsage`.
 */
export class AclTable {
  /** Estimated size of all ACLs in the JavaScript heap, bytes. */
  heapBytes = 0;
  readonly #byId = new Map<number, AclEntry>();
  /** ACLs by a hash of their bytes. ACLs with the same hash share an array. */
  readonly #byHash = new Map<number, AclEntry[]>();
  readonly #hashSeed: number;
  #lastId = 0;

  /** @param hashSeed 32 random bits, so that clients cannot choose colliding ACLs */
  constructor(hashSeed = 0) {
    this.#hashSeed = hashSeed;
  }

  /** Number of ACLs, without the open one. */
  get size(): number {
    return this.#byId.size;
  }

  /** Returns the number of an ACL and counts a use. Null is the open ACL, as in ZooKeeper. */
  convertAcls(acls: readonly Acl[] | null): number {
    if (acls === null) return openAclId;
    scratch.clear();
    scratch.writeInt(acls.length);
    for (const acl of acls) writeAcl(scratch, acl);
    return this.fromWire(scratch.bytes, 0, scratch.length);
  }

  /**
   * Returns the number of the ACL vector in `bytes[start, end)` and counts a use. Allocates nothing
   * for a known ACL.
   *
   * @throws JuteError when the bytes are no ACL vector
   */
  fromWire(bytes: Uint8Array, start: number, end: number): number {
    if (isSame(openAclBytes, bytes, start, end)) return openAclId;
    const hash = continueHash(this.#hashSeed, bytes, start, end);
    const known = this.#byHash.get(hash)?.find((entry) => isSame(entry.bytes, bytes, start, end));
    if (known !== undefined) {
      known.uses++;
      return known.id;
    }
    const acls = decode(bytes, start, end);
    if (acls === null) return openAclId;
    do this.#lastId = (this.#lastId % idMax) + 1;
    while (this.#byId.has(this.#lastId));
    this.#put({ id: this.#lastId, acls, bytes: bytes.slice(start, end), hash, uses: 1 });
    return this.#lastId;
  }

  /** Returns the ACL with a number. An unknown number has an ACL that grants nothing. */
  get(id: number): readonly Acl[] {
    if (id === openAclId) return openAcl;
    return this.#byId.get(id)?.acls ?? emptyAcl;
  }

  /**
   * Whether a number is known. A fuzzy snapshot can contain znodes that are older or newer than its
   * table.
   */
  has(id: number): boolean {
    return id === openAclId || this.#byId.has(id);
  }

  /** Whether the table has an ACL already, or needs no entry for it. */
  contains(acls: readonly Acl[] | null): boolean {
    const { size } = this;
    const id = this.convertAcls(acls);
    const isKnown = this.size === size;
    this.removeUsage(id);
    return isKnown;
  }

  /** Yields all ACLs but the open one. The table may change in between. */
  *all(): Generator<readonly Acl[]> {
    for (const { acls } of this.#byId.values()) yield acls;
  }

  /** Writes an ACL as a jute vector. */
  write(writer: JuteWriter, id: number): void {
    const bytes = this.#byId.get(id)?.bytes ?? (id === openAclId ? openAclBytes : emptyAclBytes);
    writer.writeBytes(bytes, 0, bytes.length);
  }

  /** Returns the size of an ACL as a jute vector, bytes. */
  encodedBytes(id: number): number {
    return (this.#byId.get(id)?.bytes ?? openAclBytes).length;
  }

  /** Counts another use. Ignores unknown numbers. */
  addUsage(id: number): void {
    if (id === openAclId) return;
    const entry = this.#byId.get(id);
    if (entry !== undefined) entry.uses++;
  }

  /** Removes a use, and the ACL with its last one. */
  removeUsage(id: number): void {
    const entry = this.#byId.get(id);
    if (entry === undefined) return;
    entry.uses--;
    if (entry.uses <= 0) this.#forget(entry);
  }

  /** Removes all unused ACLs. */
  purgeUnused(): void {
    for (const entry of this.#byId.values()) if (entry.uses <= 0) this.#forget(entry);
  }

  /** Writes the table of a snapshot: a count, then numbers and ACLs. */
  serialize(writer: JuteWriter): void {
    this.openTable(Infinity)(writer);
  }

  /**
   * As `serialize`, but each call of the result writes about `partBytes`, and returns whether more
   * follows. The parts are those of the present table, however it changes meanwhile.
   */
  openTable(partBytes: number): (writer: JuteWriter) => boolean {
    const entries = Array.from(this.#byId.values());
    let next = 0;
    return (writer) => {
      if (next === 0) writer.writeInt(entries.length);
      const end = writer.length + partBytes;
      while (next < entries.length && writer.length < end) {
        const { id, bytes } = entries[next++] as AclEntry;
        writer.writeLongFromDouble(id);
        writer.writeBytes(bytes, 0, bytes.length);
      }
      return next < entries.length;
    };
  }

  /**
   * Replaces the table by that of a snapshot. Uses are counted again while znodes are loaded; see
   * `purgeUnused`.
   *
   * @throws JuteError when the bytes are no such table
   */
  deserialize(reader: JuteReader): void {
    this.clear();
    const count = reader.readVectorCount(12);
    for (let i = 0; i < count; i++) this.load(reader);
  }

  /**
   * Reads one ACL of a snapshot, with its number.
   * @throws JuteError when it is malformed
   */
  load(reader: JuteReader): void {
    const id = reader.readLongAsDouble();
    if (id <= 0 || id > idMax) {
      throw new JuteError(`An ACL in the snapshot has the number ${id}`);
    }
    const start = reader.position;
    const acls = readList(reader);
    if (acls === null) throw new JuteError('An ACL in the snapshot is null');
    const bytes = reader.bytes.slice(start, reader.position);
    this.#lastId = Math.max(this.#lastId, id);
    this.#put({
      id,
      acls,
      bytes,
      hash: continueHash(this.#hashSeed, bytes, 0, bytes.length),
      uses: 0,
    });
  }

  /** Removes all ACLs. Their numbers are reused only after all others. */
  clear(): void {
    this.heapBytes = 0;
    this.#byId.clear();
    this.#byHash.clear();
  }

  #put(entry: AclEntry): void {
    this.heapBytes += aclHeapBytes(entry.acls);
    this.#byId.set(entry.id, entry);
    const sharing = this.#byHash.get(entry.hash);
    // A snapshot can contain one ACL under two numbers. The later one is used, as in ZooKeeper.
    if (sharing === undefined) this.#byHash.set(entry.hash, [entry]);
    else sharing.unshift(entry);
  }

  #forget(entry: AclEntry): void {
    this.heapBytes -= aclHeapBytes(entry.acls);
    this.#byId.delete(entry.id);
    // A running snapshot and `RecentChanges` still know the number, so it must not return soon.
    if ((entry.id - this.#lastId + idMax) % idMax < idGap) this.#lastId = entry.id;
    const rest = this.#byHash.get(entry.hash)?.filter((other) => other !== entry) ?? [];
    if (rest.length === 0) this.#byHash.delete(entry.hash);
    else this.#byHash.set(entry.hash, rest);
  }
}

interface AclEntry {
  readonly id: number;
  readonly acls: readonly Acl[];
  /** The ACL as a jute vector. */
  readonly bytes: Uint8Array;
  readonly hash: number;
  uses: number;
}

/** The number of the open ACL, which is in no table. */
export const openAclId = -1;

/** The number of a loaded znode whose ACL is missing in the snapshot's table. */
export const unknownAclId = -2;

/** The open ACL: `world:anyone` with every permission. */
export const openAcl: readonly Acl[] = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }];

/** `openAcl` as a jute vector. */
export const openAclBytes: Uint8Array = encode(31);

const emptyAcl: readonly Acl[] = [{ perms: 0, id: { scheme: 'world', id: 'anyone' } }];
const emptyAclBytes: Uint8Array = encode(0);
const idMax = 0x7fff_ffff;
/** A released number is skipped if fewer than so many come before it. */
const idGap = 1 << 20;
const scratch = new JuteWriter();

function encode(perms: number): Uint8Array {
  const writer = new JuteWriter(32);
  writer.writeInt(1);
  writer.writeInt(perms);
  writer.writeBuffer(utf8('world'));
  writer.writeBuffer(utf8('anyone'));
  return writer.toBytes();
}

function decode(bytes: Uint8Array, start: number, end: number): readonly Acl[] | null {
  const reader = new JuteReader(bytes, start, end);
  const acls = readList(reader);
  if (reader.remaining !== 0) {
    throw new JuteError(`${reader.remaining} bytes follow an ACL`);
  }
  return acls;
}

function readList(reader: JuteReader): readonly Acl[] | null {
  const count = reader.readVectorCount(12);
  if (count === -1) return null;
  const acls: Acl[] = [];
  for (let i = 0; i < count; i++) acls.push(readAcl(reader));
  // A decoded string is a chain of its characters. The copy has flat ones, at a third of the
  // memory.
  return JSON.parse(JSON.stringify(acls)) as Acl[];
}

/** Returns an upper estimate of the memory for a stored ACL in the JavaScript heap, bytes. */
export function aclHeapBytes(acls: readonly Acl[]): number {
  return acls.reduce((sum, { id }) => sum + 128 + 2 * (id.scheme.length + id.id.length), 512);
}

function isSame(a: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (a.length !== end - start) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== bytes[start + i]) return false;
  return true;
}
