import { childPath, znodeName } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import { CachedZnodes } from '../caches/cached-znodes.ts';
import { SortedChildren } from '../caches/sorted-children.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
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
 * member sees the others join and leave within a few round trips, however busy the group is.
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
  readonly #cache: CachedZnodes;
  readonly #members: SortedChildren<[string, Uint8Array | null]>;

  private constructor(path: string, id: string, node: PersistentNode, cache: CachedZnodes) {
    this.path = path;
    this.id = id;
    this.#node = node;
    this.#cache = cache;
    this.#members = new SortedChildren(cache.copy, (one) => [znodeName(one.path), one.data]);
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
    validateOptions(options, ['data', 'acl']);
    const { data = '', acl = zk.defaultAcl } = options;
    const join = async (signal: AbortSignal): Promise<GroupMember> => {
      const node = await PersistentNode.start(zk, childPath(path, id), data, { acl, signal });
      try {
        const cache = new CachedZnodes(zk, { root: path, depthMax: 1, method: 'children' });
        await cache.fill({ signal });
        return new GroupMember(path, id, node, cache);
      } catch (error) {
        node.close().catch(() => {});
        throw error;
      }
    };
    const undo = (member: GroupMember): Promise<void> => member.close();
    return await withTimeout(zk, options, `Group ${path} was not joined as ${id}`, join, { undo });
  }

  /**
   * The data of all members by id, including this one. In a busy group, the entries can be from
   * different moments. Each call makes a copy: to handle single changes among thousands of members,
   * use a `ChildrenCache` on the same path.
   */
  get members(): Map<string, Uint8Array | null> {
    return new Map(this.#members.values);
  }

  /** Replaces the data of this member. */
  setData(data: Data, options: WaitOptions = {}): Promise<void> {
    return this.#node.setData(data, options);
  }

  /** Aborts when the session has ended. The reason is the error. */
  get failed(): AbortSignal {
    return this.#node.failed;
  }

  /** The error of a request that is being repeated; null if there is none. */
  get problem(): Error | null {
    return this.#node.problem ?? this.#cache.problem;
  }

  /** Yields the members, first the current ones, then after each round of reads with a change. */
  changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<Map<string, Uint8Array | null>, void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    return this.#cache.views(() => this.members, options.signal);
  }

  /** Leaves the group. */
  async close(): Promise<void> {
    // The deletion does not wait behind the removal of many watches.
    this.#cache.stop();
    try {
      await this.#node.close();
    } finally {
      await this.#cache.close();
    }
  }

  /** `await using me = …` leaves the group at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
