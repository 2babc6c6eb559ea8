import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { tlsLimits } from './base/limits.ts';
import type { TlsSettings } from './base/tls-settings.ts';
import type { Revocation } from './revocation/revocation.ts';
import { PeerCertificate } from './x509/peer-certificate.ts';

/** The result of checking the other end of a connection. */
export interface PeerVerification {
  /** Null if the peer has presented none. It proves nothing if there is a refusal. */
  readonly certificate: PeerCertificate | null;
  /** Null if the connection may be used. */
  readonly refusal: Refusal | null;
}

/** The reason for which a peer is refused. */
export interface Refusal {
  /** From a fixed set, mostly that of OpenSSL: `CERT_HAS_EXPIRED`, `CERT_REVOKED`. */
  readonly code: string;
  /** For the log: `its certificate has expired`. */
  readonly reason: string;
}

/** Checks the certificate of a completed handshake. Every error results in a refusal. */
export async function verifyPeer(
  socket: TLSSocket,
  { prefix, clientAuth }: TlsSettings,
  trusted: readonly X509Certificate[],
  revocation: Revocation,
): Promise<PeerVerification> {
  let certificate: PeerCertificate | null = null;
  const refuse = (code: string, reason: string): PeerVerification => ({
    certificate,
    refusal: { code, reason },
  });
  try {
    const error = (socket as unknown as SocketInternals).ssl.verifyError();
    const [own, ...issuers] = chainOf(socket, revocation.isEnabled && !error);
    if (own === undefined) {
      // The peer is the client: there are no cipher suites in which a server has no certificate.
      if (clientAuth !== 'need') return { certificate, refusal: null };
      return refuse('NO_CERTIFICATE', `it has no certificate, but ${prefix}clientAuth is need`);
    }
    certificate = new PeerCertificate(own);
    if (error) return refuse(error.code, explain(error, prefix));
    if (!revocation.isEnabled) return { certificate, refusal: null };
    const decoded = issuers.map((raw) => new X509Certificate(raw));
    const status = await revocation.check(certificate.x509, decoded, trusted);
    if (status.kind === 'good') return { certificate, refusal: null };
    return status.kind === 'revoked'
      ? refuse('CERT_REVOKED', 'its certificate or an issuer of it is revoked')
      : refuse(
          'REVOCATION_UNKNOWN',
          `its certificate cannot be checked for revocation: ${status.reason}`,
        );
  } catch (error) {
    return refuse('UNREADABLE', `its certificate cannot be read: ${(error as Error).message}`);
  }
}

/** Whether OpenSSL has checked a chain of the peer and found an error. False once closed. */
export function hasInvalidChain(socket: TLSSocket): boolean {
  if (socket.destroyed) return false;
  // Node also reports an error while there is no certificate.
  const hasError = (): boolean => Boolean((socket as unknown as SocketInternals).ssl.verifyError());
  const hasCertificate = (): boolean => 'raw' in socket.getPeerCertificate();
  try {
    // `verifyError` is the cheaper call, but it crashes the process with a segmentation fault while
    // a handshake has neither a certificate nor a cipher.
    const hasCipher = Boolean(socket.getCipher());
    return hasCipher ? hasError() && hasCertificate() : hasCertificate() && hasError();
  } catch {
    return true;
  }
}

/** Node sets `authorized` only for the sockets of a `tls.Server`, by this undocumented method. */
interface SocketInternals {
  readonly ssl: { verifyError(): VerifyError | null | undefined };
}

type VerifyError = Error & { readonly code: string };

function explain({ code, message }: VerifyError, prefix: string): string {
  if (code === 'CERT_HAS_EXPIRED') return 'its certificate has expired';
  if (/SELF_SIGNED|UNABLE_TO_GET_ISSUER|LEAF_SIGNATURE/.test(code))
    return `its certificate is not signed by an authority in ${prefix}trustStore.location`;
  return `its certificate is invalid: ${message}`;
}

/**
 * The peer's certificate and its issuers. Node links them by name, without checking signatures.
 *
 * `getPeerX509Certificate` must not be used: in Node 20, it never frees the issuers that the peer
 * has sent, and any peer can send 100 KB of them.
 */
function chainOf(socket: TLSSocket, withIssuers: boolean): X509Certificate['raw'][] {
  const chain: X509Certificate['raw'][] = [];
  let link: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(withIssuers);
  while (link?.raw !== undefined && chain.length < tlsLimits.chainLengthMax) {
    chain.push(link.raw);
    link = link.issuerCertificate === link ? undefined : link.issuerCertificate;
  }
  return chain;
}
