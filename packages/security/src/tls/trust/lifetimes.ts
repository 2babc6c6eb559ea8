/**
 * Finds the certificates whose expiry matters. A trust store may hold many whose expiry does not.
 */
import type { X509Certificate } from 'node:crypto';
import { type Lifetime, readLifetime } from '../x509/certificate-fields.ts';
import type { PeerCertificate } from '../x509/peer-certificate.ts';
import { findPaths, type Path } from './find-path.ts';

/** A certificate that a server's peers check. */
export interface OwnLifetime extends Lifetime {
  readonly isAuthority: boolean;
  /**
   * Whether all peers refuse it after its end. Meerkat and Java accept a certificate for as long as
   * it is in their trust store; other programs do not.
   */
  readonly isEnforced: boolean;
}

/**
 * Returns the lifetimes from a server's certificate to its authority. Peers are assumed to trust
 * what the server trusts. Of an authority that was renewed with its key, the last one counts.
 */
export function ownLifetimes(chain: Path, trusted: readonly X509Certificate[]): OwnLifetime[] {
  const endOf = (path: Path): number => Date.parse(path.at(-1)?.validTo ?? '');
  const [path] = findPaths(chain, trusted).sort((a, b) => endOf(b) - endOf(a));
  return (path ?? chain).flatMap(({ raw }, index, all) => {
    const lifetime = readLifetime(raw);
    if (lifetime === null) return [];
    const isTrusted = path ? index === all.length - 1 : lifetime.subject === lifetime.issuer;
    return { ...lifetime, isAuthority: index > 0, isEnforced: !isTrusted };
  });
}

/** Finds the time from which a trust store no longer vouches for the peers that it has accepted. */
export class PeerLifetimes {
  readonly #trusted: readonly X509Certificate[];
  readonly #subjects: ReadonlySet<string | undefined>;

  constructor(trusted: readonly X509Certificate[]) {
    this.#trusted = trusted;
    this.#subjects = new Set(trusted.map(({ raw }) => readLifetime(raw)?.subject));
  }

  /**
   * Returns the lifetime that ends first, below the trust store; null if there is none.
   *
   * @param issuers slow, and only called for a peer with an intermediate authority
   */
  firstOf(own: PeerCertificate, issuers: () => readonly Raw[]): Lifetime | null {
    let first = this.#trusted.some(({ raw }) => raw.equals(own.raw)) ? null : own.lifetime;
    if (first === null || this.#subjects.has(first.issuer)) return first;
    for (const lifetime of issuers().map(readLifetime)) {
      if (lifetime === null) break;
      if (lifetime.endMs < first.endMs) first = lifetime;
      if (this.#subjects.has(lifetime.issuer)) break;
    }
    return first;
  }
}

type Raw = X509Certificate['raw'];
