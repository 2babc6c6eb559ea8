import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import type { MemberSecurityConfig } from '../../configuration/settings/member-security-config.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import { TlsEndpoint } from '../tls/tls-endpoint.ts';
import { loadMemberSasl } from './member-sasl.ts';
import { MemberSecurity } from './member-security.ts';

/**
 * Loads the certificates and credentials for connections between members.
 *
 * @returns null for a standalone server, and for an ensemble without TLS and SASL
 * @throws ConfigurationError when a setting cannot take effect
 */
export async function loadMemberSecurity(
  server: ServerConfig,
  environment: SecurityEnvironment,
): Promise<MemberSecurity | null> {
  const {
    memberSecurity: config,
    replica: { ensemble },
  } = server;
  if (ensemble === null) return null;
  const conflict = conflictIn(config);
  if (conflict !== null)
    throw new ConfigurationError(environment.place, `Cannot start: ${conflict}`);
  for (const warning of warningsAbout(config)) environment.log.warn(warning);
  const tls = usesTls(config) ? await TlsEndpoint.load(config.tls, environment) : null;
  const sasl = config.enableSasl ? await loadMemberSasl(server, environment) : null;
  if (tls === null && sasl === null) return null;
  const timeoutMs = ensemble.election.helloTimeoutMs;
  return new MemberSecurity({ config, tls, sasl, timeoutMs }, environment);
}

function conflictIn(config: MemberSecurityConfig): string | null {
  if (config.serverRequireSasl && !config.learnerRequireSasl) {
    return 'quorum.auth.serverRequireSasl needs quorum.auth.learnerRequireSasl=true';
  }
  if (config.learnerRequireSasl && !config.enableSasl) {
    return 'quorum.auth.learnerRequireSasl needs quorum.auth.enableSasl=true';
  }
  if (usesTls(config) && config.tls.clientAuth === 'none' && checksNames(config)) {
    return 'with ssl.quorum.clientAuth=none, members cannot prove their names; remove the key, or set ssl.quorum.clientHostnameVerification=false and no ssl.quorum.allowedNames';
  }
  return null;
}

/** Describes the settings that leave the ports more open than they may look. */
function* warningsAbout(config: MemberSecurityConfig): Generator<string> {
  if (config.portUnification) {
    yield 'portUnification admits members without TLS; set it to false when all have sslQuorum=true';
  }
  if (config.enableSasl && !config.serverRequireSasl) {
    yield 'members without SASL are admitted; set quorum.auth.serverRequireSasl=true when all have quorum.auth.learnerRequireSasl=true';
  }
  if (!usesTls(config) && config.tls.keyStore.location !== null) {
    yield 'the keys ssl.quorum.* have no effect, and members do not use TLS; set sslQuorum=true';
  }
  if (usesTls(config) && !checksNames(config) && !config.serverRequireSasl) {
    yield config.tls.clientAuth === 'need'
      ? 'every certificate of a trusted authority can join the ensemble, because host names are not verified; enable that, or set ssl.quorum.allowedNames'
      : 'every program can join the ensemble without a certificate; set ssl.quorum.clientAuth=need';
  }
}

function usesTls(config: MemberSecurityConfig): boolean {
  return config.sslQuorum || config.portUnification;
}

/** Whether a peer that dials this server has to prove a name. */
function checksNames({ tls, allowedNames }: MemberSecurityConfig): boolean {
  return (tls.hostnameVerification && tls.clientHostnameVerification) || allowedNames.length > 0;
}
