import { addAbortListener, removeAbortListener } from '../../base/abort-listeners.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import type { Acquirable, Lease } from '../primitives/lease.ts';
import { releaseIfLate, type WaitOptions, withTimeout } from '../primitives/waiting.ts';

/** The leases of several locks, as one. */
export interface MultiLease extends AsyncDisposable {
  /** One lease per lock, in the given order. */
  readonly leases: readonly Lease[];
  /** The fencing tokens, in the given order. */
  readonly tokens: readonly bigint[];
  /** Aborts when the first of the leases is lost. */
  readonly lost: AbortSignal;
  /** True while all leases are held. */
  readonly isHeld: boolean;
  /** For `zk.multi([...lease.checks, …])`. */
  readonly checks: readonly MultiOperation[];
  /** Releases all leases in reverse order, even if one of them fails. */
  release(): Promise<void>;
}

/**
 * Several locks, acquired together.
 *
 * Guarantee: the client holds all of them or none. They are acquired one after the other in the
 * given order. All clients must name common locks in the same order, or they may deadlock; a
 * `timeoutMs` ends a deadlock.
 *
 * ```ts
 * const locks = [a, b].sort().map((id) => new Mutex(zk, `/accounts/${id}`));
 * await using lease = await new MultiLock(zk, locks).acquire({ timeoutMs: 5000 });
 * ```
 *
 * Layout: that of each lock; Curator's `InterProcessMultiLock`.
 */
export class MultiLock {
  readonly #zk: ZooKeeper;
  readonly #locks: readonly Acquirable[];

  /** Does not send a request. */
  constructor(zk: ZooKeeper, locks: readonly Acquirable[]) {
    this.#zk = zk;
    this.#locks = [...locks];
  }

  /** Waits for all locks. @throws like `acquire` of the locks; none is held then */
  acquire(options: WaitOptions = {}): Promise<MultiLease> {
    const unfinished = `The ${this.#locks.length} locks were not all acquired`;
    const run = async (signal: AbortSignal): Promise<MultiLease> => {
      const leases: Lease[] = [];
      try {
        for (const lock of this.#locks) leases.push(await lock.acquire({ signal }));
        return new LeaseGroup(leases);
      } catch (error) {
        for (const lease of leases.reverse()) lease.release().catch(() => {});
        throw error;
      }
    };
    return withTimeout(this.#zk, options, unfinished, run, releaseIfLate);
  }
}

class LeaseGroup implements MultiLease {
  readonly leases: readonly Lease[];
  readonly #lost = new AbortController();
  readonly #released = new AbortController();
  #releasing: Promise<void> | null = null;

  constructor(leases: readonly Lease[]) {
    this.leases = leases;
    for (const { lost } of leases) {
      const onLost = (): void => this.#lost.abort(lost.reason);
      if (lost.aborted) onLost();
      else addAbortListener(lost, onLost);
      addAbortListener(this.#released.signal, () => removeAbortListener(lost, onLost));
    }
  }

  get tokens(): readonly bigint[] {
    return this.leases.map(({ token }) => token);
  }

  get lost(): AbortSignal {
    // A lease checks the clock when it is asked.
    void this.isHeld;
    return this.#lost.signal;
  }

  get isHeld(): boolean {
    return this.#releasing === null && this.leases.every(({ isHeld }) => isHeld);
  }

  get checks(): readonly MultiOperation[] {
    return this.leases.map(({ check }) => check);
  }

  release(): Promise<void> {
    this.#releasing ??= this.#releaseAll();
    return this.#releasing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #releaseAll(): Promise<void> {
    this.#released.abort();
    const reversed = [...this.leases].reverse();
    const results = await Promise.allSettled(reversed.map((lease) => lease.release()));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}
