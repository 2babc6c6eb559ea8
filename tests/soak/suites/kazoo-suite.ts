import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { pythonPath } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { TestKdc } from '../../support/security/kdc.ts';
import { TestAuthority } from '../../support/security/pki.ts';
import type { SuiteRun } from './suite-results.ts';
import { netty, propertiesOf, readSettings, type Settings, SuiteServers } from './suite-servers.ts';

/** How the clients and servers of kazoo's suite are secured. */
export interface KazooMode {
  /** Default options of every `KazooClient`. */
  readonly clientOptions: object;
  /** Changes the zoo.cfg that the suite has written. */
  secure(settings: Settings, jaasFile: string): Settings;
}

/** The servers have only a TLS port, and need a client certificate. All files are PEM. */
export function overTls(): KazooMode {
  const authority = new TestAuthority();
  const stores = authority.issue('server').settings('ssl.');
  const { certPath: certfile, keyPath: keyfile } = authority.issue('client');
  return {
    clientOptions: { use_ssl: true, ca: authority.certPath, certfile, keyfile },
    secure: ({ clientPort = 0, ...settings }) => ({
      ...settings,
      ...netty,
      ...stores,
      secureClientPort: clientPort,
      secureClientPortAddress: '127.0.0.1',
    }),
  };
}

/** The servers require SASL. Every client signs in, as a user that no test knows. */
export const withSasl: KazooMode = {
  clientOptions: { sasl_options: { mechanism: 'DIGEST-MD5', username: 'suite', password: 'word' } },
  secure(settings, jaasFile) {
    const jaas = readFileSync(jaasFile, 'utf8');
    // The file is empty, except in the suite's own tests of SASL.
    const users = jaas || 'Server { DigestLoginModule required user_other="word"; };';
    writeFileSync(jaasFile, users.replace('user_', 'user_suite="word" user_'));
    return { ...settings, clientPortAddress: '127.0.0.1', sessionRequireClientSASLAuth: 'true' };
  },
};

/** Starts the realm that the suite's tests of GSSAPI expect. */
export async function startKazooRealm(): Promise<TestKdc> {
  const service = 'zookeeper/127.0.0.1';
  const kdc = await TestKdc.start(['client', service], 'KAZOOTEST.ORG');
  symlinkSync(kdc.keytab(service), kdc.keytab('server'));
  return kdc;
}

/**
 * Runs the tests in Debian's package of kazoo, unchanged, with their own ensemble of three members.
 *
 * @param tests all if empty
 * @param kdc without it, the suite skips its tests of GSSAPI
 */
export async function runKazooSuite(
  mode: KazooMode,
  tests: readonly string[],
  kdc?: TestKdc,
): Promise<SuiteRun> {
  const servers = new SuiteServers();
  const orderPort = await servers.listen(async ([order, file = '', ...args]) => {
    if (order === 'port') return String(await freePort());
    if (order === 'stop') return servers.kill(file);
    const properties = propertiesOf(args);
    const jaasFile = String(properties['java.security.auth.login.config']);
    return servers.start(file, mode.secure(readSettings(file), jaasFile), properties);
  });
  try {
    const { stdout, stderr } = await runProgram(pythonPath, [...pytest, ...tests], {
      cwd: '/usr/lib/python3/dist-packages/kazoo/tests',
      timeoutMs: 400_000,
      env: {
        SUITE_SETTINGS: JSON.stringify({ orderPort, clientOptions: mode.clientOptions }),
        PYTHONPATH: join(repositoryRoot, 'tests/soak/suites'),
        TMPDIR: temporaryDirectory('kazoo'),
        KRB5_TEST_ENV: kdc?.directory ?? '',
        ZOOKEEPER_VERSION: '3.8.0',
        ZOOKEEPER_CLASSPATH: 'unused',
      },
    });
    const outcomes = new Map<string, string>();
    for (const [, test = '', word = ''] of stdout.matchAll(/^(\S+::\S+) .*?([A-Z]{5,})/gm)) {
      outcomes.set(test, word === 'ERROR' ? 'failed' : word.toLowerCase());
    }
    return { outcomes, output: `${stdout.slice(-20_000)}${stderr}${servers.log}` };
  } finally {
    await servers.close();
  }
}

const pytest = [
  ...'-B -m pytest -v --tb=short --disable-warnings -p no:cacheprovider -p kazoo_plugin'.split(' '),
  // These repeat the tests of the client with other event loops.
  '--ignore=test_eventlet_handler.py',
  '--ignore=test_gevent_handler.py',
];
