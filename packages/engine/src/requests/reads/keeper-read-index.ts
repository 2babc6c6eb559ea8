import {
  JuteError,
  type JuteReader,
  JuteWriter,
  OpCode,
  readMultiHeader,
  skipKeeperFields,
} from '@meerkat/protocol';
import { readPath } from '../../transactions/request-path.ts';
import { continueHash } from '../../tree/memory/path-index.ts';

/**
 * Decodes the reads of one of Keeper's requests, and finds those that a change of the tree affects.
 *
 * The key of a read is the hash of its path plus its reach. Keys may collide: a read that is taken
 * for affected only runs earlier.
 */
export class KeeperReadIndex {
  /** Number of decoded reads. */
  count = 0;
  /** Whether the whole request is decoded. */
  isComplete = false;
  readonly #type: OpCode;
  readonly #reader: JuteReader;
  readonly #hashSeed: number;
  readonly #entries = new JuteWriter(4 * entryBytes);
  /** By key: the number of the first read of a chain, counted from 1; 0 for none. */
  readonly #chains: Int32Array;

  /** @param reader has the record of a request with the operation `type` */
  constructor(type: OpCode, reader: JuteReader, hashSeed: number) {
    this.#type = type;
    this.#reader = reader;
    this.#hashSeed = hashSeed;
    this.#chains = new Int32Array(2 ** (32 - Math.clz32(reader.remaining >> 7)));
  }

  /** Memory for the request and the index, bytes. */
  get bytes(): number {
    return this.#reader.end + this.#entries.length + this.#chains.byteLength;
  }

  /**
   * Decodes the next read.
   *
   * @returns its size, bytes
   * @throws JuteError
   */
  decodeNext(): number {
    const reader = this.#reader;
    const before = reader.position;
    let type: number = this.#type;
    if (type === OpCode.multiRead) {
      const header = readMultiHeader(reader);
      this.isComplete = header.done;
      if (header.done) return 0;
      type = header.type;
    } else this.isComplete = true;
    const reach = reaches.get(type);
    if (reach === undefined) throw new JuteError(`A multiRead contains operation code ${type}`);
    const record = reader.position;
    const { start, end } = readPath(reader);
    if (!skipKeeperFields(reader, type)) reader.readBoolean();
    const isPlain = type === OpCode.filteredList && reader.bytes[reader.position - 1] === 0;
    const hash = continueHash(this.#hashSeed, reader.bytes, start, endOf(start, end));
    const key = (hash + (isPlain ? Reach.znode : reach)) | 0;
    const chain = key & (this.#chains.length - 1);
    const entries = this.#entries;
    entries.writeInt(type);
    entries.writeInt(record);
    entries.writeInt(key);
    entries.writeInt(this.#chains[chain] as number);
    this.#chains[chain] = ++this.count;
    return reader.position - before;
  }

  /** Returns the operation of a read. */
  typeOf(read: number): OpCode {
    return this.#entries.view.getInt32(read * entryBytes + Field.type) as OpCode;
  }

  /** Returns the reader, positioned at the record of a read. Call it after all are decoded. */
  readerAt(read: number): JuteReader {
    this.#reader.position = this.#entries.view.getInt32(read * entryBytes + Field.record);
    return this.#reader;
  }

  /** Removes the reads with a key from the index, and passes them to `take`. */
  takeAll(key: number, take: (read: number) => void): void {
    const { view } = this.#entries;
    const chain = key & (this.#chains.length - 1);
    let previous = -1;
    for (let read = (this.#chains[chain] as number) - 1; read !== -1;) {
      const next = view.getInt32(read * entryBytes + Field.next);
      if (view.getInt32(read * entryBytes + Field.key) !== key) previous = read;
      else {
        if (previous === -1) this.#chains[chain] = next;
        else view.setInt32(previous * entryBytes + Field.next, next);
        take(read);
      }
      read = next - 1;
    }
  }
}

/** Whether a valid multiRead has only `exists` and `getData`, and at most `countMax` of them. */
export function readsFewZnodes(reader: JuteReader, countMax: number): boolean {
  try {
    for (let count = 0; count <= countMax; count++) {
      const { type, done } = readMultiHeader(reader);
      if (done) return true;
      if (type !== OpCode.exists && type !== OpCode.getData) return false;
      readPath(reader);
      reader.readBoolean();
    }
  } catch (cause) {
    if (!(cause instanceof JuteError)) throw cause;
  }
  return false;
}

/**
 * Returns the keys of all reads whose answers depend on the znode at `bytes[start, end)`.
 *
 * @param changesParent whether the znode is created or deleted
 */
export function affectedKeys(
  hashSeed: number,
  bytes: Uint8Array,
  start: number,
  end: number,
  changesParent: boolean,
): number[] {
  const hashes = [hashSeed];
  for (let from = start, at = start + 1; at <= endOf(start, end); at++) {
    if (at < end && bytes[at] !== slash) continue;
    hashes.push(continueHash(hashes.at(-1) as number, bytes, from, at));
    from = at;
  }
  const keys: number[] = [];
  for (const [distance, hash] of hashes.reverse().entries()) {
    const least = Math.max(Reach.znode, changesParent ? distance - 1 : distance);
    for (let reach = Math.min(least, Reach.subtree); reach <= Reach.subtree; reach++) {
      keys.push((hash + reach) | 0);
    }
  }
  return keys;
}

/** The root is `/` or the empty path, and has the hash of the latter. */
function endOf(start: number, end: number): number {
  return end - start === 1 ? start : end;
}

/** How far below its path a read looks. The names of the children belong to the znode. */
const Reach = { znode: 0, children: 1, subtree: 2 } as const;

const reaches: ReadonlyMap<number, number> = new Map([
  [OpCode.exists, Reach.znode],
  [OpCode.getData, Reach.znode],
  [OpCode.getChildren, Reach.znode],
  [OpCode.getChildren2, Reach.znode],
  [OpCode.filteredList, Reach.children],
  [OpCode.listWithStatsAndData, Reach.children],
  [OpCode.listRecursive, Reach.subtree],
]);

/** The offsets in an entry. `next` continues its chain. */
const Field = { type: 0, record: 4, key: 8, next: 12 } as const;
const entryBytes = 16;
const slash = 0x2f;
