import type { NodeId, Replica } from '@meerkat/engine';
import { utf8 } from '@meerkat/protocol';

/** Whether a znode has a quota of its own for the number of znodes, and keeps it. */
export function hasCountQuota({ znodes, quotas }: Replica['state']['tree'], node: NodeId): boolean {
  const path = utf8(znodes.pathOf(node));
  const root = quotas.rootOf(path, 0, path.length);
  const limits = root?.path.length === path.length ? quotas.limitsOf(root) : undefined;
  if (limits === undefined) return false;
  return znodes.allChildrenCount(node) < Math.max(limits.count, limits.countHardLimit);
}
