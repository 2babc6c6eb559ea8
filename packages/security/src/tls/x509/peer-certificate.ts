import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { commonNamesOf, extensionOf, Oid, subjectOf } from './certificate-fields.ts';
import { type DerValue, Tag } from './der.ts';
import { matchesHost } from './host-pattern.ts';

/** The certificate that the other end of a connection has presented. */
export class PeerCertificate {
  /** The subject as Java prints it, which is the id of the scheme `x509`. */
  readonly subject: string;
  readonly #raw: X509Certificate['raw'];
  readonly #alternativeNames: readonly DerValue[];
  #x509: X509Certificate | null = null;

  /**
   * @param raw a certificate that OpenSSL has decoded before
   * @throws DerError when the subject or the alternative names are malformed
   */
  constructor(raw: X509Certificate['raw']) {
    this.#raw = raw;
    this.subject = subjectOf({ raw });
    this.#alternativeNames = [...(extensionOf({ raw }, Oid.subjectAltName) ?? [])];
  }

  /** Decoded on first use: that is slow in OpenSSL 3, and most clients need only the subject. */
  get x509(): X509Certificate {
    this.#x509 ??= new X509Certificate(this.#raw);
    return this.#x509;
  }

  /**
   * Whether the certificate is for a host name or an IP address. DNS is never asked. As in Java,
   * the common name counts only without alternative DNS names, and for an address only without
   * addresses too.
   */
  hasHost(host: string): boolean {
    const encoded = { raw: this.#raw };
    const names = this.#alternativeNames;
    const dnsNames = names.filter(({ tag }) => tag === Tag.dnsName);
    if (isIP(host) === 0) {
      const patterns =
        dnsNames.length > 0
          ? dnsNames.map(({ content }) => content.toString('latin1'))
          : commonNamesOf(encoded);
      return patterns.some((pattern) => matchesHost(pattern, host));
    }
    const address = host.replace(/%.*/, '');
    if (dnsNames.length > 0 || names.some(({ tag }) => tag === Tag.ipAddress))
      return this.x509.checkIP(address) !== undefined;
    return commonNamesOf(encoded).includes(address);
  }

  /** The subject and the alternative names, for a message. */
  describe(): string {
    return `${this.subject} (${this.x509.subjectAltName ?? 'no alternative names'})`;
  }
}
