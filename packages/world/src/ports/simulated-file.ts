import type { Random, ReadableFile } from '@meerkat/engine';
import { ByteArena } from './byte-arena.ts';

/**
 * Disks write a sector as a whole or not at all; only the last one of a write may be cut anywhere.
 */
const sectorBytes = 512;
const blockBytes = 4096;
/** Stores the unsynced writes of all files. */
const arena = new ByteArena();

/**
 * The content of a simulated file, independent of its name: the visible bytes, the durable bytes,
 * and the unsynced writes. Computes the content after a crash.
 */
export class SimulatedFile {
  /** When it was changed last, virtual wall ms. */
  modifiedMs = 0;
  /** Whether a failed sync has left bytes that can be read, but never become durable. */
  hasLostWrites = false;

  /** The same array as `#durable` until the first write. */
  #seen: Uint8Array = nothing;
  #seenBytes = 0;
  #durable: Uint8Array = nothing;
  #durableBytes = 0;
  #unsynced: UnsyncedWrite[] = [];
  readonly #blocks = new Set<number>();

  /** Returns a file with a durable copy of `bytes`. */
  static of(bytes: Uint8Array): SimulatedFile {
    const file = new SimulatedFile();
    file.#durable = new Uint8Array(bytes);
    file.#seen = file.#durable;
    file.#seenBytes = bytes.length;
    file.#durableBytes = bytes.length;
    for (let at = 0; at < bytes.length; at += blockBytes) file.#blocks.add(at / blockBytes);
    return file;
  }

  /** The size visible to the process. */
  get sizeBytes(): number {
    return this.#seenBytes;
  }

  /** Bytes that the file takes up; holes take none. */
  get allocatedBytes(): number {
    return this.#blocks.size * blockBytes;
  }

  /** Bytes that a write would add to `allocatedBytes`. */
  bytesToAllocate(position: number, length: number): number {
    let count = 0;
    const last = Math.floor((position + Math.max(1, length) - 1) / blockBytes);
    for (let block = Math.floor(position / blockBytes); block <= last; block++) {
      if (!this.#blocks.has(block)) count++;
    }
    return count * blockBytes;
  }

  /** A view of the visible content. */
  content(): Uint8Array {
    return this.#seen.subarray(0, this.#seenBytes);
  }

  /** A view of the durable content. */
  durableContent(): Uint8Array {
    return this.#durable.subarray(0, this.#durableBytes);
  }

  /** Writes into the system's cache. */
  write(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return;
    const own = arena.copy(bytes);
    this.#seen = withRoom(this.#seen, position + own.length);
    if (this.#seen === this.#durable) this.#seen = this.#seen.slice();
    this.#seen.set(own, position);
    this.#seenBytes = Math.max(this.#seenBytes, position + own.length);
    const last = Math.floor((position + own.length - 1) / blockBytes);
    for (let block = Math.floor(position / blockBytes); block <= last; block++) {
      this.#blocks.add(block);
    }
    this.#unsynced.push({ position, bytes: own });
  }

  /** Makes the visible content durable. */
  sync(): void {
    for (const write of this.#unsynced) this.#keep(write.position, write.bytes);
    this.#unsynced = [];
    this.#durableBytes = this.#seenBytes;
    this.#durable = withRoom(this.#durable, this.#durableBytes);
  }

  /**
   * Simulates a failed sync, as on many systems: the cache counts as clean, so a later sync
   * succeeds, but the bytes never reach the disk.
   */
  forgetUnsynced(): void {
    this.hasLostWrites ||= this.#unsynced.length > 0;
    this.#unsynced = [];
  }

  /** Truncates the file, durably. */
  truncate(sizeBytes: number): void {
    if (sizeBytes <= this.#durableBytes) this.hasLostWrites = false;
    this.sync();
    this.#seen = this.#seen.slice(0, sizeBytes);
    this.#durable = this.#durable.slice(0, sizeBytes);
    this.#seenBytes = sizeBytes;
    this.#durableBytes = sizeBytes;
    for (const block of this.#blocks)
      if (block * blockBytes >= sizeBytes) this.#blocks.delete(block);
  }

  /** Replaces the byte at `position`, on the disk and in the cache: a fault of the medium. */
  corrupt(position: number, value: number): void {
    this.#seen[position] = value;
    this.#durable[position] = value;
  }

  /**
   * Returns the file after a power failure. Each sector independently has any of its versions since
   * the last sync.
   */
  afterPowerCut(random: Random): SimulatedFile {
    const after = SimulatedFile.of(this.durableContent());
    const mood = random.below(4);
    const keepPercent = mood === 0 ? 0 : mood === 1 ? 100 : random.below(101);
    for (const versions of this.#sectorVersions(random).values()) {
      let kept = versions.length;
      while (kept > 0 && random.below(100) >= keepPercent) kept--;
      for (const piece of versions.slice(0, kept)) after.write(piece.bytes, piece.position);
    }
    after.sync();
    after.modifiedMs = this.modifiedMs;
    return after;
  }

  /** The unsynced writes, by sector; the last one may end anywhere. */
  #sectorVersions(random: Random): Map<number, UnsyncedWrite[]> {
    const sectors = new Map<number, UnsyncedWrite[]>();
    for (const [i, write] of this.#unsynced.entries()) {
      const { length } = write.bytes;
      const torn = i === this.#unsynced.length - 1 && random.below(2) === 0;
      const end = torn ? random.below(length + 1) : length;
      let at = 0;
      while (at < end) {
        const position = write.position + at;
        const next = Math.min(end, at + sectorBytes - (position % sectorBytes));
        const sector = Math.floor(position / sectorBytes);
        const versions = sectors.get(sector) ?? [];
        versions.push({ position, bytes: write.bytes.subarray(at, next) });
        sectors.set(sector, versions);
        at = next;
      }
    }
    return sectors;
  }

  /** The file as the next process finds it: the cache outlives the process. */
  afterProcessEnd(): SimulatedFile {
    const after = SimulatedFile.of(this.durableContent());
    // Data that a failed sync has lost can still be read.
    after.#seen = this.#seen.slice();
    after.#seenBytes = this.#seenBytes;
    for (const block of this.#blocks) after.#blocks.add(block);
    after.#unsynced = this.#unsynced.slice();
    after.modifiedMs = this.modifiedMs;
    return after;
  }

  #keep(position: number, bytes: Uint8Array): void {
    this.#durable = withRoom(this.#durable, position + bytes.length);
    this.#durable.set(bytes, position);
    this.#durableBytes = Math.max(this.#durableBytes, position + bytes.length);
  }
}

/** Reads the content of a file from its start. */
export class SimulatedReader implements ReadableFile {
  readonly #content: Uint8Array;
  #position = 0;

  constructor(content: Uint8Array) {
    this.#content = content;
  }

  read(target: Uint8Array, offset: number, length: number): number {
    const count = Math.min(length, this.#content.length - this.#position);
    target.set(this.#content.subarray(this.#position, this.#position + count), offset);
    this.#position += count;
    return count;
  }

  close(): void {
    this.#position = this.#content.length;
  }
}

interface UnsyncedWrite {
  readonly position: number;
  readonly bytes: Uint8Array;
}

const nothing = new Uint8Array(0);
const roomBytesMin = 1024;

function withRoom(bytes: Uint8Array, needed: number): Uint8Array {
  if (needed <= bytes.length) return bytes;
  const grown = new Uint8Array(Math.max(needed, 2 * bytes.length, roomBytesMin));
  grown.set(bytes);
  return grown;
}
