/** The server of many seeds, with its users. It runs in this process. */
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Acl, type ConnectOptions, connect, Perms, type ZooKeeper } from '@meerkat/client';
import {
  changeRules,
  type RunningServer,
  readConfigurationFile,
  silentLog,
  startServer,
} from '@meerkat/server';
import { createAuthority, issueCertificate } from '#packages/cli/src/folder/certificates.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';

/** `jute.maxbuffer`. It is small, so that a small tree takes several transactions. */
export const requestBytesMax = 8192;

/** The users besides the superuser. `billing` and `orders` are confined, and have certificates. */
export type User = 'guest' | 'alice' | 'billing' | 'orders';

/** The credentials of those who sign in with a password. */
export const passwords = { super: 'super:secret', alice: 'alice:wonder' } as const;

/** The ACLs that znodes get. */
export const acls = {
  open: [{ perms: Perms.all, scheme: 'world', id: 'anyone' }],
  alice: [{ perms: Perms.all, scheme: 'digest', id: digestOf(passwords.alice) }],
  billing: [{ perms: Perms.all, scheme: 'x509', id: 'CN=billing' }],
  published: [
    { perms: Perms.all, scheme: 'digest', id: digestOf(passwords.alice) },
    { perms: Perms.read, scheme: 'world', id: 'anyone' },
  ],
} as const satisfies Record<string, Acl>;

/** A server that keeps its users apart, like one of `meerkat init`. */
export class Site implements AsyncDisposable {
  readonly folder: string;
  readonly server: RunningServer;
  readonly adminUrl: string;
  /** A session of each user. The judge reads with them to see who can read a znode. */
  readonly users = new Map<User, ZooKeeper>();

  private constructor(folder: string, server: RunningServer, adminUrl: string) {
    this.folder = folder;
    this.server = server;
    this.adminUrl = adminUrl;
  }

  static async start(): Promise<Site> {
    const folder = temporaryDirectory('judge');
    const expires = new Date(Date.now() + 365 * 86_400_000);
    // The name of this authority, and that of the superuser, turn the reservations on.
    const authority = await createAuthority('Meerkat clients CA 1', expires);
    const usages = ['serverAuth', 'clientAuth'] as const;
    const issue = (commonName: string) =>
      issueCertificate(authority, { commonName, hosts: ['127.0.0.1'], usages, expires });
    const { key, cert } = await issue('server');
    writeFileSync(join(folder, 'server.pem'), key + cert);
    writeFileSync(join(folder, 'ca.pem'), authority.cert);
    const file = join(folder, 'zoo.cfg');
    writeFileSync(file, await configuration(folder));
    const server = await startServer(readConfigurationFile(file).config, silentLog);
    const site = new Site(folder, server, new URL((await server.consoleUrl) as string).origin);
    await using superuser = await site.connect();
    // Until the ACL of the root is set, as `meerkat init` does, the server admits no user.
    await superuser.setAcl('/', acls.open);
    site.users.set('guest', await site.#connect({}));
    site.users.set('alice', await site.#connect(signedIn('alice')));
    for (const name of ['billing', 'orders'] as const) {
      const tls = { ca: authority.cert, ...(await issue(name)) };
      site.users.set(name, await site.#connect({ tls }));
    }
    return site;
  }

  get configurationFile(): string {
    return join(this.folder, 'zoo.cfg');
  }

  /** Opens a session of the superuser. */
  connect(): Promise<ZooKeeper> {
    return this.#connect(signedIn('super'));
  }

  /** Confines users to subtrees, which are then reserved for them. Replaces all earlier rules. */
  async confine(zk: ZooKeeper, homes: ReadonlyMap<User, string>): Promise<void> {
    await changeRules(zk, () =>
      [...homes].map(([user, path]) => {
        return { kind: 'confine', client: `x509:CN=${user}`, write: [path], read: [] };
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.users.values().map((zk) => zk.close()));
    await this.server.close();
  }

  #connect(options: ConnectOptions): Promise<ZooKeeper> {
    const port = options.tls ? this.server.securePort : this.server.port;
    return connect(`127.0.0.1:${port}`, { sessionTimeoutMs: 600_000, ...options });
  }
}

function signedIn(user: keyof typeof passwords): ConnectOptions {
  return { auth: [{ scheme: 'digest', auth: passwords[user] }] };
}

function digestOf(credential: string): string {
  return `${credential.split(':')[0]}:${hash('sha1', credential, 'base64')}`;
}

/** No session expires and no container is deleted, so that only a seed changes the tree. */
async function configuration(folder: string): Promise<string> {
  return `
dataDir=${folder}/data
clientPortAddress=127.0.0.1
clientPort=${await freePort()}
secureClientPortAddress=127.0.0.1
secureClientPort=${await freePort()}
admin.serverPort=${await freePort()}
admin.writes=open
ssl.keyStore.location=${folder}/server.pem
ssl.trustStore.location=${folder}/ca.pem
X509AuthenticationProvider.superUser=CN=admin
DigestAuthenticationProvider.superDigest=${digestOf(passwords.super)}
jute.maxbuffer=${requestBytesMax}
extendedTypesEnabled=true
maxSessionTimeout=600000
znode.container.checkIntervalMs=86400000
forceSync=no
preAllocSize=64
snapCount=500
ioThreads=0
`;
}
