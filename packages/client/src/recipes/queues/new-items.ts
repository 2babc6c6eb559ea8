import { parentOf, znodeName } from '@meerkat/protocol';
import { recipeLimits } from '../../base/limits.ts';
import type { Stat } from '../../base/stat.ts';
import type { Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { untimed } from '../../requests/retry.ts';
import { hasPersistentWatches } from '../primitives/persistent-watches.ts';
import { removeWatch, sleep } from '../primitives/waiting.ts';

/**
 * Learns the names of a queue's new items from a persistent watch, which spares a list of the
 * backlog. Nothing relies on the watch: the sequence numbers show whether a name is missing.
 *
 * A queue has no `close`, so the watch is removed when it has not been used for a while.
 */
export class NewItems {
  readonly #zk: ZooKeeper;
  readonly #path: string;
  /** By their sequence numbers. */
  readonly #names = new Map<number, string>();
  #isFollowing = false;
  #isUsed = false;

  constructor(zk: ZooKeeper, path: string) {
    this.#zk = zk;
    this.#path = path;
  }

  /** Sets the watch in the background, if the server has such watches, or keeps it. */
  follow(): void {
    this.#isUsed = true;
    // After a failure, the queue lists its items.
    if (!this.#isFollowing) this.#watchWhileUsed().catch(() => {});
  }

  /** The children that were created between two Stats of the parent; null if some are unknown. */
  takeBetween(then: Stat, now: Stat): string[] | null {
    const [first, end] = [nextNumber(then), nextNumber(now)];
    const names: string[] = [];
    for (const [number, name] of this.#names) {
      if (number >= end) continue;
      if (number >= first) names.push(name);
      this.#names.delete(number);
    }
    return now.czxid === then.czxid && names.length === end - first ? names : null;
  }

  async #watchWhileUsed(): Promise<void> {
    const [zk, path] = [this.#zk, this.#path];
    const watcher: Watcher = (event) => {
      if (event.path === path) this.#names.clear();
      else if (event.type === 'nodeCreated' && parentOf(event.path) === path) this.#add(event.path);
    };
    this.#isFollowing = true;
    try {
      if (await hasPersistentWatches(zk, path, new AbortController().signal))
        await zk.addWatch(path, watcher, untimed);
      while (this.#isUsed) {
        this.#isUsed = false;
        await sleep(zk, recipeLimits.queueListAgeMsMax);
      }
    } finally {
      this.#isFollowing = false;
      this.#names.clear();
      await removeWatch(zk, path, 'persistentRecursive', watcher);
    }
  }

  #add(path: string): void {
    const number = /\d{10}$/.exec(path)?.[0];
    if (number !== undefined && this.#names.size < recipeLimits.queueNewItemsMax)
      this.#names.set(Number(number), znodeName(path));
  }
}

/** The deletion of a child leaves this sum as it is; a creation adds two. */
function nextNumber({ cversion, numChildren }: Stat): number {
  return (cversion + numChildren) / 2;
}
