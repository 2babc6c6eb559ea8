import { assert, decodeUtf8, type JuteReader } from '@meerkat/protocol';
import { crc32UpdateView } from '../base/checksums.ts';
import { Ancestors } from './ancestors.ts';
import type { DigestTracker } from './digest-tracker.ts';
import { LoadedChildren } from './loaded-children.ts';
import { Column, Extra, Stamp } from './memory/node-layout.ts';
import { type NodeId, noNode } from './memory/node-table.ts';
import type { Quotas } from './quotas/quotas.ts';
import { TreeLoadError } from './tree-load-error.ts';
import { type AclTable, unknownAclId } from './znodes/acl-table.ts';
import { persistedDigest } from './znodes/digest.ts';
import { lastSlash } from './znodes/path-bytes.ts';
import { ZnodeChange } from './znodes/znode-change.ts';
import { persistedStatBytes } from './znodes/znode-encoder.ts';
import type { ZnodeReader } from './znodes/znode-reader.ts';
import type { ZnodeStore } from './znodes/znode-store.ts';

/**
 * Loads one snapshot into an empty tree, znode by znode (`DataTree.deserialize`), and validates
 * these bytes from a disk or a leader. Created by `Tree.beginLoad`. `ZnodeEncoder.writeRecord`
 * writes the same format.
 *
 * The tree must not be used before `finish`. Until then it lacks the sums over descendants, and the
 * index lacks the last znodes: they are added in batches, because each would wait for memory.
 */
export class TreeLoader {
  readonly #store: ZnodeStore;
  readonly #tree: LoadedParts;
  readonly #change = new ZnodeChange();
  readonly #children: LoadedChildren;
  readonly #ancestors: Ancestors;
  /** The hashes of the last znodes, which are not in the index yet. */
  readonly #batch: Int32Array;
  #batchCount = 0;
  #isFinished = false;

  constructor(store: ZnodeStore, tree: LoadedParts, batchZnodes: number) {
    this.#batch = new Int32Array(batchZnodes);
    this.#store = store;
    this.#tree = tree;
    this.#children = new LoadedChildren(store.nodes);
    this.#ancestors = new Ancestors(tree.hashSeed);
  }

  /**
   * Reads the complete record of a znode and adds it. Its parent comes before it, the root with the
   * empty path first.
   *
   * @throws TreeLoadError when the parent is missing, the root has an owner, or a znode is
   *   repeated; a later call may be the one that reports the repetition
   * @throws EphemeralOwnerError when the owner has an unknown extended type
   */
  loadNode(reader: JuteReader): void {
    const store = this.#store;
    const { acls, digest } = this.#tree;
    assert(!this.#isFinished, 'a znode is loaded before the end of its load');
    const change = this.#readChange(reader);
    const { bytes } = change;
    const { start, end } = change.path;
    const slashAt = lastSlash(bytes, start, end);
    const parent = this.#findParent(change, slashAt);
    if (parent === noNode && (change.ownerHi | change.ownerLo) !== 0) {
      throw new TreeLoadError('The root in the snapshot is not persistent');
    }
    const path = parent === noNode ? this.#ancestors.top : this.#ancestors.push(change, end);
    const node = store.allocate(parent, change, slashAt + 1, path.characters);
    path.node = node;
    const statAt = reader.position - persistedStatBytes;
    this.#loadStat(node, reader.view, statAt);
    acls.addUsage(change.aclId);
    if (digest.tracks(node)) {
      const register = crc32UpdateView(path.crc, reader.view, change.dataStart, change.dataEnd);
      digest.set(node, persistedDigest(register, reader.view, statAt));
    }
    if (parent === noNode) return;
    store.largeParents.changed(parent, this.#children.add(parent, node, change.dataBytes));
    this.#batch[this.#batchCount++] = path.hash;
    if (this.#batchCount === this.#batch.length) this.#indexBatch();
  }

  /**
   * Ends the load: sums up quotas and removes unused ACLs.
   * @throws TreeLoadError when there is no root, or a znode is repeated
   */
  finish(): void {
    const store = this.#store;
    assert(!this.#isFinished, 'a load is finished once');
    if (store.nodes.count === 0) throw new TreeLoadError('The snapshot has no root');
    this.#isFinished = true;
    this.#indexBatch();
    this.#children.finish();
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
    assert(reader.remaining >= persistedStatBytes, 'a stat has 60 bytes', reader.remaining);
    reader.position += persistedStatBytes;
    change.ownerHi = reader.view.getInt32(statStart + 44);
    change.ownerLo = reader.view.getInt32(statStart + 48);
    return change;
  }

  #findParent(change: ZnodeChange, slashAt: number): NodeId {
    const { bytes } = change;
    const { start, end } = change.path;
    const isEmpty = this.#store.nodes.count === 0;
    if (start === end && isEmpty) return noNode;
    if (!isEmpty && slashAt >= start && slashAt + 1 < end) {
      if (this.#ancestors.popTo(change, slashAt)) return this.#ancestors.top.node;
      // Like ZooKeeper, this accepts any order in which parents come first.
      this.#indexBatch();
      const parent = this.#store.find(bytes, start, slashAt);
      if (parent !== noNode) {
        this.#ancestors.push(change, slashAt).node = parent;
        return parent;
      }
    }
    const path = JSON.stringify(decodeUtf8(bytes, start, end));
    throw new TreeLoadError(`The snapshot contains ${path}, but not its parent`);
  }

  /** The znodes of a load have consecutive numbers, so those of the batch are the highest. */
  #indexBatch(): void {
    const { index, nodes } = this.#store;
    const first = nodes.count + 1 - this.#batchCount;
    index.prefetch(this.#batch, this.#batchCount);
    for (let i = 0; i < this.#batchCount; i++) {
      const hash = this.#batch[i] as number;
      if (index.mayHave(hash)) this.#checkUnique(first + i);
      index.insert(first + i, hash);
    }
    this.#batchCount = 0;
  }

  #checkUnique(node: NodeId): void {
    const { znodes } = this.#tree;
    const path = znodes.pathBytesOf(node);
    if (znodes.find(path, 0, path.length) === noNode) return;
    throw new TreeLoadError(`The snapshot contains ${znodes.pathOf(node)} twice`);
  }

  /** The table can be older than the znode. Its ACL then comes with a replayed transaction. */
  #loadedAclId(hi: number, lo: number): number {
    const id = hi === 0 || (hi === -1 && lo < 0) ? lo : unknownAclId;
    return this.#tree.acls.has(id) ? id : unknownAclId;
  }

  #loadStat(node: NodeId, stat: DataView, at: number): void {
    const { nodes } = this.#store;
    this.#loadStamp(node, Stamp.created, stat, at);
    this.#loadStamp(node, Stamp.modified, stat, at + 8);
    nodes.set(node, Column.version, stat.getInt32(at + 32));
    nodes.setChildStat(
      node,
      stat.getInt32(at + 52),
      stat.getInt32(at + 56),
      stat.getInt32(at + 36),
    );
    const aversion = stat.getInt32(at + 40);
    if (aversion !== 0) nodes.setExtra(node, Extra.aversion, aversion);
  }

  /** A time is 16 bytes after its zxid. */
  #loadStamp(node: NodeId, stamp: Stamp, stat: DataView, at: number): void {
    this.#store.nodes.setStampHalves(
      node,
      stamp,
      stat.getInt32(at),
      stat.getInt32(at + 4),
      stat.getInt32(at + 16),
      stat.getInt32(at + 20),
    );
  }
}

/** The parts of a tree that a load fills, besides the store. */
interface LoadedParts {
  readonly hashSeed: number;
  readonly znodes: ZnodeReader;
  readonly acls: AclTable;
  readonly digest: DigestTracker;
  readonly quotas: Quotas;
}
