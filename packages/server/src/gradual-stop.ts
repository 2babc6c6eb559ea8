import type { Clock, TimerListener } from '@meerkat/engine';
import { serverLimits } from './base/limits.ts';

/**
 * Closes the connections of a member that stops, as fast as the other members admit their clients.
 * Curator gives a session up one timeout after the disconnect, so a crowd must not move at once.
 * The member serves the other clients meanwhile.
 *
 * As many clients are under way as have moved lately, so their number grows until a move takes
 * that long. The history shows the moves. The last clients are left to the stop itself, and so are
 * all if none moves: the other members may be stopping too. That has to show before the leader
 * expires a client that is under way, whose last ping can be a third of its timeout old.
 */
export class GradualStop<Client> implements TimerListener {
  readonly #clock: Clock;
  readonly #host: StoppingMember<Client>;
  /** The clients that are still served. The next one is last. */
  readonly #served: Client[];
  /** With the time since which no request is read. */
  readonly #underWay = new Map<Client, { readonly sinceMs: number; isClosed: boolean }>();
  /** The times of the latest moves, oldest first. */
  #movesMs: number[] = [];
  #lastMoveMs: number;
  readonly #endMs: number;
  /** A throttled member can be slower to answer than `#windowMs` allows, even without a queue. */
  readonly #underWayMin: number;

  /** @param clients in the order in which they are to move */
  constructor(clock: Clock, host: StoppingMember<Client>, clients: readonly Client[]) {
    this.#clock = clock;
    this.#host = host;
    this.#served = clients.toReversed();
    this.#lastMoveMs = clock.monotonicMs();
    this.#endMs = this.#lastMoveMs + gradualStop.durationMsMax;
    const { share, countMax } = gradualStop.underWayShare;
    const shareCount = Math.min(Math.ceil(clients.length * share), countMax);
    this.#underWayMin = Math.max(gradualStop.underWayMin, shareCount);
  }

  /** Takes the next step. Call it once to begin. */
  onTimer(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#followMoves(nowMs);
    const room = Math.max(this.#underWayMin, this.#movesMs.length) - this.#underWay.size;
    const isLate = nowMs >= Math.min(this.#endMs, this.#lastMoveMs + this.#patienceMs);
    const areFew = this.#served.length + this.#underWay.size <= gradualStop.lastClientsMax;
    if (areFew || this.#served.length <= room || isLate || !this.#host.seesMoves())
      return this.#host.onStep(true);
    for (const client of this.#served.splice(this.#served.length - Math.max(0, room)).reverse()) {
      this.#host.stopReading(client);
      this.#underWay.set(client, { sinceMs: nowMs, isClosed: false });
    }
    this.#closeAnswered(nowMs);
    this.#host.onStep(false);
    this.#clock.startTimer(gradualStop.stepMs, this, 0);
  }

  /** The time without a move after which the member stops. */
  get #patienceMs(): number {
    const timeoutsMs = Array.from(this.#underWay.keys(), (one) => this.#host.timeoutMsOf(one));
    return Math.min(gradualStop.moveMsMax, Math.min(...timeoutsMs) / 2);
  }

  /**
   * The time that a move may take on average. Java gives an attempt a third of its timeout, and
   * the whole queue can gather at one member.
   */
  get #windowMs(): number {
    const { timeoutShare, least, most } = gradualStop.windowMs;
    const next = this.#served.at(-1);
    const timeoutMs = next === undefined ? 0 : this.#host.timeoutMsOf(next);
    return Math.min(Math.max(least, timeoutShare * timeoutMs), most);
  }

  #followMoves(nowMs: number): void {
    const oldestMs = nowMs - this.#windowMs;
    this.#movesMs = this.#movesMs.filter((ms) => ms > oldestMs);
    for (const [client, { sinceMs }] of this.#underWay) {
      const hasMoved = this.#host.hasMoved(client);
      if (hasMoved) this.#movesMs.push(nowMs);
      if (hasMoved) this.#lastMoveMs = nowMs;
      if (hasMoved || this.#host.hasEnded(client) || nowMs - sinceMs >= gradualStop.moveMsMax)
        this.#underWay.delete(client);
    }
  }

  /** As in the stop itself, a client first gets the answers to its pending writes. */
  #closeAnswered(nowMs: number): void {
    for (const [client, state] of this.#underWay) {
      if (state.isClosed) continue;
      state.isClosed =
        !this.#host.hasPendingWrites(client) || nowMs - state.sinceMs >= gradualStop.answerMsMax;
      if (state.isClosed) this.#host.close(client);
    }
  }
}

/** The member whose clients move. A client may have left by itself before any call. */
export interface StoppingMember<Client> {
  /** Whether it serves, and its leader logs the moves of sessions. */
  seesMoves(): boolean;
  stopReading(client: Client): void;
  hasPendingWrites(client: Client): boolean;
  close(client: Client): void;
  /** Whether the session of a client is at another member. */
  hasMoved(client: Client): boolean;
  /** Whether the session of a client is closed or has expired. */
  hasEnded(client: Client): boolean;
  timeoutMsOf(client: Client): number;
  /** @param isLast whether the member is to stop now */
  onStep(isLast: boolean): void;
}

const { gradualStop } = serverLimits;
