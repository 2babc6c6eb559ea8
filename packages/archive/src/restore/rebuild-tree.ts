import type { OfflineDatabase, Tree } from '@meerkat/engine';
import {
  assert,
  asZxid,
  epochOf,
  formatLong,
  formatZxid,
  makeZxid,
  type Zxid,
} from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { hasCounterWrapped, requireSoundSnapshot } from '../source/digests.ts';
import { checkElection, requireElections } from '../source/elections.ts';
import { loadSnapshotFor } from '../source/load-snapshot.ts';
import { replayRecords } from '../source/read-records.ts';
import type { Source } from '../source/source.ts';

/**
 * Loads the whole state at `zxid` into a database, and compares the digest of every transaction.
 *
 * @throws ArchiveError when a file is missing or damaged, or a digest differs
 */
export async function rebuildTree(
  source: Source,
  zxid: Zxid,
  database: OfflineDatabase,
): Promise<RebuiltTree> {
  const base = await loadSnapshotFor(source, zxid, database.target);
  assert(base.zxid <= zxid, 'a replay begins before its target', base.zxid, zxid);
  const check = new DigestCheck(database.tree, source);
  const { digest } = base;
  const hasDigests = database.source.digest() !== null;
  if (hasDigests && digest?.zxid === base.zxid) {
    check.record(
      base.zxid,
      formatLong(digest.digestHi, digest.digestLo) === digestOf(database.tree),
    );
  }
  let transactionCount = 0;
  let provedZxid = 0;
  let appliedZxid = base.zxid;
  const range = { afterZxid: base.zxid, throughZxid: zxid };
  const { elections } = await replayRecords(source, range, (record) => {
    assert(appliedZxid < record.zxid, 'transactions are applied once, in order', record.zxid);
    assert(record.zxid <= zxid, 'no transaction after the target is applied', record.zxid, zxid);
    appliedZxid = record.zxid;
    const isEqual = database.apply(record.bytes, record.start, record.end);
    if (isEqual !== null && record.zxid >= base.coveredZxid) check.record(record.zxid, isEqual);
    if (isEqual) provedZxid = record.zxid;
    transactionCount++;
  });
  database.settleAt(zxid);
  const isVerified = (await check.finish(zxid)) || zxid === 0;
  if (hasDigests) {
    // A transaction with an equal digest has proved all before it.
    if (provedZxid === 0) await requireSoundSnapshot(source, base);
    await requireElections(
      source,
      elections.filter(({ firstZxid }) => firstZxid > provedZxid),
    );
  } else {
    // An operator who distrusts the digests can turn them off.
    for (const each of elections) {
      if ((await checkElection(source, each)) !== 'proved') source.onUnverified?.(each);
    }
  }
  return { snapshotZxid: base.zxid, transactionCount, isVerified };
}

/** The origin of a rebuilt tree. */
export interface RebuiltTree {
  readonly snapshotZxid: Zxid;
  /** Number of transactions that were applied to the snapshot. */
  readonly transactionCount: number;
  /** Whether a server has recorded the digest of this very tree. */
  readonly isVerified: boolean;
}

/** Returns the digest of a tree, in hexadecimal. */
export function digestOf({ digest }: Tree): string {
  return formatLong(digest.hi, digest.lo);
}

/** Estimates the size of a tree's snapshot. Besides path and data, a znode takes 76 bytes. */
export function snapshotBytesOf(tree: Tree): number {
  return tree.approximateDataBytes + 76 * tree.znodes.count;
}

/**
 * A snapshot that does not record its end is ahead of the log for an unknown number of
 * transactions. So digests may differ until the first one is equal. After that, a difference is an
 * error if an election may hide a gap. Within an epoch no transaction can be missing, so the leader
 * has predicted the digest wrongly, and a later equal one has to confirm that.
 */
class DigestCheck {
  readonly #tree: Tree;
  readonly #source: Source;
  /** The last digest that was equal, and its epoch. */
  #hi: number | null = null;
  #lo = 0;
  #epoch = 0;
  /** The first digest that has differed since then. */
  #differingZxid: Zxid | null = null;
  /** The last transaction that was compared. */
  #lastZxid = asZxid(0);

  constructor(tree: Tree, source: Source) {
    this.#tree = tree;
    this.#source = source;
  }

  record(zxid: Zxid, isEqual: boolean): void {
    this.#lastZxid = zxid;
    if (isEqual) {
      this.#hi = this.#tree.digest.hi;
      this.#lo = this.#tree.digest.lo;
      this.#epoch = epochOf(zxid);
      this.#differingZxid = null;
    } else if (this.#hi === null || epochOf(zxid) === this.#epoch) this.#differingZxid ??= zxid;
    else throw this.#difference(zxid);
  }

  /** Returns whether the tree is unchanged since its last comparison. */
  async finish(zxid: Zxid): Promise<boolean> {
    if (this.#differingZxid !== null) {
      const epochEnd = Math.min(zxid, makeZxid(epochOf(this.#lastZxid) + 1, 0) - 1);
      if (!(await hasCounterWrapped(this.#source, epochEnd)))
        throw this.#difference(this.#differingZxid);
    }
    return this.#hi === this.#tree.digest.hi && this.#lo === this.#tree.digest.lo;
  }

  #difference(zxid: Zxid): ArchiveError {
    return new ArchiveError(
      `The tree from ${this.#source.name} differs from the server's at ${formatZxid(zxid)}: the ` +
        'digests are not equal. Use an earlier zxid, or another source.',
    );
  }
}
