import { utf8Bytes } from '@meerkat/protocol';
import type { WatchEventType, Watcher, WatchKind, WatchPaths } from '../base/watch-events.ts';

/**
 * The watchers of one session by kind and path, with the rules of ZooKeeper's
 * `ZKWatchManager.java`. Paths include the chroot, as in events and in setWatches requests.
 */
export class WatchRegistry {
  readonly #watchers = mapsByKind<Set<Watcher>>();
  /** Number of watches being set. */
  readonly #pending = mapsByKind<number>();

  /** True when there are no watchers. */
  get isEmpty(): boolean {
    return kinds.every((kind) => this.#watchers[kind].size === 0);
  }

  /** True when there is a persistent watch, recursive or not. */
  get hasPersistent(): boolean {
    return this.#watchers.persistent.size + this.#watchers.persistentRecursive.size > 0;
  }

  /** Adds a watcher, after the server has set the watch. */
  add(kind: WatchKind, serverPath: string, watcher: Watcher): void {
    const watchers = this.#watchers[kind].get(serverPath);
    if (watchers === undefined) this.#watchers[kind].set(serverPath, new Set([watcher]));
    else watchers.add(watcher);
  }

  /** True when the path has a watch of these kinds for `watcher`, or for any watcher when null. */
  has(ofKinds: readonly WatchKind[], serverPath: string, watcher: Watcher | null): boolean {
    return ofKinds.some((kind) => {
      const watchers = this.#watchers[kind].get(serverPath);
      return watchers !== undefined && (watcher === null || watchers.has(watcher));
    });
  }

  /** Changes the number of watches that are being set, which `hasOther` counts as present. */
  countPending(kind: WatchKind, serverPath: string, change: 1 | -1): void {
    const pending = this.#pending[kind];
    const count = (pending.get(serverPath) ?? 0) + change;
    if (count === 0) pending.delete(serverPath);
    else pending.set(serverPath, count);
  }

  /**
   * True when the path has a watch of these kinds for another watcher, or when one is being set.
   */
  hasOther(ofKinds: readonly WatchKind[], serverPath: string, watcher: Watcher): boolean {
    return ofKinds.some((kind) => {
      if (this.#pending[kind].has(serverPath)) return true;
      const watchers = this.#watchers[kind].get(serverPath);
      return watchers !== undefined && watchers.size > (watchers.has(watcher) ? 1 : 0);
    });
  }

  /**
   * Removes the watches of these kinds of `watcher`, or of all watchers when null. Returns the
   * removed watchers.
   */
  remove(ofKinds: readonly WatchKind[], serverPath: string, watcher: Watcher | null): Set<Watcher> {
    const removed = new Set<Watcher>();
    for (const kind of ofKinds) {
      const watchers = this.#watchers[kind].get(serverPath);
      if (watchers === undefined) continue;
      for (const candidate of watchers) {
        if (watcher === null || candidate === watcher) removed.add(candidate);
      }
      for (const each of removed) watchers.delete(each);
      if (watchers.size === 0) this.#watchers[kind].delete(serverPath);
    }
    return removed;
  }

  /** Returns the watchers of an event, and removes the one-shot watches among them. */
  match(type: WatchEventType, serverPath: string, isOneShotOnly = false): Set<Watcher> {
    const found = new Set<Watcher>();
    for (const kind of oneShotKinds[type] ?? []) {
      for (const watcher of this.#watchers[kind].get(serverPath) ?? []) found.add(watcher);
      this.#watchers[kind].delete(serverPath);
    }
    if (isOneShotOnly) return found;
    for (const watcher of this.#watchers.persistent.get(serverPath) ?? []) found.add(watcher);
    // Recursive watches receive events of the children themselves instead.
    if (type !== 'nodeChildrenChanged') this.#collectRecursive(serverPath, found);
    return found;
  }

  /** Removes all watches. Returns the watchers of each path. */
  removeAll(): Map<string, Set<Watcher>> {
    const all = new Map<string, Set<Watcher>>();
    for (const kind of kinds) {
      for (const [path, watchers] of this.#watchers[kind]) {
        const known = all.get(path);
        if (known === undefined) all.set(path, new Set(watchers));
        else for (const watcher of watchers) known.add(watcher);
      }
      this.#watchers[kind].clear();
    }
    return all;
  }

  /**
   * Splits the watched paths into batches of at most `bytesMax` encoded bytes, and at least one
   * path.
   */
  *batches(bytesMax: number, ofKinds: readonly WatchKind[] = kinds): Generator<WatchPaths> {
    let batch = emptyBatch();
    let bytes = 0;
    for (const kind of ofKinds) {
      for (const path of this.#watchers[kind].keys()) {
        // An encoded string starts with its length in four bytes.
        const pathBytes = 4 + utf8Bytes(path);
        if (bytes > 0 && bytes + pathBytes > bytesMax) {
          yield batch;
          batch = emptyBatch();
          bytes = 0;
        }
        batch[kind].push(path);
        bytes += pathBytes;
      }
    }
    if (bytes > 0) yield batch;
  }

  #collectRecursive(serverPath: string, found: Set<Watcher>): void {
    const recursive = this.#watchers.persistentRecursive;
    if (recursive.size === 0) return;
    for (let path = serverPath; ; path = path.slice(0, path.lastIndexOf('/')) || '/') {
      for (const watcher of recursive.get(path) ?? []) found.add(watcher);
      if (path === '/') return;
    }
  }
}

const kinds: readonly WatchKind[] = ['data', 'exist', 'child', 'persistent', 'persistentRecursive'];

const oneShotKinds: Partial<Record<WatchEventType, readonly WatchKind[]>> = {
  nodeCreated: ['data', 'exist'],
  nodeDataChanged: ['data', 'exist'],
  nodeChildrenChanged: ['child'],
  nodeDeleted: ['data', 'exist', 'child'],
};

function mapsByKind<Value>(): Record<WatchKind, Map<string, Value>> {
  return {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
    persistent: new Map(),
    persistentRecursive: new Map(),
  };
}

function emptyBatch(): Record<WatchKind, string[]> {
  return { data: [], exist: [], child: [], persistent: [], persistentRecursive: [] };
}
