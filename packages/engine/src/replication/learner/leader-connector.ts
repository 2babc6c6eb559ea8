/**
 * Connects to the elected leader (`Learner.connectToLeader`). Dials all its addresses at once, and
 * uses the first stream that opens. A proxy opens streams in the place of a leader that does not
 * listen yet, so an attempt has succeeded only when the leader has answered.
 */

import { assert } from '@meerkat/protocol';
import type {
  DialTarget,
  PeerStreamEvents,
  PeerStreamId,
  TimerListener,
} from '../../base/ports.ts';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'peers' | 'clients'>;

/** Receives the result. */
interface LeaderConnectorEvents extends PeerStreamEvents {
  onUnreachable(reason: string): void;
}

export class LeaderConnector implements TimerListener {
  readonly #context: Context;
  readonly #leader: number;
  readonly #port: number | null;
  readonly #dialler: LeaderConnectorEvents;
  readonly #open = new Map<PeerStreamId, DialTarget>();
  #attempts = 0;
  /** The pause before the next early attempt, which does not count, ms. */
  #earlyDelayMs = 1;
  #timer = 0;
  #isOver = false;

  /** @param port used instead of the quorum port, for an observer master; else null */
  constructor(
    context: Context,
    leader: number,
    port: number | null,
    dialler: LeaderConnectorEvents,
  ) {
    this.#port = port;
    this.#context = context;
    this.#leader = leader;
    this.#dialler = dialler;
  }

  start(): void {
    assert(this.#attempts === 0, 'a connector starts once');
    this.onTimer();
  }

  /** Cancels all attempts. */
  close(): void {
    this.#isOver = true;
    this.#context.clock.cancelTimer(this.#timer);
    for (const stream of this.#open.keys()) this.#context.peers.destroy(stream);
    this.#open.clear();
  }

  /**
   * Handles an open stream.
   * @returns whether it is the one to use
   */
  onOpened(stream: PeerStreamId): boolean {
    const target = this.#open.get(stream);
    if (this.#isOver || target === undefined) {
      this.#context.peers.destroy(stream);
      return false;
    }
    for (const other of this.#open.keys()) if (other !== stream) this.#context.peers.destroy(other);
    this.#open.clear();
    this.#open.set(stream, target);
    return true;
  }

  /** Returns the address of the stream that is used. */
  targetOf(stream: PeerStreamId): DialTarget {
    const target = this.#open.get(stream);
    assert(target !== undefined, 'the stream was dialled here');
    return target;
  }

  /** Handles a stream that has not opened, or has ended before the leader's answer. */
  onClosed(stream: PeerStreamId, reason: string): void {
    if (!this.#open.delete(stream) || this.#isOver || this.#open.size > 0) return;
    const { clock, ensemble, clients } = this.#context;
    // A new leader listens a moment after its election, and clients of this member may be waiting.
    if (clients.heldRoute !== null && this.#earlyDelayMs < ensemble.redialDelayMs) {
      this.#attempts--;
      this.#timer = clock.startTimer(this.#earlyDelayMs, this, 0);
      this.#earlyDelayMs *= 2;
      return;
    }
    if (this.#attempts >= attemptsMax) {
      this.#isOver = true;
      return this.#dialler.onUnreachable(reason);
    }
    this.#timer = clock.startTimer(ensemble.redialDelayMs, this, 0);
  }

  onTimer(): void {
    if (this.#isOver) return;
    const { view, peers, timeouts } = this.#context;
    assert(this.#open.size === 0, 'an attempt begins when the last one has failed');
    assert(this.#attempts < attemptsMax, 'the attempts are limited', this.#attempts);
    this.#attempts++;
    for (const { host, quorumPort } of view.member(this.#leader)?.addresses ?? []) {
      const target = {
        host,
        port: this.#port ?? quorumPort,
        claim: view.expectedServer(this.#leader),
      };
      this.#open.set(peers.dial(target, timeouts.connectLimitMs, this.#dialler), target);
    }
    if (this.#open.size === 0) this.#dialler.onUnreachable('it is not in the configuration');
  }
}

/** The number of ZooKeeper's `Learner.connectToLeader`. */
const attemptsMax = 5;
