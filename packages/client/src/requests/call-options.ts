import type { Acl } from '../base/acl.ts';
import type { Watcher } from '../base/watch-events.ts';
import type { CreateMode } from '../operations/create.ts';
import type { PersistentWatchMode, WatchSelection } from '../operations/watching.ts';
import type { RequestOptions } from './request.ts';

/** Options of reads. */
export interface ReadOptions extends RequestOptions {
  /**
   * Whether the read sees every write that any client could see before it. It waits for a round
   * with a quorum, and fails with `UnimplementedError` on a server that runs ZooKeeper. Default
   * false.
   */
  readonly linearizable?: boolean;
}

/** Options of reads that can set a watch. */
export interface WatchOptions extends ReadOptions {
  /**
   * Called once, at the next change of the data that was read; for `exists` at the next change or
   * the creation of the znode.
   */
  readonly watch?: Watcher;
}

/** Options of `create`. */
export interface CreateOptions extends RequestOptions {
  /** Default `persistent`. */
  readonly mode?: CreateMode;
  /** Default: the client's `defaultAcl`, and without one all permissions for every client. */
  readonly acl?: Acl;
  /**
   * Required for the modes with a TTL: the server deletes the znode after this time without changes
   * and children, ms.
   */
  readonly ttlMs?: number;
  /**
   * Whether exactly one znode is created even if the connection is lost, like Curator's
   * `withProtection`. Its name starts with `_c_<uuid>-`, by which the client finds it after a lost
   * reply. The call continues until a server has answered, the session has ended, or the caller
   * aborts it; after an abort the client deletes the znode in the background if it exists. Default
   * false.
   */
  readonly protection?: boolean;
  /**
   * Creates missing parents with the same ACL: as containers, which the server deletes some time
   * after their last child, or as persistent znodes. By default a missing parent is a
   * `NoNodeError`.
   */
  readonly parents?: 'container' | 'persistent';
}

/** Options of writes that can check a version. */
export interface VersionOptions extends RequestOptions {
  /**
   * The expected version; the call fails with `BadVersionError` on any other. Default -1: no check.
   */
  readonly version?: number;
}

/** Options of `deleteTree`. */
export interface DeleteTreeOptions extends RequestOptions {
  /** Maximum number of requests in flight. Default 1000. */
  readonly atOnceMax?: number;
}

/** Options of `walk`. */
export interface WalkOptions {
  /** Number of levels below the root. Default: all. */
  readonly depthMax?: number;
  /** Whether each znode comes with its data, and with its ACL. Default false. */
  readonly withData?: boolean;
  readonly withAcl?: boolean;
  readonly signal?: AbortSignal;
}

/** Options of `addWatch`. */
export interface AddWatchOptions extends RequestOptions {
  /** Default `persistentRecursive`. */
  readonly mode?: PersistentWatchMode;
}

/** Options of `removeWatches`. */
export interface RemoveWatchesOptions extends RequestOptions {
  /** The kind of watches to remove. Default `any`: all kinds. */
  readonly type?: WatchSelection;
  /** The watcher to remove. Default: all of that kind, also those of streams and recipes. */
  readonly watcher?: Watcher;
  /**
   * Whether the watches are removed from the client alone when there is no connection. Default
   * false.
   */
  readonly local?: boolean;
}

/** Options of `checkWatches`. */
export interface CheckWatchesOptions extends RequestOptions {
  /** Default `any`. */
  readonly type?: WatchSelection;
}
