import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { Log } from '../../logging/log.ts';

/**
 * Checks that clients can sign in with each scheme that is required of them. Missing SASL is only a
 * warning, because ZooKeeper starts without it.
 *
 * @param schemes the schemes of the replica, where `sasl` can exist for ACLs only
 * @param hasSasl whether the client port has a SASL mechanism
 * @throws ConfigurationError
 */
export function checkRequiredSchemes(
  config: ServerConfig,
  schemes: Iterable<string>,
  hasSasl: boolean,
  log: Log,
): void {
  const { requiredSchemes } = config.replica.access;
  const usable = [...schemes].filter(
    (scheme) => scheme !== 'ensemble' && (scheme !== 'sasl' || hasSasl),
  );
  const missing = requiredSchemes.find((scheme) => scheme !== 'sasl' && !usable.includes(scheme));
  if (missing !== undefined) {
    const remedy =
      missing === 'x509' ? 'set secureClientPort' : 'correct the name, or add its authProvider';
    throw new ConfigurationError(
      { file: config.file ?? 'arguments', line: 0 },
      `Cannot start: clients are required to sign in with ${missing}, but the server has only ${usable.join(', ')}; ${remedy}`,
    );
  }
  if (hasSasl || !requiredSchemes.includes('sasl')) return;
  log.warn(
    'clients that are required to sign in with SASL are refused, because the server has none; set java.security.auth.login.config to a JAAS file with a section Server',
  );
}
