/**
 * Lets handshakes wait while a member is between two roles. A client that is refused tries the
 * other members, which have no leader either, and then sleeps for up to a second.
 *
 * A held handshake has had no effect here, so it goes on like one that has just arrived, whatever
 * has happened to the history. Its connection is read meanwhile: the handshake of a client that has
 * left must not take the session from its next member. It waits as long as a connection with its
 * timeout would be held (rule 6 of `election-hold.ts`).
 */
import { assert } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { HandshakeHolder } from '../../requests/session-opening.ts';
import type { MemberServices } from '../liveness/member-services.ts';

export class HandshakeHold implements HandshakeHolder, TimerListener {
  readonly #context: MemberServices;
  readonly #leftMs: (sessionTimeoutMs: number) => number;
  /** In the order of their arrival. */
  readonly #held = new Set<ClientConnection>();
  /** No held handshake has a shorter timeout. */
  #shortestMs = Number.POSITIVE_INFINITY;
  #timer = 0;

  /** @param leftMs returns for how much longer a client with this timeout may be held */
  constructor(context: MemberServices, leftMs: (sessionTimeoutMs: number) => number) {
    this.#context = context;
    this.#leftMs = leftMs;
  }

  /** See `HandshakeHolder`. */
  take(connection: ClientConnection, sizeBytes: number): boolean {
    const { heldHandshakesMax, heldHandshakeBytesMax } = this.#context.limits;
    const { sessionTimeoutMs } = connection;
    if (this.#held.size >= heldHandshakesMax || sizeBytes > heldHandshakeBytesMax) return false;
    const leftMs = this.#leftMs(sessionTimeoutMs);
    if (leftMs <= 0) return false;
    assert(this.#context.intake.opening.holder === this, 'handshakes wait only in a hold');
    this.#held.add(connection);
    const isFirst = this.#held.size === 1;
    if (isFirst || sessionTimeoutMs < this.#shortestMs) this.#waitFor(sessionTimeoutMs, leftMs);
    return true;
  }

  /** See `HandshakeHolder`. */
  forget(connection: ClientConnection): void {
    this.#held.delete(connection);
  }

  /** Refuses the handshakes whose time is over. */
  onTimer(): void {
    assert(Number.isFinite(this.#shortestMs), 'a handshake has a timeout');
    let shortestMs = Number.POSITIVE_INFINITY;
    for (const connection of this.#held) {
      const { sessionTimeoutMs } = connection;
      if (this.#leftMs(sessionTimeoutMs) > 0) shortestMs = Math.min(shortestMs, sessionTimeoutMs);
      else this.#context.intake.opening.refuseWithoutLeader(connection);
    }
    this.#waitFor(shortestMs, this.#leftMs(shortestMs));
    this.#context.endTurn();
  }

  /** Lets all handshakes go on. They are refused unless the member serves. */
  end(): void {
    const { opening } = this.#context.intake;
    const held = [...this.#held];
    opening.holder = null;
    this.#held.clear();
    this.#waitFor(Number.POSITIVE_INFINITY, 0);
    for (const connection of held) opening.resume(connection);
  }

  #waitFor(shortestMs: number, leftMs: number): void {
    const { clock } = this.#context;
    clock.cancelTimer(this.#timer);
    this.#shortestMs = shortestMs;
    if (this.#held.size > 0)
      this.#timer = clock.startTimer(Math.max(1, Math.ceil(leftMs)), this, 0);
  }
}
