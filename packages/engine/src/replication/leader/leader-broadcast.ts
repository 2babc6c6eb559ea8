/**
 * Phase 3 on the leader (`Leader.propose`, `Leader.tryToCommit`). `WritePipeline` checks a write,
 * gives it the next zxid, and appends it to the log. This class proposes it to all followers, and
 * commits it once a quorum has it in its logs. The leader need not be among them.
 *
 * - Proposals belong to the leader's epoch, and have no gap.
 * - Commits have the order of the proposals.
 * - Nothing is committed after a reconfiguration that makes another member the leader.
 */
import {
  assert,
  asZxid,
  counterOf,
  ErrorCode,
  epochOf,
  JuteReader,
  makeZxid,
  OpCode,
  type ReconfigRequest,
  type Zxid,
} from '@meerkat/protocol';
import {
  counterMax,
  type ProposalListener,
  WritePipeline,
} from '../../requests/writes/write-pipeline.ts';
import { newWriteRequest } from '../../requests/writes/write-route.ts';
import { moveXid } from '../../sessions/session.ts';
import { int32At, typeIn } from '../../transactions/transaction-bytes.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import type { Needs } from '../state/needs.ts';
import { writeCommitAndActivate, writeInform } from '../wire/broadcast-packets.ts';
import { PacketType } from '../wire/packet-types.ts';
import { writeBarePacket } from '../wire/quorum-packet.ts';
import { agreedZxid } from './commit-rule.ts';
import { EarlyCommits } from './early-commits.ts';
import type { FollowerWait } from './follower-wait.ts';
import { LeaderMembership } from './leader-membership.ts';
import { LearnerRequests } from './learner-requests.ts';
import { QuorumRounds } from './quorum-rounds.ts';

type Context = Needs<'recent' | 'storage' | 'durableZxid' | 'epochs' | 'state' | 'applier'> &
  Needs<'membership' | 'trust' | 'member' | 'clients' | 'counters'>;

export class LeaderBroadcast implements ProposalListener {
  /** Whether another member has to lead, or this one at other addresses. Ends all commits. */
  hasResigned = false;
  /** The leader that a committed reconfiguration has designated; null when an election decides. */
  nextLeader: number | null = null;
  /** Whether the epoch has no zxids left. */
  isExhausted = false;
  /** Requests of the learners' clients; null until the leader serves. */
  requests: LearnerRequests | null = null;
  readonly earlyCommits: EarlyCommits;
  readonly #context: Context;
  readonly #master: LearnerMaster;
  readonly #membership: LeaderMembership;
  readonly #followers: FollowerWait;
  readonly #rounds: QuorumRounds;
  #pipeline: WritePipeline | null = null;
  /** Callbacks that wait until a quorum has answered the given round. */
  readonly #confirmations: { readonly round: number; readonly onConfirmed: () => void }[] = [];
  /** Linearizable reads whose round is confirmed, and the offer that each still waits for. */
  readonly #reads: { readonly zxid: Zxid; readonly onConfirmed: () => void }[] = [];
  /** Size of all committed transactions. */
  committedBytes = 0;
  /** Size of the last, smallest and largest proposal, bytes. */
  readonly proposalSizes = { last: -1, min: -1, max: -1 };

  constructor(context: Context, master: LearnerMaster, followers: FollowerWait) {
    this.#master = master;
    this.#followers = followers;
    this.#context = context;
    this.earlyCommits = new EarlyCommits(context);
    this.#rounds = new QuorumRounds(context.config.limits.quorumRoundsUnderWayMax);
    this.#membership = new LeaderMembership(context);
  }

  /** Starts to accept writes. `synced` are the voters that have the history, a quorum. */
  begin(epoch: number, synced: ReadonlySet<number>): void {
    const { state, storage, applier, clients, ensemble, recent } = this.#context;
    assert(recent.outstandingCount === 0, 'a new leader has no outstanding proposals');
    assert(this.#pipeline === null, 'a leader begins to serve once', epoch);
    const log = storage.log;
    assert(log !== null, 'a leader has a log');
    // The first zxid of an epoch is no transaction, but voters acknowledge it.
    const epochZxid = makeZxid(epoch, 0);
    state.lastProcessedZxid = epochZxid;
    // No member serves yet, so having the history up to the start of the epoch counts as an
    // acknowledgement.
    const acked = new Map([...synced].map((sid) => [sid, epochZxid]));
    const leader = this.#membership.activate(acked, epochZxid);
    this.hasResigned = leader !== ensemble.myId || this.#membership.hasMoved;
    this.#pipeline = new WritePipeline(state, log, applier, clients.replies, this);
    this.requests = new LearnerRequests(this.#context, this.#pipeline, this.#rounds, this);
    clients.lead(this.#pipeline);
  }

  /** Sends UPTODATE. The acknowledgements of that learner count from now on. */
  startServing(link: LearnerHandler): void {
    const { recent } = this.#context;
    if (this.#master.sync.javaLogs.keepsGap(link)) {
      const reason = 'its log was ahead of the leader, and it gets a snapshot next time';
      return this.#master.disconnect(link, reason);
    }
    assert(this.requests !== null, 'a learner serves after its leader', link.sid);
    const committedZxid = recent.hasCommitted ? recent.zxidOf(recent.committedEnd - 1) : asZxid(0);
    link.sendUpToDate(this.#rounds.sent, committedZxid);
  }

  /** Proposes the transaction `bytes[start, end)`, which this member is writing to its log. */
  onPrepared(bytes: Uint8Array, start: number, end: number, zxid: Zxid): void {
    const { recent, epochs } = this.#context;
    const { proposalSizes } = this;
    const size = end - start;
    proposalSizes.last = size;
    if (size > proposalSizes.max) proposalSizes.max = size;
    if (proposalSizes.min === -1 || size < proposalSizes.min) proposalSizes.min = size;
    assert(epochOf(zxid) === epochs.currentEpoch, 'a leader proposes in its epoch', zxid);
    recent.add(bytes, start, end, zxid);
    this.#context.counters.proposed++;
    if (typeIn(bytes, start) === OpCode.reconfig) this.#membership.begin(zxid);
    const { epochTransactionsMax } = this.#context.ensemble;
    this.isExhausted ||= counterOf(zxid) >= Math.min(epochTransactionsMax, counterMax);
    const last = recent.end - 1;
    const { toFollowers } = this.#master.buffers;
    toFollowers.writeBytes(recent.blockOf(last), recent.packetStart(last), recent.packetEnd(last));
  }

  /** Commits, in order, all transactions that a quorum has acknowledged. */
  commitAgreed(): void {
    if (!this.#mayCommit) return;
    this.#commitUpTo(agreedZxid(this.#ackedZxids(), this.#context.view, this.#membership.zxid));
  }

  get #mayCommit(): boolean {
    const { recent, storage } = this.#context;
    // A voter counts only when the leader has stored that it has joined (`LeaderHistory`).
    return recent.outstandingCount > 0 && !this.hasResigned && !storage.files.isBusy;
  }

  /** The last acknowledged zxid of each voter that gets the proposals; -1 until it serves. */
  #ackedZxids(): Map<number, Zxid> {
    const { ensemble, durableZxid } = this.#context;
    const acked = new Map<number, Zxid>([[ensemble.myId, durableZxid]]);
    for (const link of this.#master.learners) {
      if (!link.isForwarding || link.type !== 'participant') continue;
      acked.set(link.sid, link.stage === LearnerStage.serving ? link.ackedZxid : asZxid(-1));
    }
    return acked;
  }

  /** Commits, in order, all transactions up to `agreed`, which a quorum has in its logs. */
  #commitUpTo(agreed: Zxid): void {
    const { recent, storage, membership } = this.#context;
    let count = 0;
    let bytes = 0;
    if (agreed < recent.zxidOf(recent.committedEnd)) return;
    this.#context.clients.beginCommit();
    while (recent.outstandingCount > 0 && !this.hasResigned) {
      const number = recent.committedEnd;
      const zxid = recent.zxidOf(number);
      if (zxid > agreed) break;
      if (zxid === this.#membership.zxid) {
        membership.store(membership.lastSeen);
        // A follower ends its link at this commit if the leader or its own role changes.
        if (storage.files.isBusy || this.#followers.mustWait(zxid)) break;
      }
      const start = recent.bodyStart(number);
      const end = recent.bodyEnd(number);
      this.#commit(recent.blockOf(number), start, end, zxid);
      count++;
      bytes += end - start;
    }
    this.committedBytes += bytes;
    storage.onCommitted(count, bytes);
    this.#answerReads();
  }

  /** Sends COMMIT to followers and INFORM to observers, applies the write, and answers it. */
  #commit(block: Uint8Array, start: number, end: number, zxid: Zxid): void {
    const { recent, state, clients, counters } = this.#context;
    assert(zxid > state.lastProcessedZxid, 'commits have the order of their zxids');
    assert(this.#pipeline !== null, 'a leader that serves has a pipeline');
    assert(!this.hasResigned, 'a replaced leader commits nothing', zxid);
    this.requests?.beforeCommit(zxid);
    if (zxid === this.#membership.zxid) {
      this.#announceReconfig(block, start, end, zxid);
    } else {
      writeBarePacket(this.#master.buffers.toFollowers, PacketType.commit, zxid);
      counters.committed++;
    }
    if (this.#master.learners.some(isInformed) && zxid !== this.#membership.zxid) {
      writeInform(this.#master.buffers.toObservers, block, start, end, zxid, null);
    }
    clients.countAge(counters.propagationLatency, block, start);
    recent.commitNext();
    this.#pipeline.commitOne(block, start, end);
    if (typeIn(block, start) === OpCode.closeSession) {
      this.requests?.onSessionEnded(int32At(block, start), int32At(block, start + 4));
    }
    if (zxid === this.#membership.zxid) this.#membership.finish();
    this.requests?.onCommitted(zxid);
  }

  // Plain ZAB ends here. Rounds of PINGs confirm that a quorum still follows (`QuorumRounds`).

  requestRound(): number {
    return this.#rounds.request();
  }

  /** Calls `onConfirmed` when a quorum has answered a PING that was sent after this call. */
  confirmQuorum(onConfirmed: () => void): void {
    this.#confirmations.push({ round: this.#rounds.request(), onConfirmed });
  }

  /** Sends the PINGs of a round that was requested. */
  flush(): void {
    while (this.#rounds.isDue) {
      this.ping();
      this.onRoundAnswered();
    }
  }

  /**
   * Sends a PING to every serving learner. Learners answer in order, so the number of answers tells
   * which round they belong to.
   */
  ping(): void {
    const newest = this.#pipeline?.lastZxid ?? 0;
    this.#rounds.onPingSent();
    for (const link of this.#master.learners) {
      if (link.stage === LearnerStage.serving) {
        this.#master.ping(link, newest);
        link.contact.onAsked(this.#rounds.sent);
      }
    }
  }

  /** Answers the syncs whose round is confirmed by now. */
  onRoundAnswered(): void {
    if (!this.#rounds.isAwaited || this.hasResigned) return;
    const { ensemble, view, state, clients } = this.#context;
    if (!this.#rounds.countAnswers(ensemble.myId, this.#master.learners, view)) return;
    clients.beginCommit();
    this.#pipeline?.onRoundConfirmed(this.#rounds.confirmed);
    this.requests?.onCommitted(state.lastProcessedZxid);
    const { confirmed } = this.#rounds;
    while ((this.#confirmations[0]?.round ?? Number.POSITIVE_INFINITY) <= confirmed) {
      this.#confirmations.shift()?.onConfirmed();
    }
  }

  // Reconfigurations (`LeaderMembership`), early commits (`EarlyCommits`) and sessions.

  reconfigure(request: ReconfigRequest, version: Zxid): string | ErrorCode {
    // Observers do not count here, even those that the new configuration makes voters
    // (`Leader.isQuorumSynced`).
    const synced = this.#master.learners.filter(
      ({ stage, type }) => stage >= LearnerStage.synced && type === 'participant',
    );
    const ids = synced.map(({ sid }) => sid);
    return this.#membership.reconfigure(request, version, ids);
  }

  /** Puts a committed reconfiguration in force, and announces the leader to the learners. */
  #announceReconfig(block: Uint8Array, start: number, end: number, zxid: Zxid): void {
    const leader = this.#membership.activate(this.#ackedZxids(), zxid);
    this.hasResigned = leader !== this.#context.ensemble.myId || this.#membership.hasMoved;
    this.nextLeader = this.hasResigned ? leader : null;
    writeCommitAndActivate(this.#master.buffers.toFollowers, zxid, leader);
    writeInform(this.#master.buffers.toObservers, block, start, end, zxid, leader);
  }

  /** Offers early commits to the followers (`EarlyCommits`). */
  offerCommits(): void {
    if (!this.#mayCommit) return;
    const reconfigZxid = this.#membership.zxid;
    const zxidMax = Math.min(this.requests?.awaitedZxid ?? 0, (reconfigZxid ?? Infinity) - 1);
    this.earlyCommits.offer(this.#master.learners, zxidMax, reconfigZxid);
  }

  /**
   * Ends the offers to a voter that joins again. Returns false, and keeps them, while it may have
   * committed more than this leader.
   *
   * @param isActive whether this leader still commits
   */
  settleOffers(link: LearnerHandler, isActive: boolean): boolean {
    const { state } = this.#context;
    const taken = this.earlyCommits.takenBy(link);
    if (taken === null) return true;
    const isAhead = (): boolean => taken.zxid > state.lastProcessedZxid;
    // The conditions of a commit were met at the time of the offer.
    if (isAhead() && taken.isLogged && isActive) this.#commitUpTo(taken.zxid);
    if (isAhead()) return false;
    this.earlyCommits.withdraw(link.sid);
    return true;
  }

  /** Like `confirmQuorum`, but also waits until the earlier offers are committed. */
  confirmReads(onConfirmed: () => void): void {
    const zxid = this.earlyCommits.newestZxid;
    this.confirmQuorum(() => {
      this.#reads.push({ zxid, onConfirmed });
      this.#answerReads();
    });
  }

  #answerReads(): void {
    while ((this.#reads[0]?.zxid ?? Infinity) <= this.#context.state.lastProcessedZxid) {
      this.#reads.shift()?.onConfirmed();
    }
  }

  get outstandingBytes(): number {
    return this.#context.recent.outstandingBytes;
  }

  /** Logs the move of a session as a failed write, which ZooKeeper and all releases can read. */
  logMove(sessionHi: number, sessionLo: number): void {
    const { clients, state, ensemble, clock } = this.#context;
    const session = state.sessions.get(sessionHi, sessionLo);
    // A local session of a learner can be upgraded before the answer.
    const mayLive = session === undefined ? ensemble.localSessionsEnabled : !session.closing;
    if (!clients.areMovesLogged || !mayLive) return;
    const request = { ...newWriteRequest(), sessionHi, sessionLo, xid: moveXid };
    this.#pipeline?.prepare(request, new JuteReader(), clock.wallMs(), ErrorCode.sessionMoved);
  }

  /** Tells the learners that the coming silence is work, if it is long or a round is overdue. */
  beforeStep(isLarge: boolean): void {
    const { clock, timeouts } = this.#context;
    const { leases } = this.#master;
    const roundMs = Math.floor(clock.monotonicMs());
    const roundAgeMs = roundMs - leases.round.roundMs;
    if (leases.round.leaderTimeoutMs === 0 || !(isLarge || roundAgeMs > timeouts.roundMs)) return;
    leases.beginRound({ ...leases.round, roundMs, leaderTimeoutMs: 0 });
  }
}

const isInformed = (link: LearnerHandler): boolean => link.isForwarding && link.type === 'observer';
