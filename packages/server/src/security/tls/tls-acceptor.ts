import type { Socket } from 'node:net';
import type { Clock } from '@meerkat/engine';
import type { ClientStream } from '../../base/client-stream.ts';
import { serverLimits } from '../../base/limits.ts';
import { DeadlineQueue } from '../../listener/deadline-queue.ts';
import { NegotiatingStream } from '../../listener/negotiating-stream.ts';
import { ClientHandshake, type HandshakeHost } from './client-handshake.ts';
import type { HandshakeSteps } from './handshake-steps.ts';
import type { Handshaker } from './handshaker.ts';
import { refusals } from './refusals.ts';

/** Turns the sockets of clients into streams with TLS, in the thread that calls it. */
export class TlsAcceptor implements HandshakeHost {
  readonly handshaker: Handshaker;
  readonly steps: HandshakeSteps;
  readonly deadlines: DeadlineQueue<ClientHandshake>;
  readonly unfinished: Set<ClientHandshake> = new Set();
  readonly onRefused: HandshakeHost['onRefused'];
  readonly #clock: Clock;
  #stormMs = Number.NEGATIVE_INFINITY;
  #failedMs = Number.NEGATIVE_INFINITY;

  constructor(
    handshaker: Handshaker,
    steps: HandshakeSteps,
    clock: Clock,
    onRefused: HandshakeHost['onRefused'],
  ) {
    this.handshaker = handshaker;
    this.steps = steps;
    this.onRefused = onRefused;
    this.#clock = clock;
    this.deadlines = new DeadlineQueue(clock, handshaker.settings.handshakeTimeoutMs, (late) => {
      late.refuse(refusals.timeout);
    });
  }

  /**
   * Whether no handshake has failed lately, and there have not been many at once. So a storm of
   * clients, or an attack with forged chains, gets only a few handshakes in this thread.
   */
  isQuiet(): boolean {
    const { unfinishedMax, sinceStormMs, sinceFailureMs } = serverLimits.tlsQuiet;
    const nowMs = this.#clock.monotonicMs();
    if (this.unfinished.size >= unfinishedMax) this.#stormMs = nowMs;
    return nowMs - this.#stormMs >= sinceStormMs && nowMs - this.#failedMs >= sinceFailureMs;
  }

  onFailed(): void {
    this.#failedMs = this.#clock.monotonicMs();
  }

  /** See `TlsLayer.accept`. */
  accept(socket: Socket, address: string, received: Buffer): ClientStream {
    return new NegotiatingStream(new ClientHandshake(this, socket, address, received));
  }
}
