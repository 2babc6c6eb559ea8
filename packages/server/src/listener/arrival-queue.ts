import type { Clock } from '@meerkat/engine';
import { tlsFirstByte } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';
import type { Arrival } from '../runtime/accept-sockets.ts';

/**
 * The accepted connections that wait to be admitted. **The client whose session would end first
 * goes first.** In the order of arrival, a client with a short session would give up each attempt
 * behind a crowd of patient ones.
 *
 * A client that has given up is dropped. It is trying another member by now, and its handshake
 * would take the session away from there.
 */
export class ArrivalQueue {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #admit: (arrival: Arrival, portKind: PortKind) => void;
  readonly #waiting: Waiting[] = [];

  constructor(
    clock: Pick<Clock, 'monotonicMs'>,
    admit: (arrival: Arrival, portKind: PortKind) => void,
  ) {
    this.#clock = clock;
    this.#admit = admit;
  }

  get size(): number {
    return this.#waiting.length;
  }

  add(arrival: Arrival, portKind: PortKind): void {
    const dueMs = this.#clock.monotonicMs() + sessionTimeoutMsOf(arrival.received);
    this.#waiting.push({ arrival, portKind, dueMs });
  }

  /** Admits or drops connections for this time, but at least one. */
  admit(durationMs: number): void {
    const endMs = this.#clock.monotonicMs() + durationMs;
    const waiting = this.#waiting.sort((one, other) => one.dueMs - other.dueMs);
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const { arrival, portKind } = next;
      if (arrival.hasEnded() && !isText(arrival.received)) arrival.close();
      else this.#admit(arrival, portKind);
      if (this.#clock.monotonicMs() >= endMs) return;
    }
  }

  /** Closes all connections. */
  clear(): void {
    for (const { arrival } of this.#waiting.splice(0)) arrival.close();
  }
}

interface Waiting {
  readonly arrival: Arrival;
  readonly portKind: PortKind;
  readonly dueMs: number;
}

/** A connect request has its length, a version and a zxid before the timeout. */
const timeoutOffset = 16;

/** The timeout that a client asks for, unless TLS hides it or the request has not arrived. */
function sessionTimeoutMsOf(received: Buffer): number {
  const isKnown = received.length >= timeoutOffset + 4 && received[0] === 0;
  if (!isKnown) return serverLimits.arrivals.usualTimeoutMs;
  return Math.max(0, received.readInt32BE(timeoutOffset));
}

/**
 * Whether the bytes begin with neither a connect request nor TLS. They are answered or logged even
 * after their end, because `nc` closes its side behind a four-letter word.
 */
function isText(received: Buffer): boolean {
  return received.length > 0 && received[0] !== 0 && received[0] !== tlsFirstByte;
}
