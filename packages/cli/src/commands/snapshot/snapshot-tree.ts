import { getHeapStatistics } from 'node:v8';
import {
  ArchiveError,
  loadSnapshot,
  type PastZnode,
  SnapshotDecoder,
  type SnapshotVisitor,
  type SourceFile,
} from '@meerkat/archive';
import { hashOfString, inBucketOrder } from '@meerkat/engine';
import { parentOf, znodeName } from '@meerkat/protocol';
import { cliLimits } from '../../base/limits.ts';
import { singleFile } from '../../past/files/single-file.ts';
import { openSource } from '../../past/open-source.ts';
import { diskOf } from '../../past/owned-files.ts';

/** A znode with the size of its subtree. */
export interface TreeNode {
  readonly path: string;
  readonly parent: TreeNode | undefined;
  /** Levels below the root of the loaded subtree. */
  readonly depth: number;
  readonly children: TreeNode[];
  /** Null when only sizes are kept. */
  znode: PastZnode | null;
  dataBytes: number;
  /** Its data and that of its descendants. */
  totalBytes: number;
  descendants: number;
}

/** The parts of znodes that a tree keeps in memory. */
export type TreeDetail = 'sizes' | 'stats' | 'data';

/** A subtree of a snapshot, for reports. */
export class SnapshotTree implements SnapshotVisitor {
  readonly nodes: Map<string, TreeNode> = new Map();
  /** Timeouts by session id, ms. */
  readonly sessions: Map<string, number> = new Map();
  readonly #rootPath: string;
  readonly #detail: TreeDetail;

  constructor(rootPath: string, detail: TreeDetail) {
    this.#rootPath = rootPath;
    this.#detail = detail;
  }

  /** @throws ArchiveError when the subtree does not exist */
  get root(): TreeNode {
    const root = this.nodes.get(this.#rootPath);
    if (root !== undefined) return root;
    throw new ArchiveError(`${this.#rootPath} did not exist at that time. Check the path.`);
  }

  /** Loads a snapshot file, or the newest snapshot of a source, and returns that file. */
  async load(place: string): Promise<SourceFile> {
    const single = singleFile(place);
    const file = single
      ? { ...single, open: async () => diskOf(place) }
      : (await (await openSource(place)).snapshots()).at(-1);
    if (file === undefined) throw new ArchiveError(`${place} has no snapshot. Check the path.`);
    await loadSnapshot(file, new SnapshotDecoder(this, this.#rootPath));
    return file;
  }

  onSession(id: string, timeoutMs: number): void {
    this.sessions.set(id, timeoutMs);
  }

  onZnode(znode: PastZnode): void {
    const { path, data } = znode;
    // A znode that was created again during the snapshot can be in it twice.
    const known = this.nodes.get(path);
    const node = known ?? this.#add(path);
    const addedBytes = (data?.length ?? 0) - node.dataBytes;
    node.dataBytes += addedBytes;
    node.totalBytes += addedBytes;
    for (let above = node.parent; above !== undefined; above = above.parent) {
      above.totalBytes += addedBytes;
      if (known === undefined) above.descendants++;
    }
    if (this.#detail === 'sizes') return;
    node.znode = { ...znode, data: data && this.#detail === 'data' ? Buffer.from(data) : null };
  }

  /** Yields the nodes depth first, with children in the order of Java's `DataNode.children`. */
  *walk(): Generator<TreeNode> {
    const stack = [this.root];
    for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
      yield node;
      const children = inBucketOrder(node.children, (child) => hashOfString(shownName(child)), 8);
      for (const child of children.reverse()) stack.push(child);
    }
  }

  #add(path: string): TreeNode {
    if (this.nodes.size % 4096 === 0) requireMemory();
    const parent = this.nodes.get(parentOf(path));
    const depth = parent === undefined ? 0 : parent.depth + 1;
    const node = {
      path,
      parent,
      depth,
      children: [],
      znode: null,
      dataBytes: 0,
      totalBytes: 0,
      descendants: 0,
    };
    parent?.children.push(node);
    this.nodes.set(path, node);
    return node;
  }
}

/** Returns the last part of a node's path; `/` for the root. */
export function shownName({ path }: TreeNode): string {
  return znodeName(path) || '/';
}

function requireMemory(): void {
  const { used_heap_size, heap_size_limit } = getHeapStatistics();
  if (used_heap_size < heap_size_limit * cliLimits.snapshotHeapShareMax) return;
  throw new ArchiveError(
    'The tree does not fit into memory. Choose a subtree, or set NODE_OPTIONS=--max-old-space-size=<MB>.',
  );
}
