import { nodeKindNames, nodeKindOf, type SnapshotTarget, ttlMsOf } from '@meerkat/engine';
import {
  type Acl,
  formatLong,
  JuteReader,
  openAclUnsafe,
  readStatPersisted,
} from '@meerkat/protocol';
import { encodeRoot, isEncodedInSubtree } from '../base/paths.ts';
import { readAclList, readPath } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';

/** Receives the content of a snapshot. */
export interface SnapshotVisitor {
  /** Discards everything received so far. */
  onReset?(): void;
  /** @param id in hexadecimal */
  onSession?(id: string, timeoutMs: number): void;
  /**
   * Receives the znodes, parents first. Their data is valid during the call. The ACL is empty if it
   * was set while the snapshot was written: the log has it.
   */
  onZnode(znode: PastZnode): void;
}

/** Decodes the znodes of one subtree of a snapshot. All others are skipped without allocation. */
export class SnapshotDecoder implements SnapshotTarget {
  /** Levels below the root. A visitor may lower it. */
  depth: number;
  readonly #visitor: SnapshotVisitor;
  readonly #root: Uint8Array;
  readonly #acls = new Map<number, readonly Acl[]>();
  readonly #reader = new JuteReader();

  /** @param depth levels below `root`; default: all */
  constructor(visitor: SnapshotVisitor, root = '/', depth: number = Number.POSITIVE_INFINITY) {
    this.#visitor = visitor;
    this.#root = encodeRoot(root);
    this.depth = depth;
  }

  reset(): void {
    this.#acls.clear();
    this.#visitor.onReset?.();
  }

  loadSession(idHi: number, idLo: number, timeoutMs: number): void {
    this.#visitor.onSession?.(formatLong(idHi, idLo), timeoutMs);
  }

  beginAcls(): void {
    this.#acls.set(openAclId, openAclUnsafe);
  }

  loadAcl(reader: JuteReader): void {
    this.#acls.set(reader.readLongAsDouble(), readAclList(reader));
  }

  loadNode(bytes: Uint8Array, start: number, end: number): void {
    const reader = this.#reader.reset(bytes, start, end);
    if (!this.#isWanted(bytes, start + 4, reader.readInt())) return;
    reader.position = start;
    const path = readPath(reader) || '/';
    const data = reader.readBuffer();
    const acl = this.#acls.get(reader.readLongAsDouble()) ?? [];
    const stat = readStatPersisted(reader);
    const { czxid, mzxid, pzxid, ctime, mtime, version, aversion } = stat;
    const { ephemeralOwnerHi: hi, ephemeralOwnerLo: lo, cversion: createCounter } = stat;
    // The writer's settings are not known. Only server 255 could have session ids like TTLs.
    const options = { extendedTypesEnabled: hi >>> 8 === 0xff0000, emulate353TtlNodes: false };
    const kind = nodeKindNames[nodeKindOf(hi, lo, options)];
    const owner = kind === 'ephemeral' ? formatLong(hi, lo) : null;
    const ttlMs = kind === 'ttl' ? ttlMsOf(hi, lo) : null;
    this.#visitor.onZnode({
      path,
      data,
      acl,
      kind,
      owner,
      ttlMs,
      czxid,
      mzxid,
      pzxid,
      ctime,
      mtime,
      version,
      aversion,
      createCounter,
    });
  }

  finishLoad(): void {}

  #isWanted(bytes: Uint8Array, start: number, length: number): boolean {
    const root = this.#root;
    if (!isEncodedInSubtree(bytes, start, length, root)) return false;
    let depth = 0;
    for (let i = root.length; i < length; i++) if (bytes[start + i] === slash) depth++;
    return depth <= this.depth;
  }
}

const slash = 0x2f;

/** This id is in no snapshot's table of ACLs (`ReferenceCountedACLCache.java`). */
const openAclId = -1;
