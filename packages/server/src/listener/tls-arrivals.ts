import type { Clock, TimerListener } from '@meerkat/engine';
import { FreshFirstQueue } from '../base/fresh-first-queue.ts';
import { serverLimits } from '../base/limits.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';
import type { Arrival } from '../runtime/accept-sockets.ts';

/**
 * The TLS clients that wait until an I/O thread can start their handshakes.
 *
 * In a crowd, most attempts end before their turn. Passing a socket to a thread costs a third of a
 * handshake, so these alone could take all the time. Here, an attempt costs only its accept, and
 * one whose client has left is dropped.
 *
 * While clients wait for long, their handshakes come before the requests of connected ones. That
 * holds only while enough of them succeed, so peers that TLS refuses cannot slow requests down.
 */
export class TlsArrivals implements TimerListener {
  /** Called when `crowdMin` clients wait, and when none is left. */
  onCrowd: (isWaiting: boolean) => void = () => {};
  readonly #clock: Clock;
  readonly #hasRoom: () => boolean;
  readonly #open: (client: TlsArrival) => void;
  readonly #queue = new FreshFirstQueue<TlsArrival>(({ acceptedMs }) => acceptedMs);
  #timer = 0;
  #passedMs = Number.NEGATIVE_INFINITY;
  /** Number of handshakes that may still fail before requests come first again. */
  #failuresLeft = 0;
  #requestUnits = 0;
  #hasCrowd = false;
  /** The wait of the last client that has passed, since the queue was last empty. */
  #waitedMs = 0;

  /** @param hasRoom see `TlsLayer` */
  constructor(clock: Clock, hasRoom: () => boolean, open: (client: TlsArrival) => void) {
    this.#clock = clock;
    this.#hasRoom = hasRoom;
    this.#open = open;
  }

  get size(): number {
    return this.#queue.size;
  }

  /** Whether a new client would have to wait. */
  get isHolding(): boolean {
    return this.size > 0 || !this.#hasRoom();
  }

  countOf(address: string): number {
    return this.#queue.countOf(address);
  }

  add(client: TlsArrival): void {
    if (this.size === 0) this.#passedMs = this.#clock.monotonicMs();
    this.#queue.add(client);
    this.#onResize();
  }

  /** A TLS client has completed its handshake, and has sent its first bytes. */
  onSuccess(): void {
    const { startsPerSuccess, failuresMax } = tlsArrivals;
    this.#failuresLeft = Math.min(this.#failuresLeft + startsPerSuccess, failuresMax);
  }

  /** See `Network.takeRequestUnits`. */
  takeRequestUnits(): number {
    const units = this.#requestUnits;
    this.#requestUnits = 0;
    const hasLate = this.size > this.#queue.freshCount;
    const isBehind = hasLate || this.#waitedMs >= tlsArrivals.behindMs;
    return isBehind && this.#failuresLeft > 0 ? units : Number.POSITIVE_INFINITY;
  }

  /** Passes clients on while there is room. A thread that peers keep full still gets a few. */
  onTimer(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#timer = 0;
    while (this.#hasRoom() || nowMs - this.#passedMs >= tlsArrivals.pauseMsMax) {
      const next = this.#queue.take(nowMs, closeIfEnded);
      if (next === undefined) break;
      this.#passedMs = nowMs;
      this.#waitedMs = nowMs - next.acceptedMs;
      this.#failuresLeft = Math.max(0, this.#failuresLeft - 1);
      this.#requestUnits += tlsArrivals.requestUnitsPerStart;
      this.#open(next);
      if (this.#clock.monotonicMs() - nowMs >= serverLimits.arrivals.admitMs) break;
    }
    this.#onResize();
  }

  /** Closes the connections of a port, or of both. */
  clear(portKind?: PortKind): void {
    const kept: TlsArrival[] = [];
    this.#queue.take(Number.POSITIVE_INFINITY, (client) => {
      if (portKind !== undefined && client.portKind !== portKind) kept.push(client);
      else client.arrival.close();
      return true;
    });
    for (const client of kept.sort((a, b) => a.acceptedMs - b.acceptedMs)) this.#queue.add(client);
    this.#onResize();
  }

  #onResize(): void {
    if (this.size === 0) this.#waitedMs = 0;
    const hasCrowd = this.size >= (this.#hasCrowd ? 1 : tlsArrivals.crowdMin);
    if (hasCrowd !== this.#hasCrowd) this.onCrowd(hasCrowd);
    this.#hasCrowd = hasCrowd;
    if (this.#timer === 0 && this.size > 0)
      this.#timer = this.#clock.startTimer(tlsArrivals.checkMs, this, 0);
  }
}

/** A connection that is accepted, and will begin with TLS. */
export interface TlsArrival {
  readonly arrival: Arrival;
  readonly address: string;
  readonly portKind: PortKind;
  readonly acceptedMs: number;
}

const { tlsArrivals } = serverLimits;

function closeIfEnded({ arrival }: TlsArrival): boolean {
  if (!arrival.hasEnded()) return false;
  arrival.close();
  return true;
}
