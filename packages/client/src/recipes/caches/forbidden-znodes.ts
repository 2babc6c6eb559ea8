import { parentOf, znodeName } from '@meerkat/protocol';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { pauseAfter } from '../../requests/retry.ts';

/**
 * The znodes below the root of a cache that the client may not read. Without access notices, a
 * new ACL has no event, so they are read again in turn, a few after each pause.
 */
export class ForbiddenZnodes {
  readonly #zk: ZooKeeper;
  readonly #read: (path: string) => void;
  readonly #stopped: AbortSignal;
  /** In the order of their last reads. */
  readonly #errors = new Map<string, Error>();
  /** The same paths by their parent. */
  readonly #children = new Map<string, Set<string>>();
  #pauses = 0;
  #isRepeating = false;

  constructor(zk: ZooKeeper, read: (path: string) => void, stopped: AbortSignal) {
    this.#zk = zk;
    this.#read = read;
    this.#stopped = stopped;
  }

  /** By path. */
  get errors(): ReadonlyMap<string, Error> {
    return this.#errors;
  }

  get firstError(): Error | null {
    return this.#errors.values().next().value ?? null;
  }

  /** True if an ancestor of the znode is forbidden. */
  hides(path: string): boolean {
    if (this.#errors.size === 0 || path === '/') return false;
    return this.#errors.has(parentOf(path)) || this.hides(parentOf(path));
  }

  add(path: string, error: Error): void {
    this.#errors.delete(path);
    this.#errors.set(path, error);
    this.keepChildren(path, []);
    const parent = parentOf(path);
    this.#children.set(parent, (this.#children.get(parent) ?? new Set<string>()).add(path));
    // Fails only when the cache stops.
    if (!this.#isRepeating) this.#repeat().catch(() => {});
  }

  /** Returns whether the znode was forbidden. If so, others may have become readable with it. */
  delete(path: string): boolean {
    if (!this.#errors.delete(path)) return false;
    const siblings = this.#children.get(parentOf(path));
    if (siblings?.delete(path) && siblings.size === 0) this.#children.delete(parentOf(path));
    this.#pauses = 0;
    return true;
  }

  /** Removes the children of a znode that are not among `names`. */
  keepChildren(path: string, names: readonly string[]): void {
    const known = this.#children.get(path);
    if (known === undefined) return;
    const present = new Set(names);
    for (const child of known) if (!present.has(znodeName(child))) this.delete(child);
  }

  async #repeat(): Promise<void> {
    this.#isRepeating = true;
    while (this.#errors.size > 0) {
      await pauseAfter(this.#zk, this.firstError, ++this.#pauses, this.#stopped);
      if (this.#zk.accessNotices.areSent) continue;
      for (const path of [...this.#errors.keys()].slice(0, readsPerPause)) this.#read(path);
    }
    this.#isRepeating = false;
  }
}

const readsPerPause = 10;
