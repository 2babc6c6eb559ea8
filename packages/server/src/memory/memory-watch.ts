import {
  type Clock,
  memoryLimits,
  type ProcessLimits,
  type ReplicaConfig,
  sessionBytesOf,
  type TimerListener,
} from '@meerkat/engine';
import { serverLimits } from '../base/limits.ts';
import type { MemberQuotas } from './member-quotas.ts';
import { MemoryReclaimer, type ReclaimerParts } from './memory-reclaimer.ts';

/**
 * Gives a replica its quota and its shares, and warns when the data or the memory near their end.
 */
export class MemoryWatch implements TimerListener {
  readonly #parts: Parts;
  readonly #reclaimer: MemoryReclaimer;
  #dueMs = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#reclaimer = new MemoryReclaimer(parts);
  }

  /** Starts the watch, too. */
  onTimer(): void {
    const { replica, process, clock, log, quotas } = this.#parts;
    const { state } = replica;
    clock.startTimer(intervalMs, this, 0);
    process.readLimits();
    process.measure();
    state.memory.resize(process.limits);
    this.#check();
    this.#reclaimer.snapshotAfterDeletion();
    quotas.update(true);
    const warn = (key: string, share: number, warningShare: number, text: string): void => {
      if (share >= warningShare)
        log.warnRateLimited(key, text, { percent: Math.floor(100 * share) });
    };
    const { data, acl } = state.quotas;
    const share = Math.max(
      state.tree.dataBytes / data.bytesMax,
      state.tree.acls.heapBytes / acl.bytesMax,
    );
    warn(
      'data-quota',
      share,
      levels.warning,
      'the data nears the memory quota, above which writes that add data are refused: see meerkat status',
    );
    warn(
      'memory',
      process.usedBytes / process.limits.memoryBytes,
      levels.critical,
      'memory is getting short, and the kernel may kill the server: see meerkat status',
    );
  }

  /** Call it after each turn and while files are read: memory can fill between two timers. */
  onWork(): void {
    if (this.#parts.clock.monotonicMs() >= this.#dueMs) this.#check();
  }

  /** The lines of `mntr`. */
  *figures(): Generator<[string, number]> {
    const { state, intake } = this.#parts.replica;
    const { limits, usedBytes } = this.#parts.process;
    const { tree, quotas } = state;
    if (limits.memoryBytes < Infinity) {
      const clientBytes = sessionBytesOf(state.sessions.count, intake.connections.count);
      yield ['meerkat_memory_used_bytes', usedBytes];
      yield ['meerkat_memory_limit_bytes', limits.memoryBytes];
      yield ['meerkat_heap_used_bytes', clientBytes + tree.acls.heapBytes];
      yield ['meerkat_heap_limit_bytes', limits.heapBytes];
    }
    yield ['meerkat_data_bytes', tree.dataBytes];
    yield ['meerkat_acl_bytes', tree.acls.heapBytes];
    for (const [kind, { bytesMax }] of Object.entries(quotas)) {
      if (bytesMax < Infinity) yield [`meerkat_${kind}_quota_bytes`, Math.floor(bytesMax)];
    }
    yield ['meerkat_acls', tree.acls.size];
    yield ['meerkat_memory_refused_writes', quotas.data.refusedCount + quotas.acl.refusedCount];
  }

  #check(): void {
    const { replica, process, clock, quotas } = this.#parts;
    const { state, intake } = replica;
    this.#dueMs = clock.monotonicMs() + busyIntervalMs;
    quotas.update(false);
    if (process.limits.memoryBytes === Infinity) return;
    // The buffers of sockets matter only while a client does not read.
    if (!intake.unsent.isEmpty) process.measure();
    const { sharedBytes, aloneBytes } = process.free();
    state.memory.freeBytes = aloneBytes;
    state.memory.socketBytes = process.socketBytes;
    this.#reclaimer.collectIfDue(sharedBytes, aloneBytes);
  }
}

interface Parts extends ReclaimerParts {
  readonly quotas: MemberQuotas;
  readonly clock: Clock;
}

const { intervalMs, busyIntervalMs } = serverLimits.memory;
const levels = serverLimits.usageLevels;

/** Returns a configuration whose queues of transactions suit a small memory. */
export function withinMemory(config: ReplicaConfig, { memoryBytes }: ProcessLimits): ReplicaConfig {
  const { ensemble } = config;
  const { transactionShare, deferredShare } = memoryLimits;
  const within = (bytes: number, share: number): number =>
    Math.min(bytes, Math.floor(share * memoryBytes));
  const limits = {
    ...config.limits,
    pendingBytesMax: within(config.limits.pendingBytesMax, transactionShare),
    deferredBytesMax: within(config.limits.deferredBytesMax, deferredShare),
  };
  if (ensemble === null) return { ...config, limits };
  const recentBytesMax = within(ensemble.limits.recentBytesMax, transactionShare);
  return {
    ...config,
    limits,
    ensemble: { ...ensemble, limits: { ...ensemble.limits, recentBytesMax } },
  };
}
