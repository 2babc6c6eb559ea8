import {
  apiLimits,
  type LockNode,
  labelOf,
  mayBeApplicationNode,
  parseApplicationPath,
  parseLockName,
  proofPathOf,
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

  /**
   * The nodes of the locks whose paths start with `prefix`, if the visitor can read their parents.
   */
  *lockNodes(visitor: Visitor, prefix: string): SlicedParts<LockNode[]> {
    const { access } = this.#context;
    access.requireAdmitted(visitor);
    access.commits.requireCommittedTree();
    const search = yield* this.#search();
    const part: LockNode[] = [];
    let pathLengths = 0;
    for (const node of search.nodes) {
      const found = this.#isStillThere(node, search) ? this.#describe(visitor, node, prefix) : null;
      if (found !== null && isBelow(found.path, prefix)) {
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
    return nodes.map((node) =>
      node === noNode ? lastProcessedZxid : tree.znodes.childListZxid(node),
    );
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
    const name = znodes.nameOf(node);
    const recipe = parseLockName(name);
    if (recipe === null) {
      if (!mayBeApplicationNode(name, znodes.nameOf(znodes.parentOf(node)))) return false;
      if (parseApplicationPath(znodes.pathOf(node)) === null) return false;
    } else if (recipe.role !== 'lease') return true;
    const proofPath = proofPathOf(znodes.pathOf(node));
    return proofPath === null || znodes.findString(proofPath) !== noNode;
  }

  /** An unreadable node keeps its place in a readable queue, or a waiter would seem to hold. */
  #describe(visitor: Visitor, node: NodeId, named: string): LockNode | null {
    const { access, replica } = this.#context;
    const { znodes } = replica.state.tree;
    const parent = znodes.parentOf(node);
    if (!access.mayReadNode(visitor, parent)) return null;
    const path = znodes.pathOf(node);
    if (!access.maySeePath(visitor, path, named)) return null;
    // Without the znode of their leader, standbys would seem to have none.
    const isStandby = parseApplicationPath(path)?.role === 'standby';
    if (isStandby && !access.mayReadNode(visitor, znodes.parentOf(parent))) return null;
    const hasLabel =
      znodes.dataLength(node) <= apiLimits.lockDataBytesMax && access.mayReadNode(visitor, node);
    return {
      path,
      session: formatLong(znodes.ownerHi(node), znodes.ownerLo(node)),
      czxid: znodes.czxid(node),
      ctimeMs: znodes.ctime(node),
      label: hasLabel ? labelOf(path, znodes.copyData(node)) : null,
    };
  }
}

function isBelow(path: string, prefix: string): boolean {
  return (parseApplicationPath(path)?.leaderPath ?? path).startsWith(prefix);
}

/** The lock nodes that existed at `zxid`. */
interface Search {
  readonly generation: number;
  readonly addedCount: number;
  readonly zxid: number;
  readonly nodes: NodeId[];
}
