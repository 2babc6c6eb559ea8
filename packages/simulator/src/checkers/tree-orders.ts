import { type NodeId, noNode, rootNode, type Tree } from '@meerkat/engine';
import { demand } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * Checks the orders that a load and a replay have to restore: the children of a znode, and the
 * ephemeral znodes of a session, are listed by creation.
 *
 * @param at the tree's name in messages
 * @throws Violation when a znode is listed before an older one
 */
export function checkOrders(at: string, { znodes, ephemerals }: Tree): void {
  const checkPair = (rule: string, older: NodeId, younger: NodeId): void => {
    if (older === noNode || znodes.czxid(older) <= znodes.czxid(younger)) return;
    demand(false, rule, () => `${at}: ${znodes.pathOf(older)} is before ${znodes.pathOf(younger)}`);
  };
  for (let node = rootNode; node !== noNode; node = znodes.nextInSubtree(node, rootNode)) {
    checkPair('siblings are in the order of creation', znodes.nextSibling(node), node);
  }
  for (const { nodes } of ephemerals.sessions()) {
    let older = noNode;
    for (const node of nodes.toArray()) {
      checkPair("a session's znodes are in the order of creation", older, node);
      older = node;
    }
  }
}

/** Checks a member that begins to serve. Before that, its tree can be ahead of its log. */
export function checkOrdersOf({ id, replica }: EnsembleMember): void {
  if (replica !== null) checkOrders(`${id}`, replica.state.tree);
}
