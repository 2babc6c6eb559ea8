import type { Acl } from '@meerkat/protocol';
import { highHalf } from '../tree/memory/node-table.ts';
import { type NodeId, noNode, type Tree } from '../tree/tree.ts';
import { openAcl } from '../tree/znodes/acl-table.ts';
import { nodeDigest } from '../tree/znodes/digest.ts';
import { digestDifference } from '../tree/znodes/digest-difference.ts';

/**
 * The state of a znode after all pending transactions (`ChangeRecord` of `ZooKeeperServer.java`).
 */
export class ChangeRecord {
  /** The znode in the tree; `noNode` when it is still to be created. */
  node: NodeId = noNode;
  /** The path of a znode that is not in the tree: the first `pathLength` bytes. */
  path: Uint8Array = noPath;
  /** 0 for a znode in the tree. */
  pathLength = 0;
  /** The key in `RecordBuckets`: the number of `node`, or the hash of the path. */
  key = 0;
  /** The next record in the same chain of `RecordBuckets`. */
  nextInBucket: ChangeRecord | null = null;
  /** False when a pending transaction deletes the znode. */
  exists = false;
  /** The last pending transaction that changes the znode; 0 when there is none. */
  zxid = 0;
  czxid = 0;
  mzxid = 0;
  pzxid = 0;
  ctime = 0;
  mtime = 0;
  version = 0;
  /** Number of children ever created: the stored cversion. */
  createCounter = 0;
  aversion = 0;
  ownerHi = 0;
  ownerLo = 0;
  childCount = 0;
  /** Size of the data, bytes; -1 for null. */
  dataLength = -1;
  /**
   * CRC-32 register after path and data, if the current change sets the data. Otherwise null, and
   * of the fields in the digest only `pzxid`, `createCounter` and `aversion` may change.
   */
  prefixState: number | null = null;
  /** The znode's part of the tree digest, after the last finished change. */
  digest = 0;
  /** Whether the znode counts in the tree digest. Those below /zookeeper do not. */
  digested = true;
  acl: readonly Acl[] = openAcl;
  #pzxidBefore = 0;
  #createCounterBefore = 0;
  #aversionBefore = 0;

  /** Copies the path of a znode that is not in the tree. */
  setPath(path: Uint8Array, start: number, end: number): void {
    this.pathLength = end - start;
    if (this.path.length < this.pathLength) this.path = new Uint8Array(this.pathLength);
    const copy = this.path;
    for (let i = start; i < end; i++) copy[i - start] = path[i] as number;
  }

  /** Whether the record has this path. */
  hasPath(path: Uint8Array, start: number, end: number): boolean {
    if (end - start !== this.pathLength) return false;
    for (let i = start; i < end; i++) if (path[i] !== this.path[i - start]) return false;
    return true;
  }

  /** Copies the state of a znode in the tree. */
  readFrom(tree: Tree, node: NodeId): this {
    this.node = node;
    this.pathLength = 0;
    this.exists = true;
    this.zxid = 0;
    tree.znodes.copyStat(node, this);
    this.digested = tree.digest.includes(node);
    this.digest = tree.digest.of(node);
    this.acl = tree.acls.get(tree.znodes.aclId(node));
    return this;
  }

  /** Copies the state of another record. */
  copyFrom(other: ChangeRecord): this {
    this.node = other.node;
    this.path = other.path;
    this.pathLength = other.pathLength;
    this.exists = other.exists;
    this.zxid = other.zxid;
    this.czxid = other.czxid;
    this.mzxid = other.mzxid;
    this.pzxid = other.pzxid;
    this.ctime = other.ctime;
    this.mtime = other.mtime;
    this.version = other.version;
    this.createCounter = other.createCounter;
    this.aversion = other.aversion;
    this.ownerHi = other.ownerHi;
    this.ownerLo = other.ownerLo;
    this.childCount = other.childCount;
    this.dataLength = other.dataLength;
    this.digested = other.digested;
    this.digest = other.digest;
    this.acl = other.acl;
    return this;
  }

  /** Notes the values that `digest` was computed from. */
  beginChange(): void {
    this.prefixState = null;
    this.#pzxidBefore = this.pzxid;
    this.#createCounterBefore = this.createCounter;
    this.#aversionBefore = this.aversion;
  }

  /** Returns the digest at the end of a change. */
  computeDigest(): number {
    if (!this.digested) return 0;
    if (this.prefixState === null) {
      const difference = digestDifference(
        highHalf(this.pzxid) ^ highHalf(this.#pzxidBefore),
        this.pzxid ^ this.#pzxidBefore,
        this.createCounter ^ this.#createCounterBefore,
        this.aversion ^ this.#aversionBefore,
      );
      return this.digest ^ difference;
    }
    return nodeDigest(
      this.prefixState,
      this.czxid,
      this.mzxid,
      this.pzxid,
      this.ctime,
      this.mtime,
      this.version,
      this.createCounter,
      this.aversion,
      this.ownerHi,
      this.ownerLo,
    );
  }
}

const noPath: Uint8Array = new Uint8Array(0);
