import { parentOf, znodeName } from '@meerkat/protocol';
import { recipeLimits } from '../../base/limits.ts';
import type { Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { ChildrenAndStat } from '../../operations/children.ts';
import { untimed } from '../../requests/retry.ts';
import { hasPersistentWatches } from '../primitives/persistent-watches.ts';
import { countLeading } from '../primitives/sorted-arrays.ts';
import { removeWatch, sleep } from '../primitives/waiting.ts';
import type { QueueLayout } from './queue-layout.ts';
import { WatchedChildren } from './watched-children.ts';

/**
 * The items of a queue, for its waiting consumers. While many are not due, it follows single ones
 * by a persistent watch. Otherwise each new or due item would cost a list of all.
 *
 * A queue has no `close`, so that watch is removed when no consumer has waited for a while.
 */
export class QueueItems {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #layout: QueueLayout;
  readonly #onChange: () => void;
  readonly #listed: WatchedChildren;
  /** Ends the persistent watch; null without one. */
  #following: AbortController | null = null;
  /** The followed items, sorted; null while they are listed. */
  #followed: { readonly names: string[]; readonly stat: ChildrenAndStat['stat'] } | null = null;
  #hasWaiter = false;
  #isUsed = false;

  constructor(zk: ZooKeeper, layout: QueueLayout, onChange: () => void) {
    this.path = layout.path;
    this.#zk = zk;
    this.#layout = layout;
    this.#onChange = onChange;
    this.#listed = new WatchedChildren(zk, layout.path, layout.acl, onChange);
  }

  /** Returns at least the items that are due, and the next ones. One attempt. */
  async read(): Promise<ChildrenAndStat> {
    const { dueInMs } = this.#layout;
    const { queueLaterItemsMax: laterMax } = recipeLimits;
    this.#hasWaiter = this.#isUsed = true;
    if (this.#followed !== null) {
      const { names, stat } = this.#followed;
      const dueCount = countLeading(names, (name) => dueInMs(name) <= 0);
      return { children: names.slice(0, dueCount + laterMax), stat };
    }
    const list = await this.#listed.read();
    const { children } = list;
    const isLong = children.length > laterMax && this.#following === null;
    // After a failure, the items are listed.
    if (isLong && children.filter((name) => dueInMs(name) > 0).length > laterMax)
      this.#follow().catch(() => {});
    return list;
  }

  /** Notes that no consumer waits. */
  release(): void {
    this.#hasWaiter = false;
    this.#listed.forget();
  }

  /** Drops what is known, so that the next `read` asks the server. */
  forget(): void {
    this.#listed.forget();
    this.#followed = null;
    this.#following?.abort();
  }

  async #follow(): Promise<void> {
    const [zk, { path, prefix }] = [this.#zk, this.#layout];
    const following = new AbortController();
    const { signal } = following;
    /** The events that come before the list is sorted: for each name, whether it exists. */
    const early = new Map<string, boolean>();
    const onDoubt = (): void => {
      if (signal.aborted) return;
      this.forget();
      this.#onChange();
    };
    const watcher: Watcher = (event) => {
      if (signal.aborted || event.type === 'nodeDataChanged') return;
      if (event.path === null || event.path === path) return onDoubt();
      const [name, exists] = [znodeName(event.path), event.type === 'nodeCreated'];
      if (parentOf(event.path) !== path || !name.startsWith(prefix)) return;
      if (this.#followed === null) return void early.set(name, exists);
      update(this.#followed.names, name, exists);
      this.#onChange();
    };
    this.#following = following;
    // A persistent watch can miss events without a connection, and under an ACL.
    const stops = [zk.onState(onDoubt), zk.accessNotices.listen(path, onDoubt)];
    let isWatching = false;
    try {
      isWatching = await hasPersistentWatches(zk, path, signal);
      if (isWatching) {
        await zk.addWatch(path, watcher, untimed);
        const { children, stat } = await zk.getChildrenWithStat(path, { ...untimed, signal });
        signal.throwIfAborted();
        const names = children.filter((name) => name.startsWith(prefix)).sort();
        for (const [name, exists] of early) update(names, name, exists);
        this.#followed = { names, stat };
        this.#listed.forget();
        this.#onChange();
      }
      while (this.#isUsed || this.#hasWaiter) {
        this.#isUsed = false;
        await sleep(zk, recipeLimits.queueFollowMsMin, signal);
      }
    } finally {
      if (this.#followed !== null) onDoubt();
      following.abort();
      for (const stop of stops) stop();
      if (isWatching) await removeWatch(zk, path, 'persistentRecursive', watcher);
      this.#following = null;
    }
  }
}

function update(sorted: string[], name: string, exists: boolean): void {
  const at = countLeading(sorted, (other) => other < name);
  if (exists && sorted[at] !== name) sorted.splice(at, 0, name);
  if (!exists && sorted[at] === name) sorted.splice(at, 1);
}
