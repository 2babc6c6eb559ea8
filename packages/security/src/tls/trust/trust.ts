import { X509Certificate } from 'node:crypto';
import {
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls';
import { errorText } from '@meerkat/protocol';
import { cached } from '../base/cached.ts';
import { tlsLimits } from '../base/limits.ts';
import { isValidAt, type Role } from '../x509/certificate-fields.ts';
import { PeerCertificate } from '../x509/peer-certificate.ts';
import { findPaths, type Path } from './find-path.ts';
import { hasNameConstraints, type Refusal, refusalOf } from './path-rules.ts';
import { chainOf, hasChainWithError, opensslErrorOf, withoutCircles } from './socket-chain.ts';

/** The result of checking the other end of a connection. */
export interface PeerVerification {
  /** Null if the peer has presented none. It proves nothing if there is a refusal. */
  readonly certificate: PeerCertificate | null;
  /** Null if the connection may be used. */
  readonly refusal: Refusal | null;
}

/**
 * Decides whether a trust store vouches for a peer, in servers, members and clients alike.
 *
 * A chain that OpenSSL accepts in the handshake is valid. But OpenSSL refuses some that Java
 * accepts, and reports only its last error. So a chain that it refuses is checked again from the
 * beginning.
 */
export class Trust {
  readonly #trusted: readonly X509Certificate[] | null;
  readonly #storeName: string;
  /** For handshakes in progress, which are asked repeatedly. */
  readonly #isInvalid = new WeakMap<TLSSocket, boolean>();
  /** By the bytes of a chain. Paths depend only on signatures, not on the time or revocations. */
  readonly #paths = new Map<string, readonly Path[]>();

  /**
   * @param trusted null for the authorities of Node, which only OpenSSL knows
   * @param storeName for refusals: `ssl.trustStore.location`
   */
  constructor(trusted: readonly X509Certificate[] | null, storeName: string) {
    this.#trusted = trusted;
    this.#storeName = storeName;
  }

  /**
   * Creates the context for the sockets that are to be verified.
   *
   * @throws Error with the reason when OpenSSL rejects the own key or certificate
   */
  createContext(own: Omit<SecureContextOptions, 'ca' | 'pfx'>): SecureContext {
    // As in Java, a trusted certificate does not have to be a root.
    const store = this.#trusted && {
      ca: withoutCircles(this.#trusted).map(String),
      allowPartialTrustChain: true,
    };
    try {
      return createSecureContext({ ...own, ...store });
    } catch (cause) {
      const text = errorText(cause);
      const [, reason = text] = rejections.find(([pattern]) => pattern.test(text)) ?? [];
      throw new Error(reason, { cause });
    }
  }

  /**
   * Checks the chain of a completed handshake, but no host names. Every error results in a refusal.
   *
   * @param role that of the peer
   */
  verify(socket: TLSSocket, role: Role): PeerVerification {
    let certificate: PeerCertificate | null = null;
    try {
      const error = opensslErrorOf(socket);
      const [own] = chainOf(socket, false);
      if (own === undefined) return { certificate, refusal: noCertificate };
      certificate = new PeerCertificate(own, () => this.#isUnconstrained(socket));
      return { certificate, refusal: error && this.#checkAgain(socket, role, error) };
    } catch (error) {
      return { certificate, refusal: unreadable(error) };
    }
  }

  /** The path from the trust store to a peer that `verify` has accepted, through valid issuers. */
  pathOf(socket: TLSSocket): Path | undefined {
    return this.#pathsOf(socket).find((path) =>
      path.slice(1, -1).every((issuer) => issuer.ca && isValidAt(issuer, Date.now())),
    );
  }

  /** Whether a client has sent a whole, invalid chain. False once the socket is closed. */
  hasInvalidChain(socket: TLSSocket): boolean {
    try {
      if (socket.destroyed || !hasChainWithError(socket)) return false;
    } catch {
      return true;
    }
    const isInvalid = this.#isInvalid.get(socket) ?? this.verify(socket, 'client').refusal !== null;
    this.#isInvalid.set(socket, isInvalid);
    return isInvalid;
  }

  #checkAgain(socket: TLSSocket, role: Role, error: Refusal): Refusal | null {
    const refusals = this.#pathsOf(socket).map((path) => refusalOf(path, role, Date.now(), error));
    if (refusals.includes(null)) return null;
    // Without a path, the chain is foreign or Node has not linked it.
    const isForeign = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|SIGNATURE/.test(error.code);
    const problem = isForeign ? 'is not' : 'is invalid, or not';
    return (
      refusals[0] ?? {
        code: error.code,
        reason: `its certificate ${problem} signed by an authority in ${this.#storeName} (${error.reason})`,
      }
    );
  }

  /** False as well once the socket is closed, when its chain is gone. */
  #isUnconstrained(socket: TLSSocket): boolean {
    if (socket.destroyed) return false;
    return (
      this.#trusted === null || this.#pathsOf(socket).some((path) => !hasNameConstraints(path))
    );
  }

  #pathsOf(socket: TLSSocket): readonly Path[] {
    const chain = chainOf(socket, true);
    const key = chain.map((raw) => raw.toString('base64')).join();
    return cached(this.#paths, key, tlsLimits.chainsMax, () =>
      findPaths(
        chain.map((raw) => new X509Certificate(raw)),
        this.#trusted ?? [],
      ),
    );
  }
}

/** The refusal of a peer that has presented no certificate. */
export const noCertificate: Refusal = { code: 'NO_CERTIFICATE', reason: 'it has no certificate' };

/** The refusal for an error during a check. */
export function unreadable(error: unknown): Refusal {
  return { code: 'UNREADABLE', reason: `its certificate cannot be read: ${errorText(error)}` };
}

const rejections: readonly (readonly [RegExp, string])[] = [
  [/md too weak/, 'a certificate is signed with SHA-1 or MD5, which can be forged'],
  [/key too small/, 'a key is too short'],
];
