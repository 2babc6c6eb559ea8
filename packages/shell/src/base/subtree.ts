import type { WatchOptions } from '@meerkat/client/browser';
import { childPath } from '@meerkat/protocol';
import { isNoNode } from './cli-error.ts';
import type { ShellClient } from './command.ts';
import { shellLimits } from './limits.ts';

/**
 * Lists `root` and its descendants in breadth-first order (`ZKUtil.listSubTreeBFS`). Not a
 * snapshot: the tree may change meanwhile.
 */
export async function listSubtree(
  client: ShellClient,
  root: string,
  signal?: AbortSignal,
): Promise<string[]> {
  const tree = [root];
  let listed = 0;
  while (listed < tree.length) {
    signal?.throwIfAborted();
    const parents = tree.slice(listed, listed + shellLimits.concurrentReadsMax);
    listed += parents.length;
    const lists = await Promise.all(parents.map((path) => client.getChildren(path)));
    lists.forEach((names, i) => {
      for (const name of names) tree.push(childPath(parents[i] as string, name));
    });
  }
  return tree;
}

/**
 * Calls `visit` for `root` and its descendants: all children of a znode in sorted order, then the
 * subtree of each (`ZKUtil.visitSubTreeDFS`). Znodes deleted meanwhile are ignored.
 */
export async function visitSubtree(
  client: ShellClient,
  root: string,
  watch: WatchOptions,
  visit: (path: string) => Promise<void> | void,
): Promise<void> {
  await client.getData(root, watch);
  await visit(root);
  const pending = [root];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    const children = await childrenOf(client, path, watch);
    for (const child of children) await visit(child);
    pending.push(...children.reverse());
  }
}

async function childrenOf(
  client: ShellClient,
  path: string,
  watch: WatchOptions,
): Promise<string[]> {
  try {
    const names = await client.getChildren(path, watch);
    return names.sort().map((name) => childPath(path, name));
  } catch (error) {
    if (isNoNode(error)) return [];
    throw error;
  }
}
