/**
 * Renews a learner's lease (`session-lease.ts`). Opens the second stream to its master, and answers
 * each round of the leader with the active sessions. An observer master also passes the rounds, the
 * reports and the grants of its observers on.
 */

import { assert, JuteWriter } from '@meerkat/protocol';
import type { DialTarget, PeerStreamEvents, PeerStreamId } from '../../base/ports.ts';
import type { LeaseStreams } from '../learner-master/lease-streams.ts';
import type { Needs } from '../state/needs.ts';
import { type LeaseListener, type LeaseRound, LeaseStream } from '../wire/lease-stream.ts';
import { sessionReportBytes, writeSessionReport } from '../wire/session-packets.ts';
import type { LearnerWatch } from './learner-watch.ts';

type Context = Needs<'state' | 'peers' | 'clients' | 'lease'>;

export class LeaseRenewal implements PeerStreamEvents, LeaseListener {
  readonly #context: Context;
  readonly #target: DialTarget;
  readonly #key: number;
  readonly #watch: LearnerWatch;
  /** The last round, until it is answered. */
  #round: LeaseRound | null = null;
  /** The streams of the observers that follow this member; null when it accepts none. */
  #observers: LeaseStreams | null = null;
  #stream: LeaseStream;
  #hasHeard = false;
  /** The `seenMs` of the last crowd that needs no report. */
  #crowdMs: number;
  #timer = 0;
  #isClosed = false;

  /** @param key from the master's claim */
  constructor(context: Context, target: DialTarget, key: number, watch: LearnerWatch) {
    this.#context = context;
    this.#target = target;
    this.#key = key;
    this.#watch = watch;
    this.#crowdMs = context.state.sessions.crowd.seenMs;
    this.#stream = this.#dial();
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
    const { clients, clock, limits, state } = this.#context;
    this.#round = null;
    if (state.sessions.crowd.seenMs > this.#crowdMs) this.#stream.sendCrowd();
    this.#crowdMs = state.sessions.crowd.seenMs;
    const sessions = new JuteWriter(256);
    const countMax = Math.floor(limits.leaseReportBytesMax / sessionReportBytes);
    clients.touchedSessions.take(countMax, (session) => writeSessionReport(sessions, session));
    const sentMs = Math.floor(clock.monotonicMs());
    const { roundMs } = round;
    this.#stream.sendReport({ roundMs, origin: 0, sentMs, sessions: sessions.written() });
    this.#observers?.beginRound(round);
  }

  onRound(round: LeaseRound): void {
    this.#context.lease.leaderShortestMs = round.shortestTimeoutMs;
    this.#round = round;
    this.#watch.onRound(round);
  }

  onGrant(origin: number, startMs: number): void {
    const { lease, clock, timeouts } = this.#context;
    if (origin !== 0) return this.#observers?.grant(origin, 0, startMs);
    this.#watch.grantDueMs = clock.monotonicMs() + timeouts.roundMs;
    lease.renew(Math.min(startMs, clock.monotonicMs()));
  }

  onPeerOpened(): void {
    if (!this.#isClosed) this.#stream.sendHello(this.#key);
  }

  onPeerBytes(_stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    if (this.#isClosed) return;
    this.#hasHeard = true;
    const cause = this.#stream.receive(bytes, start, end);
    if (cause === null) return;
    this.close();
    this.#watch.onLeaseFailed({ code: 'packetMalformed', leader: this.#watch.leader, cause });
  }

  onPeerDrained(): void {}

  /** Dials again only if the stream has never worked. After a lost report, sessions look silent. */
  onPeerClosed(_stream: PeerStreamId, reason: string): void {
    if (this.#isClosed) return;
    const { clock, limits } = this.#context;
    const [{ leader }, cause] = [this.#watch, `its second connection, for the lease: ${reason}`];
    assert(this.#timer === 0, 'a stream is closed once');
    const redial = { onTimer: () => this.#redial(cause) };
    if (this.#hasHeard) this.#watch.onLeaseFailed({ code: 'leaderDisconnected', leader, cause });
    else this.#timer = clock.startTimer(limits.handoverMsMax, redial, 0);
  }

  #redial(cause: string): void {
    const text = `this member dials its leader again for ${cause}`;
    this.#context.notice('no lease', this.#watch.leader, text);
    this.#timer = 0;
    this.#stream = this.#dial();
  }

  #dial(): LeaseStream {
    const { peers, timeouts, limits } = this.#context;
    const id = peers.dial(this.#target, timeouts.syncLimitMs, this);
    return new LeaseStream(id, peers, limits.leaseReportBytesMax, this);
  }
}
