import { childPath, znodeName } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import { ChildrenCache } from '../caches/children-cache.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import { PersistentNode } from './persistent-node.ts';

/** Options of `GroupMember.join`. */
export interface GroupOptions extends WaitOptions {
  /** The data of this member, for example its address. Default: none. */
  readonly data?: Data;
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A member of a group that sees the other members.
 *
 * Guarantee: a member is in the group from `join` until `close` or the end of its session. Every
 * member sees the others join and leave in the same order, after the time of an event and a read.
 *
 * ```ts
 * await using me = await GroupMember.join(zk, '/groups/workers', hostname, { data: '10.0.0.7' });
 * for await (const members of me.changes({ signal })) rebalance([...members.keys()]);
 * ```
 *
 * Layout: Curator's `GroupMember`, an ephemeral child per member, named by its id. Ids must be
 * unique.
 */
export class GroupMember implements AsyncDisposable {
  readonly path: string;
  readonly id: string;
  readonly #node: PersistentNode;
  readonly #cache: ChildrenCache;

  private constructor(path: string, id: string, node: PersistentNode, cache: ChildrenCache) {
    this.path = path;
    this.id = id;
    this.#node = node;
    this.#cache = cache;
  }

  /**
   * Joins the group.
   *
   * @throws WaitTimeoutError, for example if another member has the id; ZooKeeperError; or the
   *   signal's reason
   */
  static async join(
    zk: ZooKeeper,
    path: string,
    id: string,
    options: GroupOptions = {},
  ): Promise<GroupMember> {
    const node = await PersistentNode.start(zk, childPath(path, id), options.data ?? '', options);
    try {
      return new GroupMember(path, id, node, await ChildrenCache.start(zk, path, options));
    } catch (error) {
      await node.close();
      throw error;
    }
  }

  /** The data of all members by id, including this one. */
  get members(): Map<string, Uint8Array | null> {
    return new Map(this.#cache.all().map(({ path, data }) => [znodeName(path), data]));
  }

  /** Replaces the data of this member. */
  setData(data: Data): Promise<void> {
    return this.#node.setData(data);
  }

  /**
   * Aborts when this process is not a member any more, because its session ended or the server
   * rejected a request.
   */
  get failed(): AbortSignal {
    return this.#node.failed;
  }

  /** Yields the members, first the current ones, then after each change. */
  async *changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<Map<string, Uint8Array | null>, void, undefined> {
    for await (const { type } of this.#cache.changes(options)) {
      // If the cache is out of sync again, its next `inStep` shows a consistent group.
      if (type === 'inStep' && this.#cache.isInStep) yield this.members;
    }
  }

  /** Leaves the group. */
  async close(): Promise<void> {
    await this.#cache.close();
    await this.#node.close();
  }

  /** `await using me = …` leaves the group at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
