/**
 * The role of a member that follows or observes (`Learner.java`, `Follower.java`, `Observer.java`),
 * in the order of ZAB's phases 1 to 3. `leader.ts` has the other side. Only the methods named
 * `become…` change the state.
 *
 * ```text
 *  In state     the learner                        and becomes  when
 *  dialling     connects to the leader             registering  a stream opens
 *  registering  has sent its id and its epoch      promised     it accepts the epoch of LEADERINFO
 *                                                  dialling     the stream ends without a byte
 *  promised     carries out DIFF, TRUNC or SNAP    syncing      it agrees with the leader
 *  syncing      receives the remaining proposals   persisting   NEWLEADER arrives
 *  persisting   waits for its disk                 synced       history and epoch are durable
 *  synced       has acknowledged NEWLEADER         serving      UPTODATE arrives
 *  serving      follows or observes
 *  any                                             ended        it fails, or its member closes
 * ```
 */
import {
  assert,
  asZxid,
  epochOf,
  JuteError,
  JuteWriter,
  makeZxid,
  type Zxid,
} from '@meerkat/protocol';
import type { PeerStreamEvents, PeerStreamId } from '../../base/ports.ts';
import type { LearnerEndReason, RoleEndReason } from '../../base/role-end-reason.ts';
import { identityOf } from '../../storage/files/history-id.ts';
import type { MemberContext } from '../state/member-context.ts';
import { readLeaderAddition } from '../wire/additions.ts';
import { readSuccessor } from '../wire/broadcast-packets.ts';
import { PacketReader, type PacketReceiver } from '../wire/packet-reader.ts';
import { PacketType, type TypeToLearner } from '../wire/packet-types.ts';
import {
  dataReader,
  type LeaderLink,
  type ReceivedPacket,
  writeBarePacket,
} from '../wire/quorum-packet.ts';
import { readOverdueMs, readRevalidation } from '../wire/session-packets.ts';
import {
  readConfigAfterClaim,
  readNewLeaderConfig,
  writeAckEpoch,
  writeLearnerInfo,
} from '../wire/sync-packets.ts';
import { ForwardedWrites } from './forwarded-writes.ts';
import { HistoryTakeover, type TakeoverEvents } from './history-takeover.ts';
import { LeaderConnector } from './leader-connector.ts';
import { type BroadcastHost, LearnerBroadcast } from './learner-broadcast.ts';
import { LearnerMembership } from './learner-membership.ts';
import { LearnerWatch, type WatchingLearner } from './learner-watch.ts';
import { LeaseRenewal } from './lease-renewal.ts';
import { ObserverMaster } from './observer-master.ts';
import { ProgressReports } from './progress-reports.ts';
import { ackEpochOf, learnerInfoOf, snapshotRequest } from './registration.ts';
import { TreeCheck } from './tree-check.ts';

type Joining = 'dialling' | 'registering' | 'promised' | 'syncing' | 'persisting' | 'synced';

export class Learner
  implements PeerStreamEvents, PacketReceiver, WatchingLearner, TakeoverEvents, BroadcastHost
{
  /** The epoch of the leader; 0 until LEADERINFO. */
  epoch = 0;
  /** Ends the role, by `disconnect`, when the leader is silent for too long. */
  readonly watch: LearnerWatch;
  readonly takeover: HistoryTakeover;
  readonly #broadcast: LearnerBroadcast;
  /** Sends the writes of clients to the leader, and answers them when they are committed. */
  readonly #forwardedWrites: ForwardedWrites;
  readonly #context: MemberContext;
  readonly #leader: number;
  readonly #isObserver: boolean;
  readonly #connector: LeaderConnector;
  readonly #reader: PacketReader;
  readonly #link: LeaderLink = { outbox: new JuteWriter(), runsMeerkat: false };
  #state: Joining | 'serving' | 'ended' = 'dialling';
  #stream: PeerStreamId = 0;
  /** Whether a stream to the leader has opened, and whether it has brought a byte. */
  #hasConnected = false;
  #hasHeard = false;
  /** Whether the next packet waits until the epochs and the configuration are durable. */
  #isStoring = false;

  // Plain ZAB needs none of these: digests, reconfigurations, leases, and observers of a follower.
  /** The epoch in which this learner asks for a snapshot; null if it offers its own history. */
  readonly snapshotEpoch: number | null;
  observerMaster: ObserverMaster | null = null;
  readonly #treeCheck: TreeCheck;
  readonly #membership: LearnerMembership;
  readonly #reports: ProgressReports;
  #renewal: LeaseRenewal | null = null;

  /** @param master the id of the follower to observe through; null to connect to the leader */
  constructor(
    context: MemberContext,
    leader: number,
    isObserver: boolean,
    master: number | null,
    snapshotEpoch: number | null,
  ) {
    this.snapshotEpoch = snapshotEpoch;
    this.#context = context;
    this.#leader = leader;
    this.#isObserver = isObserver;
    const [{ packetLimits, limits }, link] = [context, this.#link];
    const dataBytesMax = Math.max(limits.proposalBytesMax, packetLimits.dataBytesMax);
    this.#reader = new PacketReader({ ...packetLimits, dataBytesMax }, this);
    const route = new ForwardedWrites(link, context);
    this.#forwardedWrites = route;
    this.takeover = new HistoryTakeover(context, this, snapshotEpoch !== null);
    this.#membership = new LearnerMembership(context, leader);
    this.#broadcast = new LearnerBroadcast(context, link, route, this.#membership, this);
    this.#reports = new ProgressReports(context, link, route, this.#broadcast);
    this.#treeCheck = new TreeCheck(context, leader);
    const port = master === null ? null : context.ensemble.observerMasterPort;
    this.watch = new LearnerWatch(context, leader, this);
    this.#connector = new LeaderConnector(context, master ?? leader, port, this);
  }

  get newestZxid(): Zxid {
    const { recent, state } = this.#context;
    const begin = makeZxid(this.epoch, 0);
    return asZxid(Math.max(begin, recent.newestZxid, state.lastProcessedZxid));
  }

  get isDiscovering(): boolean {
    return this.#state === 'dialling' || this.#state === 'registering';
  }

  get isOver(): boolean {
    return this.#state === 'ended';
  }

  onPacket(packet: ReceivedPacket): void {
    if (packet.type === PacketType.claim && !this.isDiscovering) return this.#onClaim(packet);
    switch (this.#state) {
      case 'registering':
        return this.#onLeaderInfo(packet);
      case 'promised':
        if (packet.type === PacketType.confirmEpoch) {
          return writeBarePacket(this.#link.outbox, PacketType.confirmEpoch, packet.zxid);
        }
        return this.#beginSynchronising(packet);
      case 'syncing':
      case 'synced':
      case 'serving':
        return this.#handlePacket(packet);
      default:
        return this.refuse(packet);
    }
  }

  // Phase 1, discovery. A learner that has accepted an epoch refuses all earlier ones, also after
  // a restart. The leader of that epoch is told where the learner's history ends.

  start(): void {
    this.#reports.onTimer();
    this.#context.clients.areMovesLogged = false;
    this.#context.runningClock.watch(() => this.#check());
    this.#connector.start();
  }

  onPeerOpened(stream: PeerStreamId): void {
    if (!this.isOver && this.#connector.onOpened(stream)) this.#becomeRegistering(stream);
  }

  /** Sends FOLLOWERINFO or OBSERVERINFO, with the last accepted epoch. */
  #becomeRegistering(stream: PeerStreamId): void {
    const context = this.#context;
    assert(this.#state === 'dialling' && this.#stream === 0, 'a learner uses one stream at a time');
    this.#state = 'registering';
    this.#stream = stream;
    this.#hasConnected = true;
    // The history of a leader that sends no identity may have other forks and lists.
    this.takeover.identity = { ...context.trust.claim, marks: [], lists: [] };
    const info = learnerInfoOf(context, this.#isObserver);
    writeLearnerInfo(this.#link.outbox, info, context.joinTimeout.isPadding);
    context.endTurn();
  }

  /** Handles LEADERINFO: accepts the epoch unless a later one was accepted. */
  #onLeaderInfo(packet: ReceivedPacket): void {
    if (packet.type !== PacketType.leaderInfo) return this.refuse(packet);
    const { epochs, trust, limits, applier } = this.#context;
    const [epoch, { acceptedEpoch }] = [epochOf(packet.zxid), epochs];
    if (epoch < acceptedEpoch) {
      trust.hearEpoch(epoch);
      this.disconnect({ code: 'epochOutdated', epoch, acceptedEpoch });
    } else if (epoch >= limits.epochMax) this.disconnect({ code: 'epochInvalid', epoch });
    // Without its last zxid, the learner must not help to begin an epoch.
    else if (epoch !== (this.snapshotEpoch ?? epoch))
      this.disconnect({ code: 'treeDifferent', zxid: applier.differingZxid });
    else this.#becomePromised(epoch);
  }

  /** Stores the epoch as accepted, and only then sends ACKEPOCH. */
  #becomePromised(epoch: number): void {
    const { epochs } = this.#context;
    assert(this.#state === 'registering' && this.epoch === 0, 'a learner accepts one epoch');
    const isNew = epoch > epochs.acceptedEpoch;
    if (isNew) this.#context.acceptEpoch(epoch);
    this.#state = 'promised';
    this.epoch = epoch;
    this.afterFiles(() => {
      assert(epochs.acceptedEpoch === epoch, 'a learner promises its last accepted epoch', epoch);
      const ack = this.snapshotEpoch === null ? ackEpochOf(this.#context, isNew) : snapshotRequest;
      writeAckEpoch(this.#link.outbox, ack);
    });
  }

  // Phase 2, synchronisation. The history is durable before the epoch is entered, and both are
  // before NEWLEADER is acknowledged [ZOOKEEPER-3911, 4643, 4646, 4785]. So a vote with an epoch
  // stands for the whole history with which that epoch has begun.

  /** Handles DIFF, TRUNC or SNAP. */
  #beginSynchronising(packet: ReceivedPacket): void {
    const { lastZxid, extensions } = this.#context;
    if (!this.#link.runsMeerkat) for (const extension of extensions) extension.hearLeader(null);
    const isUseful = this.snapshotEpoch === null || packet.type === PacketType.snap;
    if (!isUseful || !this.takeover.begin(packet, lastZxid, this.epoch)) this.refuse(packet);
  }

  /** The history equals the leader's up to `lastZxid`. The rest comes as proposals and commits. */
  becomeSyncing(lastZxid: Zxid): void {
    assert(this.#state === 'promised', 'a learner takes a history after its promise');
    assert(this.#context.recent.outstandingCount === 0, 'proposals follow the history');
    this.#state = 'syncing';
    this.#broadcast.begin(lastZxid);
  }

  #onNewLeader(packet: ReceivedPacket): void {
    const isExpected = this.#state === 'syncing' && epochOf(packet.zxid) === this.epoch;
    if (!isExpected) return this.refuse(packet);
    const { applier, state } = this.#context;
    // Only the commits that follow a snapshot of this leader can still be missing in a fuzzy tree.
    if (applier.differingZxid !== 0 && this.takeover.kind !== 'SNAP') {
      applier.compareDigestsFrom(state.lastProcessedZxid + 1);
      this.#checkTree();
    }
    if (this.isOver) return;
    this.#membership.takeNewLeader(readNewLeaderConfig(packet));
    this.#becomePersisting();
  }

  #becomePersisting(): void {
    const context = this.#context;
    assert(this.#state === 'syncing', 'NEWLEADER ends the history');
    assert(!this.takeover.isMemoryStale, 'a learner stores the history that it has in memory');
    this.#state = 'persisting';
    context.storage.barrier((error) => {
      if (this.#state !== 'persisting') return;
      if (error !== null)
        return this.disconnect({ code: 'historyNotWritten', cause: error.message });
      context.enterEpoch(this.epoch, this.takeover.identity);
      context.whenStored(() => this.isOver || this.#becomeSynced());
    });
  }

  #becomeSynced(): void {
    const { currentEpoch } = this.#context.epochs;
    assert(this.#state === 'persisting', 'NEWLEADER is acknowledged after the disk');
    assert(currentEpoch === this.epoch, 'a learner has entered its epoch', this.epoch);
    this.#state = 'synced';
    writeBarePacket(this.#link.outbox, PacketType.ack, makeZxid(this.epoch, 0));
    this.resumeReading();
  }

  #onUpToDate(packet: ReceivedPacket): void {
    if (this.#state !== 'synced') return this.refuse(packet);
    const isAsBefore = this.#membership.activateNewLeader(this.epoch);
    if (!isAsBefore) return this.disconnect({ code: 'membersChanged' });
    if (this.isOver) return;
    // Commits that the leader made while it sent the snapshot have arrived before UPTODATE, so the
    // tree is complete.
    const { applier, state } = this.#context;
    applier.compareDigestsFrom(state.lastProcessedZxid + 1);
    this.#checkTree();
    if (!this.isOver) this.#becomeServing();
  }

  // Phase 3, broadcast. `learner-broadcast.ts` logs, acknowledges and applies, in the leader's
  // order. A proposal is durable before it is acknowledged, and committed before a client sees it.

  /** Acknowledges UPTODATE and the durable, uncommitted proposals, and accepts clients. */
  #becomeServing(): void {
    const { clients, epochs, ensemble, durableZxid } = this.#context;
    assert(this.#state === 'synced' && !clients.isServing, 'clients are served from UPTODATE on');
    assert(epochs.acceptedEpoch === this.epoch, 'a learner has accepted no later epoch');
    this.#state = 'serving';
    if (this.#renewal !== null) this.watch.grantDueMs = this.#context.clock.monotonicMs();
    writeBarePacket(this.#link.outbox, PacketType.ack, makeZxid(this.epoch, 0));
    this.#treeCheck.onServing();
    this.#broadcast.beginAcknowledging();
    this.#broadcast.isWithoutLog = this.#isObserver && !ensemble.observerLogs;
    clients.serve(this.#forwardedWrites);
    if (!this.#isObserver) this.#broadcast.acknowledge(durableZxid);
    this.#context.member.onServing(this.takeover.kind, this.#renewal !== null);
    if (this.isOver || this.#isObserver || ensemble.observerMasterPort === 0) return;
    const [epoch, link, route] = [this.epoch, this.#link, this.#forwardedWrites];
    this.observerMaster = new ObserverMaster(this.#context, epoch, link, route, this.#reports);
    this.observerMaster.start(this.#renewal);
  }

  /** Proposals and commits also complete the history in phase 2. */
  #handlePacket(packet: ReceivedPacket): void {
    const known = packet.type as TypeToLearner;
    switch (known) {
      case PacketType.proposal:
        if (this.#state === 'serving') this.#context.counters.proposalsReceived++;
        return this.#broadcast.propose(packet);
      case PacketType.inform:
        if (this.#state === 'serving') this.#context.counters.commitsReceived++;
        this.#broadcast.propose(packet);
        return this.#broadcast.commit(packet.zxid);
      case PacketType.commit:
        if (this.#state === 'serving') this.#context.counters.commitsReceived++;
        return this.#broadcast.commit(packet.zxid);
      case PacketType.earlyCommit:
        if (this.#state !== 'serving' || this.#isObserver) return this.refuse(packet);
        return this.#broadcast.takeOffer(packet);
      case PacketType.commitAndActivate:
        return this.#broadcast.activate(packet);
      case PacketType.informAndActivate:
        this.#broadcast.propose(packet);
        return this.#broadcast.activate(packet);
      case PacketType.newLeader:
        return this.#onNewLeader(packet);
      case PacketType.upToDate:
        return this.#onUpToDate(packet);
      case PacketType.ping:
        this.#reports.onPing(readOverdueMs(packet));
        return this.#forwardedWrites.answerPing(packet.zxid, this.#renewal !== null);
      case PacketType.revalidate: {
        const revalidation = readRevalidation(packet);
        if (revalidation === null) return this.refuse(packet);
        return this.#forwardedWrites.onRevalidated(revalidation);
      }
      case PacketType.sync:
        if (!this.#forwardedWrites.answerSync()) this.refuse(packet);
        return;
      case PacketType.handover: {
        const successor = readSuccessor(packet);
        return this.disconnect({ code: 'handedOver', leader: this.#leader, successor }, successor);
      }
      case PacketType.leaderInfo:
      case PacketType.confirmEpoch:
      case PacketType.claim:
      case PacketType.diff:
      case PacketType.trunc:
      case PacketType.snap:
        return this.refuse(packet);
      default:
        known satisfies never;
        return this.refuse(packet);
    }
  }

  /** Acknowledges proposals that are durable, and commits those that the leader has offered. */
  onDurable(zxid: Zxid): void {
    this.#reports.onProgress();
    if (this.#state !== 'serving' || this.#isObserver) return;
    this.#broadcast.acknowledge(zxid);
    if (!this.#broadcast.canCommitEarly) return;
    this.#context.clients.beginCommit();
    this.#guard(() => this.#broadcast.commitEarly());
  }

  /** Sends the packets written in this turn. */
  flush(): void {
    this.#broadcast.countCommitted();
    if (this.#state === 'serving') this.#renewal?.report();
    this.observerMaster?.flush();
    if (this.#link.outbox.length === 0 || this.#stream === 0 || this.#state === 'ended') return;
    const { peers } = this.#context;
    // The buffer is shared with `ForwardedWrites`, and the network keeps the bytes passed to it.
    const bytes = this.#link.outbox.toBytes();
    this.#link.outbox.clear();
    this.#forwardedWrites.onSent();
    peers.send(this.#stream, bytes, 0, bytes.length);
  }

  // The end of the role.

  /** Ends the role. The member then looks for a leader. */
  disconnect(reason: RoleEndReason, nextLeader: number | null = null): void {
    if (this.#state === 'ended') return;
    this.#becomeEnded();
    this.#context.member.onRoleEnded(reason, nextLeader);
  }

  refuse(packet: ReceivedPacket): void {
    this.disconnect({ code: 'packetUnexpected', type: packet.type, phase: this.#state });
  }

  close(): void {
    if (!this.isOver) this.#becomeEnded();
  }

  #becomeEnded(): void {
    const { runningClock, peers } = this.#context;
    assert(!this.isOver, 'a learner ends once');
    assert((this.#stream === 0) === (this.#state === 'dialling'), 'only dialling has no stream');
    this.#state = 'ended';
    this.#reports.close();
    runningClock.stop();
    this.#connector.close();
    this.takeover.close();
    this.observerMaster?.close();
    if (this.#stream !== 0) peers.destroy(this.#stream);
    this.#renewal?.close();
  }

  /** Acts on the deadlines that have passed, and returns the time until the next, ms. */
  #check(): number {
    if (!this.takeover.isOverLimit) return this.watch.check();
    this.disconnect({ code: 'snapshotTooLarge', leader: this.#leader });
    return 0;
  }

  // The connection. Reading pauses for the disk, so that the packets take effect in their order.

  onPeerBytes(stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    if (stream !== this.#stream || this.#state === 'ended') return;
    assert(this.#state !== 'dialling', 'bytes come from a stream that has opened');
    this.#hasHeard = true;
    this.watch.onHeard();
    this.#reports.onProgress();
    this.#context.clients.beginCommit();
    this.#guard(() => this.#reader.push(bytes, start, end));
    if (this.isPaused && !this.isOver) this.#context.peers.setReading(stream, false);
  }

  #guard(action: () => void): void {
    try {
      this.#context.attempt(action);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.disconnect({ code: 'packetMalformed', leader: this.#leader, cause: error.message });
    }
  }

  /** Nothing is read while the next packet has to wait for the disk. */
  get isPaused(): boolean {
    const isWaiting = this.takeover.isDiskBusy || this.#isStoring;
    return isWaiting || this.#state === 'persisting' || this.#state === 'ended';
  }

  /** Runs `action` when the epochs and the configuration are durable. Reads nothing until then. */
  afterFiles(action: () => void): void {
    if (!this.#context.storage.files.isBusy) return action();
    this.#isStoring = true;
    this.#context.whenStored(() => {
      if (this.isOver) return;
      this.#isStoring = false;
      this.#context.clients.beginCommit();
      action();
      this.resumeReading();
    });
  }

  /** Handles the packets that arrived during a pause, and ends the turn. */
  resumeReading(): void {
    this.watch.onHeard();
    this.#guard(() => this.#reader.resume());
    if (!this.isPaused) this.#context.peers.setReading(this.#stream, true);
    this.#context.endTurn();
  }

  /** A snapshot does not consist of packets. */
  get isRaw(): boolean {
    return this.takeover.isReceiving;
  }

  onRaw(bytes: Uint8Array, start: number, end: number): number {
    return this.takeover.receive(bytes, start, end);
  }

  onPeerDrained(): void {}

  /** Handles a connection that was closed by the leader or the network. */
  onPeerClosed(stream: PeerStreamId, reason: string): void {
    if (this.#state === 'ended') return;
    // A leader ends right after the commit that replaces it.
    if (this.#isStoring) return this.#context.whenStored(() => this.onPeerClosed(stream, reason));
    if (stream === this.#stream && this.#state === 'registering' && !this.#hasHeard)
      this.#becomeDialling();
    if (stream !== this.#stream) return this.#connector.onClosed(stream, reason);
    this.disconnect({ code: 'leaderDisconnected', leader: this.#leader, cause: reason });
  }

  #becomeDialling(): void {
    assert(this.#state === 'registering' && this.epoch === 0, 'a learner redials before its epoch');
    this.#state = 'dialling';
    this.#stream = 0;
  }

  onUnreachable(cause: string): void {
    this.disconnect(this.dialFailure(cause));
  }

  dialFailure(cause: string): LearnerEndReason {
    const code = this.#hasConnected ? 'leaderDisconnected' : 'leaderUnreachable';
    return { code, leader: this.#leader, cause };
  }

  get step(): WatchingLearner['step'] {
    const state = this.#state;
    if (state === 'dialling' || state === 'synced' || state === 'serving') return state;
    return this.#link.runsMeerkat ? 'receiving' : 'registering';
  }

  // Beyond plain ZAB: the id of the history, and the digests of the tree.

  /** Handles CLAIM: the id of the leader's history, which is stored only beside that history. */
  #onClaim(packet: ReceivedPacket): void {
    const data = dataReader(packet);
    const addition = readLeaderAddition(data);
    if (addition === null) {
      throw new JuteError(
        'its history cannot be identified. If it runs Meerkat before 0.8.0, upgrade it',
      );
    }
    const { claim, capabilities } = addition;
    this.takeover.identity = claim;
    this.#link.runsMeerkat = true;
    this.#context.clients.areMovesLogged = capabilities.logsMoves;
    for (const extension of this.#context.extensions) extension.hearLeader(capabilities);
    this.takeover.configText = readConfigAfterClaim(data) ?? this.takeover.configText;
    const [target, key] = [this.#connector.targetOf(this.#stream), capabilities.leaseKey];
    if (key) this.#renewal ??= new LeaseRenewal(this.#context, target, key, this.watch);
    const { history } = this.#context.storage;
    // Stores the leader's lists first: a crash may keep its transactions, and lose its epoch.
    const hasHistory = this.#state === 'synced' || this.#state === 'serving';
    const known = hasHistory ? identityOf(claim) : { lists: claim.lists };
    if (hasHistory || history.record !== null) history.updateLater(known);
    // A snapshot does not pass through the log, and an observer may have none.
    if (!hasHistory || this.#isObserver) return this.afterFiles(() => {});
    // Each voter that joins brings a claim. Reading on lets them share a sync, and answers PINGs.
    this.#context.putBeforeLog();
    this.observerMaster?.master.announceHistory();
  }

  /** The leader answers a sync once a quorum has confirmed that it follows. */
  confirmQuorum(onConfirmed: () => void): void {
    assert(this.#state === 'serving', 'only a learner that serves asks for a sync');
    this.#forwardedWrites.confirmReads(onConfirmed);
  }

  /** While the history arrives, only its end is checked. */
  onDigestDifferent(): void {
    if (this.#state === 'serving') this.#checkTree();
  }

  /** Disconnects if the tree has to be replaced. */
  #checkTree(): void {
    const { isContradicted, differingZxid: zxid } = this.#context.applier;
    const isServing = this.#state === 'serving';
    const hasTakenSnapshot = this.takeover.kind === 'SNAP';
    const learner = { epoch: this.epoch, isServing, hasTakenSnapshot };
    if (!isContradicted || !this.#treeCheck.needsSnapshot(learner)) return;
    this.disconnect({ code: 'snapshotNeeded', leader: this.#leader, zxid });
  }
}
