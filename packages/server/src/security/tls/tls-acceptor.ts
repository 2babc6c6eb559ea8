import type { Socket } from 'node:net';
import type { Clock } from '@meerkat/engine';
import type { ClientStream } from '../../base/client-stream.ts';
import { serverLimits } from '../../base/limits.ts';
import { DeadlineQueue } from '../../listener/deadline-queue.ts';
import { NegotiatingStream } from '../../listener/negotiating-stream.ts';
import { adoptSocket } from '../../runtime/static-buffer-socket.ts';
import { ClientHandshake, type HandshakeHost } from './client-handshake.ts';
import type { HandshakeQueue } from './handshake-queue.ts';
import type { Handshaker } from './handshaker.ts';
import { refusals } from './refusals.ts';

/** Turns the sockets of clients into streams with TLS, in the thread that calls it. */
export class TlsAcceptor implements HandshakeHost {
  readonly handshaker: Handshaker;
  readonly queue: HandshakeQueue;
  readonly deadlines: DeadlineQueue<ClientHandshake>;
  readonly unfinished: Set<ClientHandshake> = new Set();
  readonly onRefused: HandshakeHost['onRefused'];
  readonly #clock: Clock;
  #failedMs = Number.NEGATIVE_INFINITY;

  constructor(
    handshaker: Handshaker,
    queue: HandshakeQueue,
    clock: Clock,
    onRefused: HandshakeHost['onRefused'],
  ) {
    this.handshaker = handshaker;
    this.queue = queue;
    this.onRefused = onRefused;
    this.#clock = clock;
    this.deadlines = new DeadlineQueue(clock, handshaker.settings.handshakeTimeoutMs, (late) => {
      late.refuse(refusals.timeout);
    });
  }

  /**
   * Whether few handshakes are unfinished, and none has failed lately. A storm of clients or an
   * attack with forged chains ends that after a few handshakes.
   */
  get isQuiet(): boolean {
    const { unfinishedMax, sinceFailureMs } = serverLimits.tlsQuiet;
    const hasFailed = this.#clock.monotonicMs() - this.#failedMs < sinceFailureMs;
    return this.unfinished.size < unfinishedMax && !hasFailed;
  }

  onFailed(): void {
    this.#failedMs = this.#clock.monotonicMs();
  }

  /** See `TlsLayer.accept`. */
  accept(socket: Socket, address: string, received: Buffer): ClientStream {
    return new NegotiatingStream(new ClientHandshake(this, adoptSocket(socket), address, received));
  }
}
