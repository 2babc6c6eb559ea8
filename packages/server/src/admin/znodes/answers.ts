import type { AclEntry, Quota, ServerLabel, Znode } from '@meerkat/api';
import type { Acl as ClientAcl } from '@meerkat/client';
import type { Unread } from '@meerkat/client/walk';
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
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import { type ChildNames, childNames } from './child-names.ts';
import { findReadable } from './find-readable.ts';

/**
 * Reads the tree for visitors, without a session. The answers throw if the server admits no client
 * like the visitor, or if they would show a transaction that may not be committed.
 */
export class ZnodeAnswers {
  readonly #context: AdminContext;
  readonly #tree: Tree;

  constructor(context: AdminContext) {
    this.#context = context;
    this.#tree = context.replica.state.tree;
  }

  serverLabel(): Pick<ServerLabel, 'memberId' | 'hosts'> {
    const { member, config } = this.#context.replica;
    if (member === null) return { memberId: null, hosts: [] };
    const members = [...member.view.current.config.members.values()];
    const hosts = members.flatMap(({ addresses }) => addresses[0]?.host ?? []);
    return { memberId: String(config.serverId), hosts };
  }

  znode(visitor: Visitor, path: string): (ZnodeContent & ZnodeFacts) | Unread {
    const node = findReadable(this.#context, visitor, path);
    if (typeof node === 'string') return node;
    const content = { data: this.#tree.znodes.copyData(node), stat: statOf(this.#tree, node) };
    return { ...content, ...factsOf(this.#context, visitor, node, path) };
  }

  /** Needs READ or ADMIN. Hashes are always masked. */
  acl(visitor: Visitor, path: string): { acl: AclEntry[]; stat: EncodedStat } | Unread {
    const node = findReadable(this.#context, visitor, path, Perms.read | Perms.admin);
    if (typeof node === 'string') return node;
    const acl = this.#context.access.aclOf(node).map(maskedEntry).map(entryOf);
    return { acl, stat: statOf(this.#tree, node) };
  }

  /** Returns the bits of READ and ADMIN that the visitor would have after setting an ACL. */
  grantedBy({ ids }: Visitor, entries: ClientAcl): number {
    const { permissions, schemes } = this.#context.replica.state;
    const acl = entries.map(({ perms, scheme, id }): Acl => {
      if (scheme === 'auth') return { perms, id: { scheme: 'world', id: 'anyone' } };
      // A scheme compares only valid ids.
      const isValid = schemes.get(scheme)?.isValid(id) ?? true;
      return { perms, id: { scheme: isValid ? scheme : '', id } };
    });
    const bit = (perm: number) => (permissions.isPermitted(acl, perm, ids) ? perm : 0);
    return bit(Perms.read) | bit(Perms.admin);
  }

  *stats(visitor: Visitor, paths: readonly string[]): Sliced<(EncodedStat | Unread)[]> {
    const stats: (EncodedStat | Unread)[] = [];
    for (const path of paths) {
      const node = findReadable(this.#context, visitor, path);
      stats.push(typeof node === 'string' ? node : statOf(this.#tree, node));
      yield;
    }
    return stats;
  }

  /** @param knownTag the tag of a list that the caller has already */
  children(visitor: Visitor, path: string, knownTag: string | null): Sliced<ChildNames | Unread> {
    return childNames(this.#context, visitor, path, knownTag);
  }
}

/** A stat as the client port sends it. */
export type EncodedStat = Uint8Array;

/** The result of getData. */
interface ZnodeContent {
  readonly data: Uint8Array | null;
  readonly stat: EncodedStat;
}

/** The fields of a znode that are not part of its stat. */
type ZnodeFacts = Pick<Znode, 'kind' | 'permissions' | 'quota' | 'zxid'>;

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
