import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ensemble } from '../ensemble.ts';
import type { ServerProcess } from '../server-process.ts';
import { linesOf, type Settings } from './lone-leader.ts';
import { TestAuthority } from './pki.ts';

/** The three rolling restarts that introduce SASL. */
export const saslSteps: readonly [Settings, Settings, Settings] = [
  { 'quorum.auth.enableSasl': true },
  { 'quorum.auth.learnerRequireSasl': true },
  { 'quorum.auth.serverRequireSasl': true },
];

/** The settings after these steps. */
export const requiredSasl: Settings = { ...saslSteps[0], ...saslSteps[1], ...saslSteps[2] };

/** Overrides keys from the next start on. */
export function configure(member: ServerProcess, settings: Settings): void {
  appendFileSync(member.configPath, linesOf(settings));
}

/** Gives each member a certificate with its host, and with the address from which it dials. */
export function issueCertificates(ensemble: Ensemble): void {
  const authority = new TestAuthority();
  for (const member of ensemble.members) {
    const hosts = [`127.0.1.${member.id}`, '127.0.0.1'];
    configure(member, authority.issue(`zk${member.id}`, { hosts }).settings('ssl.quorum.'));
  }
}

/** A JAAS file for DIGEST-MD5 in which the user `member` dials and is accepted with a password. */
export function digestJaas(password: string): string {
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
  return `QuorumServer { ${module} user_member="${password}"; };
QuorumLearner { ${module} username="member" password="${password}"; };
`;
}

/**
 * Writes the JAAS file of a member. Java reads the path only from a system property, so from now on
 * all Java members of this process need such a file.
 */
export function writeJaas(member: ServerProcess, text: string): void {
  writeFileSync(join(member.directory, 'jaas.conf'), text, { mode: 0o600 });
  configure(member, { 'java.security.auth.login.config': 'jaas.conf' });
  const { KRB5_CONFIG = '/dev/null' } = process.env;
  process.env.JAVA_TOOL_OPTIONS = [
    '-Djava.security.auth.login.config=jaas.conf',
    `-Djava.security.krb5.conf=${KRB5_CONFIG}`,
    // ZooKeeper 3.9.6 has this mode on by default, and refuses DIGEST-MD5 in it.
    '-Dzookeeper.fips-mode=false',
  ].join(' ');
}

/** Waits for a line in the log of a member. */
export async function untilLogged(member: ServerProcess, pattern: RegExp): Promise<void> {
  await member.until(`logs ${pattern}`, () => Promise.resolve(pattern.test(member.log)));
}
