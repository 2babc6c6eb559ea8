import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Clock, TimerListener } from '@meerkat/engine';
import type { PeerVerification, Revocation, TlsContext, TlsSettings } from '@meerkat/security/tls';
import { serverLimits } from '../../base/limits.ts';
import type { Log } from '../../logging/log.ts';
import { ChainPenalties, type WatchedHandshake } from './chain-penalties.ts';
import { FailureThrottle, type ThrottledHandshake } from './failure-throttle.ts';
import { HandshakeGate } from './handshake-gate.ts';
import { refusals } from './refusals.ts';

/** Makes the TLS handshakes of one thread, and limits the work that anonymous peers can cause. */
export class Handshaker implements TimerListener {
  readonly settings: TlsSettings;
  readonly revocation: Revocation;
  /** The certificates for new connections. */
  context: TlsContext;
  readonly #environment: HandshakerEnvironment;
  readonly #penalties: ChainPenalties;
  readonly #throttle: FailureThrottle;

  constructor(
    settings: TlsSettings,
    environment: HandshakerEnvironment,
    revocation: Revocation,
    context: TlsContext,
  ) {
    const { clock, log } = environment;
    this.settings = settings;
    this.#environment = environment;
    this.revocation = revocation;
    this.context = context;
    this.#throttle = new FailureThrottle(clock);
    this.#penalties = new ChainPenalties(clock, (address, durationMs) => {
      log.warnRateLimited(
        `${settings.prefix}penalty`,
        `refusing TLS handshakes from ${address} for ${Math.ceil(durationMs / 1000)} s: it has sent long certificate chains that were not valid`,
        { address },
      );
    });
  }

  /** Whether an address has a penalty. Ask immediately before `accept`. */
  refuses(address: string): boolean {
    return this.#penalties.refuses(address);
  }

  /**
   * See `TlsContext.accept`. The handshake fails if it is too long, or if the address gets a
   * penalty meanwhile.
   *
   * @param received all bytes that were read from the socket
   */
  accept(socket: Socket, received: Uint8Array, peer: AcceptedPeer): TLSSocket {
    const { address, isSuspect = false, schedule = (step) => step() } = peer;
    const { handshakeBytesMax, clientAuth } = this.settings;
    const gate = new HandshakeGate(socket, (stream) => this.context.accept(stream), received, {
      bytesMax: handshakeBytesMax,
      onWaiting: () => schedule(() => this.#throttle.schedule(handshake)),
      onTooLong: () => secured.destroy(this.#tooLongError()),
    });
    const secured: TLSSocket = gate.secured;
    const handshake: WatchedHandshake & ThrottledHandshake = {
      address,
      isSuspect,
      step: () => gate.feed(),
      hasFailed: () => secured.destroyed || handshake.hasInvalidChain(),
      receivedBytes: () => gate.fedBytes,
      hasInvalidChain: () => this.context.hasInvalidChain(secured),
      drop: () => secured.destroy(new Error(refusals.penalty.reason)),
    };
    const onFailed = (): void => {
      this.#throttle.remove(handshake);
      this.#penalties.onFailed(handshake);
    };
    if (clientAuth !== 'none') this.#penalties.watch(handshake);
    secured.on('error', onFailed).on('close', onFailed);
    return secured.once('secure', () => {
      secured.off('error', onFailed).off('close', onFailed);
      this.#penalties.onCompleted(handshake);
    });
  }

  /** See `TlsContext.connect`. */
  connect(target: Parameters<TlsContext['connect']>[0]): TLSSocket {
    return this.context.connect(target);
  }

  /** See `TlsContext.verify`. */
  verify(socket: TLSSocket): Promise<PeerVerification> {
    return this.context.verify(socket);
  }

  /** Renews downloaded revocation lists, now and then periodically. */
  onTimer(): void {
    const { clock, log } = this.#environment;
    void this.revocation.renewLists().then((reasons) => {
      if (reasons.length === 0) return;
      log.warnRateLimited(
        `${this.settings.prefix}crl`,
        'a revocation list cannot be downloaded; the previous one is used until it expires',
        { reasons },
      );
    });
    clock.startTimer(serverLimits.certificateCheckMs, this, 0);
  }

  #tooLongError(): Error {
    const { prefix, handshakeBytesMax } = this.settings;
    return new Error(
      `it has sent more than ${handshakeBytesMax} bytes; shorten its certificate chain, or raise ${prefix}handshakeBytesMax`,
    );
  }
}

/** The origin of an accepted connection, and the pace of its handshake. */
export interface AcceptedPeer {
  readonly address: string;
  /** See `ThrottledHandshake`. Default: false. */
  readonly isSuspect?: boolean;
  /** Decides when the next step runs. Default: at once. */
  readonly schedule?: (step: () => void) => void;
}

/** The services that exist in every thread. */
export interface HandshakerEnvironment {
  readonly clock: Clock;
  readonly log: Pick<Log, 'warnRateLimited'>;
}
