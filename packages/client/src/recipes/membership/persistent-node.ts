import type { Acl } from '../../base/acl.ts';
import { BadVersionError, NodeExistsError, NoNodeError } from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { Stat } from '../../base/stat.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type Data, toBytes } from '../../operations/values.ts';
import {
  abortable,
  isUnanswered,
  untilAnswered,
  type WaitOptions,
  waitForWatch,
  withTimeout,
} from '../primitives/waiting.ts';
import { createParents, deleteOwn } from '../primitives/znodes.ts';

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
 * Guarantee: while the session lives and a server is reachable, the znode exists and has the given
 * data, except for the time that it takes to notice and repair a change by another client. An
 * ephemeral znode belongs to this session: if another session's znode exists at the path (for
 * example that of this process before a restart), this one waits until that is deleted. `close`
 * deletes the znode.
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
  readonly #zk: ZooKeeper;
  readonly #mode: 'ephemeral' | 'persistent' | 'container';
  readonly #acl: Acl;
  readonly #closing = new AbortController();
  readonly #failed = new AbortController();
  #data: Uint8Array | null;
  #running: Promise<void> = Promise.resolve();
  #resolveCreated: () => void = () => {};
  #wake: () => void = () => {};
  readonly #created: Promise<void> = new Promise((resolve) => {
    this.#resolveCreated = resolve;
  });

  private constructor(zk: ZooKeeper, path: string, data: Data, options: PersistentNodeOptions) {
    validatePath(path, 'maintain');
    this.path = path;
    this.#zk = zk;
    this.#data = toBytes(data);
    this.#mode = options.mode ?? 'ephemeral';
    this.#acl = options.acl ?? zk.defaultAcl;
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
    const node = new PersistentNode(zk, path, data, options);
    node.#running = node.#run();
    try {
      await withTimeout(zk, options, `Znode ${path} was not created`, (signal) => {
        return abortable(node.#created, AbortSignal.any([signal, node.#failed.signal]));
      });
      return node;
    } catch (error) {
      node.close().catch(() => {});
      throw error;
    }
  }

  /**
   * Aborts when the znode is not maintained any more, because the session ended or the server
   * rejected a request. The reason is the error.
   */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Replaces the data, now and for each time that the znode is created again. */
  async setData(data: Data): Promise<void> {
    this.#data = toBytes(data);
    this.#wake();
    try {
      await untilAnswered(this.#zk, () => this.#zk.setData(this.path, this.#data));
    } catch (error) {
      // The znode is being created again, with this data.
      if (!(error instanceof NoNodeError)) throw error;
    }
  }

  /** Deletes the znode and stops maintaining it. */
  async close(): Promise<void> {
    this.#closing.abort(new Error(`The persistent node ${this.path} is closed`));
    await this.#running;
    // If the session has ended, an ephemeral znode is deleted already, and any other remains.
    await deleteOwn(this.#zk, this.path, ({ stat }) => this.#isOwn(stat));
  }

  /** `await using node = …` deletes the znode at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    try {
      for (;;) await this.#maintain(signal);
    } catch (error) {
      if (!signal.aborted) this.#failed.abort(error);
    }
  }

  /** Creates the znode if it is missing, then waits for a change. */
  async #maintain(signal: AbortSignal): Promise<void> {
    await this.#create();
    const read = async (watch: () => void): Promise<boolean> => {
      this.#wake = watch;
      try {
        const get = (): ReturnType<ZooKeeper['getData']> => this.#zk.getData(this.path, { watch });
        const { data, stat } = await untilAnswered(this.#zk, get, signal);
        if (!this.#isOwn(stat)) return true;
        if (!isEqual(data, this.#data)) {
          await this.#zk.setData(this.path, this.#data, { version: stat.version });
        }
        this.#resolveCreated();
        return true;
      } catch (error) {
        // The znode was deleted or changed in the meantime: start over.
        if (signal.aborted || !isRetryable(error)) throw error;
        return false;
      }
    };
    await waitForWatch(this.#zk, { path: this.path, type: 'data', signal, read });
  }

  async #create(): Promise<void> {
    const options = { mode: this.#mode, acl: this.#acl };
    for (;;) {
      try {
        await untilAnswered(this.#zk, () => this.#zk.create(this.path, this.#data, options));
        return;
      } catch (error) {
        if (error instanceof NodeExistsError) return;
        if (!(error instanceof NoNodeError)) throw error;
      }
      await createParents(this.#zk, this.path, { acl: this.#acl });
    }
  }

  #isOwn(stat: Stat): boolean {
    return this.#mode !== 'ephemeral' || stat.ephemeralOwner === this.#zk.sessionId;
  }
}

function isRetryable(error: unknown): boolean {
  if (error instanceof NoNodeError || error instanceof BadVersionError) return true;
  return isUnanswered(error);
}

function isEqual(one: Uint8Array | null, two: Uint8Array | null): boolean {
  if (one === null || two === null) return one === two;
  return one.length === two.length && one.every((byte, index) => byte === two[index]);
}
