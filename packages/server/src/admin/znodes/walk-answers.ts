import type { ChildCursor } from '@meerkat/client';
import type { Unread } from '@meerkat/client/walk';
import {
  maskedEntry,
  type NodeId,
  nodeKindNames,
  noNode,
  ttlMsOf,
  writeChildPage,
} from '@meerkat/engine';
import {
  asZxid,
  childPath,
  JuteWriter,
  type PageRange,
  Perms,
  type ReaderZone,
  wholeList,
  type Zxid,
} from '@meerkat/protocol';
import type { Lifetime, LiveZnode } from '@meerkat/subtree';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sliced } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';
import { findReadable } from './find-readable.ts';

/** A request for a page of children. */
export type PageRequest = readonly [path: string, after: ChildCursor | null];

/** Pages of children, in a form that is copied quickly. */
export interface Pages {
  /** A jute vector of names for each readable page. */
  readonly names: Uint8Array;
  /** For each page, the rest of its list; null for a last page. */
  readonly ends: (PageRange | null | Unread)[];
}

/** Answers the reads of walks, with the rights of a visitor. Each ends when its answer is large. */
export class WalkAnswers {
  readonly #context: AdminContext;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  subtreeSize(visitor: Visitor, path: string): { znodes: number } | Unread {
    const node = findReadable(this.#context, visitor, path);
    if (typeof node === 'string') return node;
    return { znodes: 1 + this.#context.replica.state.tree.znodes.allChildrenCount(node) };
  }

  lastZxid(visitor: Visitor): Zxid {
    this.#context.access.requireAdmitted(visitor);
    return asZxid(this.#context.replica.state.lastProcessedZxid);
  }

  readerZones(visitor: Visitor, root: string): ReaderZone[] {
    this.#context.access.requireAdmitted(visitor);
    const { inForce } = this.#context.replica.state.rules;
    return inForce.readerZones.within(root, inForce.of(visitor.ids));
  }

  /** Hashes are masked as by getACL. */
  *walkedZnodes(
    visitor: Visitor,
    paths: readonly string[],
    withData: boolean,
  ): Sliced<(LiveZnode | Unread)[]> {
    const znodes: (LiveZnode | Unread)[] = [];
    let bytes = 0;
    for (const path of paths) {
      if (bytes > adminLimits.contentsBytesMax) break;
      yield;
      const node = findReadable(this.#context, visitor, path);
      const znode = typeof node === 'string' ? node : this.#znodeOf(visitor, node, withData);
      znodes.push(znode);
      if (typeof znode === 'string') continue;
      bytes += znode.acl.reduce((sum, { id }) => sum + id.id.length, znode.data?.length ?? 0);
    }
    return znodes;
  }

  *childPages(visitor: Visitor, requests: readonly PageRequest[]): Sliced<Pages> {
    const { tree, limits } = this.#context.replica.state;
    const writer = new JuteWriter();
    const ends: Pages['ends'] = [];
    for (const [path, after] of requests) {
      if (writer.length > adminLimits.contentsBytesMax) break;
      yield;
      const node = findReadable(this.#context, visitor, path);
      const bounds = {
        ...(after ?? wholeList),
        hint: after === null ? noNode : tree.znodes.findString(childPath(path, after.name)),
        bytesMax: limits.childPageBytes,
      };
      ends.push(typeof node === 'string' ? node : writeChildPage(tree, writer, node, bounds));
    }
    return { names: writer.toBytes(), ends };
  }

  #znodeOf(visitor: Visitor, node: NodeId, withData: boolean): LiveZnode {
    const { access, replica } = this.#context;
    const { znodes } = replica.state.tree;
    const acl = access.aclOf(node);
    const kind = nodeKindNames[znodes.kind(node)];
    const ttlMs = kind === 'ttl' ? ttlMsOf(znodes.ownerHi(node), znodes.ownerLo(node)) : null;
    return {
      data: withData ? znodes.copyData(node) : undefined,
      dataBytes: Math.max(0, znodes.dataLength(node)),
      acl: access.isPermitted(visitor, node, Perms.admin) ? acl : acl.map(maskedEntry),
      version: znodes.version(node),
      aversion: znodes.aversion(node),
      createCounter: znodes.createCounter(node),
      childCount: znodes.childCount(node),
      isEphemeral: kind === 'ephemeral',
      czxid: asZxid(znodes.czxid(node)),
      mzxid: asZxid(znodes.mzxid(node)),
      pzxid: asZxid(znodes.pzxid(node)),
      lifetime: kind === 'container' || kind === 'ttl' ? { kind, ttlMs } : persistent,
    };
  }
}

/** A message copies one shared object only once. */
const persistent: Lifetime = { kind: 'persistent', ttlMs: null };
