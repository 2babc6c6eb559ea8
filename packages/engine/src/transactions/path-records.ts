import { assert } from '@meerkat/protocol';
import type { ChangeRecord } from './change-record.ts';
import { RecordBuckets } from './record-buckets.ts';

/**
 * Records of znodes that are not in the tree yet, by path. Looks up the bytes of a path, so that a
 * create allocates no string. The key of a record is the hash of its path.
 */
export class PathRecords {
  readonly #buckets = new RecordBuckets();

  get size(): number {
    return this.#buckets.size;
  }

  /**
   * Adds a record whose path and key are set.
   * @returns the replaced record with the same path; null when there was none
   */
  set(record: ChangeRecord): ChangeRecord | null {
    assert(record.nextInBucket === null, 'a record is in one chain');
    const replaced = this.get(record.key, record.path, 0, record.pathLength);
    if (replaced !== null) this.#buckets.remove(replaced);
    this.#buckets.add(record);
    return replaced;
  }

  /** Removes a record. Does nothing when another one has replaced it. */
  delete(record: ChangeRecord): void {
    this.#buckets.remove(record);
  }

  /** Returns all records, in no particular order. */
  values(): IterableIterator<ChangeRecord> {
    return this.#buckets.values();
  }

  clear(): void {
    this.#buckets.clear();
  }

  /** Returns the record for a path and its hash; null when there is none. */
  get(hash: number, path: Uint8Array, start: number, end: number): ChangeRecord | null {
    let record = this.#buckets.first(hash);
    while (record !== null && !(record.key === hash && record.hasPath(path, start, end))) {
      record = record.nextInBucket;
    }
    return record;
  }
}
