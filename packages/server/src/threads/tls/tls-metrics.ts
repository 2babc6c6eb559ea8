import type { TlsEndpoint } from '../../security/tls/tls-endpoint.ts';
import type { ClientTls } from './client-tls.ts';

/**
 * The values of `mntr` about handshakes with clients, and about all certificates of the server.
 * @param waitingCount the clients that no thread has got yet
 */
export function tlsMetrics(
  clients: ClientTls | null,
  endpoints: readonly TlsEndpoint[],
  waitingCount: number,
): [string, number][] {
  const handshakes: [string, number][] = [
    ['outstanding_tls_handshake', (clients?.handshakeCount ?? 0) + waitingCount],
    ['tls_handshake_exceeded', clients?.counters.queueFull ?? 0],
    ['unsuccessful_handshake', clients?.counters.failed ?? 0],
  ];
  if (endpoints.length === 0) return handshakes;
  const remainingMs = Math.min(...endpoints.map((endpoint) => endpoint.remainingMs));
  return [
    ...handshakes,
    ['meerkat_tls_reload_failed', endpoints.some((endpoint) => endpoint.hasReloadFailed) ? 1 : 0],
    ['meerkat_certificate_expires_seconds', Math.floor(remainingMs / 1000)],
  ];
}
