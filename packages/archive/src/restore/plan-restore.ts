import { formatQuorumConfig, snapshotChunks, type Tree } from '@meerkat/engine';
import { assert, asZxid, epochOf, makeZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { beginPhase } from '../base/phases.ts';
import type { Point, Stamp } from '../base/point.ts';
import type { Fold } from '../history/fold.ts';
import { findSplitDeletion } from '../history/split-deletion.ts';
import type { Source } from '../source/source.ts';
import type { RangeGap } from '../store/line.ts';
import type { Chunks } from '../store/ports.ts';
import { type Ephemeral, editTree, listEphemerals, type TreeEdits } from './edit-tree.ts';
import { HighestNumbers } from './highest-numbers.ts';
import { hasAccessZnodes, type KeptAccess, LaterAccess } from './later-access.ts';
import { LaterHistory } from './later-history.ts';
import { loadTarget, type Target } from './load-target.ts';
import { memberLines, membersDifference } from './members.ts';
import { findProducts, type Product } from './products.ts';
import { digestOf, snapshotBytesOf } from './rebuild-tree.ts';
import { epochAfter, epochTooEarly, isElectedEpoch, requireLaterClock } from './refusals.ts';
import type { StoppedMember } from './stopped-member.ts';

/**
 * Builds the snapshot with which an ensemble starts again: the tree at a point, in a later epoch,
 * without sessions, and without a number that goes back. Writes nothing.
 *
 * @throws ArchiveError when the state cannot be rebuilt, or restoring it would not be safe
 */
export async function planRestore(
  member: StoppedMember,
  request: RestoreRequest,
): Promise<RestorePlan> {
  const { config } = member;
  const database = member.newDatabase();
  const { tree } = database;
  const target = await loadTarget(request.source, request.point, database, request.fuzzyIsFine);
  if (!request.newMembers) requireSameMembers(member, tree, target.zxid, request.recordedMembers);
  const numbers = request.exact ? null : new HighestNumbers(tree);
  const access = new LaterAccess({ zxid: target.zxid, timeMs: target.lastIn?.timeMs ?? 0 });
  const future = await readFuture(
    member,
    request,
    target.zxid,
    numbers,
    request.clone ? null : access,
  );
  const nowMs = member.ports.clock.wallMs();
  if (!request.ignoreClock) requireLaterClock(nowMs, future.lastTimeMs);
  const epoch = request.epoch ?? epochAfter(future.epoch);
  if (epoch <= future.epoch) throw epochTooEarly(epoch, future.epoch);

  const splitDeletion = await findSplitDeletion(request.source, request.path ?? '/', target.zxid);
  beginPhase({ name: 'Preparing the tree' });
  const zxid = makeZxid(epoch, 0);
  assert(epoch > epochOf(target.zxid), 'a restore begins a later epoch', epoch, target.zxid);
  const { sessionCount } = database;
  const ephemerals = listEphemerals(tree);
  database.removeSessions(zxid);
  const expiringCount = editTree(tree, request, zxid, nowMs);
  const kept = access.keepIn(tree, zxid, !request.openAcl);
  const skipAhead = request.skipAhead ?? (future.isComplete ? 0 : defaultSkipAhead);
  const raised = numbers && { count: numbers.raise(skipAhead), skipAhead };
  const members =
    config.ensemble && formatQuorumConfig({ ...config.ensemble.members, version: zxid });
  tree.setConfig(members ?? '', zxid, target.lastIn?.timeMs ?? 0);
  assert(database.sessionCount === 0, 'a restored tree has no sessions', database.sessionCount);
  assert(listEphemerals(tree).length === 0, 'a restored tree has no ephemerals');
  return {
    target,
    splitDeletion,
    epoch,
    sessionCount,
    ephemerals,
    expiringCount,
    raised,
    access: hasAccessZnodes(tree) ? { ...kept, isComplete: future.isComplete } : null,
    lastTimeMs: future.lastTimeMs,
    lastZxid: future.lastZxid,
    unstored: future.unstored,
    gap: request.gaps?.findLast(({ beforeZxid }) => beforeZxid <= target.zxid) ?? null,
    znodeCount: tree.znodes.count - 1,
    sizeBytes: snapshotBytesOf(tree),
    products: findProducts(tree),
    members: memberLines(tree),
    digest: config.digestEnabled ? digestOf(tree) : null,
    snapshot: () => snapshotChunks(database.source, config.snapshot.serializeLastProcessedZxid),
  };
}

/** The arguments of a restore. */
export interface RestoreRequest extends TreeEdits {
  readonly source: Source;
  readonly point: Point;
  /** Further histories of the ensemble: the other lines of its store. */
  readonly otherSources?: readonly Source[];
  /** The highest epoch that the store shows, also in objects that no source has. */
  readonly storedEpoch?: number;
  /** Whether the store has lost transactions from after the end of `source`. */
  readonly hasLostEnd?: boolean;
  /** The gaps of `source`, oldest first. */
  readonly gaps?: readonly RangeGap[];
  /** The `server.N` lines that the store has recorded for `source`. */
  readonly recordedMembers?: readonly string[] | undefined;
  /** Whether the members may differ from those of the source. */
  readonly newMembers?: boolean | undefined;
  /** Keeps the rules and the record as they were at the point, so that it can be repeated. */
  readonly clone?: boolean | undefined;
  /** Keeps versions and counters as they were at the point. */
  readonly exact?: boolean | undefined;
  /** Added to all numbers. Default: 0 if the member has the end of the history, else a million. */
  readonly skipAhead?: number | undefined;
  /** Default: see `epochAfter`. */
  readonly epoch?: number | undefined;
  readonly fuzzyIsFine?: boolean | undefined;
  readonly ignoreClock?: boolean | undefined;
}

/** The snapshot at the start of an epoch, which all voters get. */
export interface RestoredSnapshot {
  readonly epoch: number;
  readonly znodeCount: number;
  /** An estimate, for the progress. */
  readonly sizeBytes: number;
  /** Yields the same bytes at each call. */
  snapshot(): Chunks;
}

/** A restore that is ready to be written. */
export interface RestorePlan extends RestoredSnapshot {
  readonly target: Target;
  /** The deletion in whose middle the target is. */
  readonly splitDeletion: Fold | null;
  /** The sessions and znodes that are left out. */
  readonly sessionCount: number;
  readonly ephemerals: readonly Ephemeral[];
  /** Number of TTL znodes that expire within a minute. */
  readonly expiringCount: number;
  /** The number of znodes with raised numbers; null for an exact restore. */
  readonly raised: { readonly count: number; readonly skipAhead: number } | null;
  /** Null for a tree without rules and record. It is complete if no history is missing. */
  readonly access: (KeptAccess & { readonly isComplete: boolean }) | null;
  /** The time of the last known transaction, ms since 1970; 0 without one. */
  readonly lastTimeMs: number;
  /** The highest zxid of a known transaction; 0 without one. */
  readonly lastZxid: number;
  /** The end of the member's own files, if they continue the source. */
  readonly unstored: Stamp | null;
  /** The last gap before the target. The history before it may be another one. */
  readonly gap: RangeGap | null;
  readonly products: readonly Product[];
  /** The `server.N` lines. */
  readonly members: readonly string[];
  /** The digest of the restored tree, in hexadecimal. */
  readonly digest: string | null;
}

/** More than a parent gets between two uploads, and a 2,000th of the range of a counter. */
const defaultSkipAhead = 1_000_000;

/** Reads everything that is known about the time after the target. */
async function readFuture(
  member: StoppedMember,
  request: RestoreRequest,
  targetZxid: Zxid,
  numbers: HighestNumbers | null,
  access: LaterAccess | null,
) {
  const stored = new LaterHistory(targetZxid, numbers, access);
  for (const source of [request.source, ...(request.otherSources ?? [])]) await stored.read(source);
  if (stored.damage !== null && numbers !== null && request.skipAhead === undefined) {
    throw new ArchiveError(
      `${stored.damage.message}\nThe restore needs that file only for the versions and rules after its target. ` +
        `To do without it, pass --skip-ahead ${defaultSkipAhead}.`,
    );
  }
  const own = new LaterHistory(targetZxid, numbers, access, stored.last);
  for (const source of member.histories()) await own.read(source);
  const configVersion = member.config.ensemble?.members.version ?? 0;
  const zxid = Math.max(targetZxid, stored.highestZxid, own.highestZxid, configVersion);
  return {
    epoch: Math.max(epochOf(asZxid(zxid)), member.acceptedEpoch(), request.storedEpoch ?? 0),
    lastTimeMs: Math.max(stored.last?.timeMs ?? 0, own.last?.timeMs ?? 0),
    lastZxid: Math.max(stored.last?.zxid ?? 0, own.last?.zxid ?? 0),
    // The files of a stale member, or of an ensemble that was started empty, prove nothing.
    isComplete:
      own.hasWanted && own.damage === null && !own.hasGap && !stored.hasGap && !request.hasLostEnd,
    unstored: own.hasWanted && own.last?.zxid !== stored.last?.zxid ? own.last : null,
  };
}

/** The tree has the members at the target, the store those at the start of the line. */
function requireSameMembers(
  { config }: StoppedMember,
  tree: Tree,
  zxid: Zxid,
  recorded?: readonly string[],
): void {
  const inTree = memberLines(tree);
  const known = [inTree.length > 0 ? inTree : undefined, recorded].filter((lines) => !!lines);
  // A backup that was set up without a zoo.cfg records no members, like that of a single server.
  const isOfEnsemble = inTree.length > 0 || isElectedEpoch(epochOf(zxid));
  const differences = known.map((lines) =>
    lines.length === 0 && isOfEnsemble
      ? 'an ensemble whose members it has not recorded'
      : membersDifference(config, lines),
  );
  if (known.length === 0 || differences.includes(null)) return;
  throw new ArchiveError(
    `Cannot restore: the backup is of other members (${differences[0]}). Pass --clone for a copy ` +
      'beside the original, or --new-members if these servers replace it.',
  );
}
