import { type Acl, assert, decodeUtf8, ErrorCode, utf8 } from '@meerkat/protocol';
import { defaultTreeCapacity, type TreeCapacity } from '../base/limits.ts';
import type { ReachedLimit } from '../base/reached-limit.ts';
import { defaultThresholds, type Thresholds } from '../base/thresholds.ts';
import { DigestTracker } from './digest-tracker.ts';
import { ExpiringZnodes } from './expiring-znodes.ts';
import { Column, Extra, rowInts, Stamp } from './memory/node-layout.ts';
import { highHalf, type NodeId, noNode } from './memory/node-table.ts';
import type { Ephemerals } from './memory/owned-nodes.ts';
import { continueHash, indexEntryBytes } from './memory/path-index.ts';
import { Quotas } from './quotas/quotas.ts';
import { TreeLoader } from './tree-loader.ts';
import type { TreeObserver, TreeReader } from './tree-observer.ts';
import { TreeWalks } from './walks/tree-walks.ts';
import { AclTable, openAclId } from './znodes/acl-table.ts';
import { createCounterAfter, createCounterMax } from './znodes/counters.ts';
import { type EphemeralTypeOptions, NodeKind } from './znodes/ephemeral-type.ts';
import { lastSlash } from './znodes/path-bytes.ts';
import { ZnodeChange } from './znodes/znode-change.ts';
import { ZnodeEncoder } from './znodes/znode-encoder.ts';
import { ZnodeReader } from './znodes/znode-reader.ts';
import { type TreeMemory, ZnodeStore } from './znodes/znode-store.ts';

export { type NodeId, noNode, rootNode } from './memory/node-table.ts';
export { TreeLoadError } from './tree-load-error.ts';
export { nodeDigest } from './znodes/digest.ts';
export { NodeKind } from './znodes/ephemeral-type.ts';
export { type KnownChange, ZnodeChange } from './znodes/znode-change.ts';

/**
 * The data tree, with the rules of `DataTree.java` for applying transactions. Permissions, versions
 * and limits were checked before; watches are fired by the caller. The fields are for reading: all
 * changes go through the methods of this class, which keep the parts in agreement.
 *
 * Changes are idempotent, as a replay over a fuzzy snapshot needs it. A transaction whose effect is
 * there already, or was undone by a later one, returns an error code and leaves what the following
 * transactions need.
 */
export class Tree {
  /** Seed for the hashes of paths. */
  readonly hashSeed: number;
  readonly znodes: ZnodeReader;
  readonly encoder: ZnodeEncoder;
  readonly acls: AclTable;
  readonly digest: DigestTracker;
  readonly quotas: Quotas;
  readonly expiring: ExpiringZnodes;
  readonly walks: TreeWalks;
  /** TTL znodes that transactions have created and deleted. */
  readonly ttlCounts = { created: 0, deleted: 0 };
  /** The znode of the last successful `createNode`, `setData` or `setAcl`. */
  changedNode: NodeId = noNode;
  observer: TreeObserver | null = null;
  /** Null while no read takes several turns. */
  reader: TreeReader | null = null;
  readonly #store: ZnodeStore;
  readonly #limits: TreeCapacity & Pick<Thresholds, 'loadBatchZnodes'>;

  /** Creates the tree of a new server: the root, /zookeeper, and its quota and config. */
  constructor(options: TreeOptions) {
    this.hashSeed = (options.hashSeed ?? 0) | 0;
    const {
      treeBytesMax = defaultTreeCapacity.treeBytesMax,
      znodesMax = defaultTreeCapacity.znodesMax,
      aclsMax = defaultTreeCapacity.aclsMax,
      loadBatchZnodes = defaultThresholds.loadBatchZnodes,
      largeParentChildrenMin = defaultThresholds.largeParentChildrenMin,
    } = options.limits ?? {};
    this.#limits = { treeBytesMax, znodesMax, aclsMax, loadBatchZnodes };
    const store = new ZnodeStore(this.hashSeed, options, largeParentChildrenMin, treeBytesMax);
    this.#store = store;
    this.znodes = new ZnodeReader(store);
    this.encoder = new ZnodeEncoder(store, this.znodes);
    this.acls = new AclTable(this.hashSeed);
    this.digest = new DigestTracker(store, this.encoder, options.digestEnabled);
    this.quotas = new Quotas(store, this.znodes, this.hashSeed, (path) =>
      this.reader?.beforeChange(path, 0, path.length, false),
    );
    this.expiring = new ExpiringZnodes(store, this.znodes);
    this.walks = new TreeWalks(this.znodes, this.encoder);
    this.#addSystemNodes();
  }

  /** The ephemeral znodes by session. */
  get ephemerals(): Pick<
    Ephemerals,
    'addedCount' | 'countOf' | 'count' | 'sessionCount' | 'sessions' | 'of'
  > {
    return this.#store.ephemerals;
  }

  /**
   * Characters of all paths and bytes of all data, as counted by ZooKeeper
   * (`DataTree.cachedApproximateDataSize`): edits of quota sums are ignored.
   */
  get approximateDataBytes(): number {
    return this.#store.approximateDataBytes;
  }

  /**
   * The size of the data that the quota limits: the memory of znodes and ACLs without gaps, bytes.
   * It is the same on all members.
   */
  get dataBytes(): number {
    const { nodes, slab } = this.#store;
    return nodes.usedBytes + nodes.count * indexEntryBytes + slab.usedBytes + this.acls.heapBytes;
  }

  /** Gives up memory of deleted znodes. Its time grows with that memory. */
  trimMemory(): void {
    this.#store.slab.trim();
  }

  /**
   * Like `trimMemory`, but also closes the gaps between the names and data of znodes. If there are
   * many, its time grows with the tree.
   */
  compactMemory(): void {
    const { nodes, slab } = this.#store;
    slab.compact((move) => nodes.moveBlocks(move));
  }

  /** Returns the memory used for znodes. */
  memory(): TreeMemory {
    return this.#store.memory();
  }

  /**
   * Returns the limit that a write would exceed; null when there is room.
   *
   * @param bytes size of the name and data that need new memory; 0 for none
   * @param acl the ACL that a znode gets; null for none
   * @param spare number of znodes and of ACLs that may exceed their limits
   */
  exceededLimit(
    isNew: boolean,
    bytes: number,
    acl: readonly Acl[] | null,
    spare = 0,
  ): ReachedLimit | null {
    const { treeBytesMax, znodesMax, aclsMax } = this.#limits;
    const { acls } = this;
    if (bytes > 0 && !this.#store.slab.canAllocate(bytes))
      return { key: 'treeBytes', max: treeBytesMax };
    if (isNew && this.znodes.count >= znodesMax + spare)
      return { key: 'treeZnodes', max: znodesMax };
    if (acls.size < aclsMax + spare || acls.contains(acl)) return null;
    return { key: 'treeAcls', max: aclsMax };
  }

  /** Resets the tree to that of a new server. */
  reset(): void {
    this.#clear();
    this.#addSystemNodes();
  }

  /** Empties the tree for a snapshot. Load its ACLs into `acls`, then its znodes. */
  beginLoad(): TreeLoader {
    this.#clear();
    return new TreeLoader(this.#store, this, this.#limits.loadBatchZnodes);
  }

  /**
   * Applies a creation. Takes over the caller's use of the ACL, also after an error; see
   * `AclTable`.
   *
   * @returns noNode when the parent is missing; nodeExists when a replay finds the znode: its ACL
   *   and place among its siblings, and its parent's counters, are then updated to this transaction
   * @throws EphemeralOwnerError when the owner has an unknown extended type
   */
  createNode(change: ZnodeChange): ErrorCode {
    const { bytes, known, aclId } = change;
    const { start, end } = change.path;
    const { nodes, index } = this.#store;
    const slashAt = lastSlash(bytes, start, end);
    if (slashAt < start) return this.#refuse(aclId, ErrorCode.badArguments);
    if (slashAt === end - 1) return this.#refuse(aclId, ErrorCode.nodeExists);
    this.reader?.beforeChange(bytes, start, end, true);
    const found = known ?? this.#store.findParent(change, slashAt);
    const parent = found.node;
    if (parent === noNode) return this.#refuse(aclId, ErrorCode.noNode);
    assert(nodes.isLive(parent), 'the parent of a created znode exists', parent);
    const hash = known?.hash ?? continueHash(found.hash, bytes, slashAt, end);
    const existing = index.find(hash, bytes, start, end);
    this.#countCreation(parent, change);
    if (existing !== noNode) {
      this.acls.removeUsage(this.znodes.aclId(existing));
      nodes.setAclId(existing, aclId);
      if (this.znodes.czxid(existing) >= change.zxid) this.#makeNewest(existing);
      return ErrorCode.nodeExists;
    }
    const node = this.#store.insert(parent, change, slashAt + 1, hash);
    nodes.setStamp(node, Stamp.created, change.zxid, change.timeMs);
    nodes.setStamp(node, Stamp.modified, change.zxid, change.timeMs);
    this.digest.dataChanged(node, change);
    this.quotas.created(bytes, start, end, node, change.dataBytes);
    if (this.#store.kind(node) === NodeKind.ttl) this.ttlCounts.created++;
    this.changedNode = node;
    return ErrorCode.ok;
  }

  /**
   * Applies a deletion. If the znode has children, which happens only in a replay over a fuzzy
   * snapshot, they are deleted as well: later transactions create them again.
   *
   * @returns noNode when the parent or the znode is missing; the pzxid of an existing parent is
   *   updated in any case
   */
  deleteNode(path: Uint8Array, start: number, end: number, zxid: number): ErrorCode {
    const { index } = this.#store;
    const slashAt = lastSlash(path, start, end);
    if (slashAt < start || slashAt === end - 1) return ErrorCode.badArguments;
    this.reader?.beforeChange(path, start, end, true);
    const parentHash = this.#store.hashOf(path, start, slashAt);
    const parent = index.find(parentHash, path, start, slashAt);
    if (parent === noNode) return ErrorCode.noNode;
    if (zxid > this.znodes.pzxid(parent)) {
      this.#setChildStat(parent, zxid, this.znodes.createCounter(parent));
    }
    const node = index.find(continueHash(parentHash, path, slashAt, end), path, start, end);
    if (node === noNode) return ErrorCode.noNode;
    this.observer?.beforeDeletion(node, parent, zxid);
    if (this.#store.kind(node) === NodeKind.ttl) this.ttlCounts.deleted++;
    if (this.znodes.childCount(node) > 0) this.#removeDescendants(node);
    this.#remove(node, path, start, end);
    return ErrorCode.ok;
  }

  /**
   * Applies new data.
   * @returns noNode when the znode is missing
   */
  setData(change: ZnodeChange): ErrorCode {
    const { bytes, path } = change;
    const store = this.#store;
    const node = change.known?.node ?? this.znodes.find(bytes, path.start, path.end);
    if (node === noNode) return ErrorCode.noNode;
    assert(store.nodes.isLive(node), 'a changed znode exists', node);
    this.reader?.beforeChange(bytes, path.start, path.end, false);
    const bytesMore = change.dataBytes - store.dataBytes(node);
    store.replaceData(node, change.hasData ? change.view : null, change.dataStart, change.dataEnd);
    store.approximateDataBytes += bytesMore;
    store.nodes.setStamp(node, Stamp.modified, change.zxid, change.timeMs);
    store.nodes.set(node, Column.version, change.version);
    this.digest.dataChanged(node, change);
    this.quotas.changed(bytes, path.start, path.end, bytesMore, 0);
    this.changedNode = node;
    return ErrorCode.ok;
  }

  /**
   * Applies a new ACL. Takes over the caller's use of the ACL, also after an error.
   * @returns noNode when the znode is missing
   */
  setAcl({ bytes, path, aclId, version, zxid }: ZnodeChange): ErrorCode {
    const node = this.znodes.find(bytes, path.start, path.end);
    if (node === noNode) return this.#refuse(aclId, ErrorCode.noNode);
    this.reader?.beforeChange(bytes, path.start, path.end, false);
    this.observer?.beforeAclChange(node, zxid);
    this.acls.removeUsage(this.znodes.aclId(node));
    this.#store.nodes.setAclId(node, aclId);
    this.digest.beforeAversion(node, version);
    this.#store.nodes.setExtra(node, Extra.aversion, version);
    this.changedNode = node;
    return ErrorCode.ok;
  }

  /**
   * Deletes all ephemeral znodes of a session, oldest first, and the session's entry. If a
   * closeSession transaction lists paths, the caller deletes those first with `deleteNode`
   * (`DataTree.killSession`).
   *
   * @param onDelete called before each deletion with the path, which it may keep
   * @returns the number of deleted znodes
   */
  killSession(
    sessionHi: number,
    sessionLo: number,
    zxid: number,
    onDelete?: (path: Uint8Array, start: number, end: number, node: NodeId) => void,
  ): number {
    const ephemerals = this.#store.ephemerals.get(sessionHi, sessionLo)?.nodes;
    if (ephemerals === undefined) return 0;
    let count = 0;
    for (let node = ephemerals.first; node !== noNode; node = ephemerals.first) {
      const path = this.znodes.pathBytesOf(node);
      onDelete?.(path, 0, path.length, node);
      const error = this.deleteNode(path, 0, path.length, zxid);
      assert(error === ErrorCode.ok, 'an ephemeral that is listed can be deleted', node, error);
      count++;
    }
    this.#store.ephemerals.close(sessionHi, sessionLo);
    return count;
  }

  /**
   * Writes the configuration of the ensemble to /zookeeper/config. Every member does so for itself
   * (`ZKDatabase.initConfigInZKDatabase`).
   *
   * @param version the zxid of the configuration
   * @param wallMs current time, ms since 1970
   */
  setConfig(text: string, version: number, wallMs: number): void {
    this.#addConfigNode();
    const fields = { version: -1, zxid: version, timeMs: wallMs };
    this.setData(ZnodeChange.of('/zookeeper/config', utf8(text), fields));
  }

  /** The text of /zookeeper/config. */
  get configText(): string {
    const node = this.znodes.findString('/zookeeper/config');
    const data = node === noNode ? null : this.znodes.copyData(node);
    return data === null ? '' : decodeUtf8(data, 0, data.length);
  }

  /** The version of the configuration in /zookeeper/config. */
  get configVersion(): number {
    const node = this.znodes.findString('/zookeeper/config');
    return node === noNode ? 0 : this.znodes.mzxid(node);
  }

  /** Whether no client has ever changed this tree. */
  get isUnchanged(): boolean {
    const { znodes } = this;
    return ['', '/zookeeper', '/zookeeper/quota'].every((path) => {
      const node = znodes.findString(path);
      if (node === noNode) return false;
      return znodes.mzxid(node) === 0 && znodes.pzxid(node) === 0 && znodes.aversion(node) === 0;
    });
  }

  /** Overwrites a part of a znode's stat. Only for a tree that no replica serves. */
  overwriteStat(node: NodeId, field: StatField, value: number): void {
    const { nodes } = this.#store;
    if (field === 'version') {
      this.digest.beforeVersion(node, value);
      nodes.set(node, Column.version, value);
    } else if (field === 'aversion') {
      this.digest.beforeAversion(node, value);
      nodes.setExtra(node, Extra.aversion, value);
    } else if (field === 'createCounter') {
      this.digest.beforeCreateCounter(node, value);
      nodes.setExtra(node, Extra.createCounter, value);
    } else {
      const mzxid = this.znodes.mzxid(node);
      this.digest.changeStat(node, () => nodes.setStamp(node, Stamp.modified, mzxid, value));
    }
  }

  #clear(): void {
    this.observer?.onCleared();
    this.reader?.onCleared();
    this.walks.clear();
    this.#store.clear();
    this.expiring.clear();
    this.acls.clear();
    this.quotas.clear();
    this.digest.clear();
  }

  #addSystemNodes(): void {
    for (const path of ['', '/zookeeper', '/zookeeper/quota']) this.#addSystemNode(path, openAclId);
    this.#addConfigNode();
  }

  /**
   * Adds /zookeeper/config if it is missing, as in a new server: empty and readable by all. Its
   * aversion is -1, because ZooKeeper passes -1 as the ACL's version (`DataTree.addConfigNode`).
   */
  #addConfigNode(): void {
    if (this.znodes.findString('/zookeeper/config') !== noNode) return;
    if (this.znodes.findString('/zookeeper') === noNode) return;
    const config = this.#addSystemNode('/zookeeper/config', this.acls.convertAcls(readableAcl));
    this.#store.nodes.setExtra(config, Extra.aversion, -1);
  }

  /** Adds a znode that every tree has, with empty data and a stat of zeros. */
  #addSystemNode(path: string, aclId: number): NodeId {
    const store = this.#store;
    const change = ZnodeChange.of(path, new Uint8Array(0), { aclId });
    const slashAt = path.lastIndexOf('/');
    const parent = path === '' ? noNode : store.find(change.bytes, 0, slashAt);
    const hash = store.hashOf(change.bytes, 0, path.length);
    const node = store.insert(parent, change, slashAt + 1, hash);
    this.digest.dataChanged(node, change);
    return node;
  }

  /** Updates the parent's counters, unless they are full or a later transaction has done so. */
  #countCreation(parent: NodeId, { parentCVersion, zxid }: ZnodeChange): void {
    const counter = this.znodes.createCounter(parent);
    const counterAfter = parentCVersion === -1 ? createCounterAfter(counter) : parentCVersion;
    if (counterAfter > counter) this.#setChildStat(parent, zxid, counterAfter);
    else if (counter === createCounterMax && counterAfter < 0) this.digest.hasCounterWrapped = true;
  }

  #setChildStat(node: NodeId, pzxid: number, createCounter: number): void {
    this.digest.beforeChildStat(node, pzxid, createCounter);
    this.#store.nodes.setChildStat(node, highHalf(pzxid), pzxid | 0, createCounter);
  }

  /**
   * A replay deletes some znodes of a fuzzy snapshot and creates them again. Those that it finds
   * have to move as well, or they would seem older than these.
   */
  #makeNewest(node: NodeId): void {
    this.walks.move(node);
    this.#store.makeNewest(node);
  }

  #refuse(aclId: number, error: ErrorCode): ErrorCode {
    this.acls.removeUsage(aclId);
    return error;
  }

  #remove(node: NodeId, path: Uint8Array, start: number, end: number): void {
    const dataBytes = this.#store.dataBytes(node);
    this.walks.remove(node);
    this.digest.remove(node);
    this.acls.removeUsage(this.znodes.aclId(node));
    this.#store.remove(node, path, start, end);
    this.quotas.deleted(path, start, end, dataBytes);
  }

  /** Removes the descendants of a znode, leaves first. */
  #removeDescendants(node: NodeId): void {
    while (this.znodes.childCount(node) > 0) {
      let leaf = this.znodes.firstChild(node);
      while (this.znodes.childCount(leaf) > 0) leaf = this.znodes.firstChild(leaf);
      const path = this.znodes.pathBytesOf(leaf);
      this.#remove(leaf, path, 0, path.length);
    }
  }
}

type StatField = 'version' | 'aversion' | 'createCounter' | 'mtime';

/** Options of a tree. */
export interface TreeOptions extends EphemeralTypeOptions {
  /** Whether the tree has a digest. */
  readonly digestEnabled: boolean;
  /** Seed for the hashes of paths, unknown to clients. Default: 0. */
  readonly hashSeed?: number;
  /** Default: `defaultThresholds` and `defaultTreeCapacity`. */
  readonly limits?: Partial<Thresholds & TreeCapacity>;
}

/** ZooKeeper's `READ_ACL_UNSAFE`: `world:anyone` may read. */
const readableAcl: readonly Acl[] = [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }];

/** The part of `Tree.dataBytes` that a znode has beside its name and data. */
export const znodeBytes: number = 4 * rowInts + indexEntryBytes;
