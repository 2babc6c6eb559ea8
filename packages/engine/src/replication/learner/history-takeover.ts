/**
 * Phase 2 on a learner: takes over the leader's history (`Learner.syncWithLeader`). One packet says
 * how: DIFF adds to this member's own history, TRUNC cuts transactions that the leader does not
 * have, SNAP replaces everything.
 *
 * Owns the changes to disk and memory until proposals follow. Nothing is read from the leader while
 * the disk is behind. Memory may have a mixture of both histories meanwhile. Refuses to add to a
 * history that is not trusted, and snapshots beyond a size or time limit.
 *
 * - A takeover begins once. A log is cut, or a snapshot loaded, only after the log was closed.
 * - When the history is reported as taken, memory matches the disk, and has no proposals: those of
 *   earlier roles are applied if the leader has them.
 * - A cut of such proposals leaves the tree and the held connections alone. Any other cut loads the
 *   files again.
 * - If files are lost, the proposals that stay may be in memory alone, and so are applied and saved
 *   before the cut, while the log is open: a role that ends meanwhile leaves the tree and the vote.
 */

import { assert, asZxid, counterOf, type Zxid } from '@meerkat/protocol';
import { storedItemBytesMax } from '../../base/limits.ts';
import type { TimerListener } from '../../base/ports.ts';
import type { RoleEndReason } from '../../base/role-end-reason.ts';
import { type HistoryIdentity, identityOf, noIdentity } from '../../storage/files/history-id.ts';
import type { TreeDigest } from '../../transactions/transaction-bytes.ts';
import { readConfigText } from '../state/membership.ts';
import type { Needs } from '../state/needs.ts';
import { PacketType } from '../wire/packet-types.ts';
import type { ReceivedPacket } from '../wire/quorum-packet.ts';
import { ReceivedSnapshot, streamEndBytes } from '../wire/received-snapshot.ts';
import { SnapshotReceiver } from '../wire/snapshot-stream.ts';
import { readSharedZxid, readTruncDigest } from '../wire/sync-packets.ts';
import { areDifferent } from '../wire/tree-digest.ts';

type Context = Needs<'recent' | 'storage' | 'durableZxid' | 'epochs' | 'state' | 'applier'> &
  Needs<'database' | 'membership' | 'clients' | 'applyProposals' | 'enterEpoch' | 'whenStored'> &
  Needs<'onHistoryReplaced' | 'settleTree'>;

/** Receives the result of a takeover. */
export interface TakeoverEvents {
  /** The history equals the leader's up to `lastZxid`. Proposals follow. */
  becomeSyncing(lastZxid: Zxid): void;
  /** The disk has finished. */
  resumeReading(): void;
  /** The takeover failed. */
  disconnect(reason: RoleEndReason): void;
}

/** The steps of a takeover. */
type Stage =
  /** Waits for DIFF, TRUNC or SNAP. */
  | 'awaited'
  /** Saves the tree, closes the log before a cut or a snapshot, cuts it, or creates a database. */
  | 'clearing'
  | Receiving
  /** Completes the file of the snapshot, and replaces the others by it. */
  | 'adopting'
  | 'over';

/** The content of SNAP, and the leader's epoch. Files beyond `sharedZxid` are set aside. */
interface Announced {
  readonly zxid: Zxid;
  readonly sharedZxid: Zxid | null;
  readonly epoch: number;
}

/** Loads a snapshot, and writes it to disk. */
interface Receiving extends Announced {
  readonly snapshot: SnapshotReceiver;
  readonly file: ReceivedSnapshot;
  readonly sinceMs: number;
}

export class HistoryTakeover implements TimerListener {
  /** The leader's packet that has begun the takeover. */
  kind: 'none' | 'DIFF' | 'TRUNC' | 'SNAP' = 'none';
  /** Whether memory differs from the disk and has to be loaded again. */
  isMemoryStale = false;
  /** The identity to store with the history: the leader's, or the own one if it sends none. */
  identity: HistoryIdentity = noIdentity;
  /** The configuration of NEWLEADER, if the leader has sent it in advance. Java does not. */
  configText: string | null = null;
  readonly #context: Context;
  readonly #events: TakeoverEvents;
  readonly #isTreeWrong: boolean;
  #stage: Stage = 'awaited';

  /** @param isTreeWrong whether a snapshot has to replace all files, which may have that tree */
  constructor(context: Context, events: TakeoverEvents, isTreeWrong: boolean) {
    this.#isTreeWrong = isTreeWrong;
    this.#context = context;
    this.#events = events;
  }

  /** Whether the leader is sending a snapshot instead of packets. */
  get isReceiving(): boolean {
    return typeof this.#stage === 'object';
  }

  /** Whether the disk works, so that nothing may be read. */
  get isDiskBusy(): boolean {
    const stage = this.#stage;
    if (typeof stage === 'object') return this.#isTooMuch(stage.file.waiting.length);
    return stage === 'clearing' || stage === 'adopting';
  }

  /** Whether the snapshot is larger, or takes longer, than the limits allow. */
  get isOverLimit(): boolean {
    const [stage, nowMs] = [this.#stage, this.#context.clock.monotonicMs()];
    return typeof stage === 'object' && stage.snapshot.isBeyondBounds(nowMs - stage.sinceMs);
  }

  /** Cancels the takeover. A snapshot that is being adopted still enters its epoch. */
  close(): void {
    this.#stage = 'over';
  }

  /**
   * Handles DIFF, TRUNC or SNAP.
   *
   * @param ownZxid the last transaction of this member; -1 without a database
   * @param epoch the leader's epoch, already accepted
   * @returns false when the packet has another type
   */
  begin(packet: ReceivedPacket, ownZxid: Zxid, epoch: number): boolean {
    const { type, zxid } = packet;
    assert(this.#stage === 'awaited', 'a history is taken over once');
    assert(epoch === this.#context.epochs.acceptedEpoch, 'a history follows its epoch', epoch);
    if (type === PacketType.diff) this.#addTo(ownZxid);
    else if (type === PacketType.trunc) {
      if (zxid < 0 || zxid >= ownZxid) {
        this.#fail({ code: 'syncInvalid', sync: 'TRUNC', zxid });
      } else {
        this.kind = 'TRUNC';
        this.#beginCut(zxid, readTruncDigest(packet));
      }
    } else if (type === PacketType.snap) {
      if (zxid < 0) this.#fail({ code: 'syncInvalid', sync: 'SNAP', zxid });
      else {
        this.kind = 'SNAP';
        const sharedZxid = this.#isTreeWrong ? asZxid(0) : readSharedZxid(packet);
        this.#context.clients.closeHeld();
        this.#closeLog(() => this.#receive({ zxid, sharedZxid, epoch }));
      }
    } else return false;
    return true;
  }

  /**
   * Reads bytes of the snapshot.
   * @returns the offset of the first byte behind it, or `end`
   */
  receive(bytes: Uint8Array, start: number, end: number): number {
    const stage = this.#stage;
    assert(typeof stage === 'object', 'a snapshot is being received');
    const { snapshot, file } = stage;
    const taken = snapshot.push(bytes, start, end);
    file.waiting.writeBytes(bytes, start, start + taken);
    if (snapshot.isDone) {
      this.#adopt(stage);
      this.#whenStored(() => {
        file.nodeCount = snapshot.nodeCount;
      });
    }
    return taken;
  }

  /** Resumes reading after the disk has taken the waiting bytes. */
  onTimer(): void {
    if (this.isReceiving) this.#events.resumeReading();
  }

  /**
   * Whether so many waiting bytes pause reading. Until then, loading continues during a sync. As in
   * the member's own snapshots, one write can take a whole slice, and the znode that ends it.
   */
  #isTooMuch(bytes: number): boolean {
    const { snapshotUnsyncedBytesMax, snapshotSliceBytes } = this.#context.config.limits;
    const partialBytes = typeof this.#stage === 'object' ? this.#stage.snapshot.partialBytes : 0;
    const wholeBytes = bytes - streamEndBytes - partialBytes;
    return wholeBytes > Math.max(snapshotUnsyncedBytesMax, snapshotSliceBytes);
  }

  #addTo(ownZxid: Zxid): void {
    const { storage } = this.#context;
    this.kind = 'DIFF';
    if (storage.isDistrusted) {
      return this.#fail({ code: 'historyDamaged' });
    }
    if (ownZxid < 0) {
      // A log without a snapshot would not be recovered, so the history starts with an empty
      // snapshot.
      this.#stage = 'clearing';
      storage.replacement.createDatabase();
      this.#context.onHistoryReplaced();
      this.#whenStored(() => this.#resumeAt(asZxid(0)));
    } else if (this.#applyProposals()) this.#succeed(ownZxid);
  }

  /** Returns false if the takeover has failed. */
  #applyProposals(zxidMax?: Zxid): boolean {
    if (this.#context.applyProposals(zxidMax)) return true;
    this.#fail({ code: 'treeDifferent', zxid: this.#context.applier.differingZxid });
    return false;
  }

  /** Continues with `next` when the files are durable, unless the takeover is over by then. */
  #whenStored(next: () => void): void {
    this.#context.whenStored(() => this.#stage === 'over' || next());
  }

  /** Closes the log, then continues with `next`. */
  #closeLog(next: () => void): void {
    this.#stage = 'clearing';
    this.#context.storage.close((error) => {
      if (this.#stage !== 'clearing') return;
      if (error !== null) return this.#fail({ code: 'historyNotWritten', cause: error.message });
      assert(this.#context.storage.log === null, 'a history is changed while its log is closed');
      next();
    });
  }

  /** @param digest digest of the leader's tree at `zxid`; null when it is unknown */
  #beginCut(zxid: Zxid, digest: TreeDigest | null): void {
    const { storage } = this.#context;
    const cut = (): void =>
      this.#closeLog(() => this.#context.attempt(() => this.#truncate(zxid, digest)));
    if (!this.#cutsOnlyProposals(zxid) || !storage.rescue.findLoss()) return cut();
    if (!this.#applyProposals(zxid)) return;
    assert(this.#cutsOnlyProposals(zxid), 'the tree has no proposal that is cut', zxid);
    this.#stage = 'clearing';
    storage.rescue.beforeCut((error) => {
      if (this.#stage !== 'clearing') return;
      if (error === null) cut();
      else this.#fail({ code: 'historyNotWritten', cause: error.message });
    });
  }

  #truncate(zxid: Zxid, digest: TreeDigest | null): void {
    const { storage, clients } = this.#context;
    const keepsTree = this.#cutsOnlyProposals(zxid);
    if (!keepsTree) clients.closeHeld();
    this.isMemoryStale = true;
    const error = storage.replacement.truncate(zxid, keepsTree);
    if (error !== null) {
      this.#replaceTree(() => storage.replacement.giveUp(error));
      return this.#checkCut(zxid, digest);
    }
    this.#whenStored(() => {
      if (keepsTree) this.#dropProposals(zxid);
      else this.#replaceTree(() => storage.replacement.reload());
      this.#checkCut(zxid, digest);
    });
  }

  /** Whether `zxid` is the last applied transaction, or a proposal. */
  #cutsOnlyProposals(zxid: Zxid): boolean {
    const { recent, state } = this.#context;
    if (recent.outstandingCount === 0) return false;
    // The zxid of a former leader's tree can be the start of its epoch, which is no transaction.
    const number = recent.numberFrom(zxid);
    const isKept = number >= recent.committedEnd - 1 && recent.zxidOf(number) === zxid;
    return isKept || zxid === state.lastProcessedZxid;
  }

  #dropProposals(zxid: Zxid): void {
    const { storage, recent } = this.#context;
    recent.cutAfter(zxid);
    storage.open(zxid);
    this.#context.durableZxid = zxid;
    this.#context.settleTree();
    this.isMemoryStale = false;
  }

  #replaceTree(replace: () => void): void {
    this.#context.clients.closeHeld();
    replace();
    this.#context.onHistoryReplaced();
    this.#context.settleTree();
    this.isMemoryStale = false;
  }

  #checkCut(zxid: Zxid, digest: TreeDigest | null): void {
    const { config, state, storage } = this.#context;
    if (storage.isDistrusted) return this.#fail({ code: 'truncateFailed' });
    if (!this.#applyProposals()) return;
    const end = state.lastProcessedZxid;
    assert(end <= zxid || counterOf(asZxid(end)) === 0, 'a log that was cut ends there', zxid, end);
    const { hi, lo } = state.tree.digest;
    if (config.digestEnabled && areDifferent(digest, { hi, lo })) {
      // The leader compares digests as well, and will send a snapshot next time.
      return this.#fail({ code: 'historyDifferent', zxid });
    }
    this.#resumeAt(asZxid(end));
  }

  #receive(announced: Announced): void {
    const { database, config, clock, limits, storage } = this.#context;
    const stepBytes = config.limits.snapshotPartialStepBytes;
    const [{ zxid }, itemBytesMax] = [announced, storedItemBytesMax(config.limits)];
    this.isMemoryStale = true;
    const snapshot = new SnapshotReceiver(database, zxid, itemBytesMax, limits, stepBytes);
    const file = new ReceivedSnapshot(zxid, database, (bytes) => {
      if (this.#isTooMuch(bytes)) clock.startTimer(1, this, 0);
    });
    this.#stage = { ...announced, snapshot, file, sinceMs: clock.monotonicMs() };
    storage.replacement.receive(file, (error) => {
      assert(error !== null, 'a snapshot gets no name before it is adopted');
      if (this.isReceiving) this.#fail({ code: 'historyNotWritten', cause: error.message });
    });
    if (this.isReceiving) this.#events.resumeReading();
  }

  /** Replaces the old history on disk with the complete snapshot. */
  #adopt({ zxid, sharedZxid, epoch }: Announced): void {
    const { storage, recent, state } = this.#context;
    assert(this.isMemoryStale, 'a snapshot differs from the disk until it is adopted');
    this.#stage = 'adopting';
    recent.clear();
    assert(state.lastProcessedZxid === zxid, 'a snapshot ends at the zxid of SNAP');
    // If the role ends while the snapshot gets its name, the member has the history, and counts.
    if (this.#context.durableZxid <= 0) storage.history.updateLater(identityOf(this.identity));
    // The snapshot takes this member into the epoch, so the epoch's configuration comes first. With
    // an older one, it could be elected by voters that are no quorum any more.
    const config = readConfigText(this.configText ?? state.tree.configText);
    if (config !== null) this.#context.membership.propose(config);
    storage.replacement.adopt(sharedZxid, (error) => {
      if (error === null) {
        this.isMemoryStale = false;
        // The snapshot contains everything that the epoch began with. If this member stayed in an
        // older epoch after losing its disk, it would rank below an older history, and could help
        // to elect that one without the transactions that its lost disk had acknowledged.
        this.#context.onHistoryReplaced();
        const change = { durableZxids: [zxid], fuzzyZxid: zxid, acceptedZxid: -1 };
        this.#context.enterEpoch(epoch, this.identity, change);
      }
      this.#whenStored(() => {
        if (error === null) this.#resumeAt(zxid);
        else this.#fail({ code: 'historyNotWritten', cause: error.message });
      });
    });
  }

  #resumeAt(lastZxid: Zxid): void {
    this.#succeed(lastZxid);
    this.#events.resumeReading();
  }

  #succeed(lastZxid: Zxid): void {
    assert(!this.isMemoryStale, 'memory has the history that was taken over', lastZxid);
    assert(this.kind !== 'none', 'a history is taken after DIFF, TRUNC or SNAP');
    this.#stage = 'over';
    this.#events.becomeSyncing(lastZxid);
  }

  #fail(reason: RoleEndReason): void {
    this.#stage = 'over';
    this.#events.disconnect(reason);
  }
}
