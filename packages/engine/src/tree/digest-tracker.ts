import { crc32UpdateInt, crc32UpdateLong } from '../base/checksums.ts';
import { Column, type NodeId, pageMask, pageShift, rowInts } from './memory/node-table.ts';
import { DigestSum, prefixStateOf } from './znodes/digest.ts';
import type { ZnodeChange } from './znodes/znode-change.ts';
import type { ZnodeReader } from './znodes/znode-reader.ts';
import type { ZnodeStore } from './znodes/znode-store.ts';

/**
 * Keeps the tree digest equal to the sum of the digests in the rows of all znodes. All of them are
 * 0 if digests are disabled. `digest.ts` has the formula.
 */
export class DigestTracker {
  readonly #store: ZnodeStore;
  readonly #znodes: ZnodeReader;
  readonly #isEnabled: boolean;
  readonly #sum = new DigestSum();

  constructor(store: ZnodeStore, znodes: ZnodeReader, isEnabled: boolean) {
    this.#store = store;
    this.#znodes = znodes;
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

  /**
   * Returns the CRC-32 register after path and data. Defined only if digests are enabled, and not
   * below /zookeeper.
   */
  prefixState(node: NodeId): number {
    return this.#store.nodes.get(node, Column.prefixState);
  }

  /** Updates the digest after a znode was created or got new data, and its stat is set. */
  dataChanged(node: NodeId, change: ZnodeChange): void {
    if (!this.#isEnabled || !this.includes(node)) return;
    const { bytes, path, known } = change;
    const register =
      known?.prefixState ??
      prefixStateOf(bytes, path.start, path.end, bytes, change.dataStart, change.dataEnd);
    this.#store.nodes.set(node, Column.prefixState, register);
    this.#replace(node, known?.digest ?? this.#compute(node));
  }

  /** Updates the digest after the stat of a znode has changed. */
  statChanged(node: NodeId, knownDigest?: number): void {
    if (!this.#isEnabled || !this.includes(node)) return;
    this.#replace(node, knownDigest ?? this.#compute(node));
  }

  /** Subtracts the digest of a znode that is about to be removed. */
  remove(node: NodeId): void {
    this.#sum.subtract(this.of(node));
  }

  /** Sets the digest to that of a tree without znodes. */
  clear(): void {
    this.#sum.clear();
  }

  #replace(node: NodeId, digest: number): void {
    this.#sum.subtract(this.of(node));
    this.#store.nodes.set(node, Column.digest, digest);
    this.#sum.add(digest);
  }

  /** Computes the digest from the znode's stat. */
  #compute(node: NodeId): number {
    const page = this.#store.nodes.pages[node >>> pageShift] as Int32Array;
    const row = (node & pageMask) * rowInts;
    let register = page[row + Column.prefixState] as number;
    // czxid, mzxid, pzxid, ctime and mtime are stored in the order of the digest.
    for (let at = row + Column.czxid; at <= row + Column.mtime; at += 2) {
      register = crc32UpdateLong(register, page[at] as number, page[at + 1] as number);
    }
    const version = page[row + Column.version] as number;
    register = crc32UpdateLong(register, version, page[row + Column.createCounter] as number);
    register = crc32UpdateInt(register, page[row + Column.aversion] as number);
    return ~crc32UpdateLong(register, this.#znodes.ownerHi(node), this.#znodes.ownerLo(node));
  }
}
