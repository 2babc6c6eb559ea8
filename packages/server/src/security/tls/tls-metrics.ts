import type { TlsAcceptor } from './tls-acceptor.ts';
import type { TlsEndpoint } from './tls-endpoint.ts';

/** The values of `mntr` about handshakes with clients, and about all certificates of the server. */
export function tlsMetrics(
  acceptor: TlsAcceptor | null,
  endpoints: readonly TlsEndpoint[],
): [string, number][] {
  const handshakes: [string, number][] = [
    ['outstanding_tls_handshake', acceptor?.queue.size ?? 0],
    ['tls_handshake_exceeded', acceptor?.counters.queueFull ?? 0],
    ['unsuccessful_handshake', acceptor?.counters.failed ?? 0],
  ];
  if (endpoints.length === 0) return handshakes;
  const remainingMs = Math.min(...endpoints.map((endpoint) => endpoint.remainingMs));
  return [
    ...handshakes,
    ['meerkat_tls_reload_failed', endpoints.some((endpoint) => endpoint.hasReloadFailed) ? 1 : 0],
    ['meerkat_certificate_expires_seconds', Math.floor(remainingMs / 1000)],
  ];
}
