import {
  aclHeapBytes,
  type GrowthKind,
  type GuardedWrite,
  isSuperuser,
  type MemoryGuard,
  openAcl,
  type Replica,
  type ReplicaConfig,
} from '@meerkat/engine';
import type { Acl } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import type { ProcessLimits } from '../base/process-limits.ts';
import { MemoryUsage } from './memory-usage.ts';
import type { ProcessMemory } from './process-memory.ts';

/** How large the data may become for one member, bytes. Members send it to their leader. */
export interface Room {
  /** The limit for `MemoryBudget.dataBytes`. */
  readonly dataBytes: number;
  /** For the ACLs in the heap. */
  readonly aclBytes: number;
  /** The reserves above these two. */
  readonly reserve: { readonly dataBytes: number; readonly aclBytes: number };
  /** The limit of its memory, with the part of other services. Version 0.5 does not send it. */
  readonly memoryBytes?: number;
}

/**
 * Returns the room of a member that is down. A restart frees its queues, watches and gaps, so these
 * must not stop the others meanwhile.
 */
export function roomAfterRestart(room: Room): Room {
  const { memoryBytes } = room;
  if (memoryBytes === undefined) return room;
  const dataBytes = shares.refusal * memoryBytes - Math.min(sizes.process, memoryBytes / 2);
  if (dataBytes <= room.dataBytes) return room;
  const reserve = { ...room.reserve, dataBytes: (shares.reserve - shares.refusal) * memoryBytes };
  return { ...room, dataBytes, reserve };
}

/**
 * Refuses the writes, sessions and watches for which a member has no room.
 *
 * Each member measures its free memory, and adds the size of its data. That size is the same on all
 * members and after a restart. So the sum limits the leader's writes until the next measurement,
 * also while the member is behind or down.
 *
 * Above that limit lies a reserve. A client may have only a fraction of the part that is still
 * free. So those that have much are refused first, and leave room for those that have little.
 */
export class MemoryBudget implements MemoryGuard {
  queueBytesMax: number = Infinity;
  /** The room of this member and of the others. A member without a limit has no entry. */
  readonly rooms: Map<number, Room> = new Map();
  readonly #replica: Pick<Replica, 'state' | 'intake' | 'config'>;
  readonly #process: Pick<ProcessMemory, 'limits' | 'measure' | 'socketBytes'>;
  readonly #usage = new MemoryUsage();
  readonly #pending = new PendingGrowth();
  readonly #least = { dataBytes: Infinity, aclBytes: Infinity };
  /** By session. */
  #taken = new WeakMap<object, Taken>();
  /** The rest of `superuserBytesMin`. */
  #superuserBytes: number = superuserBytesMin;
  /** The values of `heldBytes` at which sessions and watches need the reserve, and exhaust it. */
  #clientsBytesMax = Infinity;
  #reserveBytesMax = Infinity;
  #refusedWrites = 0;

  /** Becomes the guard of the replica's memory. */
  constructor(
    replica: Pick<Replica, 'state' | 'intake' | 'config'>,
    process: Pick<ProcessMemory, 'limits' | 'measure' | 'socketBytes'>,
  ) {
    this.#replica = replica;
    this.#process = process;
    replica.state.memory = this;
  }

  /** See `MemoryGuard`. */
  get socketBytes(): number {
    return this.#process.socketBytes;
  }

  /** The larger one of the shares of the memory and of the heap that are in use. */
  get usedShare(): number {
    const { memoryBytes, heapBytes } = this.#process.limits;
    return Math.max(this.#usage.usedBytes / memoryBytes, this.#heapBytes / heapBytes);
  }

  /** The size of znodes and ACLs. Members of all releases have to count it in the same way. */
  get dataBytes(): number {
    const { tree } = this.#replica.state;
    return (
      tree.usedBytes + tree.znodes.count * sizes.index + sizes.heapFactor * tree.acls.heapBytes
    );
  }

  /** The memory that znodes, ACLs and watches occupy. */
  get heldBytes(): number {
    const { tree, watches } = this.#replica.state;
    return tree.usedBytes + tree.acls.heapBytes + watches.usedBytes;
  }

  /** Measures again. Call it often, and after a change of `rooms`. */
  update(): void {
    if (this.#process.limits.memoryBytes < Infinity) this.#measure();
    const rooms = [...this.rooms.values()];
    for (const kind of kinds) this.#least[kind] = Math.min(...rooms.map((room) => room[kind]));
    const isFarFromFull = (room: Room): boolean =>
      kinds.every((kind) => room[kind] - this.#sizeOf(kind) > room.reserve[kind] / 2);
    if (!rooms.every(isFarFromFull)) return;
    this.#taken = new WeakMap();
    this.#superuserBytes = superuserBytesMin;
  }

  /** See `MemoryGuard`. */
  admit(
    write: GuardedWrite,
    growth: GrowthKind,
    bytes: number,
    acl: readonly Acl[] | null,
  ): string | null {
    const { tree, lastProcessedZxid } = this.#replica.state;
    const pending = this.#pending.after(lastProcessedZxid);
    let aclBytes = acl === null || acl === openAcl ? 0 : aclHeapBytes(acl);
    // The search for a known ACL costs more than the rest, so it is left out while there is room.
    if (aclBytes > 0 && !this.#fits(bytes, aclBytes) && tree.acls.contains(acl)) aclBytes = 0;
    const dataBytes = growthOf(bytes, aclBytes);
    const refusal = this.#fits(bytes, aclBytes)
      ? null
      : this.#takeFromReserve(write, growth, { dataBytes, aclBytes });
    if (refusal === null) pending.add(write.zxid, dataBytes, aclBytes);
    else this.#refusedWrites++;
    return refusal;
  }

  /** See `MemoryGuard`. */
  admitsSession(count: number): boolean {
    if (this.#replica.state.sessions.count < sessionsMin) return true;
    const neededBytes = ((count + 1) * sizes.session) / clientFraction;
    const { heapBytes } = this.#process.limits;
    const heapBytesMax = Math.max(
      shares.clients * heapBytes,
      shares.reserve * heapBytes - neededBytes,
    );
    return this.#heapBytes <= heapBytesMax && this.#hasOwnRoom(neededBytes);
  }

  /** See `MemoryGuard`. */
  admitsWatches(bytes: number, isRestored: boolean): boolean {
    return this.#hasOwnRoom(isRestored ? bytes : bytes / clientFraction);
  }

  /** The lines of `mntr`. */
  *figures(): Generator<[string, number]> {
    const { memoryBytes, heapBytes } = this.#process.limits;
    if (memoryBytes < Infinity) {
      yield ['meerkat_memory_used_bytes', this.#usage.usedBytes];
      yield ['meerkat_memory_limit_bytes', memoryBytes];
      yield ['meerkat_heap_used_bytes', this.#heapBytes];
      yield ['meerkat_heap_limit_bytes', heapBytes];
    }
    yield ['meerkat_acls', this.#replica.state.tree.acls.size];
    yield ['meerkat_memory_refused_writes', this.#refusedWrites];
  }

  /** An estimate: V8 knows the live part of its heap only after a full collection. */
  get #heapBytes(): number {
    const { state, intake } = this.#replica;
    const clientBytes =
      state.sessions.count * sizes.session + intake.connections.count * sizes.connection;
    return sizes.processHeap + clientBytes + state.tree.acls.heapBytes;
  }

  #measure(): void {
    const { state, config } = this.#replica;
    const { memoryBytes, heapBytes, othersBytes = 0 } = this.#process.limits;
    const [measuredBytes, heldBytes] = [this.#process.measure(), this.heldBytes];
    this.#usage.update(measuredBytes, heldBytes, memoryBytes);
    const roomBytes = this.#usage.roomBelow(shares.refusal);
    const untilEndBytes = shares.reserve * memoryBytes - measuredBytes;
    this.#clientsBytesMax = heldBytes + this.#usage.roomBelow(shares.clients);
    this.#reserveBytesMax = heldBytes + untilEndBytes;
    const freeBytes = Math.max(memoryBytes - measuredBytes, shares.freeMin * memoryBytes);
    this.queueBytesMax = Math.floor(freeBytes / 3);
    this.rooms.set(config.serverId, {
      dataBytes: this.dataBytes + roomBytes,
      aclBytes: state.tree.acls.heapBytes + shares.refusal * heapBytes - this.#heapBytes,
      memoryBytes: memoryBytes + othersBytes,
      reserve: {
        dataBytes: untilEndBytes - roomBytes,
        aclBytes: (shares.reserve - shares.refusal) * heapBytes,
      },
    });
  }

  /** Whether sessions and watches need no reserve yet, or `neededBytes` of it are free. */
  #hasOwnRoom(neededBytes: number): boolean {
    return this.heldBytes <= Math.max(this.#clientsBytesMax, this.#reserveBytesMax - neededBytes);
  }

  /** Returns a size that `Room` limits, with the pending writes. */
  #sizeOf(kind: Kind): number {
    return kind === 'dataBytes'
      ? this.dataBytes + this.#pending.bytes
      : this.#replica.state.tree.acls.heapBytes + this.#pending.aclBytes;
  }

  /** Whether a write needs no member's reserve. */
  #fits(bytes: number, aclBytes: number): boolean {
    if (aclBytes > 0 && this.#sizeOf('aclBytes') + aclBytes > this.#least.aclBytes) return false;
    return this.#sizeOf('dataBytes') + growthOf(bytes, aclBytes) <= this.#least.dataBytes;
  }

  /** Returns why the reserve of a member has no room for a write; null when all have. */
  #takeFromReserve(
    write: GuardedWrite,
    growth: GrowthKind,
    added: Record<Kind, number>,
  ): string | null {
    const taken = this.#takenBy(write);
    const { dataBytes } = added;
    const isOperator = isSuperuser(write.authIds);
    if (!isOperator && (growth === 'ephemeral' || growth === 'container')) {
      // Locks come and go, and their containers with them. So only the present ones count.
      const count = this.#replica.state.tree.ephemerals.countOf(write.sessionHi, write.sessionLo);
      const lockBytes = (dataBytes * (1 + count)) / clientFraction;
      if (growth === 'ephemeral') return this.#refusal(added, lockBytes, 1);
      // A container stays for long if its first child is refused, so it has to be refused earlier.
      const neededBytes =
        lockBytes + (2 * taken.bytes) / clientFraction + taken.containerBytes / containerFraction;
      const refusal = this.#refusal(added, neededBytes, reserveParts.container);
      if (refusal === null) taken.containerBytes += dataBytes;
      return refusal;
    }
    const ownBytes = taken.bytes + dataBytes;
    const refusal = isOperator
      ? this.#refusal(added, ownBytes, reserveParts.superuser)
      : this.#refusal(added, ownBytes / clientFraction, reserveParts.lasting);
    if (refusal !== null) {
      if (!isOperator || ownBytes > this.#superuserBytes / 8) return refusal;
      this.#superuserBytes -= dataBytes;
    }
    taken.bytes = ownBytes;
    return null;
  }

  #takenBy({ sessionHi, sessionLo, timeMs }: GuardedWrite): Taken {
    const { state, config } = this.#replica;
    // The local sessions of other members are unknown here, and count as one.
    const session = state.sessions.get(sessionHi, sessionLo) ?? state.sessions;
    const taken = this.#taken.get(session) ?? { bytes: 0, containerBytes: 0, timeMs };
    this.#taken.set(session, taken);
    const minutes = Math.max(0, timeMs - taken.timeMs) / 60_000;
    const deletedBytes = minutes * config.container.maxPerMinute * sizes.znode;
    taken.containerBytes = Math.max(0, taken.containerBytes - deletedBytes);
    taken.timeMs = timeMs;
    return taken;
  }

  /** Names a full member that lacks `neededBytes` in the first `part` of its reserve. */
  #refusal(added: Record<Kind, number>, neededBytes: number, part: number): string | null {
    for (const [id, room] of this.rooms) {
      for (const kind of kinds) {
        const excessBytes = this.#sizeOf(kind) + added[kind] - room[kind];
        const allowedBytes = Math.max(0, part * room.reserve[kind] - neededBytes);
        if (added[kind] === 0 || excessBytes <= allowedBytes) continue;
        const server = this.#replica.config.ensemble === null ? 'this server' : `server ${id}`;
        return kind === 'aclBytes'
          ? `the heap of ${server} has no room for another distinct ACL. Delete znodes, or raise --max-old-space-size in NODE_OPTIONS`
          : `the memory of ${server} has no room for more data. Delete znodes, or give it more memory`;
      }
    }
    return null;
  }
}

/** The part of the reserve that a session has used. */
interface Taken {
  /** The data that outlives it. */
  bytes: number;
  /** Its containers, without as many as the leader can have deleted until `timeMs`. */
  containerBytes: number;
  timeMs: number;
}

const kinds = ['aclBytes', 'dataBytes'] as const;
type Kind = (typeof kinds)[number];

const {
  shares,
  sizes,
  sessionsMin,
  superuserBytesMin,
  clientFraction,
  containerFraction,
  reserveParts,
} = serverLimits.memory;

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
