import { byteLength } from '@meerkat/world';
import type { ModelNode, ModelTree } from './model-tree.ts';

/**
 * A tree after its quotas have been counted: the znode `zookeeper_stats` beside each
 * `zookeeper_limits` says how many znodes there are in the subtree that the quota is for, and how
 * many bytes of data. Its Stat stays as it is. Quotas within quotas do not occur: ZooKeeper's own
 * count of those depends on when a server was started.
 */
export function withQuotas(tree: ModelTree): ModelTree {
  if ((tree.get(quotaPath)?.created ?? 0) === 0) return tree;
  let after: Map<string, ModelNode> | null = null;
  for (const [path, node] of tree) {
    if (!path.endsWith(statsName) || !path.startsWith(`${quotaPath}/`)) continue;
    const folder = path.slice(0, -statsName.length);
    if (!tree.has(`${folder}${limitsName}`)) continue;
    const data = sumUp(tree, folder.slice(quotaPath.length));
    if (data === node.data) continue;
    after ??= new Map(tree);
    after.set(path, { ...node, data });
  }
  return after ?? tree;
}

function sumUp(tree: ModelTree, subject: string): string {
  const prefix = `${subject}/`;
  let count = 0;
  let bytes = 0;
  for (const [path, { data }] of tree) {
    if (path !== subject && !path.startsWith(prefix)) continue;
    count += 1;
    bytes += byteLength(data ?? '');
  }
  return `count=${count},bytes=${bytes}`;
}

/** Below this path each quota has a folder with these two znodes. */
export const quotaPath = '/zookeeper/quota';
export const limitsName = '/zookeeper_limits';
export const statsName = '/zookeeper_stats';
