import { type Acl, childPath, type ErrorCode, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import { beginPhase } from '../base/phases.ts';
import { SubtreeTooLargeError } from '../source/replay-subtree.ts';
import type { Content, Numbers } from './edit.ts';

/** A session with a running ensemble. Its methods reject when the connection fails. */
export interface LiveTree {
  /** The servers' `jute.maxbuffer`. */
  readonly requestBytesMax: number;
  /** Waits until reads show all writes that were committed before. */
  sync(): Promise<void>;
  /** Returns null for a missing znode. Rejects with an ArchiveError without READ and ADMIN. */
  read(path: string): Promise<LiveZnode | null>;
  /** Returns the names of the children; none for a missing znode. */
  children(path: string): Promise<readonly string[]>;
  /** Runs one transaction. A `setAcl` must be its only write, because a multi cannot have one. */
  write(writes: readonly Write[]): Promise<{ readonly zxid: Zxid } | Refusal>;
}

/** A znode as a client sees it. */
export interface LiveZnode extends Numbers {
  /** Undefined when the session has ADMIN, but not READ. */
  readonly data: Uint8Array | null | undefined;
  /** Without ADMIN, digest ids end with `:x`. */
  readonly acl: readonly Acl[];
  readonly isEphemeral: boolean;
  readonly childCount: number;
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
}

/** An operation of the protocol. `raiseTo` makes it a `raise`. */
export type Write = { readonly path: string } & (
  | ({ readonly op: 'create'; readonly raiseTo?: number } & Content)
  | {
      readonly op: 'setData';
      readonly data: Uint8Array | null;
      readonly version: number;
      readonly raiseTo?: number;
    }
  | { readonly op: 'setAcl'; readonly acl: readonly Acl[]; readonly version: number }
  | { readonly op: 'delete'; readonly version: number }
);

/** A transaction that had no effect. */
export interface Refusal {
  readonly code: ErrorCode;
  /** The write that has failed; the first one if the transaction has failed as a whole. */
  readonly write: Write;
}

/** The znodes that were read from a running ensemble, up to a limit of memory. */
export class Present {
  readonly znodes: Map<string, LiveZnode> = new Map();
  readonly #tree: LiveTree;
  readonly #bytesMax: number;
  #bytes = 0;

  private constructor(tree: LiveTree, bytesMax: number) {
    this.#tree = tree;
    this.#bytesMax = bytesMax;
  }

  /** Returns an empty set, whose reads show all writes that were committed before. */
  static async synced(
    tree: LiveTree,
    bytesMax: number = archiveLimits.subtreeBytesMax,
  ): Promise<Present> {
    await tree.sync();
    return new Present(tree, bytesMax);
  }

  /** Adds the znodes at these paths that exist. */
  async read(paths: Iterable<string>): Promise<void> {
    const unread = [...new Set(paths)].filter((path) => !this.znodes.has(path));
    const advance = beginPhase({
      name: 'Reading the ensemble',
      unit: 'znode',
      total: unread.length,
    });
    await inBatches(unread, async (path) => {
      const znode = await this.#tree.read(path);
      advance(1);
      if (znode === null) return;
      this.znodes.set(path, znode);
      this.#bytes += znodeOverheadBytes + path.length + (znode.data?.length ?? 0);
      if (this.#bytes <= this.#bytesMax) return;
      throw new SubtreeTooLargeError(
        `The present znodes need too much memory at ${path}. Choose a smaller subtree.`,
      );
    });
  }

  /** Adds a subtree, and returns its paths. The subtree of `/` excludes `/zookeeper`. */
  async readSubtree(root: string): Promise<string[]> {
    const levels: string[][] = [];
    for (let level = [root]; level.length > 0; ) {
      await this.read(level);
      levels.push(level.filter((path) => this.znodes.has(path)));
      const parents = level.filter((path) => (this.znodes.get(path)?.childCount ?? 0) > 0);
      const children = await inBatches(parents, async (path) =>
        (await this.#tree.children(path)).map((name) => childPath(path, name)),
      );
      level = children.flat().filter((path) => path !== '/zookeeper');
    }
    return levels.flat();
  }
}

/** Runs a request for each item, with a limited number of them in flight. */
export async function inBatches<Item, Result>(
  items: readonly Item[],
  request: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < items.length; at += archiveLimits.liveRequestsMax) {
    results.push(
      ...(await Promise.all(items.slice(at, at + archiveLimits.liveRequestsMax).map(request))),
    );
  }
  return results;
}

const znodeOverheadBytes = 500;

/** Returns the error for a znode that a plan needs to read. */
export function unreadable(path: string): ArchiveError {
  return new ArchiveError(
    `Cannot read ${path}: the session lacks the permission READ. Sign in as its owner or as a superuser, with MEERKAT_AUTH or --client-configuration.`,
  );
}
