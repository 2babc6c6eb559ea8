import { type DigestService, errorText } from '@meerkat/protocol';
import type * as Sasl from '@meerkat/security/sasl';
import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import { recordReload } from '../../logging/security-events.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import type { PeerHandshake } from './peer-handshake.ts';
import { acceptSasl, initiateSasl } from './sasl-exchange.ts';
import { TicketProblems } from './ticket-problems.ts';

/** SASL with the current credentials of the JAAS file. Failures are thrown with their reason. */
export interface MemberSasl {
  /** Whether the file has changed and cannot be used. */
  hasReloadFailed(): boolean;
  /** Why the last dial got no Kerberos ticket, or that it still waits for one; else null. */
  ticketProblem(): string | null;
  /** Authenticates a peer that has dialled. Returns its Kerberos principal; null for DIGEST-MD5. */
  accept(handshake: PeerHandshake): Promise<string | null>;
  /** Authenticates this server to the member on `host`. */
  initiate(handshake: PeerHandshake, host: string): Promise<void>;
}

/**
 * Reads the members' sections of the JAAS file, now and after each change.
 *
 * @throws ConfigurationError when the file, a section or a keytab is unusable
 */
export async function loadMemberSasl(
  config: ServerConfig,
  { files, log, place, dataDir }: SecurityEnvironment,
): Promise<MemberSasl> {
  const { jaasFile } = config.sasl;
  if (jaasFile === null) {
    throw new ConfigurationError(
      place,
      'Cannot start: quorum.auth.enableSasl needs a JAAS file; set java.security.auth.login.config',
    );
  }
  const sasl = await import('@meerkat/security/sasl');
  let logins: Logins;
  let hasReloadFailed = false;
  await files.watch([sasl.JaasFile.pathOf(jaasFile)], () => {
    try {
      logins = readLogins(sasl, jaasFile, config);
      hasReloadFailed = false;
      recordReload(log, [jaasFile], 'success');
      log.info('reloaded the credentials of members', { file: jaasFile });
    } catch (error) {
      hasReloadFailed = true;
      recordReload(log, [jaasFile], 'failure');
      log.error(`the former credentials of members stay in use: ${errorText(error)}`);
    }
  });
  try {
    logins = readLogins(sasl, jaasFile, config);
  } catch (error) {
    throw new ConfigurationError(
      place,
      `Cannot start with quorum.auth.enableSasl: ${errorText(error)}`,
    );
  }
  const tickets = new TicketProblems();
  return {
    hasReloadFailed: () => hasReloadFailed,
    ticketProblem: () => tickets.first,
    async accept(handshake) {
      const { server } = logins;
      const user = await acceptSasl(handshake, sasl.createSaslServer(server, service, dataDir));
      return server.mechanism === 'GSSAPI' ? user : null;
    },
    initiate(handshake, host) {
      const { servicePrincipal } = config.memberSecurity;
      const principal = servicePrincipal.replace(/\/_HOST(?=@|$)/, () => `/${host.toLowerCase()}`);
      const client = sasl.createSaslClient(logins.learner, service, { principal });
      const isKerberos = logins.learner.mechanism === 'GSSAPI';
      return initiateSasl(handshake, isKerberos ? tickets.observe(principal, client) : client);
    },
  };
}

interface Logins {
  readonly server: Sasl.ServerLogin;
  readonly learner: Sasl.ClientLogin;
}

function readLogins(sasl: typeof Sasl, path: string, config: ServerConfig): Logins {
  const file = new sasl.JaasFile(path, config.sasl.properties);
  const server = file.serverLogin(config.memberSecurity.serverSection);
  const learner = file.clientLogin(config.memberSecurity.learnerSection);
  if (server.mechanism === 'GSSAPI') sasl.checkKerberosServer(server);
  if (learner.mechanism === 'GSSAPI') sasl.checkKerberosClient(learner);
  if (config.sasl.fipsMode && [server.mechanism, learner.mechanism].includes('DIGEST-MD5')) {
    throw new Error('fips-mode forbids DIGEST-MD5; use Kerberos, or set fips-mode=false');
  }
  return { server, learner };
}

/** The fixed names of `QuorumAuth.java`. */
const service: DigestService = {
  realm: 'zk-quorum-sasl-md5',
  uri: 'zookeeper-quorum/zk-quorum-sasl-md5',
};
