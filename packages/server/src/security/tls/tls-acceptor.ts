import type { Socket } from 'node:net';
import type { Clock } from '@meerkat/engine';
import type { Refusal } from '@meerkat/tls';
import type { ClientPortConfig } from '../../configuration/settings/server-config.ts';
import type { TlsLayer } from '../../listener/client-listener.ts';
import type { ClientStream } from '../../listener/client-stream.ts';
import { DeadlineQueue } from '../../listener/deadline-queue.ts';
import type { Log } from '../../logging/log.ts';
import { logRefusal } from '../../logging/security-events.ts';
import { ClientHandshake, type HandshakeHost } from './client-handshake.ts';
import { HandshakeQueue } from './handshake-queue.ts';
import { NegotiatingStream } from './negotiating-stream.ts';
import { refusals } from './refusals.ts';
import type { TlsEndpoint } from './tls-endpoint.ts';

/** Turns the sockets of clients into streams with TLS. */
export class TlsAcceptor implements TlsLayer, HandshakeHost {
  readonly endpoint: TlsEndpoint;
  readonly queue: HandshakeQueue;
  readonly deadlines: DeadlineQueue<ClientHandshake>;
  /** Numbers of refused clients: because the queue was full, and for all other reasons. */
  readonly counters = { queueFull: 0, failed: 0 };
  readonly #options: TlsAcceptorOptions;

  constructor(endpoint: TlsEndpoint, options: TlsAcceptorOptions) {
    const { clock, config, busyTurns } = options;
    this.endpoint = endpoint;
    this.#options = options;
    this.queue = new HandshakeQueue(clock, config.tlsHandshakesMax, busyTurns);
    this.deadlines = new DeadlineQueue(clock, endpoint.settings.handshakeTimeoutMs, (handshake) => {
      handshake.refuse(refusals.timeout);
    });
  }

  get isDropping(): boolean {
    return this.#options.config.dropsTlsWhenNotServing && !this.#options.isServing();
  }

  accept(socket: Socket, address: string, allowsPlain: boolean): ClientStream {
    return new NegotiatingStream(new ClientHandshake(this, socket, address, allowsPlain));
  }

  onRefused(address: string, refusal: Refusal, subject: string | undefined): void {
    this.counters[refusal === refusals.queueFull ? 'queueFull' : 'failed'] += 1;
    logRefusal(this.#options.log, `tls-${refusal.code}`, `client refused: ${refusal.reason}`, {
      address,
      subject,
    });
  }
}

/** The collaborators of an acceptor. */
export interface TlsAcceptorOptions {
  readonly config: ClientPortConfig;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns the number of turns so far in which the replica had input. */
  readonly busyTurns: () => number;
  /** Returns whether the server accepts sessions. */
  readonly isServing: () => boolean;
}
