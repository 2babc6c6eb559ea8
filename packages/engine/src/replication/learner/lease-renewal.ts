/**
 * Renews a learner's lease (`session-lease.ts`). Opens the second stream to its master, and answers
 * each round of the leader with the active sessions. An observer master also passes the rounds, the
 * reports and the grants of its observers on.
 */
import { assert, JuteWriter } from '@meerkat/protocol';
import type { DialTarget, PeerStreamEvents, PeerStreamId } from '../../base/ports.ts';
import type { RoleEndReason } from '../../base/role-end-reason.ts';
import type { LeaseStreams } from '../learner-master/lease-streams.ts';
import type { MemberContext } from '../state/member-context.ts';
import { type LeaseListener, type LeaseRound, LeaseStream } from '../wire/lease-stream.ts';
import { sessionReportBytes, writeSessionReport } from '../wire/session-packets.ts';

export class LeaseRenewal implements PeerStreamEvents, LeaseListener {
  readonly #context: MemberContext;
  readonly #leader: number;
  readonly #target: DialTarget;
  readonly #key: number;
  readonly #learner: { disconnect(reason: RoleEndReason): void };
  /** The last round, until it is answered. */
  #round: LeaseRound | null = null;
  /** The streams of the observers that follow this member; null when it accepts none. */
  #observers: LeaseStreams | null = null;
  /** Monotonic time of the last round that was not late, or of the first dial, ms. */
  #punctualMs: number;
  #stream: LeaseStream;
  #hasHeard = false;
  #timer = 0;
  #isClosed = false;

  /** @param key from the master's claim */
  constructor(
    context: MemberContext,
    leader: number,
    target: DialTarget,
    key: number,
    learner: { disconnect(reason: RoleEndReason): void },
  ) {
    this.#context = context;
    this.#leader = leader;
    this.#target = target;
    this.#key = key;
    this.#learner = learner;
    this.#punctualMs = context.clock.monotonicMs();
    this.#stream = this.#dial();
  }

  /**
   * The leader's last sign of life, ms. A leader with a slow processor sends now and then, and runs
   * too rarely to give way. So a late round does not count, but the start of the lease does.
   */
  get heardMs(): number {
    return Math.max(this.#punctualMs, this.#context.lease.startMs);
  }

  /** Renews the leases of observers too. Their origin is their first stream to this member. */
  relay(observers: LeaseStreams): void {
    this.#observers = observers;
    observers.onReport = (observer, report) => {
      // No report may be left out: the next one would show its sessions as silent.
      if (this.#stream.isFull) observers.remove(observer);
      else this.#stream.sendReport({ ...report, origin: observer.stream });
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#context.clock.cancelTimer(this.#timer);
    this.#context.peers.destroy(this.#stream.id);
  }

  /**
   * Answers the last round. Call it at the end of a turn in which the member serves: after a pause,
   * the pings that have waited are read by then.
   */
  report(): void {
    const round = this.#round;
    if (round === null || this.#isClosed || this.#stream.isFull) return;
    const { intake, clock, limits } = this.#context;
    this.#round = null;
    const sessions = new JuteWriter(256);
    const countMax = Math.floor(limits.leaseReportBytesMax / sessionReportBytes);
    intake.touchedSessions.take(countMax, (session) => writeSessionReport(sessions, session));
    const sentMs = Math.floor(clock.monotonicMs());
    const { roundMs } = round;
    this.#stream.sendReport({ roundMs, origin: 0, sentMs, sessions: sessions.written() });
    this.#observers?.beginRound(round);
  }

  onRound(round: LeaseRound): void {
    const { clock, lease } = this.#context;
    if (!round.isLate) this.#punctualMs = clock.monotonicMs();
    lease.leaderShortestMs = round.shortestTimeoutMs;
    this.#round = round;
  }

  onGrant(origin: number, startMs: number): void {
    const { lease, clock } = this.#context;
    if (origin === 0) lease.renew(Math.min(startMs, clock.monotonicMs()));
    else this.#observers?.grant(origin, 0, startMs);
  }

  onPeerOpened(): void {
    if (!this.#isClosed) this.#stream.sendHello(this.#key);
  }

  onPeerBytes(_stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    if (this.#isClosed) return;
    this.#hasHeard = true;
    const cause = this.#stream.receive(bytes, start, end);
    if (cause !== null)
      this.#learner.disconnect({ code: 'packetMalformed', leader: this.#leader, cause });
  }

  onPeerDrained(): void {}

  /**
   * Waits a short time, in which a handover can still arrive on the first stream. On a slow link,
   * where PINGs are late, the end of that stream comes only behind its transactions.
   */
  onPeerClosed(_stream: PeerStreamId, reason: string): void {
    if (this.#isClosed) return;
    const { clock, limits, lease, config, intake } = this.#context;
    const isBehind = this.#hasHeard && intake.isServing && lease.unheardMs > config.tickTimeMs;
    assert(this.#timer === 0, 'a stream is closed once');
    const onTimer = (): void => this.#onLost(`its second connection, for the lease: ${reason}`);
    this.#timer = clock.startTimer(isBehind ? 0 : limits.handoverMsMax, { onTimer }, 0);
  }

  /** Dials again only if the stream has never worked. After a lost report, sessions look silent. */
  #onLost(cause: string): void {
    const leader = this.#leader;
    if (this.#hasHeard)
      return this.#learner.disconnect({ code: 'leaderDisconnected', leader, cause });
    this.#context.notice('no lease', leader, `this member dials its leader again for ${cause}`);
    this.#timer = 0;
    this.#stream = this.#dial();
  }

  #dial(): LeaseStream {
    const { peers, config, ensemble, limits } = this.#context;
    const id = peers.dial(this.#target, ensemble.syncLimitTicks * config.tickTimeMs, this);
    return new LeaseStream(id, peers, limits.leaseReportBytesMax, this);
  }
}
