import type { Acl } from '../../base/acl.ts';
import { ofRecipeCreates, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import { KeptZnode } from './kept-znode.ts';

/** Options of `PersistentNode.start`. */
export interface PersistentNodeOptions extends WaitOptions {
  /** Default `ephemeral`. */
  readonly mode?: 'ephemeral' | 'persistent' | 'container';
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A znode that is created again whenever another client deletes it.
 *
 * Guarantee: while the session lives and a server is reachable, the znode exists, except for the
 * time that it takes to notice and repair a deletion. `close` deletes it.
 *
 * An ephemeral znode belongs to this session, and gets its data back after a change by another
 * client. If another session's znode exists at the path (for example that of this process before a
 * restart), this one waits until that is deleted. A znode of another mode can have several keepers,
 * so it has the data of the one that has last started, created it or called `setData`.
 *
 * ```ts
 * await using presence = await PersistentNode.start(zk, '/workers/7', JSON.stringify({ host }));
 * await presence.setData(JSON.stringify({ host, load: 3 }));
 * ```
 *
 * The end of the session also ends the persistent node: create a new one with a new client.
 * Curator's `PersistentNode` does the same.
 */
export class PersistentNode implements AsyncDisposable {
  readonly path: string;
  readonly #znode: KeptZnode;

  private constructor(path: string, znode: KeptZnode) {
    this.path = path;
    this.#znode = znode;
  }

  /**
   * Creates the znode and missing parents, and waits until it exists.
   *
   * @throws WaitTimeoutError, for example if another session's znode is at the path;
   *   ZooKeeperError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    path: string,
    data: Data,
    options: PersistentNodeOptions = {},
  ): Promise<PersistentNode> {
    validateOptions(options, ['mode', 'acl'], ofRecipeCreates.ephemeral);
    const znode = new KeptZnode(zk, path, data, options);
    await znode.start(options, `Znode ${path} was not created`, () => znode.setWanted(true));
    return new PersistentNode(path, znode);
  }

  /** Aborts when the session has ended. The reason is the error. */
  get failed(): AbortSignal {
    return this.#znode.failed;
  }

  /** The error of a request that is being repeated; null if there is none. */
  get problem(): Error | null {
    return this.#znode.problem;
  }

  /**
   * Replaces the data, now and for each time that the znode is created again. If the call fails,
   * the attempts go on in the background, except after a `BadArgumentsError`.
   */
  setData(data: Data, options: WaitOptions = {}): Promise<void> {
    return this.#znode.setData(data, options);
  }

  /** Deletes the znode and stops maintaining it. */
  close(): Promise<void> {
    return this.#znode.close();
  }

  /** `await using node = …` deletes the znode at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
