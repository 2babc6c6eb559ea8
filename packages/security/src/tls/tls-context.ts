import type { Duplex } from 'node:stream';
import {
  type ConnectionOptions,
  connect,
  createServer,
  type SecureContextOptions,
  type Server,
  TLSSocket,
} from 'node:tls';
import { assert } from '@meerkat/protocol';
import { keyBeside } from '@meerkat/protocol/node';
import type { TlsSettings } from './base/tls-settings.ts';
import { protocolOptions } from './protocol-options.ts';
import type { Revocation } from './revocation/revocation.ts';
import { RoleContext, type RoleMaterial, readRole } from './role-context.ts';
import { isReadableByAll } from './stores/store-files.ts';
import { type OwnLifetime, ownLifetimes, PeerLifetimes } from './trust/lifetimes.ts';
import { chainOf } from './trust/socket-chain.ts';
import type { PeerVerification } from './trust/trust.ts';
import { verifyPeer } from './verify-peer.ts';
import type { Lifetime } from './x509/certificate-fields.ts';
import type { PeerCertificate } from './x509/peer-certificate.ts';

/** The keys, certificates and protocol settings of a server, as they were when it was loaded. */
export class TlsContext {
  readonly #server: RoleContext;
  /** Only members dial. */
  readonly #client: RoleContext | null;
  readonly #material: TlsMaterial;
  readonly #settings: TlsSettings;
  readonly #revocation: Revocation;
  readonly #stapler: Server | undefined;
  readonly #peerLifetimes: PeerLifetimes;
  #lifetimes: readonly OwnLifetime[] | null = null;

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
    const context = new TlsContext(settings, revocation, {
      protocols: protocolOptions(settings, warn),
      server: await readRole(settings, 'server'),
      client: settings.prefix === 'ssl.quorum.' ? await readRole(settings, 'client') : null,
    });
    const files = new Map(context.roles.map(({ keyStore }) => [keyStore.key, keyStore.location]));
    for (const [key, store] of files) {
      const file = keyBeside(store ?? '') ?? store;
      if (!(await isReadableByAll(file ?? ''))) continue;
      warn(
        `${key}.location is ${file}, which all users of this machine can read; protect it with chmod o-r`,
      );
    }
    return context;
  }

  /** @throws TlsSettingError when OpenSSL rejects the material */
  constructor(settings: TlsSettings, revocation: Revocation, material: TlsMaterial) {
    const { protocols, server, client } = material;
    this.#server = new RoleContext(settings, 'server', server, protocols);
    this.#client = client && new RoleContext(settings, 'client', client, protocols);
    this.#peerLifetimes = new PeerLifetimes(this.#server.trusted);
    this.#material = material;
    this.#settings = settings;
    this.#revocation = revocation;
    this.#stapler = settings.ocspStapling ? this.#createStapler(server) : undefined;
  }

  /** The role in accepted connections, and for a member that in dialled ones. */
  get roles(): RoleContext[] {
    return this.#client === null ? [this.#server] : [this.#server, this.#client];
  }

  /** The lifetimes of the server's certificates in all roles, and of their authorities. */
  get lifetimes(): readonly OwnLifetime[] {
    const { roles } = this;
    this.#lifetimes ??= roles.flatMap(({ chain }) =>
      ownLifetimes(
        chain,
        roles.flatMap(({ trusted }) => trusted),
      ),
    );
    return this.#lifetimes;
  }

  /** Returns the lifetime that ends first in the chain of a client that `verify` has accepted. */
  lifetimeOf(socket: TLSSocket, certificate: PeerCertificate): Lifetime | null {
    return this.#peerLifetimes.firstOf(certificate, () => chainOf(socket, true).slice(1));
  }

  /** Returns the arguments for an equal context in another thread, including the private keys. */
  revealMaterial(): TlsMaterial {
    return this.#material;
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
      secureContext: this.#server.secureContext,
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
    assert(this.#client !== null, 'only members dial');
    const secured = connect({
      ...target,
      secureContext: this.#client.secureContext,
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
    const dialler = dialled.has(socket) ? this.#client : null;
    const { trust } = dialler ?? this.#server;
    return verifyPeer(
      socket,
      dialler ? 'server' : 'client',
      this.#settings,
      trust,
      this.#revocation,
    );
  }

  /** Whether the peer has sent a whole, invalid chain. The handshake need not have ended. */
  hasInvalidChain(socket: TLSSocket): boolean {
    return this.#server.trust.hasInvalidChain(socket);
  }

  /** Node asks a `tls.Server` for the response to staple. This one never listens. */
  #createStapler({ key, chain }: RoleMaterial): Server {
    const authorities = this.roles.flatMap(({ trusted }) => trusted);
    const response = this.#revocation.stapleFor(this.#server.chain, authorities);
    return createServer({ key, cert: chain.join('') }).on(
      'OCSPRequest',
      (_certificate, _issuer, answer) => {
        answer(null, response() as Buffer);
      },
    );
  }
}

/** The sockets of `connect`. A reload may replace the context before they are verified. */
const dialled = new WeakSet<TLSSocket>();

/** The content of a context, as JSON can represent it. */
export interface TlsMaterial {
  readonly protocols: SecureContextOptions;
  readonly server: RoleMaterial;
  readonly client: RoleMaterial | null;
}
