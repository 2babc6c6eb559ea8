import type { X509Certificate } from 'node:crypto';
import type { TlsEndpoint } from './tls-endpoint.ts';

/**
 * The lines of `conf` with the SHA-256 fingerprints of the certificates in use. They tell an
 * operator, and `meerkat init`, whether changed stores have been loaded.
 */
export function loadedCertificates(endpoints: readonly TlsEndpoint[]): string[] {
  return endpoints.flatMap(({ settings, context }) => [
    `${settings.prefix}keyStore.fingerprints=${fingerprintsOf(context.chain)}`,
    `${settings.prefix}trustStore.fingerprints=${fingerprintsOf(context.trusted)}`,
  ]);
}

function fingerprintsOf(certificates: readonly X509Certificate[]): string {
  return certificates.map(({ fingerprint256 }) => fingerprint256).join(',');
}
