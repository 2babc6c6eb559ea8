import { backupLimits } from '../base/limits.ts';
import type { Chain } from '../store/chain.ts';
import type { CheckedStore } from '../store/checked-store.ts';
import { leadingNumber, numberName, zxidName } from '../store/layout.ts';
import { type LogPosition, parseSegment, type Segment, sliceSegment } from '../store/segment.ts';
import { requireSameRecord } from './member.ts';

/**
 * Keeps segments on the member's machine while the store is down, since the member may purge its
 * logs meanwhile. A full spool keeps the oldest segments, which continue the chain.
 */
export class Spool {
  readonly #objects: CheckedStore;
  readonly #space: SpoolSpace;

  constructor(objects: CheckedStore, space: SpoolSpace) {
    this.#objects = objects;
    this.#space = space;
  }

  get sizeBytes(): number {
    return this.#space.usedBytes();
  }

  /** Whether no segment is accepted. The last one may have exceeded the limit. */
  get isFull(): boolean {
    const space = this.#space;
    return (
      this.sizeBytes >= space.bytesMax || space.freeBytes() < backupLimits.spoolDiskFreeBytesMin
    );
  }

  /** Returns the end of the newest segment; null if there is none. */
  async end(): Promise<LinePosition | null> {
    let lastKey = '';
    for await (const key of this.#objects.store.list('')) lastKey = key;
    const lineNumber = leadingNumber(lastKey);
    if (lineNumber === null) return null;
    const segment = await this.#read(lastKey);
    return segment && { ...segment.end, lineNumber };
  }

  /** Adds segments until the spool is full. */
  async fill(lineNumber: number, segments: AsyncIterable<Segment>): Promise<void> {
    if (this.isFull) return;
    for await (const { firstZxid, bytes } of segments) {
      await this.#objects.put(`${numberName(lineNumber)}.${zxidName(firstZxid)}.gz`, bytes);
      if (this.isFull) return;
    }
  }

  /** Appends the transactions that continue a chain, and removes all segments. */
  async drain(lineNumber: number, chain: Chain): Promise<void> {
    for await (const key of this.#objects.store.list('')) {
      const keyLine = leadingNumber(key);
      if (keyLine === null) continue;
      const segment = keyLine === lineNumber ? await this.#read(key) : null;
      if (segment !== null) await appendRest(chain, segment);
      await this.#objects.store.remove(key);
    }
  }

  /** Removes all segments. */
  async clear(): Promise<void> {
    for await (const key of this.#objects.store.list('')) await this.#objects.store.remove(key);
  }

  /** A damaged segment is treated like one that was never spooled. */
  #read(key: string): Promise<Segment | null> {
    return this.#objects
      .get(key)
      .then(parseSegment)
      .catch(() => null);
  }
}

/** The disk space of a spool. */
export interface SpoolSpace {
  readonly bytesMax: number;
  usedBytes(): number;
  freeBytes(): number;
}

/** A position in a line. */
export interface LinePosition extends LogPosition {
  readonly lineNumber: number;
}

/** Other archivers drain their spools at the same time, and their segments end elsewhere. */
async function appendRest(chain: Chain, segment: Segment): Promise<void> {
  for (;;) {
    const end = await chain.end();
    const common = sliceSegment(segment, end.zxid - 1, end.zxid);
    if (common !== null) requireSameRecord(end, common.end.record);
    const rest = sliceSegment(segment, end.zxid, Infinity);
    if (rest?.previousZxid !== end.zxid || (await chain.append(rest))) return;
  }
}
