import type { Socket } from 'node:net';
import type { Clock } from '@meerkat/engine';
import type { ClientStream } from '../../base/client-stream.ts';
import { serverLimits } from '../../base/limits.ts';
import type { ClientPortConfig } from '../../configuration/settings/server-config.ts';
import type { TlsLayer } from '../../listener/client-listener.ts';
import type { Log } from '../../logging/log.ts';
import { logRefusal } from '../../logging/security-events.ts';
import { HandshakeSteps } from '../../security/tls/handshake-steps.ts';
import { refusals } from '../../security/tls/refusals.ts';
import { TlsAcceptor } from '../../security/tls/tls-acceptor.ts';
import type { TlsEndpoint } from '../../security/tls/tls-endpoint.ts';
import { IoThreadPool } from '../io-thread-pool.ts';
import { usableCoreCount } from '../placement/processor-times.ts';
import type { RefusedClient, TlsProgram } from './tls-program.ts';

/**
 * Runs the TLS of clients in I/O threads, or in this thread while there is none. A connection
 * cannot change its thread. Without a core of its own, a thread only adds wake-ups to each request,
 * so a small machine uses it only for the handshakes that would stall the engine.
 */
export class ClientTls implements TlsLayer {
  readonly threads: IoThreadPool<TlsProgram>;
  /** Numbers of refused clients: because the queue was full, and for all other reasons. */
  readonly counters = { queueFull: 0, failed: 0 };
  readonly #endpoint: TlsEndpoint;
  readonly #options: ClientTlsOptions;
  readonly #local: TlsAcceptor;
  /** Whether this thread may keep connections although an I/O thread runs. */
  readonly #prefersLocal: boolean;
  #hasStarted = false;

  constructor(endpoint: TlsEndpoint, options: ClientTlsOptions) {
    const { clock, config, log, busyTurns } = options;
    this.#endpoint = endpoint;
    this.#options = options;
    const isSmall = config.ioThreads === 'auto' && usableCoreCount() < serverLimits.ioTlsCoresMin;
    // An admitted peer can send records without content, which no quota counts.
    this.#prefersLocal = isSmall && endpoint.settings.clientAuth === 'need';
    const [stepsMax, sliceMs] = [config.tlsHandshakesMax, serverLimits.ioSliceMs];
    const steps = new HandshakeSteps(clock, { stepsMax, sliceMs, busyTurns });
    this.#local = new TlsAcceptor(endpoint, steps, clock, (address, refusal, subject) => {
      this.#onRefused({ address, refusal, subject });
    });
    this.threads = new IoThreadPool<TlsProgram>(
      {
        program: new URL(import.meta.resolve('#tls-worker')),
        settings: { tls: endpoint.settings, handshakesMax: config.tlsHandshakesMax },
        clock,
        onReport: (report) =>
          'warning' in report ? log.warnRateLimited(...report.warning) : this.#onRefused(report),
      },
      log,
    );
  }

  get isDropping(): boolean {
    return this.#options.config.dropsTlsWhenNotServing && !this.#options.isServing();
  }

  /** False while the threads start. If none runs afterwards, this thread takes all clients. */
  get hasRoom(): boolean {
    const { responsive } = this.threads;
    if (responsive.length > 0) return responsive.some((thread) => thread.hasRoom);
    return this.#hasStarted && this.#local.steps.unstartedCount < serverLimits.tlsUnstartedMax;
  }

  get descriptors(): number {
    return threadCountOf(this.#options.config) * serverLimits.ioThreadDescriptors;
  }

  /** Number of handshakes that wait or are in progress, in all threads. */
  get handshakeCount(): number {
    return this.#local.steps.size + this.threads.gauge;
  }

  /** Starts the threads. Never rejects. */
  async start(): Promise<void> {
    this.#endpoint.onReload = () => this.#shareFiles();
    this.#shareFiles();
    await this.threads.start(threadCountOf(this.#options.config));
    this.#hasStarted = true;
  }

  accept(socket: Socket, address: string, received: Buffer): ClientStream {
    const remote =
      this.#prefersLocal && this.#local.isQuiet()
        ? null
        : this.threads.adopt(socket, { address, received: received.toString('base64') });
    return remote ?? this.#local.accept(socket, address, received);
  }

  onQueueFull(address: string): void {
    this.#onRefused({ address, refusal: refusals.queueFull, subject: undefined });
  }

  /** Ends the threads. */
  close(): Promise<void> {
    return this.threads.close();
  }

  #shareFiles(): void {
    const { context, revocation } = this.#endpoint;
    const crlFile = revocation.fileContent?.toString('base64') ?? null;
    this.threads.update({ material: context.revealMaterial(), crlFile });
  }

  #onRefused({ address, refusal, subject }: RefusedClient): void {
    this.counters[refusal.code === refusals.queueFull.code ? 'queueFull' : 'failed'] += 1;
    logRefusal(this.#options.log, `tls-${refusal.code}`, `client refused: ${refusal.reason}`, {
      address,
      subject,
    });
  }
}

function threadCountOf({ ioThreads }: ClientPortConfig): number {
  if (ioThreads !== 'auto') return ioThreads;
  return Math.max(1, Math.min(usableCoreCount() - 1, serverLimits.ioTlsThreadsMax));
}

/** The collaborators of `ClientTls`. */
export interface ClientTlsOptions {
  readonly config: ClientPortConfig;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns the number of turns so far in which the replica had input. */
  readonly busyTurns: () => number;
  /** Returns whether the server accepts sessions. */
  readonly isServing: () => boolean;
}
