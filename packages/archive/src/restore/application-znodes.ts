import { type NodeId, noNode, rootNode, type Tree } from '@meerkat/engine';

/** Yields the znodes of applications, parents first: all but the subtree /zookeeper. */
export function* applicationZnodes(tree: Tree): Generator<NodeId> {
  const { znodes } = tree;
  const system = znodes.findString('/zookeeper');
  for (let node = rootNode; node !== noNode; node = znodes.nextInSubtree(node, rootNode)) {
    if (node !== system && tree.digest.includes(node)) yield node;
  }
}
