import type { ConnectOptions } from '@meerkat/client';
import { type ClientLogin, JaasError, JaasFile } from '@meerkat/security/sasl';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { warnOnce } from './warn-once.ts';

/**
 * Translates the SASL properties of Java's client and its JAAS file to the option `sasl`. Passes
 * `java.security.krb5.conf` on to the Kerberos library, which reads it from the environment.
 *
 * @throws CliError with exit code 2 when the JAAS file cannot be used
 */
export function saslOptionsOf(properties: ReadonlyMap<string, string>): ConnectOptions {
  const login = readLogin(properties);
  if (login === null) return {};
  if (login.mechanism === 'DIGEST-MD5') {
    return { sasl: { username: login.username, password: login.password.reveal() } };
  }
  const kerberosConfig = properties.get('java.security.krb5.conf');
  if (kerberosConfig !== undefined) process.env.KRB5_CONFIG = kerberosConfig;
  const service = properties.get('zookeeper.sasl.client.username');
  return {
    sasl: { ...login, service, serverPrincipal: properties.get('zookeeper.server.principal') },
  };
}

function readLogin(properties: ReadonlyMap<string, string>): ClientLogin | null {
  const location = properties.get('java.security.auth.login.config') ?? '';
  if (location === '' || properties.get('zookeeper.sasl.client') === 'false') return null;
  const section = properties.get('zookeeper.sasl.clientconfig');
  try {
    const file = new JaasFile(location, properties);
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
