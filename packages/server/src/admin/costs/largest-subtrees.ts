import type { SubtreeSize } from '@meerkat/api';
import { type NodeId, noNode } from '@meerkat/engine';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';

/**
 * Finds the subtrees that hold most of the tree, at any depth, the largest first. One that consists
 * of little else than one child gives way to that child. The tree has the sums, so only the
 * children of large subtrees are read.
 */
export function* largestSubtrees(context: AdminContext, visitor: Visitor): Sliced<SubtreeSize[]> {
  const { znodes } = context.replica.state.tree;
  const weightOf = (node: NodeId): number =>
    znodes.allChildrenBytes(node) + znodeBytes * znodes.allChildrenCount(node);
  const root = znodes.findString('/');
  const weightMin = adminLimits.largeSubtreeShare * weightOf(root);
  const [open, found] = [[root], [] as { size: SubtreeSize; weight: number }[]];
  for (const parent of open) {
    if (!znodes.isLive(parent)) continue;
    const hasSubtrees = znodes.allChildrenCount(parent) > znodes.childCount(parent);
    let childWeightMax = 0;
    let child = hasSubtrees ? znodes.firstChild(parent) : noNode;
    // A child may be deleted between two steps. Its parent then stands for the remaining ones.
    while (znodes.isLive(child) && znodes.parentOf(child) === parent) {
      const weight = weightOf(child);
      if (weight >= weightMin) open.push(child);
      childWeightMax = Math.max(childWeightMax, weight);
      child = znodes.nextSibling(child);
      yield;
    }
    if (!znodes.isLive(parent)) continue;
    if (childWeightMax >= Math.max(weightMin, mostShare * weightOf(parent))) continue;
    const path = znodes.pathOf(parent);
    if (!context.access.maySeeZnode(visitor, path)) continue;
    const [descendants, bytes] = [znodes.allChildrenCount(parent), znodes.allChildrenBytes(parent)];
    found.push({ size: { path, descendants, bytes }, weight: weightOf(parent) });
  }
  return found.sort((a, b) => b.weight - a.weight).map(({ size }) => size);
}

/** About the memory of a znode without data, so that a leak of empty ones shows too. */
const znodeBytes = 100;
const mostShare = 0.9;
