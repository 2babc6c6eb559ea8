import { X509Certificate } from 'node:crypto';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { errorText } from '@meerkat/protocol';
import { TlsSettingError, type TlsSettings } from './base/tls-settings.ts';
import { type KeyAndChain, readKeyStore, readTrustStore } from './stores/index.ts';
import { loadStore, type NamedStore, storesFor } from './stores/store-files.ts';
import { findPaths, type Path } from './trust/find-path.ts';
import { Trust } from './trust/trust.ts';
import { isValidAt, type Role } from './x509/certificate-fields.ts';

/** The key and the authorities of a server for one role: `server` accepts, `client` dials. */
export class RoleContext {
  readonly keyStore: NamedStore;
  readonly trustStore: NamedStore;
  /** The server's certificate, then its issuers. */
  readonly chain: KeyAndChain['chain'];
  /** The certificates of the trust store. */
  readonly trusted: readonly X509Certificate[];
  readonly trust: Trust;
  readonly secureContext: SecureContext;

  /** @throws TlsSettingError when OpenSSL rejects the material */
  constructor(
    settings: TlsSettings,
    role: Role,
    { key, chain, trusted }: RoleMaterial,
    protocols: SecureContextOptions,
  ) {
    const { keyStore, trustStore } = storesFor(settings, role);
    const decode = (pem: string): X509Certificate => new X509Certificate(pem);
    this.keyStore = keyStore;
    this.trustStore = trustStore;
    this.chain = [decode(chain[0] ?? ''), ...chain.slice(1).map(decode)];
    this.trusted = trusted.map(decode);
    this.trust = new Trust(this.trusted, `${trustStore.key}.location`);
    const cert = withIssuer(this.chain, this.trusted).join('');
    try {
      this.secureContext = this.trust.createContext({ ...protocols, key, cert });
    } catch (error) {
      throw new TlsSettingError(
        `${keyStore.key}.location is ${keyStore.location}, which OpenSSL rejects (${errorText(error)}); create a new key and certificate`,
      );
    }
  }

  /** The time at which the first certificate of the chain expires, ms since 1970. */
  get expiresMs(): number {
    return Math.min(...this.chain.map(({ validTo }) => Date.parse(validTo)));
  }

  /** Whether the server's certificate is valid at a time, in ms since 1970. */
  isValidAt(ms: number): boolean {
    return isValidAt(this.chain[0], ms);
  }
}

/** The content of the stores of a role, in PEM. */
export interface RoleMaterial {
  readonly key: string;
  readonly chain: readonly string[];
  readonly trusted: readonly string[];
}

/**
 * Reads the stores of a role.
 *
 * @throws TlsSettingError
 */
export async function readRole(settings: TlsSettings, role: Role): Promise<RoleMaterial> {
  const { keyStore, trustStore } = storesFor(settings, role);
  const { key, chain } = await loadStore(keyStore, (bytes, text) =>
    readKeyStore(bytes, text, role),
  );
  // There is no default: with the public authorities, anyone could obtain an identity.
  const needsTrust =
    role === 'client' || settings.clientAuth !== 'none' || trustStore.location !== null;
  const trusted = needsTrust ? await loadStore(trustStore, readTrustStore) : [];
  return { key, chain: chain.map(String), trusted: trusted.map(String) };
}

/**
 * Returns the chain that OpenSSL sends. It looks for the issuer of a single certificate in the
 * trust store, and would verify its signature again in each handshake. The choice among several
 * depends on the time, so it is left to OpenSSL.
 */
function withIssuer(chain: Path, trusted: readonly X509Certificate[]): Path {
  const [path, other] = chain.length === 1 ? findPaths(chain, trusted) : [];
  return path !== undefined && other === undefined ? path : chain;
}
