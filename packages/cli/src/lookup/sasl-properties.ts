import type { ConnectOptions } from '@meerkat/client';
import { type ClientLogin, JaasError, JaasFile } from '@meerkat/security/sasl';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { NamedFiles } from './named-files.ts';
import { warnOnce } from './warn-once.ts';

/**
 * Translates the SASL properties of Java's client and its JAAS file to the option `sasl`. Passes
 * `java.security.krb5.conf` on to the Kerberos library, which reads it from the environment.
 *
 * @throws CliError with exit code 2 when the JAAS file cannot be used
 */
export function saslOptionsOf(
  properties: ReadonlyMap<string, string>,
  files: NamedFiles = new NamedFiles(),
): ConnectOptions {
  const location = properties.get(jaasKey) ?? '';
  const login = readLogin(location, properties, files);
  if (login === null) return {};
  if (login.mechanism === 'DIGEST-MD5') {
    return { sasl: { username: login.username, password: login.password.reveal() } };
  }
  useKerberosConfig(properties.get(kerberosConfigKey), files);
  const service = properties.get('zookeeper.sasl.client.username');
  const serverPrincipal = properties.get('zookeeper.server.principal');
  const own = credentialFilesOf(login, location, files);
  const other = [service, serverPrincipal].find(
    (name) => files.isForeignValue(name) && !/^zookeeper(\/|$)/.test(name ?? ''),
  );
  // The receiver of a ticket for another service could sign in there with it.
  if (other !== undefined && own.keytab === undefined && own.ticketCache === undefined) {
    throw new CliError(
      `Cannot use the tickets of root for ${other}: another user can change the file that names this service. Name a file of root with --client-configuration.`,
      invalidInvocation,
    );
  }
  return { sasl: { ...login, ...own, service, serverPrincipal } };
}

/** The key of the JAAS file. */
export const jaasKey = 'java.security.auth.login.config';

/** The key of a file that can make the Kerberos library load any other library. */
export const kerberosConfigKey = 'java.security.krb5.conf';

function useKerberosConfig(path: string | undefined, files: NamedFiles): void {
  if (path === undefined) return;
  if (!files.isForeign(path)) process.env.KRB5_CONFIG = path;
  else if (process.env.KRB5_CONFIG === undefined) {
    warnOnce(
      `root uses /etc/krb5.conf, because another user can change ${path} or its name; to use a copy of root, name it in KRB5_CONFIG`,
    );
  }
}

/** Returns the keytab and the ticket cache that a JAAS file names. */
function credentialFilesOf(
  { keytab, ticketCache }: Extract<ClientLogin, { mechanism: 'GSSAPI' }>,
  location: string,
  files: NamedFiles,
): { keytab?: string; ticketCache?: string } {
  const open = (name: string): string => {
    const path = name.replace(/^FILE:/, '');
    if (files.userFor(location) !== null) return files.forLibrary(path, location);
    // A JAAS file of root may name a file that another account can replace by a link.
    return path.startsWith('/') && files.isForeign(path) ? files.forLibrary(path, path) : name;
  };
  if (keytab !== undefined) return { keytab: open(keytab) };
  return ticketCache === undefined ? {} : { ticketCache: open(ticketCache) };
}

function readLogin(
  location: string,
  properties: ReadonlyMap<string, string>,
  files: NamedFiles,
): ClientLogin | null {
  if (location === '' || properties.get('zookeeper.sasl.client') === 'false') return null;
  const section = properties.get('zookeeper.sasl.clientconfig');
  try {
    // A name or password can be a variable, and the variables of root are not for another account.
    const variables = files.isForeign(location) ? {} : process.env;
    const file = files.read(location, () => new JaasFile(location, properties, variables));
    // JVMFLAGS often names the file of a server. Java's client then connects without SASL, too.
    const isUsed = section !== undefined || file.sections.includes('Client');
    const login = isUsed ? file.clientLogin(section ?? 'Client') : null;
    for (const warning of file.warnings)
      warnOnce(`a name or password in the JAAS file ${file.path} may be misread: ${warning}`);
    return login;
  } catch (error) {
    throw error instanceof JaasError ? new CliError(error.message, invalidInvocation) : error;
  }
}
