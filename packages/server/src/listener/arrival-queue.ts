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
  readonly #admit: Admit;
  /** Those whose first bytes have not been seen, in the order of arrival. */
  #silent: Waiting[] = [];
  /** The others, by `dueMs`. */
  #ranked: Waiting[] = [];

  constructor(clock: Pick<Clock, 'monotonicMs'>, admit: Admit) {
    this.#clock = clock;
    this.#admit = admit;
  }

  get size(): number {
    return this.#silent.length + this.#ranked.length;
  }

  add(arrival: Arrival, portKind: PortKind): void {
    const acceptedMs = this.#clock.monotonicMs();
    this.#silent.push({ arrival, portKind, acceptedMs, dueMs: acceptedMs });
  }

  /** Admits or drops connections for this time, but at least one. */
  admit(durationMs: number): void {
    this.#rank();
    const endMs = this.#clock.monotonicMs() + durationMs;
    do {
      const next = this.#ranked.shift() ?? this.#silent.shift();
      if (next === undefined) return;
      this.#pass(next);
    } while (this.#clock.monotonicMs() < endMs);
  }

  /** Passes on the connection that can wait longest, when one has to be refused. */
  passLast(): void {
    this.#rank();
    const last = this.#ranked.pop() ?? this.#silent.pop();
    if (last !== undefined) this.#pass(last);
  }

  /** Closes the connections of a port, or of both. */
  clear(portKind?: PortKind): void {
    const stays = (one: Waiting): boolean => portKind !== undefined && one.portKind !== portKind;
    for (const one of [...this.#silent, ...this.#ranked]) if (!stays(one)) one.arrival.close();
    this.#silent = this.#silent.filter(stays);
    this.#ranked = this.#ranked.filter(stays);
  }

  #pass({ arrival, portKind, acceptedMs }: Waiting): void {
    if (arrival.hasEnded() && !isText(arrival.received)) arrival.close();
    else this.#admit(arrival, portKind, acceptedMs);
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
    let low = 0;
    for (let high = ranked.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((ranked[middle] as Waiting).dueMs <= waiting.dueMs) low = middle + 1;
      else high = middle;
    }
    ranked.splice(low, 0, waiting);
  }
}

type Admit = (arrival: Arrival, portKind: PortKind, acceptedMs: number) => void;

interface Waiting {
  readonly arrival: Arrival;
  readonly portKind: PortKind;
  readonly acceptedMs: number;
  /** The time of its arrival; once it is ranked, plus its patience. */
  readonly dueMs: number;
}

const { arrivals } = serverLimits;
/** A connect request has its length, a version and a zxid before the timeout. */
const timeoutOffset = 16;

/**
 * The timeout of the client's session, unless TLS hides it or the request has not arrived. A
 * four-letter word is cheap, and may be a probe of liveness.
 */
function patienceMsOf(received: Buffer): number {
  const { least, usual, most } = arrivals.timeoutsMs;
  if (isText(received)) return 0;
  if (received.length < timeoutOffset + 4 || received[0] !== 0) return usual;
  return Math.min(Math.max(least, received.readInt32BE(timeoutOffset)), most);
}

/**
 * Whether the bytes begin with neither a connect request nor TLS. They are answered or logged even
 * after their end, because `nc` closes its side behind a four-letter word.
 */
function isText(received: Buffer): boolean {
  return received.length > 0 && received[0] !== 0 && received[0] !== tlsFirstByte;
}
