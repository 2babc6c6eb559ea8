import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import { TlsEndpoint } from './tls-endpoint.ts';

/**
 * Loads the certificates for clients; null if no port can use them.
 *
 * @throws ConfigurationError
 */
export async function loadClientTls(
  { clientTls, listener, replica }: ServerConfig,
  environment: SecurityEnvironment,
): Promise<TlsEndpoint | null> {
  if (listener.secure === null && !listener.portUnification) {
    if (clientTls.keyStore.location === null) return null;
    environment.log.warn(
      'ssl.keyStore.location is set, but no client port uses TLS; set secureClientPort or client.portUnification',
    );
    // A reconfiguration can add a secure port.
    if (!replica.reconfigEnabled) return null;
  }
  return await TlsEndpoint.load(clientTls, environment);
}
