import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';

/**
 * Checks that clients can sign in with each scheme that is required of them.
 *
 * @param schemes the schemes of the replica, where `sasl` can exist for ACLs only
 * @param hasSasl whether the client port has a SASL mechanism
 * @throws ConfigurationError
 */
export function checkRequiredSchemes(
  config: ServerConfig,
  schemes: Iterable<string>,
  hasSasl: boolean,
): void {
  const usable = [...schemes].filter(
    (scheme) => scheme !== 'ensemble' && (scheme !== 'sasl' || hasSasl),
  );
  const missing = config.replica.access.requiredSchemes.find((scheme) => !usable.includes(scheme));
  if (missing === undefined) return;
  const remedy = remedies.get(missing) ?? 'correct the name, or add its authProvider';
  throw new ConfigurationError(
    { file: config.file ?? 'arguments', line: 0 },
    `Cannot start: clients are required to sign in with ${missing}, but the server has only ${usable.join(', ')}; ${remedy}`,
  );
}

const remedies = new Map([
  ['sasl', 'set java.security.auth.login.config to a JAAS file with a section Server'],
  ['x509', 'set secureClientPort'],
]);
