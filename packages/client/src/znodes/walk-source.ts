import type { Acl } from '../base/acl.ts';
import { NoAuthError, NoNodeError } from '../base/errors.ts';
import { walkLimits } from '../base/limits.ts';
import type { Stat } from '../base/stat.ts';
import type { AclAndKind } from '../operations/acls.ts';
import type { ChildCursor, ChildrenPage } from '../operations/children.ts';
import type { NodeData } from '../operations/data.ts';
import type { WalkOptions } from '../requests/call-options.ts';
import { type Unread, type WalkSource, walkTree } from './walk.ts';

/** The part of a client that a walk needs. */
export interface WalkAccess {
  exists(path: string): Promise<Stat | null>;
  getAcl(path: string): Promise<AclAndKind>;
  getData(path: string): Promise<NodeData>;
  getChildrenPage(path: string, after?: ChildCursor | null): Promise<ChildrenPage>;
}

/** A znode at one moment. */
export interface ReadZnode {
  readonly stat: Stat;
  readonly childCount: number;
  /** Undefined unless it was asked for. A session with ADMIN, but without READ, does not get it. */
  readonly data: Uint8Array | null | undefined;
  /** Undefined unless it was asked for. */
  readonly acl: Acl | undefined;
  /** See `AclAndKind`. */
  readonly ttlMs?: number | undefined;
}

/** A znode of `ZooKeeper.walk`. */
export interface WalkedZnode extends Pick<ReadZnode, 'data' | 'acl'> {
  readonly path: string;
  /** 0 for the root of the walk. */
  readonly depth: number;
  /** Null if the session cannot read the znode. The walk then leaves out its subtree. */
  readonly stat: Stat | null;
}

/** See `ZooKeeper.walk`. */
export async function* walkZnodes(
  zk: WalkAccess,
  root: string,
  options: WalkOptions,
): AsyncGenerator<WalkedZnode, void, undefined> {
  const { depthMax, withData = false, signal } = options;
  let isFound = false;
  for await (const visits of walkTree(clientSource(zk, options), root, { depthMax })) {
    isFound = true;
    for (const { path, depth, znode } of visits) {
      signal?.throwIfAborted();
      const isRead = znode !== 'unreadable' && !(withData && znode.data === undefined);
      const { stat = null, data, acl } = isRead ? znode : ({} as Partial<ReadZnode>);
      yield { path, depth, stat, data, acl };
    }
  }
  if (!isFound) throw new NoNodeError({ action: 'walk', path: root });
}

/** Returns the reads of a client. The Stats come first, so that a batch of values has a limit. */
export function clientSource(
  zk: WalkAccess,
  { withData = false, withAcl = false, signal }: WalkOptions = {},
): WalkSource<ReadZnode> {
  const readHead = (path: string): Promise<ReadZnode | Unread> =>
    withAcl ? zk.getAcl(path).then(headOf, asUnread) : zk.exists(path).then(headOfStat, asUnread);
  /**
   * A value and an ACL belong together only if both replies have the same ACL of the same znode.
   */
  const addData = async (path: string, head: ReadZnode | Unread): Promise<ReadZnode | Unread> => {
    if (typeof head === 'string') return head;
    const value = await zk.getData(path).catch(asUnread);
    if (typeof value === 'string') return value === 'missing' ? value : head;
    const { stat } = value;
    if (withAcl && (stat.czxid !== head.stat.czxid || stat.aversion !== head.stat.aversion))
      return addData(path, await readHead(path));
    // A copy does not keep the whole buffer of the reply in memory.
    const data = value.data && new Uint8Array(value.data);
    return { stat, childCount: stat.numChildren, data, acl: head.acl, ttlMs: head.ttlMs };
  };
  return {
    async read(paths) {
      signal?.throwIfAborted();
      const heads = await Promise.all(paths.map(readHead));
      if (!withData) return heads;
      return Promise.all(affordable(heads).map((head, at) => addData(paths[at] as string, head)));
    },
    children: (path, after) => zk.getChildrenPage(path, after).catch(asUnread),
  };
}

/** Converts NONODE and NOAUTH to results, and throws other errors. */
export function asUnread(error: unknown): Unread {
  if (error instanceof NoNodeError) return 'missing';
  if (error instanceof NoAuthError) return 'unreadable';
  throw error;
}

function headOf({ stat, acl, ttlMs }: AclAndKind): ReadZnode {
  return { stat, childCount: stat.numChildren, data: undefined, acl, ttlMs };
}

function headOfStat(stat: Stat | null): ReadZnode | Unread {
  return stat ? { stat, childCount: stat.numChildren, data: undefined, acl: undefined } : 'missing';
}

function affordable(heads: (ReadZnode | Unread)[]): (ReadZnode | Unread)[] {
  let bytes = 0;
  const end = heads.findIndex((head, at) => {
    if (typeof head !== 'string') bytes += head.stat.dataLength;
    return at > 0 && bytes > walkLimits.batchDataBytesMax;
  });
  return end === -1 ? heads : heads.slice(0, end);
}
