import type { TLSSocket } from 'node:tls';
import type { TlsSettings } from './base/tls-settings.ts';
import type { Revocation } from './revocation/revocation.ts';
import { unknown } from './revocation/status.ts';
import { noCertificate, type PeerVerification, type Trust, unreadable } from './trust/trust.ts';
import type { Role } from './x509/certificate-fields.ts';

/** Adds a server's settings to `Trust.verify`. Every error results in a refusal. */
export async function verifyPeer(
  socket: TLSSocket,
  role: Role,
  { prefix, clientAuth }: TlsSettings,
  trust: Trust,
  revocation: Revocation,
): Promise<PeerVerification> {
  const { certificate, refusal } = trust.verify(socket, role);
  const refuse = (code: string, reason: string): PeerVerification => ({
    certificate,
    refusal: { code, reason },
  });
  if (refusal === noCertificate && role === 'client') {
    if (clientAuth !== 'need') return { certificate, refusal: null };
    return refuse(refusal.code, `${refusal.reason}, but ${prefix}clientAuth is need`);
  }
  if (refusal !== null || !revocation.isEnabled) return { certificate, refusal };
  try {
    const path = trust.pathOf(socket);
    const status = path ? await revocation.check(path) : unknown('a valid issuer is missing');
    if (status.kind === 'good') return { certificate, refusal: null };
    return status.kind === 'revoked'
      ? refuse('CERT_REVOKED', 'its certificate or an issuer of it is revoked')
      : refuse(
          'REVOCATION_UNKNOWN',
          `its certificate cannot be checked for revocation: ${status.reason}`,
        );
  } catch (error) {
    return { certificate, refusal: unreadable(error) };
  }
}
