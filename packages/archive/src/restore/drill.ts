import { defaultReplicaConfig, OfflineDatabase, type Ports, snapshotChunks } from '@meerkat/engine';
import { formatZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Source } from '../source/source.ts';
import { gapsBetween, type Line, type Range, type RangeGap } from '../store/line.ts';
import { lineSource, type Stage } from '../store/line-source.ts';
import { requireEnd } from '../store/lost-end.ts';
import type { Repository } from '../store/repository.ts';
import { returnDamage } from '../store/store-errors.ts';
import { verifyLine } from '../store/verify-line.ts';
import { digestOf, rebuildTree, snapshotBytesOf } from './rebuild-tree.ts';

/**
 * Restores the end of the newest line in memory, stores the result as a full backup, and checks
 * every object of the store. The result is exact and keeps its sessions, since later transactions
 * refer to them.
 *
 * @throws ArchiveError when that line is damaged, or the tree differs from that of the server
 */
export async function drill(repository: Repository, options: DrillOptions): Promise<DrillReport> {
  const line = await repository.currentLine();
  if (line !== null) await requireEnd(line);
  const ranges = (await line?.ranges()) ?? [];
  const newest = ranges.at(-1);
  if (line === null || newest === undefined) {
    throw new ArchiveError(
      `The newest timeline of ${repository.objects.store.address} has no usable full backup. Take one with \`meerkat backup now <zoo.cfg>\`.`,
    );
  }
  // The restore comes first: an old damaged object must not prevent new full backups.
  const restored = await restoreEnd(line, newest, options);
  await verifyLine(line);
  // The remedy for damage is a new line. The old one expires only by the prune after a drill.
  const earlierDamage: string[] = [];
  for (const other of await repository.lines()) {
    const damage =
      other.number === line.number ? null : await verifyLine(other).catch(returnDamage);
    if (damage) earlierDamage.push(damage.key);
  }
  const createdMs = ranges.flatMap(({ fullBackups }) => fullBackups.map((each) => each.createdMs));
  return {
    ...restored,
    zxid: newest.throughZxid,
    lastTimeMs: newest.throughTimeMs,
    sinceMs: Math.min(...createdMs),
    gaps: gapsOf(ranges),
    earlierDamage,
  };
}

/** The arguments of a drill. */
export interface DrillOptions {
  readonly ports: Pick<Ports, 'disk' | 'clock' | 'random'>;
  readonly stage: Stage;
  /** The files of a member, for the comparison when the log has no digests. */
  readonly member: Source | null;
  /** Whether to store the result. */
  readonly save: boolean;
}

/** The result of a drill that has restored the tree of the server. */
export interface DrillReport {
  readonly snapshotZxid: Zxid;
  readonly transactionCount: number;
  readonly znodeCount: number;
  readonly elapsedMs: number;
  readonly comparedWith: 'digests' | 'member';
  /** False also when the newest full backup is this very state, and was drilled. */
  readonly isSaved: boolean;
  /** The end of the backup. */
  readonly zxid: Zxid;
  readonly lastTimeMs: number | null;
  /** The time of the line's oldest full backup. */
  readonly sinceMs: number;
  readonly gaps: readonly DrillGap[];
  /** The key of the first damaged object in each other line that has one. */
  readonly earlierDamage: readonly string[];
}

/** A gap that a drill has found. */
export interface DrillGap extends RangeGap {
  /** Whether no earlier drill has reported it. */
  readonly isNew: boolean;
}

async function restoreEnd(line: Line, range: Range, options: DrillOptions) {
  const { clock } = options.ports;
  const startMs = clock.monotonicMs();
  const zxid = range.throughZxid;
  const database = new OfflineDatabase(options.ports, defaultReplicaConfig);
  const source = await lineSource(line, options.stage);
  const { isVerified, ...rebuilt } = await rebuildTree(source, zxid, database);
  const elapsedMs = clock.monotonicMs() - startMs;
  const digest = digestOf(database.tree);
  if (!isVerified) await compareWithMember(digest, zxid, options);
  const isSaved =
    options.save && !range.fullBackups.some((each) => each.drilled && each.zxid === zxid);
  if (isSaved) {
    const facts = { zxid, coveredZxid: zxid, digest, drilled: true, createdMs: clock.wallMs() };
    const snapshot = snapshotChunks(database.source, false);
    await line.addFullBackup(facts, snapshot, snapshotBytesOf(database.tree));
  }
  const comparedWith = isVerified ? ('digests' as const) : ('member' as const);
  return {
    ...rebuilt,
    znodeCount: database.tree.znodes.count - 1,
    elapsedMs,
    comparedWith,
    isSaved,
  };
}

async function compareWithMember(
  digest: string,
  zxid: Zxid,
  { member, ports }: DrillOptions,
): Promise<void> {
  if (member === null) {
    throw new ArchiveError(
      'Cannot verify the restored tree: the log has no digests. Run the restore test on a member, with --member <zoo.cfg>.',
    );
  }
  const database = new OfflineDatabase(ports, defaultReplicaConfig);
  await rebuildTree(member, zxid, database);
  if (digestOf(database.tree) === digest) return;
  throw new ArchiveError(
    `The backup differs from ${member.name} at ${formatZxid(zxid)}. If the member has the right data, begin a new timeline with \`meerkat backup init <zoo.cfg> --new-timeline\`.`,
  );
}

function gapsOf(ranges: readonly Range[]): DrillGap[] {
  const lastDrilled = ranges.findLast(({ fullBackups }) =>
    fullBackups.some((each) => each.drilled),
  );
  const reportedZxid = lastDrilled?.fromZxid ?? -1;
  return gapsBetween(ranges).map((gap) => ({ ...gap, isNew: gap.beforeZxid > reportedZxid }));
}
