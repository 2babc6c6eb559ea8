import { assert, decodeUtf8, type JuteReader } from '@meerkat/protocol';
import type { DigestTracker } from './digest-tracker.ts';
import { Column, type NodeId, noNode } from './memory/node-table.ts';
import { sortByAge } from './memory/siblings.ts';
import type { Quotas } from './quotas/quotas.ts';
import { TreeLoadError } from './tree-load-error.ts';
import { type AclTable, unknownAclId } from './znodes/acl-table.ts';
import { ZnodeChange } from './znodes/znode-change.ts';
import type { ZnodeReader } from './znodes/znode-reader.ts';
import { lastSlash, type ZnodeStore } from './znodes/znode-store.ts';

/**
 * Loads one snapshot into an empty tree, znode by znode (`DataTree.deserialize`), and validates
 * these bytes from a disk or a leader. Created by `Tree.beginLoad`. `ZnodeEncoder.writeRecord`
 * writes the same format.
 */
export class TreeLoader {
  readonly #store: ZnodeStore;
  readonly #tree: LoadedParts;
  readonly #change = new ZnodeChange();
  /** Parents whose children did not arrive newest first, as in snapshots of ZooKeeper. */
  readonly #unordered = new Set<NodeId>();

  constructor(store: ZnodeStore, tree: LoadedParts) {
    this.#store = store;
    this.#tree = tree;
    store.isLoading = true;
  }

  /**
   * Reads the complete record of a znode and adds it. Its parent comes before it, the root with the
   * empty path first.
   *
   * @throws TreeLoadError when the parent is missing, the znode exists or the root has an owner
   * @throws JuteError when the path is not UTF-8
   * @throws EphemeralOwnerError when the owner has an unknown extended type
   */
  loadNode(reader: JuteReader): void {
    const store = this.#store;
    assert(store.isLoading, 'a znode is loaded before the end of its load');
    const change = this.#readChange(reader);
    const { bytes } = change;
    const { start, end } = change.path;
    checkText(bytes, start, end);
    const slashAt = lastSlash(bytes, start, end);
    const parent = this.#findParent(bytes, start, slashAt, end);
    if (parent === noNode && (change.ownerHi | change.ownerLo) !== 0) {
      throw new TreeLoadError('The root in the snapshot is not persistent');
    }
    const hash = store.hashOf(bytes, start, end);
    if (parent !== noNode && store.index.find(hash, bytes, start, end) !== noNode) {
      throw new TreeLoadError(`The snapshot contains ${decodeUtf8(bytes, start, end)} twice`);
    }
    const node = store.insert(parent, change, slashAt + 1, hash);
    this.#loadStat(node, bytes, reader.position - statBytes);
    if (parent !== noNode) this.#checkOrder(parent, node);
    this.#tree.acls.addUsage(change.aclId);
    this.#tree.digest.dataChanged(node, change);
  }

  /**
   * Ends the load: sums up quotas and removes unused ACLs.
   * @throws TreeLoadError when there is no root
   */
  finish(): void {
    const store = this.#store;
    assert(store.isLoading, 'a load is finished once');
    if (store.nodes.count === 0) throw new TreeLoadError('The snapshot has no root');
    store.isLoading = false;
    for (const parent of this.#unordered) sortByAge(store.nodes, parent);
    store.ephemerals.sortByAge();
    this.#tree.quotas.setUp();
    this.#tree.acls.purgeUnused();
  }

  /** Reads a whole record: path, data, number of the ACL, stat. */
  #readChange(reader: JuteReader): ZnodeChange {
    const change = this.#change;
    change.bytes = reader.bytes;
    const pathLength = Math.max(0, reader.skipBuffer());
    change.path.start = reader.position - pathLength;
    change.path.end = reader.position;
    change.readData(reader);
    change.aclId = this.#loadedAclId(reader.readInt(), reader.readInt());
    const statStart = reader.position;
    assert(reader.remaining >= statBytes, 'a stat has 60 bytes', reader.remaining);
    reader.position += statBytes;
    change.ownerHi = intAt(change.bytes, statStart + 44);
    change.ownerLo = intAt(change.bytes, statStart + 48);
    return change;
  }

  #checkOrder(parent: NodeId, node: NodeId): void {
    const { znodes } = this.#tree;
    if (node === znodes.firstChild(parent)) return;
    if (znodes.czxid(node) > znodes.czxid(znodes.youngerSibling(node))) this.#unordered.add(parent);
  }

  #findParent(bytes: Uint8Array, start: number, slashAt: number, end: number): NodeId {
    const isEmpty = this.#store.nodes.count === 0;
    if (start === end && isEmpty) return noNode;
    const parent = slashAt < start || isEmpty ? noNode : this.#store.find(bytes, start, slashAt);
    if (parent !== noNode && slashAt + 1 < end) return parent;
    const path = JSON.stringify(decodeUtf8(bytes, start, end));
    throw new TreeLoadError(`The snapshot contains ${path}, but not its parent`);
  }

  /** The table can be older than the znode. Its ACL then comes with a replayed transaction. */
  #loadedAclId(hi: number, lo: number): number {
    const id = hi === 0 || (hi === -1 && lo < 0) ? lo : unknownAclId;
    return this.#tree.acls.has(id) ? id : unknownAclId;
  }

  #loadStat(node: NodeId, bytes: Uint8Array, at: number): void {
    const { nodes } = this.#store;
    nodes.setHalves(node, Column.czxid, intAt(bytes, at), intAt(bytes, at + 4));
    nodes.setHalves(node, Column.mzxid, intAt(bytes, at + 8), intAt(bytes, at + 12));
    nodes.setHalves(node, Column.ctime, intAt(bytes, at + 16), intAt(bytes, at + 20));
    nodes.setHalves(node, Column.mtime, intAt(bytes, at + 24), intAt(bytes, at + 28));
    nodes.set(node, Column.version, intAt(bytes, at + 32));
    nodes.set(node, Column.createCounter, intAt(bytes, at + 36));
    nodes.set(node, Column.aversion, intAt(bytes, at + 40));
    nodes.setHalves(node, Column.pzxid, intAt(bytes, at + 52), intAt(bytes, at + 56));
  }
}

/** The parts of a tree that a load fills, besides the store. */
interface LoadedParts {
  readonly znodes: ZnodeReader;
  readonly acls: AclTable;
  readonly digest: DigestTracker;
  readonly quotas: Quotas;
}

/** Size of a `StatPersisted`. */
const statBytes = 60;

/** A path must be UTF-8, or no client could name its znode. */
function checkText(bytes: Uint8Array, start: number, end: number): void {
  for (let at = start; at < end; at++) {
    if ((bytes[at] as number) <= 0x7f) continue;
    decodeUtf8(bytes, start, end);
    return;
  }
}

function intAt(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}
