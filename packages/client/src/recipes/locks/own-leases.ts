import { parentOf } from '@meerkat/protocol';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { isTimed } from '../../requests/waits.ts';
import { warnLater } from '../../requests/warnings.ts';
import type { WaitOptions } from '../primitives/waiting.ts';

/**
 * The leases that a client has not released, below one parent. A call that waits for them is right
 * if another task has them, and waits for ever if its own task has. The client cannot tell these
 * apart, so it warns if none is released for a long time.
 */
export class OwnLeases {
  readonly #zk: ZooKeeper;
  readonly #parent: string;
  readonly #paths = new Set<string>();
  #waiters = 0;
  #cancelWarning = (): void => {};

  static add(zk: ZooKeeper, path: string): void {
    const parent = parentOf(path);
    const byParent = byClient.get(zk) ?? new Map<string, OwnLeases>();
    const leases = byParent.get(parent) ?? new OwnLeases(zk, parent);
    byClient.set(zk, byParent.set(parent, leases));
    leases.#paths.add(path);
  }

  static remove(zk: ZooKeeper, path: string): void {
    const leases = byClient.get(zk)?.get(parentOf(path));
    if (leases === undefined || !leases.#paths.delete(path)) return;
    if (leases.#paths.size === 0) byClient.get(zk)?.delete(leases.#parent);
    leases.#restart();
  }

  /** Notes a call that cannot succeed while its client has `count` leases below `parent`. */
  static awaitedBy<T>(
    call: Promise<T>,
    zk: ZooKeeper,
    { parent, count }: { readonly parent: string; readonly count: number },
    options: WaitOptions,
  ): Promise<T> {
    const leases = byClient.get(zk)?.get(parent);
    if (leases === undefined || leases.#paths.size < count || isTimed(options)) return call;
    if (++leases.#waiters === 1) leases.#restart();
    return call.finally(() => {
      if (--leases.#waiters === 0) leases.#restart();
    });
  }

  private constructor(zk: ZooKeeper, parent: string) {
    this.#zk = zk;
    this.#parent = parent;
  }

  #restart(): void {
    this.#cancelWarning();
    this.#cancelWarning = () => {};
    if (this.#waiters === 0 || this.#paths.size === 0) return;
    const message = `A call waits for a lock of ${this.#parent} that its own client has not released. If the same task holds that lock, it waits for ever: release it first, use a ReentrantMutex, or pass timeoutMs`;
    this.#cancelWarning = warnLater(this.#zk, 'ownLease', message);
  }
}

const byClient = new WeakMap<ZooKeeper, Map<string, OwnLeases>>();
