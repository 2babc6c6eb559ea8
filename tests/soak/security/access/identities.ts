import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { digestId } from '../../../support/clients.ts';
import { temporaryDirectory } from '../../../support/paths.ts';
import { TestAuthority } from '../../../support/security/pki.ts';
import { WireClient } from '../../../support/wire-client.ts';

/** Every kind of identity, and the settings with which a server of either kind accepts them. */
export class Identities {
  readonly #authority = new TestAuthority();
  readonly #alice = this.#authority.issue('alice', { subject: '/O=Lab, Inc./OU=a\\+b/CN=alice' });
  readonly #admin = this.#authority.issue('admin');
  readonly jaasFile: string = join(temporaryDirectory('jaas'), 'jaas.conf');
  readonly config: Readonly<Record<string, string>> = {
    ...this.#authority.issue('server').settings('ssl.'),
    serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
    secureClientPortAddress: '127.0.0.1',
    'java.security.auth.login.config': this.jaasFile,
    // Otherwise Java refuses DIGEST-MD5.
    'fips-mode': 'false',
    'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    'authProvider.2': 'org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider',
    'DigestAuthenticationProvider.superDigest': digestId('super:secret'),
    'X509AuthenticationProvider.superUser': 'CN=admin',
    'superUser.1': 'root',
    letAnySaslUserDoX: 'any',
    ensembleAuthName: 'one, two',
  };

  constructor() {
    const users = ['bob', 'super', 'root'].map((user) => `user_${user}="${user}-password"`);
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule';
    writeFileSync(this.jaasFile, `Server { ${module} required ${users.join(' ')}; };`);
  }

  /** Opens a session for each identity. */
  async connect(port: number, securePort: number): Promise<ReadonlyMap<string, WireClient>> {
    const sasl = async (user: string) =>
      (await WireClient.open(port)).sasl(user, `${user}-password`);
    return new Map([
      ['anonymous', await WireClient.open(port)],
      ['ann', await WireClient.open(port, ['ann:a'])],
      ['ann with a wrong password', await WireClient.open(port, ['ann:x'])],
      ['ann and ben', await WireClient.open(port, ['ann:a', 'ben:b'])],
      ['digest superuser', await WireClient.open(port, ['super:secret'])],
      ['sasl bob', await sasl('bob')],
      ['sasl super', await sasl('super')],
      ['sasl superuser', await sasl('root')],
      ['x509 alice', await WireClient.open(securePort, [], this.#alice.tls)],
      ['x509 superuser', await WireClient.open(securePort, [], this.#admin.tls)],
    ]);
  }
}
