import type { Acl } from '../../base/acl.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { retry } from '../../requests/retry.ts';
import { type WaitOptions, waitForChange, withTimeout } from '../primitives/waiting.ts';
import { createIfMissing, unlessMissing } from '../primitives/znodes.ts';

/** Options of `Barrier`. */
export interface BarrierOptions {
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A barrier that blocks processes until it is removed.
 *
 * Guarantee: `wait` returns after a moment at which the barrier was not set; at once if it is not
 * set. It may be set again by then.
 *
 * ```ts
 * const barrier = new Barrier(zk, '/barriers/migration');
 * await barrier.set();      // the process that migrates
 * await barrier.remove();
 * await barrier.wait();     // the others
 * ```
 *
 * Layout: Curator's `DistributedBarrier`, a persistent znode at the path.
 */
export class Barrier {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #acl: Acl;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: BarrierOptions = {}) {
    validateOptions(options, ['acl'], ofConstructors);
    validatePath(path, 'create a barrier at');
    this.path = path;
    this.#zk = zk;
    this.#acl = options.acl ?? zk.defaultAcl;
  }

  /** Sets the barrier unless it is set. It remains when the session ends. */
  set(options: WaitOptions = {}): Promise<void> {
    return withTimeout(this.#zk, options, `Barrier ${this.path} was not set`, (signal) =>
      createIfMissing(this.#zk, this.path, { acl: this.#acl, signal }),
    );
  }

  /**
   * Removes the barrier if it is set, which ends all waits.
   *
   * @throws SessionExpiredError if the session ended before the server confirmed it; ZooKeeperError
   */
  async remove(): Promise<void> {
    await unlessMissing(retry(this.#zk, (request) => this.#zk.delete(this.path, request)));
  }

  /**
   * Waits until the barrier is not set.
   *
   * @throws WaitTimeoutError; SessionExpiredError; or the signal's reason
   */
  wait(options: WaitOptions = {}): Promise<void> {
    const { path } = this;
    return withTimeout(this.#zk, options, `Barrier ${path} was not removed`, async (signal) => {
      while ((await waitForChange(this.#zk, path, signal)) !== 'missing') {
        // The barrier may have been set again.
      }
    });
  }
}
