import { assert, formatZxid, type Zxid } from '@meerkat/protocol';
import type { CheckedStore } from './checked-store.ts';
import { dayName, zxidName, zxidOfKey } from './layout.ts';
import { type LogPosition, parseSegment, type Segment } from './segment.ts';
import { returnDamage } from './store-errors.ts';

/**
 * The segments of one range, each of which continues the one before it. The key of a segment
 * depends only on its predecessor and its first transaction, so all archivers choose the same key,
 * and the store lets one of them succeed.
 */
export class Chain {
  readonly number: number;
  /** The zxid of the snapshot at which the range begins. */
  readonly baseZxid: Zxid;
  readonly #objects: CheckedStore;
  readonly #place: ChainPlace;
  #end: LogPosition;
  #lastKey = '';
  /** Whether the last segment was read or written since the last listing. */
  #isEndFresh = false;
  #hasShrunk = false;

  constructor(objects: CheckedStore, place: ChainPlace) {
    this.number = place.number;
    this.baseZxid = place.baseZxid;
    this.#objects = objects;
    this.#place = place;
    this.#end = { zxid: place.baseZxid, record: null };
  }

  /** Whether the store has lost a segment that this object knew as the last one. */
  get hasShrunk(): boolean {
    return this.#hasShrunk;
  }

  /** Returns the last stored transaction. Lists only the last known segment and those after it. */
  async end(): Promise<LogPosition> {
    let lastKey = '';
    for await (const { key } of this.list(this.#lastKey.slice(0, -1))) lastKey = key;
    this.#isEndFresh = false;
    if (lastKey > this.#lastKey) this.#moveTo(lastKey, await this.read(lastKey));
    // The listing of a store may lag.
    else if (lastKey < this.#lastKey && !(await this.#confirmEnd())) return this.end();
    return this.#end;
  }

  /** Stores the segment after `end`. Returns false if the chain has another end by now. */
  async append(segment: Segment): Promise<boolean> {
    assert(segment.previousZxid === this.#end.zxid, 'a segment continues its chain');
    if (!this.#isEndFresh && this.#lastKey !== '' && !(await this.#confirmEnd())) return false;
    const { prefix, suffix } = this.#place;
    // Times can go back, but keys have to sort by zxid.
    const [lastDay = ''] = this.#lastKey.slice(prefix.length).split('/');
    const [, day] = [lastDay, dayName(segment.firstTimeMs)].sort();
    const key = `${prefix}${day}/log.${zxidName(segment.firstZxid)}${suffix}`;
    const isStored = await this.#objects.put(key, segment.bytes);
    // The listing of a store may lag, but the key is known to exist.
    this.#moveTo(key, isStored ? segment : await this.read(key));
    return isStored;
  }

  /** Yields the keys of the segments, oldest first. */
  async *list(afterKey = ''): AsyncGenerator<ListedSegment> {
    for await (const key of this.#objects.store.list(this.#place.prefix, afterKey)) {
      const firstZxid = zxidOfKey(key);
      if (firstZxid !== null) yield { key, firstZxid };
    }
  }

  /** Returns one segment. */
  async read(key: string): Promise<Segment> {
    return this.#parse(key, await this.#objects.get(key));
  }

  /**
   * Yields the segments with the transactions in `(afterZxid, throughZxid]`, as far as the chain
   * goes. The first and the last one may have further transactions.
   *
   * @throws DamagedObjectError also when a segment is missing
   */
  async *segments(afterZxid: number, throughZxid: number = Infinity): AsyncGenerator<Segment> {
    if (afterZxid >= throughZxid) return;
    let keys: string[] = [];
    for await (const { key, firstZxid } of this.list()) {
      if (firstZxid <= afterZxid + 1) keys = [];
      keys.push(key);
      // This one is read only if the others end early, to tell whether a segment is missing.
      if (firstZxid > throughZxid) break;
    }
    let zxid: number | null = null;
    for await (const [key, bytes] of this.#objects.getAll(keys)) {
      const segment = this.#parse(key, bytes);
      const { previousZxid } = segment;
      if (zxid === null ? previousZxid > afterZxid : previousZxid !== zxid) {
        throw this.brokenLink(key, segment, zxid ?? afterZxid);
      }
      zxid = segment.end.zxid;
      if (zxid > afterZxid && segment.firstZxid <= throughZxid) yield segment;
      if (zxid >= throughZxid) return;
    }
  }

  /** Returns the error for a segment whose predecessor is missing. */
  brokenLink(key: string, { previousZxid }: Segment, endZxid: number): Error {
    const [expected, found] = [previousZxid, endZxid].map(formatZxid);
    const reason = `it continues ${expected}, but the objects before it end at ${found}`;
    return this.#objects.damage(key, reason);
  }

  #moveTo(key: string, { end }: Segment): void {
    this.#end = end;
    this.#lastKey = key;
    this.#isEndFresh = true;
  }

  /**
   * Forgets an end that is lost. Another archiver may have stored a longer segment in its place.
   */
  async #confirmEnd(): Promise<boolean> {
    const segment = await this.read(this.#lastKey).catch(returnDamage);
    this.#isEndFresh = !(segment instanceof Error) && segment.end.zxid === this.#end.zxid;
    if (this.#isEndFresh) return true;
    this.#end = { zxid: this.baseZxid, record: null };
    this.#lastKey = '';
    this.#hasShrunk = true;
    return false;
  }

  #parse(key: string, bytes: Uint8Array): Segment {
    try {
      const segment = parseSegment(bytes);
      if (segment.firstZxid === zxidOfKey(key)) return segment;
      throw new Error(`it begins with ${formatZxid(segment.firstZxid)}`);
    } catch (cause) {
      throw this.#objects.damage(key, cause);
    }
  }
}

/** An entry of `Chain.list`. */
export interface ListedSegment {
  readonly key: string;
  readonly firstZxid: Zxid;
}

interface ChainPlace {
  readonly number: number;
  readonly baseZxid: Zxid;
  /** The start and the end of all keys. */
  readonly prefix: string;
  readonly suffix: string;
}
