import {
  aclHeapBytes,
  type MemoryGuard,
  openAcl,
  type Replica,
  type ReplicaConfig,
} from '@meerkat/engine';
import type { Acl } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { ProcessLimits } from './process-limits.ts';

/** How large the data may become for one member, bytes. Members send it to their leader. */
export interface Room {
  /** For znodes and ACLs, as `MemoryBudget` counts them. */
  readonly dataBytes: number;
  /** For the ACLs in the heap. */
  readonly aclBytes: number;
}

/**
 * Divides the memory of a server, and refuses the writes for which a member has no room.
 *
 * It counts what the server holds instead of measuring the process. The heap contains garbage until
 * it is collected, and the resident size never shrinks, so a measure would refuse too early, and
 * still refuse after a deletion. The count of the data is also the same on all members and after a
 * restart: each member says once how much it can hold, and the leader need not wait for reports.
 */
export class MemoryBudget implements MemoryGuard {
  queueBytesMax: number = Infinity;
  readonly #replica: Pick<Replica, 'state' | 'intake' | 'config'>;
  readonly #limits: ProcessLimits;
  /** The room of this member and, on a leader, of the others. */
  readonly rooms: Map<number, Room> = new Map();
  /** The least of each kind. */
  #least: Room = { dataBytes: Infinity, aclBytes: Infinity };
  readonly #pending = new PendingGrowth();
  #usage = { memoryBytes: 0, memoryLimitBytes: Infinity, heapBytes: 0, heapLimitBytes: Infinity };
  #refusedWrites = 0;
  /** Memory of a connection outside the heap. */
  readonly #socketBytes: number;
  /** The size of the tree at the last count. Only a smaller tree has more to give up. */
  #untrimmedBytes = 0;

  /** Becomes the guard of the replica's memory. */
  constructor(
    replica: Pick<Replica, 'state' | 'intake' | 'config'>,
    limits: ProcessLimits,
    hasSecurePort = false,
  ) {
    this.#socketBytes = hasSecurePort ? sizes.secureSocket : sizes.socket;
    this.#replica = replica;
    this.#limits = limits;
    replica.state.memory = this;
  }

  /** Sessions go on after writes are refused. This stops only a leak from many addresses. */
  get hasRoomForSession(): boolean {
    return this.usedShare < shares.sessions || this.#replica.state.sessions.count < sessionsMin;
  }

  /** The larger one of the shares of the memory and of the heap that are in use. */
  get usedShare(): number {
    const { memoryBytes, memoryLimitBytes, heapBytes, heapLimitBytes } = this.#usage;
    return Math.max(memoryBytes / memoryLimitBytes, heapBytes / heapLimitBytes);
  }

  /** Counts again. Call it several times a second, and after a change of `rooms`. */
  update(): void {
    const { state, intake, config } = this.#replica;
    const { tree, watches, sessions } = state;
    const { memoryBytes, heapBytes } = this.#limits;
    const { count } = intake.connections;
    const clientBytes = sessions.count * sizes.session + count * sizes.connection;
    const processBytes = Math.min(sizes.process, memoryBytes / 2);
    const baseBytes = processBytes + clientBytes + count * this.#socketBytes + this.#idleBytes();
    const heapBaseBytes = sizes.processHeap + clientBytes;
    const heldBytes = baseBytes + this.#dataBytes;
    this.#usage = {
      memoryBytes: heldBytes + watches.bytes,
      memoryLimitBytes: memoryBytes,
      heapBytes: heapBaseBytes + tree.acls.heapBytes,
      heapLimitBytes: heapBytes,
    };
    // Watches end before the data does, and keep a share of their own: neither leak stops the
    // other.
    watches.bytesMax = Math.max(
      shares.watches * memoryBytes,
      shares.warning * memoryBytes - heldBytes,
    );
    watches.reserveBytes = shares.restoredWatches * memoryBytes;
    const freeBytes = Math.max(memoryBytes - this.#usage.memoryBytes, shares.freeMin * memoryBytes);
    this.queueBytesMax = Math.floor(freeBytes / 3);
    const dataBytes = shares.refusal * memoryBytes - baseBytes - watches.bytes;
    const aclBytes = shares.refusal * heapBytes - heapBaseBytes;
    this.rooms.set(config.serverId, { dataBytes, aclBytes });
    const least = (kind: keyof Room): number => this.#smallest(kind)[1][kind];
    this.#least = {
      dataBytes: least('dataBytes'),
      aclBytes: least('aclBytes'),
    };
  }

  /** See `MemoryGuard`. */
  admit(zxid: number, bytes: number, acl: readonly Acl[] | null): string | null {
    const { tree, lastProcessedZxid } = this.#replica.state;
    const pending = this.#pending.after(lastProcessedZxid);
    let aclBytes = acl === null || acl === openAcl ? 0 : aclHeapBytes(acl);
    // The search for a known ACL costs more than the rest, so it is left out while there is room.
    if (aclBytes > 0 && this.#lacking(bytes, aclBytes) !== null && tree.acls.contains(acl)) {
      aclBytes = 0;
    }
    const kind = this.#lacking(bytes, aclBytes);
    if (kind === null) {
      pending.add(zxid, growthOf(bytes, aclBytes), aclBytes);
      return null;
    }
    this.#refusedWrites++;
    const [id] = this.#smallest(kind);
    const server = this.#replica.config.ensemble === null ? 'this server' : `server ${id}`;
    return kind === 'aclBytes'
      ? `the heap of ${server} has no room for another distinct ACL. Delete znodes, or raise --max-old-space-size in NODE_OPTIONS`
      : `the memory of ${server} has no room for more data. Delete znodes, or give it more memory`;
  }

  /** The lines of `mntr`. */
  *figures(): Generator<[string, number]> {
    const { memoryBytes, memoryLimitBytes, heapBytes, heapLimitBytes } = this.#usage;
    if (memoryLimitBytes === Infinity) return;
    yield ['meerkat_memory_used_bytes', memoryBytes];
    yield ['meerkat_memory_limit_bytes', memoryLimitBytes];
    yield ['meerkat_heap_used_bytes', heapBytes];
    yield ['meerkat_heap_limit_bytes', heapLimitBytes];
    yield ['meerkat_acls', this.#replica.state.tree.acls.size];
    yield ['meerkat_memory_refused_writes', this.#refusedWrites];
  }

  get #dataBytes(): number {
    const { tree } = this.#replica.state;
    return (
      tree.usedBytes + tree.znodes.count * sizes.index + sizes.heapFactor * tree.acls.heapBytes
    );
  }

  /**
   * Returns the memory of deleted znodes that counts as used. New znodes can take it only if they
   * have a similar size. A part does not count, so that they get the chance.
   */
  #idleBytes(): number {
    const { tree } = this.#replica.state;
    const excessBytes = (): number => {
      const { rowBytes, slabBytes } = tree.memory();
      return rowBytes + slabBytes - tree.usedBytes - shares.idle * this.#limits.memoryBytes;
    };
    if (excessBytes() > 0 && tree.usedBytes < this.#untrimmedBytes) tree.trimMemory();
    this.#untrimmedBytes = tree.usedBytes;
    return Math.max(0, excessBytes());
  }

  /** Returns the kind of room that is missing for a write; null if none is. */
  #lacking(bytes: number, aclBytes: number): keyof Room | null {
    const { acls } = this.#replica.state.tree;
    const pending = this.#pending;
    if (aclBytes > 0 && acls.heapBytes + pending.aclBytes + aclBytes > this.#least.aclBytes) {
      return 'aclBytes';
    }
    if (bytes + aclBytes === 0) return null;
    const dataBytes = this.#dataBytes + pending.bytes + growthOf(bytes, aclBytes);
    return dataBytes > this.#least.dataBytes ? 'dataBytes' : null;
  }

  #smallest(kind: keyof Room): [number, Room] {
    return [...this.rooms].reduce((a, b) => (b[1][kind] < a[1][kind] ? b : a));
  }
}

const { shares, sizes, sessionsMin } = serverLimits.memory;

/** Returns a configuration whose caches and queues suit a small memory. */
export function withinMemory(config: ReplicaConfig, { memoryBytes }: ProcessLimits): ReplicaConfig {
  const { ensemble } = config;
  const within = (bytes: number, share: number): number =>
    Math.min(bytes, Math.floor(share * memoryBytes));
  const limits = {
    ...config.limits,
    pendingBytesMax: within(config.limits.pendingBytesMax, shares.transactions),
    deferredBytesMax: within(config.limits.deferredBytesMax, shares.deferred),
  };
  if (ensemble === null) return { ...config, limits };
  const recentBytesMax = within(ensemble.limits.recentBytesMax, shares.transactions);
  return {
    ...config,
    limits,
    ensemble: { ...ensemble, limits: { ...ensemble.limits, recentBytesMax } },
  };
}

function growthOf(bytes: number, aclBytes: number): number {
  return (bytes === 0 ? 0 : bytes + sizes.znode) + sizes.heapFactor * aclBytes;
}

/**
 * The memory that admitted writes will take when they are applied. It has two parts instead of an
 * entry for each write: when the older part is applied, the newer one takes its place.
 */
class PendingGrowth {
  bytes = 0;
  aclBytes = 0;
  #olderBytes = 0;
  #olderAclBytes = 0;
  #olderZxid = 0;
  #newestZxid = 0;

  add(zxid: number, bytes: number, aclBytes: number): void {
    this.#newestZxid = zxid;
    this.bytes += bytes;
    this.aclBytes += aclBytes;
  }

  /** Removes the parts that are applied. */
  after(appliedZxid: number): this {
    if (appliedZxid < this.#olderZxid) return this;
    const isApplied = appliedZxid >= this.#newestZxid;
    this.#olderBytes = this.bytes = isApplied ? 0 : this.bytes - this.#olderBytes;
    this.#olderAclBytes = this.aclBytes = isApplied ? 0 : this.aclBytes - this.#olderAclBytes;
    this.#olderZxid = this.#newestZxid;
    return this;
  }
}
