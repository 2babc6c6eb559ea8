import {
  apiLimits,
  kazooQueueSuffix,
  type LockNode,
  lockLabel,
  parseLockName,
} from '@meerkat/api/locks';
import { type NodeId, noNode } from '@meerkat/engine';
import { formatLong } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced, SlicedParts } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';

/**
 * Finds the ephemeral znodes that belong to locks. The result is kept until an ephemeral is added.
 *
 * The tree changes during a search. Znodes that are younger than the search are left out: one of
 * them could be found without its predecessor, and would then seem to hold the lock.
 */
export class LockAnswers {
  readonly #context: AdminContext;
  #last: Search | null = null;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** The lock nodes whose paths start with `prefix`, and whose parents the visitor can read. */
  *lockNodes(visitor: Visitor, prefix: string): SlicedParts<LockNode[]> {
    const { access } = this.#context;
    access.requireAdmitted(visitor);
    access.commits.requireCommittedTree();
    const search = yield* this.#search();
    const part: LockNode[] = [];
    let pathLengths = 0;
    for (const node of search.nodes) {
      const found = this.#isStillThere(node, search) ? this.#describe(visitor, node) : null;
      if (found?.path.startsWith(prefix) === true) {
        part.push(found);
        pathLengths += found.path.length;
      }
      const isFull =
        part.length === adminLimits.sessionPartMax || pathLengths > adminLimits.listedPathBytesMax;
      if (isFull) pathLengths = 0;
      yield isFull ? part.splice(0) : undefined;
    }
    access.commits.requireCommittedTree();
    yield part;
  }

  /** For each path, a zxid after which its list of children has not changed. */
  childListZxids(paths: readonly string[]): number[] {
    const { tree, lastProcessedZxid } = this.#context.replica.state;
    const nodes = paths.map((path) => tree.znodes.findString(path));
    return nodes.map((node) => (node === noNode ? lastProcessedZxid : tree.znodes.pzxid(node)));
  }

  *#search(): Sliced<Search> {
    const { tree, lastProcessedZxid } = this.#context.replica.state;
    const { generation } = this.#context.access.commits;
    const { addedCount } = tree.ephemerals;
    if (this.#last?.generation === generation && this.#last.addedCount === addedCount)
      return this.#last;
    const search: Search = { generation, addedCount, zxid: lastProcessedZxid, nodes: [] };
    for (const { hi, lo } of tree.ephemerals.sessions()) {
      for (const node of tree.ephemerals.of(hi, lo)) {
        if (this.#isStillThere(node, search) && this.#isLockNode(node)) search.nodes.push(node);
        yield;
      }
    }
    this.#last = search;
    return search;
  }

  /** The number of a deleted znode is used again. */
  #isStillThere(node: NodeId, { generation, zxid }: Search): boolean {
    const { znodes } = this.#context.replica.state.tree;
    const isSameTree = generation === this.#context.access.commits.generation;
    return isSameTree && znodes.isLive(node) && znodes.czxid(node) <= zxid;
  }

  #isLockNode(node: NodeId): boolean {
    const { znodes } = this.#context.replica.state.tree;
    const name = parseLockName(znodes.nameOf(node));
    if (name?.layout !== 'kazoo' || name.role !== 'lease') return name !== null;
    return znodes.findString(znodes.pathOf(znodes.parentOf(node)) + kazooQueueSuffix) !== noNode;
  }

  /** An unreadable node keeps its place in a readable queue, or a waiter would seem to hold. */
  #describe(visitor: Visitor, node: NodeId): LockNode | null {
    const { access, replica } = this.#context;
    const { znodes } = replica.state.tree;
    if (!access.mayReadNode(visitor, znodes.parentOf(node))) return null;
    const hasLabel =
      znodes.dataLength(node) <= apiLimits.lockLabelBytesMax && access.mayReadNode(visitor, node);
    return {
      path: znodes.pathOf(node),
      session: formatLong(znodes.ownerHi(node), znodes.ownerLo(node)),
      czxid: znodes.czxid(node),
      ctimeMs: znodes.ctime(node),
      label: hasLabel ? lockLabel(znodes.copyData(node)) : null,
    };
  }
}

/** The lock nodes that existed at `zxid`. */
interface Search {
  readonly generation: number;
  readonly addedCount: number;
  readonly zxid: number;
  readonly nodes: NodeId[];
}
