import {
  AdmissionQueue,
  type Clock,
  type TimerListener,
  type WaitingClient,
} from '@meerkat/engine';
import { tlsFirstByte } from '../base/client-stream.ts';
import { admitMs } from '../base/turn.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';
import type { Arrival } from '../runtime/accept-sockets.ts';

/**
 * Puts each accepted connection into one `AdmissionQueue`: that of TLS clients, who wait for room
 * in a thread, or that of plain clients, who never wait behind a TLS handshake.
 */
export class Admission implements TimerListener {
  readonly tls: AdmissionQueue<NewClient>;
  readonly plain: AdmissionQueue<NewClient>;
  readonly #clock: Clock;
  #hasTimer = false;

  /** @param hasTlsRoom see `TlsLayer.hasRoom` */
  constructor(clock: Clock, hasTlsRoom: () => boolean, start: (client: NewClient) => void) {
    this.#clock = clock;
    this.tls = new AdmissionQueue(clock, { hasRoom: hasTlsRoom, dropIfGone, start });
    this.plain = new AdmissionQueue(clock, { hasRoom: () => true, dropIfGone, start });
  }

  get size(): number {
    return this.tls.size + this.plain.size;
  }

  get isBehind(): boolean {
    return this.tls.isBehind || this.plain.isBehind;
  }

  /** Returns the queue of a connection. On a unified port, a silent client may still use TLS. */
  queueFor({ arrival, portKind }: NewClient, isUnified: boolean): AdmissionQueue<NewClient> {
    const mayUseTls = isUnified && (!arrival.read() || arrival.received[0] === tlsFirstByte);
    return portKind === 'secureClient' || mayUseTls ? this.tls : this.plain;
  }

  /** See `Turn.onAccepted`. A timer takes over the TLS clients that find no room. */
  readonly admit = (durationMs: number): boolean => {
    this.plain.admit(durationMs);
    this.#admitTls(durationMs);
    return this.plain.size > 0;
  };

  onTimer(): void {
    this.#hasTimer = false;
    this.#admitTls(admitMs);
  }

  /** Closes the connections of a port, or of both. */
  clear(portKind?: PortKind): void {
    const isOfPort = (client: NewClient): boolean =>
      client.portKind === (portKind ?? client.portKind);
    for (const queue of [this.tls, this.plain]) {
      for (const { arrival } of queue.remove(isOfPort)) arrival.close();
    }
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
