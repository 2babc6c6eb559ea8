import { memoryLimits } from '../base/memory-limits.ts';
import type { ProcessLimits } from '../base/memory-shares.ts';

/** The sizes that have a quota: all data, and the distinct ACLs among it, which are in the heap. */
export type QuotaKind = 'data' | 'acl';

/** Returns the quotas of a member, bytes. The least ones of all members hold. */
export function quotasOf({ memoryBytes, heapBytes }: ProcessLimits): Record<QuotaKind, number> {
  return { data: Math.floor(dataShare * memoryBytes) - idleBytes, acl: dataShare * heapBytes };
}

/**
 * Limits a size that is the same on all members and after a restart, so that each member can load
 * what the leader accepts. A reserve lies above the quota.
 */
export class DataQuota {
  bytesMax: number = Infinity;
  /** The member whose memory sets the quota. */
  serverId = 0;
  refusedCount = 0;
  #usedBytes = 0;
  /**
   * The size at which the data was found above the quota: at a start, after an upgrade, or with a
   * smaller limit. It is 0 once the data has been within the quota, and -1 before the first write.
   */
  #foundBytes = -1;
  /** The growth by pending writes, in two parts: the newer follows when the older is applied. */
  readonly #older = { bytes: 0, zxid: 0 };
  readonly #newer = { bytes: 0, zxid: 0 };

  /** The room below the quota after the pending writes; negative above it. */
  get freeBytes(): number {
    return this.bytesMax - this.#usedBytes - this.#older.bytes - this.#newer.bytes;
  }

  set(bytesMax: number, serverId: number): void {
    // A member of version 0.5 names another size each time.
    if (Math.abs(bytesMax - this.bytesMax) > reserveShare * bytesMax) this.#foundBytes = -1;
    this.bytesMax = bytesMax;
    this.serverId = serverId;
  }

  /** Takes the size of the tree, in which `appliedZxid` is the last transaction. */
  update(usedBytes: number, appliedZxid: number): void {
    this.#usedBytes = usedBytes;
    if (usedBytes <= this.bytesMax) this.#foundBytes = 0;
    // Only a leader without this quota can have added that much.
    else if (this.#foundBytes < 0 || usedBytes > this.#endOf(1 + reserveShare))
      this.#foundBytes = usedBytes;
    if (appliedZxid < this.#older.zxid) return;
    this.#older.bytes = appliedZxid >= this.#newer.zxid ? 0 : this.#newer.bytes;
    this.#older.zxid = this.#newer.zxid;
    this.#newer.bytes = 0;
  }

  /**
   * Whether a write fits below the quota, or into the first `part` of the reserve. There it has to
   * leave room for `count` more of its size, and for the pending writes once more. So a leak stops
   * at the quota, and a burst takes at most half of the rest.
   */
  hasRoom(bytes: number, count: number, part: number): boolean {
    if (bytes === 0 || bytes <= this.freeBytes) return true;
    const sizeBytes = this.bytesMax - this.freeBytes;
    const burstBytes = Math.max(0, sizeBytes - Math.max(this.bytesMax, this.#usedBytes));
    return part > 0 && sizeBytes + burstBytes + (1 + count) * bytes <= this.#endOf(part);
  }

  /** Counts an admitted write until it is applied. */
  add(zxid: number, bytes: number): void {
    this.#newer.zxid = zxid;
    this.#newer.bytes += bytes;
  }

  /**
   * Returns the size at which a part of the reserve ends. Data that was found beyond it still gets
   * a little. More would add up with each restart.
   */
  #endOf(part: number): number {
    const reserveBytes = part * reserveShare * this.bytesMax;
    return Math.max(this.bytesMax + reserveBytes, this.#foundBytes + reserveShare * reserveBytes);
  }
}

const { dataShare, idleBytes, reserveShare } = memoryLimits;
