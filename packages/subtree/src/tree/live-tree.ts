import type { ChildCursor } from '@meerkat/client/browser';
import {
  type NamePage,
  type Unread,
  type Visit,
  type WalkBounds,
  walkTree,
} from '@meerkat/client/walk';
import type { Acl, ChangeTag, ErrorCode, Expectation, ReaderZone, Zxid } from '@meerkat/protocol';
import type { PhaseObserver } from '../base/phases.ts';

/** The tree of a running ensemble, with the rights of one user. */
export interface ReadableTree {
  /** The prefix that the servers add to each path; empty if there is none. */
  readonly chroot: string;
  /** Is told of the progress of the work on this tree. */
  readonly observer?: PhaseObserver | undefined;
  /** See `WalkBounds`. */
  readonly namesBytesMax?: number | undefined;
  /** Default: `subtreeLimits`. With lower ones, a small tree takes a long series. */
  readonly limits?: Readonly<Record<'planZnodesMax' | 'keptSeriesBytesMax', number>>;
  /** Waits until reads show all writes that were committed before. Returns the last zxid. */
  sync(): Promise<Zxid>;
  /** Returns whom the rules let read a subtree. Absent if the tree is never copied. */
  readonly readerZones?: (root: string) => Promise<readonly ReaderZone[]>;
  /** Returns a result for the first paths: for at least one, and for fewer if they are large. */
  read(paths: readonly string[], withData: boolean): Promise<readonly (LiveZnode | Unread)[]>;
  children(path: string, after: ChildCursor | null): Promise<NamePage | Unread>;
}

/** A session with a running ensemble. Its methods reject when the connection fails. */
export interface LiveTree extends ReadableTree {
  /** The servers' `jute.maxbuffer`. */
  readonly requestBytesMax: number;
  /** Returns the last zxid that the session has seen. Absent in another thread. */
  readonly lastZxid?: () => Zxid;
  /** Runs one transaction. A `setAcl` must be its only write, because a multi cannot have one. */
  readonly write: (writes: readonly Write[]) => Promise<{ readonly zxid: Zxid } | Refusal>;
}

/** The arguments that create a znode. */
export interface Content {
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  readonly kind: 'persistent' | 'ephemeral' | 'container' | 'ttl';
  /** Null unless the kind is `ttl`. */
  readonly ttlMs: number | null;
}

/** The kind of a znode. */
export type Lifetime = Pick<Content, 'kind' | 'ttlMs'>;

export const persistent: Lifetime = { kind: 'persistent', ttlMs: null };

/** The numbers of a znode that must not be given out twice. */
export interface Numbers {
  readonly version: number;
  readonly aversion: number;
  /** Number of children ever created, and the next sequence number. */
  readonly createCounter: number;
}

/** A znode as a client sees it. */
export interface LiveZnode extends Numbers {
  /** Undefined if it was not asked for, or if the session has ADMIN, but not READ. */
  readonly data: Uint8Array | null | undefined;
  readonly dataBytes: number;
  /** Without ADMIN, digest ids end with `:x`. */
  readonly acl: readonly Acl[];
  readonly isEphemeral: boolean;
  /** Undefined from ZooKeeper, which shows containers and TTL znodes as persistent ones. */
  readonly lifetime?: Lifetime | undefined;
  readonly childCount: number;
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly pzxid: Zxid;
}

/** An operation of the protocol. `raiseTo` makes it a `raise`. */
export type Write = {
  readonly path: string;
  readonly expect?: Expectation | undefined;
  /** Only in the first write of a transaction; see `Written.send`. */
  readonly tag?: ChangeTag | undefined;
  /** Whether it has no room in a multi. It is sent alone, and without its expectation. */
  readonly isPlain?: boolean;
  /** Whether it brings the value that had no room in the part before. No cancel stops it. */
  readonly isSecondHalf?: boolean;
} & (
  | ({ readonly op: 'create'; readonly raiseTo?: number } & Content)
  | {
      readonly op: 'setData';
      readonly data: Uint8Array | null;
      readonly version: number;
      readonly raiseTo?: number;
    }
  | { readonly op: 'setAcl'; readonly acl: readonly Acl[]; readonly version: number }
  | { readonly op: 'delete' | 'check'; readonly version: number }
);

/** A transaction that had no effect. */
export interface Refusal {
  readonly code: ErrorCode;
  /** The position of the write that has failed; null if the transaction has failed as a whole. */
  readonly index: number | null;
}

/** Walks a subtree. That of `/` excludes `/zookeeper`. */
export function walkLiveTree(
  tree: ReadableTree,
  root: string,
  withData: boolean,
  bounds: WalkBounds = {},
): AsyncGenerator<Visit<LiveZnode>[], void, undefined> {
  const source = {
    read: (paths: readonly string[]) => tree.read(paths, withData),
    children: (path: string, after: ChildCursor | null) => tree.children(path, after),
  };
  const skipped = [...(bounds.skipped ?? []), ...(tree.chroot === '' ? ['/zookeeper'] : [])];
  return walkTree(source, root, { namesBytesMax: tree.namesBytesMax, ...bounds, skipped });
}
