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
  /** Those whose first bytes have not been seen, in the order of arrival. */
  #silent: Waiting[] = [];
  /** The others, by `dueMs`. */
  readonly #ranked: Waiting[] = [];

  constructor(
    clock: Pick<Clock, 'monotonicMs'>,
    admit: (arrival: Arrival, portKind: PortKind) => void,
  ) {
    this.#clock = clock;
    this.#admit = admit;
  }

  get size(): number {
    return this.#silent.length + this.#ranked.length;
  }

  add(arrival: Arrival, portKind: PortKind): void {
    this.#silent.push({ arrival, portKind, dueMs: this.#clock.monotonicMs() });
  }

  /** Admits or drops connections for this time, but at least one. */
  admit(durationMs: number): void {
    this.#rank();
    const endMs = this.#clock.monotonicMs() + durationMs;
    do {
      const next = this.#ranked.shift() ?? this.#silent.shift();
      if (next === undefined) return;
      const { arrival, portKind } = next;
      if (arrival.hasEnded() && !isText(arrival.received)) arrival.close();
      else this.#admit(arrival, portKind);
    } while (this.#clock.monotonicMs() < endMs);
  }

  /** Closes all connections. */
  clear(): void {
    for (const { arrival } of [...this.#silent.splice(0), ...this.#ranked.splice(0)]) {
      arrival.close();
    }
  }

  /** A client writes only after it has connected, so its request may need a further look. */
  #rank(): void {
    const oldMs = this.#clock.monotonicMs() - arrivals.silentMsMax;
    const silent = this.#silent;
    this.#silent = [];
    for (const waiting of silent) {
      const { arrival, dueMs } = waiting;
      if (!arrival.read() && dueMs > oldMs) this.#silent.push(waiting);
      else this.#insert({ ...waiting, dueMs: dueMs + patienceMsOf(arrival.received) });
    }
  }

  #insert(waiting: Waiting): void {
    const ranked = this.#ranked;
    ranked.splice(ranked.findLastIndex(({ dueMs }) => dueMs <= waiting.dueMs) + 1, 0, waiting);
  }
}

interface Waiting {
  readonly arrival: Arrival;
  readonly portKind: PortKind;
  /** The time of its arrival; once it is ranked, plus its patience. */
  readonly dueMs: number;
}

const { arrivals } = serverLimits;
/** A connect request has its length, a version and a zxid before these fields. */
const timeoutOffset = 16;
const sessionIdOffset = 20;

/**
 * The timeout of the client's session, unless TLS hides it or the request has not arrived. A new
 * session has nothing to lose. A four-letter word is cheap, and may be a probe of liveness.
 */
function patienceMsOf(received: Buffer): number {
  const { least, usual, most } = arrivals.timeoutsMs;
  if (isText(received)) return 0;
  if (received.length < sessionIdOffset + 8 || received[0] !== 0) return usual;
  if (received.readBigInt64BE(sessionIdOffset) === 0n) return most;
  return Math.min(Math.max(least, received.readInt32BE(timeoutOffset)), most);
}

/**
 * Whether the bytes begin with neither a connect request nor TLS. They are answered or logged even
 * after their end, because `nc` closes its side behind a four-letter word.
 */
function isText(received: Buffer): boolean {
  return received.length > 0 && received[0] !== 0 && received[0] !== tlsFirstByte;
}
