import { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import {
  type ConnectionOptions,
  connect,
  createServer,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  TLSSocket,
} from 'node:tls';
import { TlsSettingError, type TlsSettings } from './base/tls-settings.ts';
import { protocolOptions } from './protocol-options.ts';
import type { Revocation } from './revocation/revocation.ts';
import { type KeyAndChain, readKeyStore, readTrustStore } from './stores/index.ts';
import { isReadableByAll, loadStore } from './stores/store-files.ts';
import { type PeerVerification, Trust } from './trust/trust.ts';
import { verifyPeer } from './verify-peer.ts';
import { isValidAt } from './x509/certificate-fields.ts';

/** The key, certificates and protocol settings of a server, as they were when it was loaded. */
export class TlsContext {
  /** The server's certificate, then its issuers. */
  readonly chain: KeyAndChain['chain'];
  /** The certificates of the trust store. */
  readonly trusted: readonly X509Certificate[];
  readonly #material: TlsMaterial;
  readonly #settings: TlsSettings;
  readonly #revocation: Revocation;
  readonly #trust: Trust;
  readonly #secureContext: SecureContext;
  readonly #clientContext: SecureContext;
  readonly #stapler: Server | undefined;

  /**
   * Reads the stores.
   *
   * @param warn receives problems that do not prevent TLS
   * @throws TlsSettingError
   */
  static async load(
    settings: TlsSettings,
    revocation: Revocation,
    warn: (message: string) => void,
  ): Promise<TlsContext> {
    const { prefix, keyStore, trustStore, clientAuth } = settings;
    const protocols = protocolOptions(settings, warn);
    const own = await loadStore(settings, 'keyStore', readKeyStore);
    // There is no default: with the public authorities, anyone could obtain an identity.
    const needsTrust =
      prefix === 'ssl.quorum.' || clientAuth !== 'none' || trustStore.location !== null;
    const trusted = needsTrust ? await loadStore(settings, 'trustStore', readTrustStore) : [];
    const asClient =
      prefix === 'ssl.quorum.'
        ? await loadStore(settings, 'keyStore', (bytes, text) =>
            readKeyStore(bytes, text, 'client'),
          )
        : own;
    const setting = `${prefix}keyStore.location is ${keyStore.location}`;
    if (await isReadableByAll(keyStore.location ?? ''))
      warn(`${setting}, which all users of this machine can read; protect it with chmod o-r`);
    try {
      return new TlsContext(settings, revocation, {
        protocols,
        key: own.key,
        chain: own.chain.map(String),
        trusted: trusted.map(String),
        asClient: { key: asClient.key, cert: asClient.chain.join('') },
      });
    } catch (error) {
      throw new TlsSettingError(
        `${setting}, which OpenSSL rejects (${(error as Error).message}); create a new key and certificate`,
      );
    }
  }

  /** @throws Error when OpenSSL rejects the material */
  constructor(settings: TlsSettings, revocation: Revocation, material: TlsMaterial) {
    const { protocols, key, chain, trusted, asClient } = material;
    const decode = (pem: string): X509Certificate => new X509Certificate(pem);
    this.chain = [decode(chain[0] ?? ''), ...chain.slice(1).map(decode)];
    this.trusted = trusted.map(decode);
    this.#material = material;
    this.#settings = settings;
    this.#revocation = revocation;
    const own = { key, cert: chain.join('') };
    this.#trust = new Trust(this.trusted, `${settings.prefix}trustStore.location`);
    this.#secureContext = this.#trust.createContext({ ...protocols, ...own });
    this.#clientContext =
      asClient.cert === own.cert
        ? this.#secureContext
        : this.#trust.createContext({ ...protocols, ...asClient });
    this.#stapler = settings.ocspStapling ? this.#createStapler(own) : undefined;
  }

  /** The time at which the first certificate of the chain expires, ms since 1970. */
  get expiresMs(): number {
    return Math.min(...this.chain.map(({ validTo }) => Date.parse(validTo)));
  }

  /** Returns the arguments for an equal context in another thread, including the private key. */
  revealMaterial(): TlsMaterial {
    return this.#material;
  }

  /** Whether the server's certificate is valid at a time, in ms since 1970. */
  isValidAt(ms: number): boolean {
    return isValidAt(this.chain[0], ms);
  }

  /**
   * Starts the server's side of a handshake. It emits `secure` for invalid certificates too, so
   * `verify` has to follow.
   *
   * @param received bytes that were read from the socket; they must not change any more
   */
  accept(socket: Duplex, received?: Uint8Array): TLSSocket {
    if (received !== undefined) socket.pause().unshift(received);
    const { clientAuth } = this.#settings;
    const secured = new TLSSocket(socket, {
      isServer: true,
      secureContext: this.#secureContext,
      server: this.#stapler,
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'need',
    });
    secured.allowHalfOpen = false;
    // Without a tls.Server, Node reports errors after the handshake only by this event, and goes on
    // buffering all that the peer sends.
    return secured.on('_tlsError', (error: Error) => secured.destroy(error));
  }

  /**
   * Starts the client's side of a handshake. It emits `secureConnect` for invalid certificates too,
   * so `verify` has to follow.
   */
  connect(target: Pick<ConnectionOptions, 'socket' | 'host' | 'port' | 'servername'>): TLSSocket {
    const secured = connect({
      ...target,
      secureContext: this.#clientContext,
      rejectUnauthorized: false,
    });
    dialled.add(secured);
    // After a damaged record, Node leaves the socket open, though it never delivers a byte again.
    return secured.on('error', () => secured.destroy());
  }

  /**
   * Checks the peer's chain and its revocation, but no host names. Call it once, when the handshake
   * has ended. Never rejects.
   */
  verify(socket: TLSSocket): Promise<PeerVerification> {
    const role = dialled.has(socket) ? 'server' : 'client';
    return verifyPeer(socket, role, this.#settings, this.#trust, this.#revocation);
  }

  /** Whether the peer has sent a whole, invalid chain. The handshake need not have ended. */
  hasInvalidChain(socket: TLSSocket): boolean {
    return this.#trust.hasInvalidChain(socket);
  }

  /** Node asks a `tls.Server` for the response to staple. This one never listens. */
  #createStapler(own: SecureContextOptions): Server {
    const response = this.#revocation.stapleFor(this.chain, this.trusted);
    return createServer(own).on('OCSPRequest', (_certificate, _issuer, answer) => {
      answer(null, response() as Buffer);
    });
  }
}

/** The sockets of `connect`. A reload may replace the context before they are verified. */
const dialled = new WeakSet<TLSSocket>();

/** The content of a context, as JSON can represent it. Key and certificates are in PEM. */
export interface TlsMaterial {
  readonly protocols: SecureContextOptions;
  readonly key: string;
  readonly chain: readonly string[];
  readonly trusted: readonly string[];
  /** For dialling. It differs only if a member's store has a key for each role. */
  readonly asClient: { readonly key: string; readonly cert: string };
}
