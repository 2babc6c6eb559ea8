import { type ConnectionState, isFinal } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { DeadlineTimer } from '../../session/deadline-timer.ts';
import { LeaseLostError } from './errors.ts';

/**
 * When a lease counts as lost.
 *
 * - `disconnected` (default): as soon as the connection is lost. The server may still keep the
 *   lease, but the client cannot know. Two holders overlap only if this process is paused, or if
 *   its server runs ZooKeeper, is cut off from the leader and has not noticed yet (up to
 *   `syncLimit` ticks), while the session timeout is shorter than that.
 * - `expired`: when the client has been disconnected for a third of the session timeout. The server
 *   is certain to keep the session that long, because a client notices a lost connection after two
 *   thirds of the timeout at the latest. Work that stops late can overlap with the next holder, and
 *   so can a holder whose session an operator ends meanwhile: check the fencing token. The lease
 *   is lost sooner if no server has answered for the whole timeout.
 */
export type LostWhen = 'disconnected' | 'expired';

/**
 * True while a read-write server serves the session, and has heard from it within two thirds of its
 * timeout. Asks the clock, so it also turns false while the event loop is blocked.
 */
export function isInContact(zk: ZooKeeper): boolean {
  return zk.state.status === 'connected' && zk.sinceContactMs < (zk.sessionTimeoutMs * 2) / 3;
}

/**
 * Whether a lease is held. Follows the connection state, and ends once: by `release` or by `lose`.
 */
export class LeaseState {
  readonly #zk: ZooKeeper;
  readonly #lostWhen: LostWhen;
  readonly #path: string;
  readonly #controller = new AbortController();
  #stopListening: () => void;
  readonly #timer: DeadlineTimer;
  /** Infinity while the client is connected. */
  #disconnectedAtMs = Infinity;
  #isOver = false;
  #resolveEnded: () => void = () => {};
  /** Resolves when the lease is released or lost. */
  readonly ended: Promise<void> = new Promise((resolve) => {
    this.#resolveEnded = resolve;
  });

  /** @param path the znode of the lease, for error messages */
  constructor(zk: ZooKeeper, path: string, lostWhen: LostWhen) {
    this.#zk = zk;
    this.#path = path;
    this.#lostWhen = lostWhen;
    const { clock } = zk.ports;
    this.#timer = new DeadlineTimer(clock, {
      deadlineMs: () => clock.nowMs() + Math.ceil(this.#leftMs),
      onDeadline: () => this.#checkClock(),
      onPause: () => {},
    });
    this.#stopListening = zk.onState((state) => this.#onState(state));
    this.#onState(zk.state);
  }

  /** See `Lease.lost`. */
  get lost(): AbortSignal {
    this.#checkClock();
    return this.#controller.signal;
  }

  /** See `Lease.isHeld`. */
  get isHeld(): boolean {
    this.#checkClock();
    return !this.#isOver;
  }

  /** Ends the lease as lost, unless it has ended. */
  lose(reason: string, cause?: unknown): void {
    if (this.#isOver) return;
    this.release();
    const message = `The lock ${this.#path} was lost: ${reason}`;
    this.#controller.abort(new LeaseLostError(message, { cause }));
  }

  /** Ends the lease as released. Call it before deleting the znode, so that this is not a loss. */
  release(): void {
    this.#isOver = true;
    this.#stopListening();
    this.#timer.close();
    this.#resolveEnded();
  }

  /** The time until the lease is lost, unless a server answers before. */
  get #leftMs(): number {
    const { sinceContactMs, sessionTimeoutMs, ports } = this.#zk;
    if (this.#lostWhen === 'disconnected') return (sessionTimeoutMs * 2) / 3 - sinceContactMs;
    const disconnectedMs = ports.clock.nowMs() - this.#disconnectedAtMs;
    return Math.min(
      sessionTimeoutMs - sinceContactMs,
      Math.floor(sessionTimeoutMs / 3) - disconnectedMs,
    );
  }

  /** The getters call it, too: no timer fires while the event loop is blocked. */
  #checkClock(): void {
    if (this.#isOver) return;
    const { state, sinceContactMs, ports } = this.#zk;
    // Listeners get a new state only in a later microtask.
    if (state.status !== 'connected') this.#onState(state);
    if (this.#leftMs > 0) return;
    const disconnectedMs = Math.round(ports.clock.nowMs() - this.#disconnectedAtMs);
    if (sinceContactMs === Infinity) this.lose('the client is closing');
    else if (disconnectedMs >= 0) this.lose(`the client was disconnected for ${disconnectedMs} ms`);
    else
      this.lose(
        `no server has confirmed the session for ${Math.round(sinceContactMs)} ms. Check the network, and whether the event loop was blocked`,
      );
  }

  #onState(state: ConnectionState): void {
    // A read-only server has lost its ensemble, which may expire the session: same as disconnected.
    if (state.status === 'connected') {
      this.#disconnectedAtMs = Infinity;
    } else if (isFinal(state)) {
      this.lose(`the session is over (${state.status})`);
    } else if (this.#lostWhen === 'disconnected') {
      const cause = state.status === 'disconnected' ? state.cause : undefined;
      this.lose('the client is disconnected', cause);
    } else {
      this.#disconnectedAtMs = Math.min(this.#disconnectedAtMs, this.#zk.ports.clock.nowMs());
    }
    if (!this.#isOver) this.#timer.arm();
  }
}
