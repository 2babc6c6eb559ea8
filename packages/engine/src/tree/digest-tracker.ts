import { crc32UpdateView } from '../base/checksums.ts';
import { Column, Extra, rowStart } from './memory/node-layout.ts';
import { highHalf, type NodeId } from './memory/node-table.ts';
import { DigestSum, pathStateOf, persistedDigest } from './znodes/digest.ts';
import { digestDifference, versionDifference } from './znodes/digest-difference.ts';
import type { ZnodeChange } from './znodes/znode-change.ts';
import { persistedStatBytes, type ZnodeEncoder } from './znodes/znode-encoder.ts';
import type { ZnodeStore } from './znodes/znode-store.ts';

/**
 * Keeps the tree digest equal to the sum of the digests in the rows of all znodes. All of them are
 * 0 if digests are disabled. `digest.ts` has the formula.
 */
export class DigestTracker {
  /**
   * Whether a create counter has wrapped in a transaction, though it stops in every tree. ZooKeeper
   * and 0.5.0 then log wrong digests until they have no transaction pending. `TransactionApplier`
   * resets it.
   */
  hasCounterWrapped = false;
  readonly #store: ZnodeStore;
  readonly #encoder: ZnodeEncoder;
  readonly #isEnabled: boolean;
  readonly #sum = new DigestSum();
  readonly #stat = new DataView(new ArrayBuffer(persistedStatBytes));

  constructor(store: ZnodeStore, encoder: ZnodeEncoder, isEnabled: boolean) {
    this.#store = store;
    this.#encoder = encoder;
    this.#isEnabled = isEnabled;
  }

  /** High half of the tree digest, signed. */
  get hi(): number {
    return this.#sum.hi;
  }

  /** Low half of the tree digest, signed. */
  get lo(): number {
    return this.#sum.lo;
  }

  /** Whether a znode counts in the tree digest: all but those below /zookeeper. */
  includes(node: NodeId): boolean {
    return this.#store.isDigested(node);
  }

  /** Returns the znode's part of the tree digest, signed; 0 when it does not count. */
  of(node: NodeId): number {
    return this.#store.nodes.get(node, Column.digest);
  }

  /** Whether the digest of a znode is computed. */
  tracks(node: NodeId): boolean {
    return this.#isEnabled && this.includes(node);
  }

  /** Sets the digest of a tracked znode. */
  set(node: NodeId, digest: number): void {
    const page = this.#store.nodes.pageOf(node);
    const at = rowStart(node) + Column.digest;
    this.#sum.subtract(page[at] as number);
    page[at] = digest;
    this.#sum.add(digest);
  }

  /** Updates the digest after a znode was created or got new data, and its stat is set. */
  dataChanged(node: NodeId, change: ZnodeChange): void {
    if (!this.tracks(node)) return;
    this.set(node, this.#withStat(change.known?.prefixState ?? prefixStateOf(change), node));
  }

  /** Updates the digest before a znode gets this pzxid and create counter. */
  beforeChildStat(node: NodeId, pzxid: number, createCounter: number): void {
    if (!this.tracks(node)) return;
    const { nodes } = this.#store;
    const difference = digestDifference(
      highHalf(pzxid) ^ nodes.pzxidHi(node),
      pzxid ^ nodes.pzxidLo(node),
      createCounter ^ nodes.extra(node, Extra.createCounter),
      0,
    );
    this.set(node, this.of(node) ^ difference);
  }

  /** Updates the digest before a znode gets this aversion. */
  beforeAversion(node: NodeId, aversion: number): void {
    if (!this.tracks(node)) return;
    const bits = aversion ^ this.#store.nodes.extra(node, Extra.aversion);
    this.set(node, this.of(node) ^ digestDifference(0, 0, 0, bits));
  }

  /** Updates the digest before a znode gets this version, and no other change. */
  beforeVersion(node: NodeId, version: number): void {
    if (!this.tracks(node)) return;
    const bits = version ^ this.#store.nodes.get(node, Column.version);
    this.set(node, this.of(node) ^ versionDifference(bits));
  }

  /** Updates the digest before a znode gets this create counter, and no other change. */
  beforeCreateCounter(node: NodeId, createCounter: number): void {
    if (!this.tracks(node)) return;
    const bits = createCounter ^ this.#store.nodes.extra(node, Extra.createCounter);
    this.set(node, this.of(node) ^ digestDifference(0, 0, bits, 0));
  }

  /** Calls `change`, which may set any part of a znode's stat, and updates the digest. */
  changeStat(node: NodeId, change: () => void): void {
    // The difference of two digests does not depend on path and data.
    const before = this.#withStat(0, node);
    change();
    if (this.tracks(node)) this.set(node, this.of(node) ^ before ^ this.#withStat(0, node));
  }

  /** Subtracts the digest of a znode that is about to be removed. */
  remove(node: NodeId): void {
    this.#sum.subtract(this.of(node));
  }

  /** Sets the digest to that of a tree without znodes. */
  clear(): void {
    this.#sum.clear();
    this.hasCounterWrapped = false;
  }

  #withStat(register: number, node: NodeId): number {
    this.#encoder.putPersistedStat(this.#stat, 0, node);
    return persistedDigest(register, this.#stat, 0);
  }
}

function prefixStateOf({ view, path, dataStart, dataEnd }: ZnodeChange): number {
  return crc32UpdateView(pathStateOf(view, path.start, path.end), view, dataStart, dataEnd);
}
