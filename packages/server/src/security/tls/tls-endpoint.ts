import type { X509Certificate } from 'node:crypto';
import { errorText } from '@meerkat/protocol';
import { keyBeside } from '@meerkat/protocol/node';
import type { Revocation, TlsContext, TlsSettings } from '@meerkat/security/tls';
import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import { recordReload } from '../../logging/security-events.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import { ExpiryWarnings } from './expiry-warnings.ts';
import { Handshaker } from './handshaker.ts';

/**
 * The server's end of TLS with clients or with members. New connections use the newest valid
 * certificates; open connections are not affected by a reload.
 */
export class TlsEndpoint extends Handshaker {
  /** Called when changed files have come into use. */
  onReload: (group: FileGroup) => void = () => {};
  readonly #environment: SecurityEnvironment;
  readonly #expiry: ExpiryWarnings;
  /** The groups of files whose last reload has failed. */
  readonly #failed = new Set<FileGroup>();
  /** The stores as a restart would read them; null if it would fail. */
  #stored: Validity | null;

  /**
   * Reads the files of the settings and starts watching them.
   *
   * @throws ConfigurationError with the key and the remedy
   */
  static async load(settings: TlsSettings, environment: SecurityEnvironment): Promise<TlsEndpoint> {
    const { clock, log, files, place } = environment;
    const tls = await import('@meerkat/security/tls');
    const revocation = new tls.Revocation(settings, () => clock.wallMs());
    let endpoint: TlsEndpoint | null = null;
    for (const group of fileGroups) {
      const isUsed = group !== 'certificates' || settings.reload;
      await files.watch(pathsOf(group, settings), () => {
        if (endpoint === null) return false;
        return isUsed ? endpoint.#reload(group) : endpoint.#examineStores();
      });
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
    super(settings, environment, revocation, context);
    this.#environment = environment;
    this.#expiry = new ExpiryWarnings(environment.log);
    this.#stored = validityOf(context);
  }

  /** Whether files have changed that cannot be used. */
  get hasReloadFailed(): boolean {
    return this.#failed.size > 0;
  }

  /** Whether a restart would fail at the files, or use a certificate that is not valid yet. */
  get hasUnusableFiles(): boolean {
    if (this.#stored === null || this.#failed.has('revocation lists')) return true;
    return this.#stored.fromMs > this.#environment.clock.wallMs();
  }

  /** Time until the first certificate of the server's chains expires, ms; negative afterwards. */
  get remainingMs(): number {
    const expiresMs = Math.min(...this.context.roles.map((role) => role.expiresMs));
    return expiresMs - this.#environment.clock.wallMs();
  }

  /**
   * The times from which peers refuse the certificates in use, and those in the files, which a
   * restart would use. In ms since 1970.
   */
  get acceptedUntilMs(): { readonly inUse: number; readonly stored: number } {
    const inUse = validityOf(this.context).untilMs;
    return { inUse, stored: this.#stored?.untilMs ?? inUse };
  }

  /** Also warns of the expiry of the certificates. */
  override onTimer(): void {
    this.#expiry.check(this.context.roles, this.#environment.clock.wallMs());
    super.onTimer();
  }

  /** Returns false if the same files may be usable later. */
  async #reload(group: FileGroup): Promise<boolean> {
    const { log } = this.#environment;
    const files = pathsOf(group, this.settings);
    try {
      await (group === 'certificates' ? this.#replaceContext() : this.revocation.loadFile());
      this.#failed.delete(group);
      this.onReload(group);
      log.info(`reloaded the ${group}; new connections use them`, { files });
      recordReload(log, files, 'success');
      return true;
    } catch (error) {
      this.#failed.add(group);
      recordReload(log, files, 'failure');
      log.error(`Cannot reload the ${group}, the previous ones stay in use: ${errorText(error)}`, {
        files,
      });
      return await isLasting(error);
    }
  }

  /** Like `#reload`, for stores that matter only to the next start. */
  async #examineStores(): Promise<boolean> {
    try {
      await this.#readStores(() => {});
      return true;
    } catch (error) {
      const problem = `Cannot use the changed certificates, so a restart would fail: ${errorText(error)}`;
      this.#environment.log.error(problem, { files: pathsOf('certificates', this.settings) });
      return await isLasting(error);
    }
  }

  async #readStores(warn: (message: string) => void): Promise<TlsContext> {
    const tls = await import('@meerkat/security/tls');
    try {
      const context = await tls.TlsContext.load(this.settings, this.revocation, warn);
      this.#stored = validityOf(context);
      return context;
    } catch (error) {
      this.#stored = null;
      throw error;
    }
  }

  async #replaceContext(): Promise<void> {
    const { clock, log } = this.#environment;
    const context = await this.#readStores((text) => log.warn(text));
    const invalid = context.roles.find((role) => !role.isValidAt(clock.wallMs()));
    if (invalid !== undefined) {
      const { validFrom, validTo } = invalid.chain[0];
      const problem = `the certificate in ${invalid.keyStore.key}.location is valid only from ${validFrom} to ${validTo}; check it and the clock of this machine`;
      throw invalid.expiresMs > clock.wallMs() ? new NotYetValidError(problem) : new Error(problem);
    }
    this.context = context;
  }
}

class NotYetValidError extends Error {}

/** Whether only a change of the files can end an error. */
async function isLasting(error: unknown): Promise<boolean> {
  const { UnreadableFileError } = await import('@meerkat/security/tls');
  return !(error instanceof NotYetValidError || error instanceof UnreadableFileError);
}

/** The time in which peers accept the certificates of a context, in ms since 1970. */
interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

function validityOf({ roles, lifetimes }: TlsContext): Validity {
  return {
    fromMs: Math.max(...roles.map(({ chain }) => Date.parse(chain[0].validFrom))),
    untilMs: Math.min(...lifetimes.flatMap(({ isEnforced, endMs }) => (isEnforced ? endMs : []))),
  };
}

const fileGroups = ['certificates', 'revocation lists'] as const;

/** Files that are reloaded together. */
type FileGroup = (typeof fileGroups)[number];

function pathsOf(
  group: FileGroup,
  { keyStore, trustStore, clientKeyStore, serverTrustStore, crlFile }: TlsSettings,
): string[] {
  const stores = [keyStore, trustStore, clientKeyStore, serverTrustStore];
  const paths =
    group === 'certificates'
      ? stores.flatMap((store) =>
          store?.location ? [store.location, keyBeside(store.location), store.passwordPath] : [],
        )
      : [crlFile];
  return paths.filter((path) => path !== null);
}

/**
 * The lines of `conf` with the SHA-256 fingerprints of the certificates in use. They tell an
 * operator, and `meerkat init`, whether changed stores have been loaded.
 */
export function loadedCertificates(endpoints: readonly TlsEndpoint[]): string[] {
  const lines = new Map<string, string>();
  for (const role of endpoints.flatMap(({ context }) => context.roles)) {
    const { keyStore, trustStore, chain, trusted } = role;
    if (!lines.has(keyStore.key)) lines.set(keyStore.key, fingerprintsOf(chain));
    lines.set(trustStore.key, fingerprintsOf(trusted));
  }
  return [...lines].map(([key, fingerprints]) => `${key}.fingerprints=${fingerprints}`);
}

function fingerprintsOf(certificates: readonly X509Certificate[]): string {
  return certificates.map(({ fingerprint256 }) => fingerprint256).join(',');
}
