import { type NodeId, NodeKind, noNode, rootNode, type Tree } from '@meerkat/engine';
import { formatLong } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { limits } from '../recording/limits.ts';
import type { Znode } from '../recording/states.ts';
import type { ZnodeTree } from '../recording/world-state.ts';

/**
 * Copies a tree level by level, up to `limits.znodesMax` znodes. An unchanged znode is the same
 * object as in the previous copy.
 */
export function copyTree({ znodes }: Tree, previous: ZnodeTree): ZnodeTree {
  const copy = new Map<string, Znode>();
  const found = [rootNode];
  for (const node of found) {
    const path = znodes.pathOf(node) || '/';
    const known = previous.get(path);
    copy.set(path, known && isCurrent(known, znodes, node) ? known : copyZnode(znodes, node, path));
    let child = znodes.firstChild(node);
    for (; child !== noNode && found.length < limits.znodesMax; child = znodes.nextSibling(child)) {
      found.push(child);
    }
  }
  return copy;
}

function isCurrent(znode: Znode, znodes: Tree['znodes'], node: NodeId): boolean {
  return (
    // The server changes its own znodes without a transaction.
    !znode.path.startsWith('/zookeeper/') &&
    znode.mzxid === znodes.mzxid(node) &&
    znode.pzxid === znodes.pzxid(node) &&
    znode.aversion === znodes.aversion(node)
  );
}

function copyZnode(znodes: Tree['znodes'], node: NodeId, path: string): Znode {
  const data = znodes.copyData(node) ?? new Uint8Array(0);
  const kind = kinds[znodes.kind(node)];
  const numChildren = znodes.childCount(node);
  return {
    path,
    data: textOf(data.subarray(0, limits.dataBytesMax)),
    kind,
    isSequential: /\d{10}$/.test(path),
    czxid: znodes.czxid(node),
    mzxid: znodes.mzxid(node),
    pzxid: znodes.pzxid(node),
    ctimeMs: znodes.ctime(node),
    mtimeMs: znodes.mtime(node),
    version: znodes.version(node),
    // Clients see the sum of creations and deletions.
    cversion: 2 * znodes.createCounter(node) - numChildren,
    aversion: znodes.aversion(node),
    ephemeralOwner:
      kind === 'ephemeral' ? formatLong(znodes.ownerHi(node), znodes.ownerLo(node)) : null,
    dataLength: data.length,
    numChildren,
  };
}

const kinds = {
  [NodeKind.persistent]: 'persistent',
  [NodeKind.ephemeral]: 'ephemeral',
  [NodeKind.container]: 'container',
  [NodeKind.ttl]: 'ttl',
} as const;
