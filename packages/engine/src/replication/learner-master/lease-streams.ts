/** The second streams of the learners of a leader or an observer master (`lease-stream.ts`). */

import { assert } from '@meerkat/protocol';
import type { PeerStreamId } from '../../base/ports.ts';
import type { Needs } from '../state/needs.ts';
import { type LeaseReport, type LeaseRound, LeaseStream } from '../wire/lease-stream.ts';
import { type LearnerHandler, LearnerStage } from './learner-handler.ts';

type Context = Needs<'state' | 'peers'>;

export class LeaseStreams {
  /** Receives the reports of learners that serve. Null if this member can grant no lease. */
  onReport: ((learner: LearnerHandler, report: LeaseReport) => void) | null = null;
  /** The last round. */
  round: LeaseRound = { roundMs: 0, shortestTimeoutMs: 0, leaderTimeoutMs: 0 };
  readonly #context: Context;
  /** By the first stream of a learner, which is its key: its second one; null until that opens. */
  readonly #offered = new Map<PeerStreamId, LeaseStream | null>();
  readonly #byId = new Map<PeerStreamId, LeaseStream>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Number of second streams that are still to open. */
  get awaitedCount(): number {
    return this.#offered.size - this.#byId.size;
  }

  /** Returns the key for a learner's second stream; undefined when it gets no lease. */
  offer({ stream, addition }: LearnerHandler): number | undefined {
    if (this.onReport === null || addition === null) return undefined;
    if (!this.#offered.has(stream)) this.#offered.set(stream, null);
    return stream;
  }

  /**
   * Takes a stream that has named the key of a learner.
   * @returns why it is refused; null when it is not
   */
  accept(id: PeerStreamId, learner: LearnerHandler | undefined): string | null {
    const { peers, view, limits, state, clock } = this.#context;
    if (learner === undefined || this.#offered.get(learner.stream) !== null)
      return 'it asks for the lease of a learner that is not connected, or has one';
    const unproved = peers.checkPeer(id, view.expectedServer(learner.sid));
    if (unproved !== null) return unproved;
    const onReport = (report: LeaseReport): void => {
      if (learner.stage === LearnerStage.serving) this.onReport?.(learner, report);
    };
    // An observer master passes this on with its own next report.
    const onCrowd = (): void => {
      if (learner.stage === LearnerStage.serving) state.sessions.crowd.seenMs = clock.monotonicMs();
    };
    const stream = new LeaseStream(id, peers, limits.leaseReportBytesMax, { onReport, onCrowd });
    this.#offered.set(learner.stream, stream);
    this.#byId.set(id, stream);
    stream.sendRound(this.round);
    return null;
  }

  /** Handles the bytes of a second stream. Ignores other streams. */
  receive(id: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    const fault = this.#byId.get(id)?.receive(bytes, start, end) ?? null;
    // The learner notices the end, and connects again.
    if (fault !== null) this.#context.peers.destroy(id);
  }

  /** Lets a learner open its second stream again. Ignores other streams. */
  onClosed(id: PeerStreamId): void {
    if (!this.#byId.delete(id)) return;
    for (const [key, stream] of this.#offered) if (stream?.id === id) this.#offered.set(key, null);
  }

  beginRound(round: LeaseRound): void {
    this.round = round;
    for (const stream of this.#byId.values()) if (!stream.isFull) stream.sendRound(round);
  }

  /** @param key the first stream of the learner */
  grant(key: PeerStreamId, origin: number, startMs: number): void {
    const stream = this.#offered.get(key);
    if (stream?.isFull === false) stream.sendGrant(origin, startMs);
  }

  /** Closes the second stream of a learner, which ends its role then. */
  remove(learner: LearnerHandler): void {
    const stream = this.#offered.get(learner.stream);
    assert(this.awaitedCount >= 0, 'each second stream was offered');
    this.#offered.delete(learner.stream);
    if (stream === undefined || stream === null) return;
    this.#byId.delete(stream.id);
    this.#context.peers.destroy(stream.id);
  }
}
