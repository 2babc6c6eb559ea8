import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { subjectOf } from './certificate-fields.ts';

/** The certificate that the other end of a connection has presented. */
export class PeerCertificate {
  /** The subject as Java prints it, which is the id of the scheme `x509`. */
  readonly subject: string;
  readonly #raw: X509Certificate['raw'];
  #x509: X509Certificate | null = null;

  /**
   * @param raw a certificate that OpenSSL has decoded before
   * @throws DerError when the subject is malformed
   */
  constructor(raw: X509Certificate['raw']) {
    this.#raw = raw;
    this.subject = subjectOf({ raw });
  }

  /** Decoded on first use: that is slow in OpenSSL 3, and most clients need only the subject. */
  get x509(): X509Certificate {
    this.#x509 ??= new X509Certificate(this.#raw);
    return this.#x509;
  }

  /**
   * Whether the certificate is for a host name or an IP address. DNS is never asked. As in Java,
   * the common name counts only if the certificate has no DNS names.
   */
  hasHost(host: string): boolean {
    if (isIP(host) !== 0) return this.x509.checkIP(host.replace(/%.*/, '')) !== undefined;
    // For OpenSSL, a leading dot means any subdomain.
    if (!/^\w[\w.-]*$/.test(host)) return false;
    const name = host.replace(/\.$/, '');
    // OpenSSL compares a wildcard before a single label, such as `*.zk-headless`, only as text.
    return [name, name.replace(/^[^.]+\./, '*.')].some(
      (text) => this.x509.checkHost(text, { partialWildcards: false }) !== undefined,
    );
  }
}
