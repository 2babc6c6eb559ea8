import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { cached } from '../base/cached.ts';
import { tlsLimits } from '../base/limits.ts';
import {
  commonNamesOf,
  extensionOf,
  type Lifetime,
  Oid,
  readLifetime,
  subjectOf,
} from './certificate-fields.ts';
import { type DerValue, Tag } from './der.ts';
import { matchesHost } from './host-pattern.ts';

/** The certificate that the other end of a connection has presented. */
export class PeerCertificate {
  /** The subject as Java prints it, which is the id of the scheme `x509`. */
  readonly subject: string;
  /** See `readLifetime`. */
  readonly lifetime: Lifetime | null;
  readonly raw: X509Certificate['raw'];
  readonly #fields: Fields;
  readonly #isUnconstrained: () => boolean;

  /**
   * @param raw a certificate that OpenSSL has decoded before
   * @param isUnconstrained whether its authorities may certify any name
   * @throws DerError when the subject or the alternative names are malformed
   */
  constructor(raw: X509Certificate['raw'], isUnconstrained: () => boolean = () => true) {
    this.#fields = fieldsOf(raw);
    this.raw = raw;
    this.#isUnconstrained = isUnconstrained;
    this.subject = this.#fields.subject;
    this.lifetime = this.#fields.lifetime;
  }

  /** Decoded on first use: that is slow in OpenSSL 3, and most clients need only the subject. */
  get x509(): X509Certificate {
    this.#fields.x509 ??= new X509Certificate(this.raw);
    return this.#fields.x509;
  }

  /**
   * Whether the certificate is for a host name or an IP address. DNS is never asked. As in Java,
   * the common name counts only without alternative DNS names, and for an address only without
   * addresses too. OpenSSL does not compare an address or a wildcard in a common name with the
   * constraints of an authority, so these count only if there are none.
   */
  hasHost(host: string): boolean {
    const encoded = { raw: this.raw };
    const names = this.#fields.alternativeNames;
    const dnsNames = names.filter(({ tag }) => tag === Tag.dnsName);
    if (isIP(host) === 0 && dnsNames.length > 0)
      return dnsNames.some(({ content }) => matchesHost(content.toString('latin1'), host));
    if (isIP(host) === 0) {
      return commonNamesOf(encoded).some(
        (name) => matchesHost(name, host) && (!name.includes('*') || this.#isUnconstrained()),
      );
    }
    const address = host.replace(/%.*/, '');
    if (dnsNames.length > 0 || names.some(({ tag }) => tag === Tag.ipAddress))
      return this.x509.checkIP(address) !== undefined;
    return commonNamesOf(encoded).includes(address) && this.#isUnconstrained();
  }

  /** The subject and the alternative names, for a message. */
  describe(): string {
    return `${this.subject} (${this.x509.subjectAltName ?? 'no alternative names'})`;
  }
}

interface Fields {
  readonly subject: string;
  readonly alternativeNames: readonly DerValue[];
  readonly lifetime: Lifetime | null;
  x509?: X509Certificate;
}

/**
 * By the bytes of a certificate. The processes of an application share one, and decoding it is up
 * to a tenth of their handshakes. No result of a check is kept here.
 */
const recentFields = new Map<string, Fields>();

function fieldsOf(raw: X509Certificate['raw']): Fields {
  const decode = (): Fields => ({
    subject: subjectOf({ raw }),
    alternativeNames: [...(extensionOf({ raw }, Oid.subjectAltName) ?? [])],
    lifetime: readLifetime(raw),
  });
  // Peers that will be refused get here too, and a certificate can have thousands of names.
  if (raw.length > tlsLimits.cachedCertificateBytesMax) return decode();
  return cached(recentFields, raw.toString('latin1'), tlsLimits.certificatesMax, decode);
}
