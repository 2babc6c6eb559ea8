import type { MultiOperation } from '../../operations/multi.ts';

/**
 * Something held through an ephemeral znode: a lock, a permit of a semaphore, leadership, a worker
 * id.
 *
 * Every distributed lock has two limits. A holder may learn late that it lost the lease, because
 * its process was paused or its event loop blocked. And requests that it sent before may arrive
 * after the next holder has begun. Therefore
 * 1. stop the work when `lost` aborts, and
 * 2. where correctness depends on it, let the resource check: send `token` with each request, and
 *    let the resource reject tokens smaller than the greatest it has seen. For writes to ZooKeeper
 *    itself, put `check` first in a `multi`.
 */
export interface Lease extends AsyncDisposable {
  /** The ephemeral znode. */
  readonly path: string;
  /** Fencing token: the zxid that created the znode. Each later holder has a greater one. */
  readonly token: bigint;
  /**
   * Aborts with a `LeaseLostError` when the lease is lost or may be lost; not when it is released.
   * On Meerkat, it also aborts when an ACL forbids the znode.
   */
  readonly lost: AbortSignal;
  /**
   * True until the lease is released or lost. Also turns false in a blocked event loop: when no
   * server has confirmed the session for two thirds of its timeout, or with `lostWhen: 'expired'`
   * for all of it.
   */
  readonly isHeld: boolean;
  /** For `zk.multi([lease.check, …])`, which fails with `NoNodeError` once the lease is gone. */
  readonly check: MultiOperation;
  /**
   * Releases the lease; further calls do nothing. Resolves when the znode is deleted: after a lost
   * connection, once the client is connected again or the session has ended.
   *
   * @throws NoAuthError, after which the client deletes the znode as soon as it may
   */
  release(): Promise<void>;
}

/** A lock or semaphore, as `MultiLock` takes them. */
export interface Acquirable<L extends Lease = Lease> {
  acquire(options?: { readonly signal?: AbortSignal; readonly timeoutMs?: number }): Promise<L>;
}
