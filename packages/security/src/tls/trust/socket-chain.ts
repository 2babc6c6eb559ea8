/** Reads from a socket the chain of its peer, and OpenSSL's opinion of it. */
import type { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { tlsLimits } from '../base/limits.ts';
import type { Refusal } from './path-rules.ts';

/** The last error that OpenSSL has found in the chain. A missing certificate is an error too. */
export function opensslErrorOf(socket: TLSSocket): Refusal | null {
  const error = (socket as unknown as SocketInternals).ssl.verifyError();
  return error ? { code: error.code, reason: error.message } : null;
}

/** Whether OpenSSL has found an error in a whole chain. The handshake need not have ended. */
export function hasChainWithError(socket: TLSSocket): boolean {
  const hasError = (): boolean => opensslErrorOf(socket) !== null;
  const hasCertificate = (): boolean => 'raw' in socket.getPeerCertificate();
  // `verifyError` is the cheaper call, but it crashes the process with a segmentation fault while a
  // handshake has neither a certificate nor a cipher.
  return socket.getCipher() ? hasError() && hasCertificate() : hasCertificate() && hasError();
}

/**
 * The peer's certificate and its issuers. Node links them by name, without checking signatures.
 *
 * `getPeerX509Certificate` must not be used: in Node 26, it never frees the issuers that the peer
 * has sent, and any peer can send 100 KB of them.
 */
export function chainOf(socket: TLSSocket, withIssuers: boolean): X509Certificate['raw'][] {
  const chain: X509Certificate['raw'][] = [];
  let link: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(withIssuers);
  while (link?.raw !== undefined && chain.length < tlsLimits.chainLengthMax) {
    chain.push(link.raw);
    link = link.issuerCertificate === link ? undefined : link.issuerCertificate;
  }
  return chain;
}

/**
 * Leaves out authorities that certify each other in a circle. Node continues a chain through the
 * trusted certificates until it finds a root, so in a circle it never returns.
 */
export function withoutCircles(trusted: readonly X509Certificate[]): X509Certificate[] {
  const issues = (issuer: X509Certificate, one: X509Certificate): boolean =>
    issuer !== one && one.checkIssued(issuer);
  let circles = trusted.filter((one) => !one.checkIssued(one));
  for (let count = 0; count !== circles.length;) {
    const rest = circles;
    count = rest.length;
    circles = rest.filter(
      (one) => rest.some((other) => issues(other, one)) && rest.some((other) => issues(one, other)),
    );
  }
  return trusted.filter((one) => !circles.includes(one));
}

/** Node sets `authorized` only for the sockets of a `tls.Server`, by this undocumented method. */
interface SocketInternals {
  readonly ssl: { verifyError(): (Error & { readonly code: string }) | null | undefined };
}
