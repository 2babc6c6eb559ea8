import { assert, formatZxid, type Zxid } from '@meerkat/protocol';
import { backupLimits } from '../base/limits.ts';
import type { CheckedStore } from './checked-store.ts';
import { dayName, zxidName, zxidOfKey } from './layout.ts';
import { type LogPosition, parseSegment, type Segment } from './segment.ts';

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

  constructor(objects: CheckedStore, place: ChainPlace) {
    this.number = place.number;
    this.baseZxid = place.baseZxid;
    this.#objects = objects;
    this.#place = place;
    this.#end = { zxid: place.baseZxid, record: null };
  }

  /** Returns the last stored transaction. Lists only the segments that are new to this object. */
  async end(): Promise<LogPosition> {
    let last: ListedSegment | undefined;
    for await (const listed of this.list(this.#lastKey)) last = listed;
    if (last !== undefined) {
      this.#end = (await this.read(last.key)).end;
      this.#lastKey = last.key;
    }
    return this.#end;
  }

  /** Stores the segment after `end`. Returns false if the chain has grown meanwhile. */
  async append(segment: Segment): Promise<boolean> {
    assert(segment.previousZxid === this.#end.zxid, 'a segment continues its chain');
    const { prefix, suffix } = this.#place;
    // Times can go back, but keys have to sort by zxid.
    const [lastDay = ''] = this.#lastKey.slice(prefix.length).split('/');
    const [, day] = [lastDay, dayName(segment.firstTimeMs)].sort();
    const key = `${prefix}${day}/log.${zxidName(segment.firstZxid)}${suffix}`;
    if (!(await this.#objects.put(key, segment.bytes))) return false;
    this.#end = segment.end;
    this.#lastKey = key;
    return true;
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
    return this.#parse(key, await this.#objects.fetch(key));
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
    for await (const [key, packed] of this.#fetchAhead(keys)) {
      const segment = await this.#parse(key, packed);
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

  async *#fetchAhead(keys: readonly string[]): AsyncGenerator<[string, Uint8Array]> {
    const pending: Promise<[string, Uint8Array]>[] = [];
    for (const key of keys) {
      const fetched = Promise.all([Promise.resolve(key), this.#objects.fetch(key)]);
      // A failure is reported in its turn, if the caller reads that far.
      fetched.catch(() => {});
      if (pending.push(fetched) >= backupLimits.fetchesMax) yield* pending.splice(0, 1);
    }
    yield* pending;
  }

  async #parse(key: string, packed: Uint8Array): Promise<Segment> {
    try {
      const segment = parseSegment(await this.#objects.unpack(key, packed));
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
