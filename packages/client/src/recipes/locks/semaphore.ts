import { childPath } from '@meerkat/protocol';
import { badArgument } from '../../base/arguments.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { retry, untimed } from '../../requests/retry.ts';
import type { Acquirable, Lease } from '../primitives/lease.ts';
import { type WaitOptions, waitForWatch, withTimeout } from '../primitives/waiting.ts';
import { unlessMissing } from '../primitives/znodes.ts';
import { LockLease } from './lock-lease.ts';
import { type FindPredecessor, LockNode } from './lock-node.ts';
import type { LockOptions } from './ordered-lock.ts';
import { OwnLeases } from './own-leases.ts';

/** Options of `Semaphore`. */
export interface SemaphoreOptions extends LockOptions {
  /** The number of leases. It must be the same in all clients. */
  readonly leasesMax: number;
}

/**
 * A limited number of leases.
 *
 * Guarantee: at any time clients hold at most `leasesMax` leases of a path, and get them in the
 * order of arrival. When a session ends, its leases are free again. A client that learns late that
 * it lost a lease may overlap with the next holder; see `Lease` for the remedy.
 *
 * ```ts
 * const downloads = new Semaphore(zk, '/semaphores/downloads', { leasesMax: 4 });
 * await using lease = await downloads.acquire({ signal });
 * ```
 *
 * The tokens of its leases do not separate the current holders from each other.
 *
 * Layout: Curator's `InterProcessSemaphoreV2`: a mutex at `locks`, and the leases
 * `_c_<uuid>-lease-0000000000` below `leases`.
 */
export class Semaphore implements Acquirable {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #options: SemaphoreOptions;

  /** Does not send a request. @throws BadArgumentsError if the path or `leasesMax` is invalid */
  constructor(zk: ZooKeeper, path: string, options: SemaphoreOptions) {
    validateOptions(options, ['leasesMax', 'data', 'acl', 'lostWhen'], ofConstructors);
    validatePath(path, 'create a semaphore at');
    validateCount(`create a semaphore at ${path}`, 'leasesMax', options.leasesMax, 0x7fffffff);
    this.path = path;
    this.#zk = zk;
    this.#options = options;
  }

  /**
   * Waits for a lease.
   *
   * @throws WaitTimeoutError; LeaseLostError if another client deletes the lock node;
   *   SessionExpiredError; or the signal's reason
   */
  async acquire(options: WaitOptions = {}): Promise<Lease> {
    const [lease] = await this.acquireMany(1, options);
    return lease as Lease;
  }

  /**
   * Waits for several leases: all or none.
   *
   * @throws like `acquire`; BadArgumentsError if `count` is greater than `leasesMax`
   */
  acquireMany(count: number, options: WaitOptions = {}): Promise<Lease[]> {
    const unfinished = `Semaphore ${this.path} was not acquired`;
    const attempt = async (signal: AbortSignal): Promise<Lease[]> => {
      validateCount(`acquire semaphore ${this.path}`, 'count', count, this.#options.leasesMax);
      // Only the holder of the mutex waits for free leases, so no client overtakes another.
      const { data, acl } = this.#options;
      const node = { parent: childPath(this.path, 'locks'), name: 'lock-', data, acl };
      const lock = await LockNode.create(this.#zk, node, signal);
      try {
        await lock.waitForTurn({ names: [node.name] }, signal);
        return await this.#createLeases(count, signal);
      } finally {
        // A forbidden deletion goes on in the background, and must not cost the caller its leases.
        await lock.delete().catch(() => {});
      }
    };
    const run = (signal: AbortSignal): Promise<Lease[]> =>
      retry(this.#zk, () => attempt(signal), signal);
    const call = withTimeout(this.#zk, options, unfinished, run, {
      undo: (leases) => Promise.all(leases.map((lease) => lease.release())),
    });
    const blocking = { parent: this.#leases, count: this.#options.leasesMax - count + 1 };
    return OwnLeases.awaitedBy(call, this.#zk, blocking, options);
  }

  async #createLeases(count: number, signal: AbortSignal): Promise<Lease[]> {
    const { data, acl, lostWhen } = this.#options;
    const node = { parent: this.#leases, name: 'lease-', data, acl };
    const creating = Array.from({ length: count }, () => LockNode.create(this.#zk, node, signal));
    const settled = await Promise.allSettled(creating);
    const nodes = settled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    try {
      for (const one of settled) if (one.status === 'rejected') throw one.reason;
      await this.#waitForFreeLeases(nodes, signal);
    } catch (error) {
      for (const node of nodes) node.deleteInBackground();
      throw error;
    }
    return nodes.map((node) => new LockLease(this.#zk, node, lostWhen));
  }

  /** Waits until there are no more than `leasesMax` lease nodes, including this client's. */
  async #waitForFreeLeases(nodes: readonly LockNode[], signal: AbortSignal): Promise<void> {
    // No single predecessor: any released lease will do.
    const find: FindPredecessor = (children) => {
      for (const node of nodes) node.expectAmong(children);
      return children.length <= this.#options.leasesMax ? null : '';
    };
    const read = async (watch: () => void): Promise<boolean> => {
      const children = await unlessMissing(
        this.#zk.getChildren(this.#leases, { ...untimed, watch }),
      );
      return children !== null && children.length > this.#options.leasesMax;
    };
    const [first, ...others] = nodes as [LockNode, ...LockNode[]];
    await Promise.all(others.map((node) => node.watch(signal)));
    while ((await first.findPredecessor(find, signal)) !== null) {
      await waitForWatch(this.#zk, { path: this.#leases, type: 'children', signal, read });
    }
  }

  get #leases(): string {
    return childPath(this.path, 'leases');
  }
}

function validateCount(action: string, name: string, value: number, max: number): void {
  if (Number.isInteger(value) && value >= 1 && value <= max) return;
  throw badArgument(action, name, value, `an integer from 1 to ${max}`);
}
