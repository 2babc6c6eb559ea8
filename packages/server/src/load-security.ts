import type { SchemeHost } from '@meerkat/engine';
import type { ClientPortConfig, ServerConfig } from './configuration/settings/server-config.ts';
import type { Log } from './logging/log.ts';
import { NodeClock } from './ports/node-clock.ts';
import { Fallbacks } from './runtime/fallbacks.ts';
import { loadSchemes } from './security/access/load-schemes.ts';
import { FilePoller } from './security/file-poller.ts';
import { loadMemberSecurity } from './security/members/load-member-security.ts';
import type { MemberSecurity } from './security/members/member-security.ts';
import { ClientSasl } from './security/sasl/client-sasl.ts';
import type { SecurityEnvironment } from './security/security-environment.ts';
import { TlsEndpoint } from './security/tls/tls-endpoint.ts';

/** The security features of a server. Those that are not configured are null. */
export interface Security {
  readonly schemes: SchemeHost;
  /** TLS for clients. */
  readonly clientTls: TlsEndpoint | null;
  /** SASL for clients. */
  readonly clientSasl: ClientSasl | null;
  /** TLS and SASL between members. */
  readonly members: MemberSecurity | null;
  /** All users of certificates, for metrics. */
  readonly tlsEndpoints: readonly TlsEndpoint[];
  /** For features that are loaded later. */
  readonly environment: SecurityEnvironment;
  /** Stops reloading files. Idempotent. */
  close(): void;
}

/**
 * Reads the files and loads the libraries that the security settings need, before a port is open.
 *
 * @throws ConfigurationError when a setting cannot take effect
 */
export async function loadSecurity(config: ServerConfig, log: Log): Promise<Security> {
  warnOfOpenPort(config.listener, log);
  const clock = new NodeClock();
  const files = new FilePoller(clock, config.reloadIntervalMs);
  const place = { file: config.file ?? 'arguments', line: 0 };
  const { dataDir } = config.replica;
  const environment: SecurityEnvironment = { clock, log, files, place, dataDir };
  const close = (): void => {
    files.close();
    clock.cancelAll();
  };
  try {
    const clientTls = await loadClientTls(config, environment);
    const { enableSasl, serverSection, learnerSection } = config.memberSecurity;
    const memberSections = enableSasl ? [serverSection, learnerSection] : [];
    // This also selects the Kerberos configuration, which the members need.
    const clientSasl = await ClientSasl.load(config.sasl, memberSections, environment);
    const members = await loadMemberSecurity(config, environment);
    const tlsEndpoints = [clientTls, members?.tls ?? null].filter((endpoint) => endpoint !== null);
    if (tlsEndpoints.length > 0) new Fallbacks(log).checkTls();
    return {
      schemes: await loadSchemes(config, log),
      clientTls,
      clientSasl,
      members,
      tlsEndpoints,
      environment,
      close,
    };
  } catch (error) {
    close();
    throw error;
  }
}

/** Warns of a client port without TLS on all interfaces, which is ZooKeeper's default. */
function warnOfOpenPort({ host, port }: ClientPortConfig, log: Log): void {
  if (port === null || host !== null) return;
  log.warn(
    'clientPort accepts connections without TLS on all interfaces: restrict it with clientPortAddress, or replace it by secureClientPort; see docs/reference/security.md',
  );
}

/**
 * Loads the certificates for clients; null if no port can use them.
 *
 * @throws ConfigurationError
 */
async function loadClientTls(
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
