import type { AclEntry, Quota } from '@meerkat/api';
import { maskedEntry, type NodeId, nodeKindNames, type Tree } from '@meerkat/engine';
import {
  type Acl,
  decodeUtf8,
  formatPerms,
  formatZxid,
  JuteWriter,
  Perms,
  utf8,
} from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Answers, Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import { childNames } from './child-names.ts';
import { findReadable } from './find-readable.ts';
import type { EncodedStat, ZnodeFacts, ZnodeQueries } from './queries.ts';

/** Reads the tree for visitors, without a session. */
export function znodeAnswers(context: AdminContext): Answers<ZnodeQueries> {
  const { tree } = context.replica.state;
  return {
    serverLabel() {
      const { member, config } = context.replica;
      if (member === null) return { memberId: null, hosts: [] };
      const members = [...member.view.current.config.members.values()];
      const hosts = members.flatMap(({ addresses }) => addresses[0]?.host ?? []);
      return { memberId: String(config.serverId), hosts };
    },
    znode(visitor, path) {
      const node = findReadable(context, visitor, path);
      if (typeof node === 'string') return node;
      const content = { data: tree.znodes.copyData(node), stat: statOf(tree, node) };
      return { ...content, ...factsOf(context, visitor, node, path) };
    },
    acl(visitor, path) {
      const node = findReadable(context, visitor, path, Perms.read | Perms.admin);
      if (typeof node === 'string') return node;
      const acl = context.access.aclOf(node).map(maskedEntry).map(entryOf);
      return { acl, stat: statOf(tree, node) };
    },
    *stats(visitor, paths) {
      const stats: ReturnType<ZnodeQueries['stats']> = [];
      for (const path of paths) {
        const node = findReadable(context, visitor, path);
        stats.push(typeof node === 'string' ? node : statOf(tree, node));
        yield;
      }
      return stats;
    },
    contents: (visitor, paths) => contentsOf(context, visitor, paths),
    children: (visitor, path, knownTag) => childNames(context, visitor, path, knownTag),
  };
}

function* contentsOf(
  context: AdminContext,
  visitor: Visitor,
  paths: readonly string[],
): Sliced<ReturnType<ZnodeQueries['contents']>> {
  const { access } = context;
  const { tree } = context.replica.state;
  const contents: ReturnType<ZnodeQueries['contents']> = [];
  let bytes = 0;
  for (const path of paths) {
    if (bytes > adminLimits.contentsBytesMax) break;
    yield;
    const node = findReadable(context, visitor, path);
    if (typeof node === 'string') {
      contents.push(node);
      continue;
    }
    const stored = access.aclOf(node);
    const acl = access.isPermitted(visitor, node, Perms.admin) ? stored : stored.map(maskedEntry);
    const data = tree.znodes.copyData(node);
    contents.push({ data, stat: statOf(tree, node), acl: acl.map(entryOf) });
    bytes += acl.reduce((sum, { id }) => sum + id.id.length, data?.length ?? 0);
  }
  return contents;
}

function factsOf(context: AdminContext, visitor: Visitor, node: NodeId, path: string): ZnodeFacts {
  const perms = [Perms.create, Perms.delete, Perms.read, Perms.write, Perms.admin];
  const granted = perms.filter((perm) => context.access.isPermitted(visitor, node, perm));
  return {
    kind: nodeKindNames[context.replica.state.tree.znodes.kind(node)],
    permissions: granted.map(formatPerms).join(''),
    quota: context.commits.isTreeCommitted ? quotaOf(context, visitor, path) : null,
    zxid: formatZxid(context.commits.zxid),
  };
}

/** Returns the quota that covers a path, if the visitor may read the two znodes of the quota. */
function quotaOf({ access, replica }: AdminContext, visitor: Visitor, path: string): Quota | null {
  const { quotas } = replica.state.tree;
  const pathBytes = utf8(path);
  const root = quotas.rootOf(pathBytes, 0, pathBytes.length);
  if (root === undefined) return null;
  const textOf = (bytes: Uint8Array): string => decodeUtf8(bytes, 0, bytes.length);
  const limits = access.mayRead(visitor, textOf(root.limitsPath)) && quotas.limitsOf(root);
  const sums = access.mayRead(visitor, textOf(root.statsPath)) && quotas.statsOf(root);
  if (!limits || !sums) return null;
  const limit = (value: number): number | null => (value < 0 ? null : value);
  return {
    path: textOf(root.path),
    count: sums.count,
    bytes: sums.bytes,
    countLimit: limit(limits.count),
    bytesLimit: limit(limits.bytes),
    countHardLimit: limit(limits.countHardLimit),
    bytesHardLimit: limit(limits.byteHardLimit),
  };
}

function statOf(tree: Tree, node: NodeId): EncodedStat {
  tree.encoder.writeStat(statWriter.clear(), node);
  return statWriter.toBytes();
}

const statWriter = new JuteWriter();

function entryOf({ perms, id }: Acl): AclEntry {
  return { scheme: id.scheme, id: id.id, permissions: formatPerms(perms) };
}
