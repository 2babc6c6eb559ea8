import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import type { Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { ChildrenAndStat } from '../../operations/children.ts';
import { untimed } from '../../requests/retry.ts';
import { createParents } from '../../znodes/create-parents.ts';
import { onWatchInDoubt, removeWatch } from '../primitives/waiting.ts';
import { unlessMissing } from '../primitives/znodes.ts';

/** The children of a znode, read on demand and kept until their watch fires. */
export class WatchedChildren {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #acl: Acl;
  readonly #onChange: () => void;
  #current: {
    readonly list: Promise<ChildrenAndStat>;
    readonly watch: () => void;
    readonly stopListening: () => void;
  } | null = null;

  constructor(zk: ZooKeeper, path: string, acl: Acl, onChange: () => void) {
    this.path = path;
    this.#zk = zk;
    this.#acl = acl;
    this.#onChange = onChange;
  }

  /** One attempt. Creates the znode if it is missing, so that there is one to watch. */
  read(): Promise<ChildrenAndStat> {
    if (this.#current !== null) return this.#current.list;
    const watch = (): void => {
      if (this.#current?.watch !== watch) return;
      this.forget();
      this.#onChange();
    };
    const stopListening = onWatchInDoubt(this.#zk, this.path, watch);
    const list = this.#list(watch);
    list.catch(watch);
    this.#current = { list, watch, stopListening };
    return list;
  }

  /** Drops the list, and removes its watch unless that has fired. */
  forget(): void {
    if (this.#current === null) return;
    const { list, watch, stopListening } = this.#current;
    this.#current = null;
    stopListening();
    list.then(() => removeWatch(this.#zk, this.path, 'children', watch)).catch(() => {});
  }

  async #list(watch: Watcher): Promise<ChildrenAndStat> {
    for (;;) {
      const list = await unlessMissing(
        this.#zk.getChildrenWithStat(this.path, { ...untimed, watch }),
      );
      if (list !== null) return list;
      await createParents(this.#zk, childPath(this.path, 'item'), { acl: this.#acl });
    }
  }
}
