import {
  AdmissionQueue,
  type Clock,
  type TimerListener,
  type WaitingClient,
} from '@meerkat/engine';
import { tlsFirstByte } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import { admitMs } from '../base/turn.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';
import type { Arrival } from '../runtime/accept-sockets.ts';

/**
 * Lets each accepted connection wait in an `AdmissionQueue`. TLS clients have their own, in which
 * they wait for room in a thread, so that no plain client waits behind a TLS handshake.
 */
export class Admission implements TimerListener {
  readonly tls: AdmissionQueue<NewClient>;
  readonly #plain: AdmissionQueue<NewClient>;
  readonly #clock: Clock;
  readonly #host: AdmissionHost;
  #hasTimer = false;

  constructor(clock: Clock, host: AdmissionHost) {
    this.#clock = clock;
    this.#host = host;
    this.tls = new AdmissionQueue(clock, {
      hasRoom: host.hasTlsRoom,
      dropIfGone,
      start: host.start,
    });
    this.#plain = new AdmissionQueue(clock, {
      hasRoom: () => true,
      dropIfGone,
      // A client writes only after it has connected, so its first byte is looked at this late.
      start: (client) =>
        host.isUnified && client.arrival.received[0] === tlsFirstByte
          ? this.#addTls(client)
          : host.start(client),
    });
  }

  get size(): number {
    return this.tls.size + this.#plain.size;
  }

  get isBehind(): boolean {
    return this.tls.isBehind || this.#plain.isBehind;
  }

  add(client: NewClient): void {
    if (client.portKind === 'client') this.#plain.add(client);
    // The attempts that clients have given up during a pause of this member take no place. In a
    // crowd, the member accepts at once, and has no time for this look.
    else if (this.tls.isBehind || !dropIfGone(client)) this.#addTls(client);
  }

  /** See `Turn.onAccepted`. A timer takes over the TLS clients that find no room. */
  readonly admit = (durationMs: number): boolean => {
    this.#plain.admit(durationMs);
    this.#admitTls(durationMs);
    return this.#plain.size > 0;
  };

  onTimer(): void {
    this.#hasTimer = false;
    this.#admitTls(admitMs);
  }

  /** Closes the connections of a port, or of both. */
  clear(portKind?: PortKind): void {
    const isOfPort = (client: NewClient): boolean =>
      portKind === undefined || client.portKind === portKind;
    for (const queue of [this.tls, this.#plain]) {
      for (const { arrival } of queue.remove(isOfPort)) arrival.close();
    }
  }

  /** A full queue gives up its oldest connection, so that a flood cannot keep new clients out. */
  #addTls(client: NewClient): void {
    const { tls } = this;
    if (!this.#host.admits(client.address, tls.countOf(client.address)))
      return client.arrival.close();
    const isFull = tls.size >= serverLimits.tlsHandshakesMax;
    const surplus = isFull ? (tls.takeOldest() ?? client) : null;
    if (surplus !== client) tls.add(client);
    if (surplus === null) return;
    surplus.arrival.close();
    this.#host.onQueueFull(surplus.address);
  }

  #admitTls(durationMs: number): void {
    this.tls.admit(durationMs);
    if (this.tls.size === 0 || this.#hasTimer) return;
    this.#hasTimer = true;
    this.#clock.startTimer(roomCheckMs, this, 0);
  }
}

export interface NewClient extends WaitingClient {
  readonly arrival: Arrival;
  readonly portKind: PortKind;
}

/** The listener, as `Admission` uses it. */
export interface AdmissionHost {
  /** Whether `clientPort` also takes TLS clients. */
  readonly isUnified: boolean;
  /** See `TlsLayer.hasRoom`. */
  readonly hasTlsRoom: () => boolean;
  /** Whether the limits allow another connection of an address of which so many wait. */
  readonly admits: (address: string, waitingCount: number) => boolean;
  readonly start: (client: NewClient) => void;
  /** A TLS client was closed because too many wait. */
  readonly onQueueFull: (address: string) => void;
}

/** The interval of the look for room, ms. A thread needs longer for the handshakes that it has. */
export const roomCheckMs = 5;

/** `nc` closes its side behind a four-letter word, so text is answered even after its end. */
function dropIfGone({ arrival }: NewClient): boolean {
  const isGone = arrival.hasEnded() && !isText(arrival.received);
  if (isGone) arrival.close();
  return isGone;
}

/** Whether the bytes begin with neither a connect request nor TLS. */
function isText(received: Buffer): boolean {
  return received.length > 0 && received[0] !== 0 && received[0] !== tlsFirstByte;
}
