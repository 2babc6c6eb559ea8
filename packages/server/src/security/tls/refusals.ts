import type { Refusal } from '@meerkat/security/tls';
import { hasProxyHeader, proxyHeaderReason } from '../../base/proxy-header.ts';

/** Reasons to refuse a client, besides an invalid certificate. */
export const refusals = {
  plain: {
    code: 'PLAIN',
    reason:
      'it does not use TLS; enable TLS in the client, or use clientPort, which accepts both kinds with client.portUnification=true',
  },
  timeout: {
    code: 'TIMEOUT',
    reason: 'its handshake took longer than ssl.handshakeDetectionTimeoutMillis',
  },
  longHello: { code: 'LONG_HELLO', reason: 'its first message is too long' },
  queueFull: { code: 'QUEUE_FULL', reason: 'too many handshakes are waiting' },
  penalty: {
    code: 'PENALTY',
    reason: 'its address has sent long certificate chains that were not valid',
  },
  otherHost: {
    code: 'OTHER_HOST',
    reason:
      'its certificate does not contain its IP address, which ssl.clientHostnameVerification requires',
  },
} as const;

/** Explains first bytes that are not TLS. They may be version 1 or 2 of the PROXY protocol. */
export function refusalForPlain(bytes: Uint8Array): Refusal {
  return hasProxyHeader(bytes) ? { code: 'PROXY', reason: proxyHeaderReason } : refusals.plain;
}

/** Explains an error of OpenSSL or the socket during a handshake. */
export function refusalFor(error: Error & { code?: string; reason?: string }): Refusal {
  const { code = 'FAILED', reason = error.message } = error;
  const general = code.includes('_ALERT_')
    ? `it has ended the handshake (${reason}); check that it trusts the server's certificate`
    : `its handshake has failed: ${reason}`;
  return { code, reason: reasonsByCode[code] ?? general };
}

const reasonsByCode: Readonly<Record<string, string>> = {
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE:
    'it has no certificate from a trusted authority, but ssl.clientAuth is need',
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'it offers no version of TLS that ssl.enabledProtocols allows',
  ERR_SSL_NO_SHARED_CIPHER: "it offers no suite that fits ssl.ciphersuites and the server's key",
};
