/**
 * Brings learners to the leader's history: chooses DIFF, TRUNC or SNAP for each, and starts the
 * stream of missing data. Owns the searches in the logs on disk, and the number of observers that
 * are synchronised at a time (`LearnerSyncThrottler.java`).
 *
 * - A learner has at most one search, and its stream starts only after that search has ended.
 * - The stream continues in memory, and leaves out no uncommitted proposal.
 * - A DIFF or TRUNC reads logs on disk exactly if its plan says so.
 */

import { assert, asZxid, counterOf, epochOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { listSnapshots } from '../../storage/index.ts';
import type { RecordedDigest } from '../../transactions/transaction-bytes.ts';
import { transactionBytesMax } from '../../transactions/transaction-size.ts';
import type { Needs } from '../state/needs.ts';
import { writeDiff, writeSnap, writeTrunc } from '../wire/sync-packets.ts';
import { areDifferent } from '../wire/tree-digest.ts';
import { JavaLogs } from './java-logs.ts';
import type { LearnerHandler } from './learner-handler.ts';
import type { SyncStream } from './learner-outbox.ts';
import { isUnreadableLog, LogRange } from './log-range.ts';
import { LogSearch } from './log-search.ts';
import {
  canCutLastEpoch,
  hasSameHistory,
  planSync,
  type SyncPlan,
  wholeState,
} from './sync-plan.ts';
import {
  LogStream,
  RecentStream,
  SnapshotStream,
  type StreamContext,
  StreamSequence,
} from './sync-streams.ts';

export type SyncContext = StreamContext &
  Needs<'recent' | 'storage' | 'disk' | 'durableZxid' | 'epochs' | 'state' | 'trust' | 'counters'>;

export class LearnerSync {
  readonly javaLogs: JavaLogs;
  readonly #context: SyncContext;
  readonly #observers = new Map<LearnerHandler, SyncPlan['kind']>();
  /** Servers that could not be synchronised from the logs on disk and need a snapshot. */
  readonly #snapshotOnly = new Set<number>();
  /** Learners that have lost this history, so that nothing of their files is kept. */
  readonly #lost = new Set<LearnerHandler>();
  readonly #searches = new Map<LearnerHandler, LogSearch>();
  /** Finished searches; null for those without a result. */
  readonly #found = new Map<LearnerHandler, LogRange | null>();

  constructor(context: SyncContext) {
    this.#context = context;
    this.javaLogs = new JavaLogs(context);
  }

  /**
   * Searches the logs on disk for the learner's last transaction, if it may be there.
   *
   * @param isLost whether nothing of the learner's files can be kept
   * @param onEnd called when the search is over; `begin` may follow
   * @returns false when no search is needed: `begin` may follow at once
   */
  search(link: LearnerHandler, isLost: boolean, onEnd: () => void): boolean {
    assert(!this.isSearching(link), 'a learner has one search at a time', link.sid);
    if (isLost) this.#lost.add(link);
    else this.#lost.delete(link);
    if (this.#found.has(link) || this.#snapshotOnly.has(link.sid)) return false;
    const { clock, ensemble, config } = this.#context;
    let range: LogRange | null = null;
    this.#plan(link, (after) => {
      range = this.#openRange(after);
      return false;
    });
    if (range === null || !this.#isAllowed(link, 'DIFF')) {
      (range as LogRange | null)?.close();
      return false;
    }
    const search = new LogSearch(
      clock,
      range,
      {
        sliceBytes: ensemble.limits.searchSliceBytes,
        // A learner waits for initLimit until the first packet arrives.
        timeoutMs: (ensemble.initLimitTicks * config.tickTimeMs) / 2,
      },
      () => {
        this.#searches.delete(link);
        this.#found.set(link, search.found);
        onEnd();
      },
    );
    search.begin();
    if (search.isOver) this.#found.set(link, search.found);
    else this.#searches.set(link, search);
    return !search.isOver;
  }

  /**
   * Whether a learner's zxid and digest both show this member's tree. A tree without a change has
   * the same digest in every ensemble.
   */
  hasSameTree(link: LearnerHandler): boolean {
    const { config, state } = this.#context;
    if (!config.digestEnabled || link.peerDigest === null || state.tree.isUnchanged) return false;
    return this.#hasSameHistory(link) && !areDifferent(link.peerDigest, state.tree.digest);
  }

  /** Whether a search for this learner is running. The learner waits silently meanwhile. */
  isSearching(link: LearnerHandler): boolean {
    return this.#searches.has(link);
  }

  /**
   * Sends everything that a learner lacks.
   * @returns the kind of synchronisation; null when the learner has to try again later
   */
  begin(link: LearnerHandler): SyncPlan['kind'] | null {
    const { state, recent, ensemble } = this.#context;
    assert(!this.isSearching(link), 'a stream starts after the search', link.sid);
    let range: LogRange | null = null;
    const lastZxid = asZxid(state.lastProcessedZxid);
    let plan = this.#plan(link, (after) => {
      range = this.#snapshotOnly.delete(link.sid) ? null : this.#takeFound(link, after);
      return range !== null;
    });
    this.#forgetFound(link);
    const keptZxid = plan.kind === 'TRUNC' ? plan.zxid : link.peerLastZxid;
    const digest = (range as LogRange | null)?.afterDigest ?? this.#digestAt(keptZxid);
    // The digest of a place on disk was compared in `#takeFound`.
    if (plan.kind !== 'SNAP' && !plan.disk && !this.#mayKeepHistory(link, plan.kind, digest)) {
      plan = wholeState(lastZxid, recent);
    }
    const isUnproven = this.#isAccepted(keptZxid) && !this.#sharesAcceptedTree(link);
    if (isUnproven || !this.#isReadable(plan)) plan = wholeState(lastZxid, recent);
    const isInMemory = plan.from >= recent.first && plan.from <= recent.committedEnd;
    assert(isInMemory, 'a stream continues in memory, before the proposals', plan.from);
    assert(plan.kind !== 'TRUNC' || plan.zxid < link.peerLastZxid, 'a TRUNC cuts', plan.zxid);
    assert(plan.kind === 'SNAP' || plan.disk === (range !== null), 'a plan on disk has its logs');
    const isAllowed = this.#isAllowed(link, plan.kind);
    if (!isAllowed || plan.kind === 'SNAP') (range as LogRange | null)?.close();
    if (!isAllowed) return null;
    this.javaLogs.onSynchronising(link, plan.kind === 'SNAP');
    const { counters } = this.#context;
    if (plan.kind === 'SNAP') counters.snapshotsSent++;
    else counters.differencesSent++;
    if (plan.kind === 'SNAP') writeSnap(link.outbox, plan.zxid, this.#sharedZxid(link));
    else if (plan.kind === 'DIFF') writeDiff(link.outbox, plan.zxid);
    else writeTrunc(link.outbox, plan.zxid, typeof digest === 'object' ? digest : null);
    const { streamPieceBytes } = ensemble.limits;
    const streams: SyncStream[] = [];
    if (plan.kind === 'SNAP') streams.push(new SnapshotStream(this.#context));
    else if (range !== null) {
      streams.push(new LogStream(range, recent.zxidOf(plan.from), this.#context));
    }
    const end = link.type === 'participant' ? recent.end : recent.committedEnd;
    streams.push(new RecentStream(recent, plan.from, end, streamPieceBytes));
    link.startStream(new StreamSequence(streams));
    return plan.kind;
  }

  #plan(link: LearnerHandler, isOnDisk: (after: Zxid) => boolean): SyncPlan {
    const { state, recent, trust } = this.#context;
    const peer = this.#startOf(link);
    const canCut = canCutLastEpoch(peer, link.claim, trust.claim);
    return planSync(peer, asZxid(state.lastProcessedZxid), recent, isOnDisk, canCut);
  }

  /**
   * Whether this member's tree was accepted at or after `zxid`. The tree may then lack transactions
   * of a learner with the same zxid, and digests can be off, and do not cover sessions.
   */
  #isAccepted(zxid: Zxid): boolean {
    return zxid <= (this.#context.storage.history.record?.acceptedZxid ?? -1);
  }

  /** Whether a learner has the same history, and has taken part in the fork of an accepted loss. */
  #sharesAcceptedTree(link: LearnerHandler): boolean {
    const fork = link.claim?.marks.at(-1)?.[1];
    const isOfFork = fork !== undefined && fork === this.#context.trust.claim.marks.at(-1)?.[1];
    return isOfFork && this.#hasSameHistory(link);
  }

  /**
   * Whether the learner can read every transaction that it would get. Older versions and Java's
   * servers have logged transactions that are too long for learners.
   */
  #isReadable({ from }: SyncPlan): boolean {
    const { recent, config } = this.#context;
    const bytesMax = transactionBytesMax(config.limits);
    for (let number = from; number < recent.committedEnd; number++) {
      if (recent.bodyEnd(number) - recent.bodyStart(number) > bytesMax) return false;
    }
    return true;
  }

  /**
   * The last transaction that a learner has in common with this member, if it has others after it:
   * 0 for another history; null when nothing is known to differ. The learner sets the rest aside.
   */
  #sharedZxid(link: LearnerHandler): Zxid | null {
    const { claim, peerLastZxid } = link;
    const { recent, storage, epochs } = this.#context;
    if (claim === null || peerLastZxid <= 0) return null;
    if (this.#lost.has(link)) return asZxid(0);
    const next = recent.numberFrom(peerLastZxid);
    const isShared = next < recent.end && recent.zxidOf(next) === peerLastZxid;
    if (isShared || counterOf(peerLastZxid) === 0) return null;
    if (next > recent.first) return recent.zxidOf(next - 1);
    // Before the transactions in memory, this member knows only how far it has had some epochs.
    const known = storage.history.record?.durableZxids ?? [];
    const epoch = epochOf(peerLastZxid);
    const isKnown = known.some((zxid) => zxid >= peerLastZxid && epochOf(asZxid(zxid)) === epoch);
    const before = known.findLast((zxid) => zxid < peerLastZxid);
    return isKnown || before === undefined || epoch >= epochs.currentEpoch ? null : asZxid(before);
  }

  /** The transaction from which the learner's history is continued; -1 for a snapshot. */
  #startOf(link: LearnerHandler): Zxid {
    if (this.#lost.has(link) || this.javaLogs.needsSnapshot(link)) return asZxid(-1);
    const { type, sid, peerLastZxid } = link;
    const { state, view } = this.#context;
    if (this.#hasSameHistory(link)) return asZxid(state.lastProcessedZxid);
    // A Java observer acknowledges a DIFF before it is on disk. Where its acknowledgement counts,
    // it gets a snapshot.
    const isCounted = type === 'observer' && view.isVoter(sid);
    return isCounted && peerLastZxid !== state.lastProcessedZxid ? asZxid(-1) : peerLastZxid;
  }

  /** See `hasSameHistory`. A learner that runs ZooKeeper is treated as its own leaders treat it. */
  #hasSameHistory({ claim, peerLastZxid }: LearnerHandler): boolean {
    return (
      claim !== null &&
      hasSameHistory(peerLastZxid, claim, this.#endZxid, this.#context.trust.claim)
    );
  }

  /**
   * This member's last committed transaction. If it has only loaded a snapshot, that is the zxid of
   * the snapshot, which can be the start of an epoch.
   */
  get #endZxid(): Zxid {
    const { state, recent, storage } = this.#context;
    const zxid = asZxid(state.lastProcessedZxid);
    if (counterOf(zxid) !== 0) return zxid;
    if (recent.hasCommitted) return recent.zxidOf(recent.committedEnd - 1);
    return asZxid(Math.max(0, storage.openedZxid));
  }

  /**
   * Whether the learner's history, up to a cut if there is one, is the leader's.
   *
   * @param digest the leader's tree at the end of the kept history. If it is unknown, only a
   *   snapshot is safe
   */
  #mayKeepHistory(link: LearnerHandler, kind: 'DIFF' | 'TRUNC', digest: RecordedDigest): boolean {
    const { sid, peerLastZxid, peerDigest } = link;
    if (peerDigest === null || digest === 'off' || !this.#context.config.digestEnabled) return true;
    if (digest === 'unknown') return false;
    // Only the learner can compare the trees at a cut: it is sent the digest.
    if (kind === 'TRUNC' || !areDifferent(peerDigest, digest)) return true;
    const text =
      `the history of server ${sid} up to ${formatZxid(peerLastZxid)} differs from the leader's, so it gets a snapshot. Its ` +
      'disk may have been replaced or restored from a backup';
    this.#context.notice('different history', sid, text);
    this.#lost.add(link);
    return false;
  }

  /** The digest of this member's tree at a transaction in memory, or at the last one. */
  #digestAt(zxid: Zxid): RecordedDigest {
    const { config, recent, state } = this.#context;
    if (!config.digestEnabled) return 'off';
    const next = recent.numberFrom(asZxid(zxid + 1));
    if (next >= recent.committedEnd) return { hi: state.tree.digest.hi, lo: state.tree.digest.lo };
    return recent.digestBefore(next);
  }

  /**
   * Records that the logs on disk were damaged or incomplete. The server gets a snapshot next time.
   */
  failed(link: LearnerHandler): void {
    this.#snapshotOnly.add(link.sid);
  }

  /** Ends the synchronisation of a learner that is in sync or disconnected. */
  ended(link: LearnerHandler): void {
    this.#observers.delete(link);
    this.#lost.delete(link);
    this.#searches.get(link)?.close();
    this.#searches.delete(link);
    this.#forgetFound(link);
  }

  /** Cancels all searches. */
  close(): void {
    for (const search of this.#searches.values()) search.close();
    this.#searches.clear();
  }

  #forgetFound(link: LearnerHandler): void {
    this.#found.get(link)?.close();
    this.#found.delete(link);
  }

  /** Opens the logs on disk after `peer`; null when a snapshot is better. */
  #openRange(peer: Zxid): LogRange | null {
    const { disk, storage, ensemble } = this.#context;
    const { directories } = storage;
    if (directories === null || ensemble.snapshotSizeFactor < 0) return null;
    if (peer < storage.findCompleteZxid() || this.#isAccepted(peer)) return null;
    const { limits } = this.#context.config;
    const range = new LogRange(
      disk,
      directories.logs,
      storage.history.recorder,
      peer,
      undefined,
      limits,
    );
    if (range.sizeBytesMin <= this.#bytesMax(directories.snapshots)) return range;
    range.close();
    return null;
  }

  /**
   * Returns the result of a search, if it leads from `after` to the transactions in memory and is
   * not too long.
   */
  #takeFound(link: LearnerHandler, after: Zxid): LogRange | null {
    const { storage, recent, durableZxid } = this.#context;
    const { directories } = storage;
    const found = this.#found.get(link) ?? null;
    this.#found.delete(link);
    if (found === null || directories === null) return null;
    // The part on disk ends where the part in memory begins, which may not be on this member's
    // disk.
    const through = asZxid(recent.zxidOf(recent.first) - 1);
    let range = found;
    try {
      if (durableZxid >= through && found.lastZxid === after) {
        range = found.reopened(through);
        const isShort = range.isJoined && range.sizeBytes <= this.#bytesMax(directories.snapshots);
        // Records before a gap do not determine the digest after it.
        const isKnown = range.digestZxid >= storage.findCompleteZxid();
        const digest = isKnown ? range.afterDigest : 'unknown';
        const kind = after === link.peerLastZxid ? 'DIFF' : 'TRUNC';
        if (isShort && this.#mayKeepHistory(link, kind, digest)) return range;
      }
    } catch (error) {
      // A snapshot does not need the logs.
      if (!isUnreadableLog(error)) throw error;
    }
    range.close();
    return null;
  }

  /** Length of logs, in bytes, above which a learner gets a snapshot. */
  #bytesMax(directory: string): number {
    const { disk, ensemble } = this.#context;
    const newest = listSnapshots(disk, directory).at(-1);
    const snapshotBytes = newest === undefined ? 0 : disk.sizeBytes(newest.path);
    return Math.max(snapshotBytes * ensemble.snapshotSizeFactor, ensemble.limits.diskDiffBytesMin);
  }

  #isAllowed(link: LearnerHandler, kind: SyncPlan['kind']): boolean {
    if (link.type === 'participant') return true;
    const { snapSyncsMax, diffSyncsMax } = this.#context.ensemble;
    const isSnap = kind === 'SNAP';
    let count = 0;
    for (const [other, itsKind] of this.#observers) {
      if (other !== link && (itsKind === 'SNAP') === isSnap) count++;
    }
    if (count >= (isSnap ? snapSyncsMax : diffSyncsMax)) return false;
    this.#observers.set(link, kind);
    return true;
  }
}
