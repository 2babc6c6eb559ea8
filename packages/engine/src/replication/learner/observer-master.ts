/**
 * Serves the observers that follow a follower (`ObserverMaster.java`): brings them to this member's
 * history, forwards commits to them, and passes the requests of their clients on to the leader as
 * its own.
 */
import { assert, asZxid, counterOf, epochOf, makeZxid, type Zxid } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { ListenFailure } from '../../base/role-end-reason.ts';
import type { QuorumConfig } from '../../quorum/quorum-config.ts';
import {
  type LearnerHandler,
  LearnerStage,
  type RequestHandler,
} from '../learner-master/learner-handler.ts';
import {
  LearnerMaster,
  type LearnerMasterRole,
  type MasterContext,
} from '../learner-master/learner-master.ts';
import { writeInform } from '../wire/broadcast-packets.ts';
import type { LeaderLink, ReceivedPacket } from '../wire/quorum-packet.ts';
import type { SessionReport } from '../wire/session-packets.ts';
import type { ForwardedWrites } from './forwarded-writes.ts';
import type { LeaseRenewal } from './lease-renewal.ts';
import type { ProgressReports } from './progress-reports.ts';

export class ObserverMaster implements LearnerMasterRole, TimerListener {
  readonly epoch: number;
  readonly requests: RequestHandler = this;
  readonly #context: MasterContext;
  readonly #forwardedWrites: ForwardedWrites;
  readonly #reports: ProgressReports;
  readonly master: LearnerMaster;
  /** Observers that are ahead of this follower, and wait for it. */
  readonly #ahead = new Set<LearnerHandler>();
  #timer = 0;

  /** @param epoch the epoch of the leader */
  constructor(
    context: MasterContext,
    epoch: number,
    leader: LeaderLink,
    route: ForwardedWrites,
    reports: ProgressReports,
  ) {
    this.#context = context;
    this.epoch = epoch;
    this.#forwardedWrites = route;
    this.#reports = reports;
    this.master = new LearnerMaster(context, this, leader);
  }

  /** The first zxid of the epoch: NEWLEADER and its ACK carry it. */
  get epochZxid(): Zxid {
    return makeZxid(this.epoch, 0);
  }

  /** The newest transaction that an observer can have received. */
  get newestZxid(): Zxid {
    return asZxid(Math.max(this.#context.recent.newestZxid, this.epochZxid));
  }

  /**
   * Listens for observers. If the port is in use, the follower continues; Java's restarts.
   *
   * @param renewal that of this member, which renews the observers' leases too; null for none
   */
  start(renewal: LeaseRenewal | null): void {
    const { clock, timeouts, epochs } = this.#context;
    renewal?.relay(this.master.leases);
    assert(epochs.currentEpoch === this.epoch, 'a follower passes on its own epoch', this.epoch);
    this.listen();
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
  }

  /** Listens on the member's present addresses. A server that was removed has none. */
  listen(): void {
    this.master.acceptor.listen(this.#context.ensemble.observerMasterPort);
  }

  /** Disconnects all observers. */
  close(): void {
    this.#context.clock.cancelTimer(this.#timer);
    this.master.close();
  }

  /** Sends the packets written in this turn. */
  flush(): void {
    if (this.master.isClosed) return;
    for (const link of this.master.learners) {
      if (link.isPaused && this.#forwardedWrites.hasRoomForObservers) link.resume();
    }
    this.master.flush();
  }

  /**
   * Forwards a transaction, `block[start, end)`, that is committed and applied here.
   *
   * @param leader the leader from this transaction on, when it is a reconfiguration; else null
   */
  onCommitted(
    block: Uint8Array,
    start: number,
    end: number,
    zxid: Zxid,
    leader: number | null,
  ): void {
    if (this.master.learners.length > 0)
      writeInform(this.master.buffers.toObservers, block, start, end, zxid, leader);
    for (const link of this.#ahead) {
      if (link.peerLastZxid <= zxid) this.#synchronise(link);
    }
  }

  /** Only logs the failure: the observers connect to another member. */
  onListenFailed(failure: ListenFailure): void {
    this.#context.events?.onListenFailed(failure);
  }

  onPacketsHandled(): void {}

  onDisconnected(link: LearnerHandler): void {
    this.#ahead.delete(link);
  }

  onHello(link: LearnerHandler): string | null {
    if (link.type !== 'observer') return 'it is no observer, and this server is not the leader';
    if (this.#reports.isFarBehind) return farBehindText;
    const { trust } = this.#context;
    const refusal = this.master.refusalOf(link, false) ?? trust.refusalOf(link.claim, true);
    if (refusal !== null) return refusal;
    this.master.replaceOlder(link);
    link.sendEpoch(this.epoch);
    return null;
  }

  /**
   * Sends the history, or first waits for the commits that the observer has from another master.
   */
  onEpochAccepted(link: LearnerHandler): void {
    const { state } = this.#context;
    const isAhead = link.peerLastZxid > state.lastProcessedZxid;
    // The first zxid of an epoch is no transaction that could be missing here.
    if (!isAhead || counterOf(link.peerLastZxid) === 0) this.#synchronise(link);
    else this.#ahead.add(link);
  }

  onSynced(link: LearnerHandler): void {
    this.master.endSynchronising(link);
    link.sendUpToDate();
  }

  touch(_link: LearnerHandler, sessionHi: number, sessionLo: number, timeoutMs: number): void {
    this.#context.clients.touchedSessions.touch(sessionHi, sessionLo, timeoutMs);
  }

  /** Disconnects an observer whose request would make the leader disconnect this follower. */
  handleRequest(link: LearnerHandler, packet: ReceivedPacket): string | null {
    const refusal = this.#forwardedWrites.forward(link, packet);
    if (!this.#forwardedWrites.hasRoomForObservers) link.pause();
    return refusal;
  }

  revalidate(link: LearnerHandler, session: SessionReport): null {
    this.#context.counters.revalidations++;
    this.#forwardedWrites.revalidateForObserver(link, session);
    if (!this.#forwardedWrites.hasRoomForObservers) link.pause();
    return null;
  }

  /**
   * Runs twice per tick: sends PINGs, and drops the observers that are silent or served too late.
   */
  onTimer(): void {
    assert(!this.master.isClosed, 'the timer ends with the role');
    const { clock, runningClock, timeouts, state, view } = this.#context;
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
    const waitMs = Math.min(timeouts.syncLimitMs, timeouts.initLimitMs);
    for (const link of this.#ahead) {
      // A voter that has restarted as an observer may have one of the two copies of a commit.
      if (view.isVoter(link.sid) && epochOf(link.peerLastZxid) === this.epoch) continue;
      // No quorum counts the other transactions beyond this follower's, so they are truncated.
      if (runningClock.ageMs(link.contact.heardMs) >= waitMs) this.#synchronise(link);
    }
    this.master.onTick(true);
    this.master.disconnectOverdue();
    for (const link of this.master.learners) {
      if (this.#reports.isFarBehind) this.master.disconnect(link, farBehindText);
      else if (link.stage === LearnerStage.serving) this.master.ping(link, state.lastProcessedZxid);
    }
    this.#context.endTurn();
  }

  #synchronise(link: LearnerHandler): void {
    assert(link.stage === LearnerStage.promised, 'an observer gets the history after ACKEPOCH');
    this.#ahead.delete(link);
    const config = (): QuorumConfig => this.#context.membership.current;
    this.master.synchronise(link, this.epochZxid, config);
  }
}

const farBehindText = 'this follower is more than syncLimit behind its leader';
