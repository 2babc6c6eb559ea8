import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { TimerListener } from '@meerkat/engine';
import type { PeerVerification, Revocation, TlsContext, TlsSettings } from '@meerkat/tls';
import { serverLimits } from '../../base/limits.ts';
import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import { recordReload } from '../../logging/security-events.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import { ChainPenalties, type WatchedHandshake } from './chain-penalties.ts';
import { ExpiryWarnings } from './expiry-warnings.ts';
import { refusals } from './refusals.ts';

/**
 * The server's end of TLS with clients or with members. New connections use the newest valid
 * certificates; open connections are not affected by a reload.
 */
export class TlsEndpoint implements TimerListener {
  readonly settings: TlsSettings;
  readonly #environment: SecurityEnvironment;
  readonly #revocation: Revocation;
  readonly #expiry: ExpiryWarnings;
  readonly #penalties: ChainPenalties;
  /** The groups of files whose last reload has failed. */
  readonly #failed = new Set<FileGroup>();
  #context: TlsContext;
  /** Called after each successful reload. */
  onReloaded: ((group: FileGroup) => void) | null = null;

  /**
   * Reads the files of the settings and starts watching them.
   *
   * @throws ConfigurationError with the key and the remedy
   */
  static async load(settings: TlsSettings, environment: SecurityEnvironment): Promise<TlsEndpoint> {
    const { clock, log, files, place } = environment;
    const tls = await import('@meerkat/tls');
    const revocation = new tls.Revocation(settings, () => clock.wallMs());
    let endpoint: TlsEndpoint | null = null;
    for (const group of fileGroups) {
      await files.watch(pathsOf(group, settings), () =>
        endpoint === null ? false : endpoint.#reload(group),
      );
    }
    try {
      await revocation.loadFile();
      const context = await tls.TlsContext.load(settings, revocation, (text) => log.warn(text));
      endpoint = new TlsEndpoint(settings, environment, revocation, context);
    } catch (error) {
      if (!(error instanceof tls.TlsSettingError)) throw error;
      throw new ConfigurationError(place, `Cannot start: ${error.message}`);
    }
    endpoint.onTimer();
    return endpoint;
  }

  private constructor(
    settings: TlsSettings,
    environment: SecurityEnvironment,
    revocation: Revocation,
    context: TlsContext,
  ) {
    this.settings = settings;
    this.#environment = environment;
    this.#revocation = revocation;
    this.#context = context;
    this.#expiry = new ExpiryWarnings(settings, environment.log);
    this.#penalties = new ChainPenalties(environment.clock, (address, durationMs) => {
      environment.log.warnRateLimited(
        `${settings.prefix}penalty`,
        `refusing TLS handshakes from ${address} for ${Math.ceil(durationMs / 1000)} s: it has sent long certificate chains that were not valid`,
        { address },
      );
    });
  }

  /** The certificates in use. */
  get context(): TlsContext {
    return this.#context;
  }

  /** Whether files have changed that cannot be used. */
  get hasReloadFailed(): boolean {
    return this.#failed.size > 0;
  }

  /** Time until the certificate or one of its issuers expires, ms; negative afterwards. */
  get remainingMs(): number {
    return this.#context.expiresMs - this.#environment.clock.wallMs();
  }

  /** Whether an address has a penalty. Ask immediately before `accept`. */
  refuses(address: string): boolean {
    return this.#penalties.refuses(address);
  }

  /** See `TlsContext.accept`. The handshake fails if the address gets a penalty meanwhile. */
  accept(socket: Socket, received: Uint8Array, address: string): TLSSocket {
    const secured = this.#context.accept(socket, received);
    if (this.settings.clientAuth === 'none') return secured;
    const handshake: WatchedHandshake = {
      address,
      receivedBytes: () => socket.bytesRead,
      hasInvalidChain: () => this.#context.hasInvalidChain(secured),
      drop: () => secured.destroy(new Error(refusals.penalty.reason)),
    };
    const onFailed = (): void => this.#penalties.onFailed(handshake);
    this.#penalties.watch(handshake);
    secured.on('error', onFailed).on('close', onFailed);
    return secured.once('secure', () => {
      secured.off('error', onFailed).off('close', onFailed);
      this.#penalties.onCompleted(handshake);
    });
  }

  /** See `TlsContext.connect`. */
  connect(target: Parameters<TlsContext['connect']>[0]): TLSSocket {
    return this.#context.connect(target);
  }

  /** See `TlsContext.verify`. */
  verify(socket: TLSSocket): Promise<PeerVerification> {
    return this.#context.verify(socket);
  }

  /** Warns of the expiry of the certificate, and renews revocation lists. */
  onTimer(): void {
    const { clock, log } = this.#environment;
    this.#expiry.check(this.#context.expiresMs, clock.wallMs());
    void this.#revocation.renewLists().then((reasons) => {
      if (reasons.length === 0) return;
      log.warnRateLimited(
        `${this.settings.prefix}crl`,
        'a revocation list cannot be downloaded; the previous one is used until it expires',
        { reasons },
      );
    });
    clock.startTimer(serverLimits.certificateCheckMs, this, 0);
  }

  /** Returns false if the same files may be usable later. */
  async #reload(group: FileGroup): Promise<boolean> {
    const { log } = this.#environment;
    const files = pathsOf(group, this.settings);
    try {
      await (group === 'certificates' ? this.#replaceContext() : this.#revocation.loadFile());
      this.#failed.delete(group);
      log.info(`reloaded the ${group}; new connections use them`, { files });
      recordReload(log, files, 'success');
      this.onReloaded?.(group);
      return true;
    } catch (error) {
      this.#failed.add(group);
      recordReload(log, files, 'failure');
      log.error(
        `Cannot reload the ${group}, the previous ones stay in use: ${(error as Error).message}`,
        { files },
      );
      const { UnreadableFileError } = await import('@meerkat/tls');
      return !(error instanceof NotYetValidError || error instanceof UnreadableFileError);
    }
  }

  async #replaceContext(): Promise<void> {
    const { clock, log } = this.#environment;
    const tls = await import('@meerkat/tls');
    const context = await tls.TlsContext.load(this.settings, this.#revocation, (text) =>
      log.warn(text),
    );
    if (!context.isValidAt(clock.wallMs())) {
      const { validFrom, validTo } = context.chain[0];
      const problem = `the certificate in ${this.settings.prefix}keyStore.location is valid only from ${validFrom} to ${validTo}; check it and the clock of this machine`;
      throw context.expiresMs > clock.wallMs() ? new NotYetValidError(problem) : new Error(problem);
    }
    this.#context = context;
  }
}

class NotYetValidError extends Error {}

const fileGroups = ['certificates', 'revocation lists'] as const;

/** Files that are reloaded together. */
type FileGroup = (typeof fileGroups)[number];

function pathsOf(
  group: FileGroup,
  { keyStore, trustStore, crlFile, reload }: TlsSettings,
): string[] {
  const stores = reload ? [keyStore, trustStore] : [];
  const paths =
    group === 'certificates'
      ? stores.flatMap((store) => [store.location, store.passwordPath])
      : [crlFile];
  return paths.filter((path) => path !== null);
}
