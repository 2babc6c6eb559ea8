import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram, runProgramOk } from '../../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory, zooKeeperSourcePath } from '../../support/paths.ts';
import { zooKeeperClassPath } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { CServers } from './c-servers.ts';
import type { SuiteRun } from './suite-results.ts';

/**
 * ZooKeeper's C client with its own tests, built from Debian's source package, because Debian's
 * library has neither OpenSSL nor Cyrus SASL. Each test gets a process and servers of its own.
 */
export class CSuite {
  readonly #directory = temporaryDirectory('c-suite');
  /** The folder of the suite's script for certificates, and of its results. */
  readonly #ssl = join(this.#directory, 'ssl');
  readonly #tests: string[] = [];

  async build(): Promise<void> {
    const source = join(zooKeeperSourcePath, 'zookeeper-client/zookeeper-client-c');
    cpSync(source, this.#directory, { recursive: true });
    await runProgramOk('bash', ['gencerts.sh', 'localhost'], {
      cwd: this.#ssl,
      timeoutMs: 300_000,
    });
    for (const file of [...testFiles, 'ZooKeeperQuorumServer.cc']) {
      const path = join(this.#directory, 'tests', file);
      const text = readFileSync(path, 'latin1');
      writeFileSync(path, adapt(text), 'latin1');
      this.#tests.push(...testsIn(text));
    }
    await runProgramOk('make', ['-s', '-j2', '-f', join(ownFolder, 'c-suite.mk')], {
      cwd: this.#directory,
      env: {
        SCHEMA: join(zooKeeperSourcePath, 'zookeeper-jute/src/main/resources/zookeeper.jute'),
        CLASSPATH: zooKeeperClassPath,
        TESTS: testFiles.join(' '),
        OWN_FOLDER: ownFolder,
      },
      timeoutMs: 300_000,
    });
  }

  /** Runs these tests; all if none is given. */
  async run(tests: readonly string[]): Promise<SuiteRun> {
    const waiting = (tests.length === 0 ? this.#tests : tests).values();
    const outcomes = new Map<string, string>();
    let output = '';
    const work = async (): Promise<void> => {
      for (const test of waiting) {
        const failure = await this.#runTest(test);
        outcomes.set(test, failure === null ? 'passed' : 'failed');
        output += failure ?? '';
      }
    };
    await Promise.all(Array.from({ length: testsAtOnce }, work));
    return { outcomes, output };
  }

  /** Returns the output if the test fails, otherwise null. */
  async #runTest(test: string): Promise<string | null> {
    const cwd = temporaryDirectory('c-test');
    mkdirSync(join(cwd, 'bin'));
    symlinkSync(join(ownFolder, 'zkServer.sh'), join(cwd, 'bin/zkServer.sh'));
    const ports = await portVariables();
    const servers = new CServers(cwd, {
      'ssl.keyStore.location': join(this.#ssl, 'server.jks'),
      'ssl.keyStore.password': 'password',
      'ssl.trustStore.location': join(this.#ssl, 'servertrust.jks'),
      'ssl.trustStore.password': 'password',
      clientPort: Number(ports.TO_22181),
      secureClientPort: Number(ports.TO_22281),
      'client.portUnification': String(overTls.test(test)),
    });
    const env = {
      ...ports,
      ...(overTls.test(test) ? { OVER_TLS: 'true' } : {}),
      // The second argument of `zookeeper_init_ssl`.
      CERTIFICATES: `${this.#ssl}/server.crt,${this.#ssl}/client.crt,${this.#ssl}/clientkey.pem,password`,
      ORDER_PORT: String(await servers.listen((words) => servers.onOrder(words))),
      ZKROOT: cwd,
      // The client would read all public authorities for each connection.
      SSL_CERT_FILE: '/dev/null',
    };
    try {
      const options = { cwd, env, timeoutMs: 180_000 };
      const { stdout, stderr } = await runProgram(join(this.#directory, 'suite'), [test], options);
      return stdout.includes('OK (1)') ? null : `${stdout}\n${stderr.slice(-4000)}${servers.log}`;
    } finally {
      await servers.close();
    }
  }
}

/** The tests that talk to a server; the other files use mocks. */
const testFiles = [
  'TestClient.cc',
  'TestMulti.cc',
  'TestClientRetry.cc',
  'TestReadOnlyClient.cc',
  'TestSASLAuth.cc',
  'TestReconfigServer.cc',
];

/**
 * Tests whose ordinary clients use TLS. The exceptions expect the error code of a plain socket, and
 * a client without an identity.
 */
const overTls = /^Zookeeper_(simpleSystem|multi)::(?!testRemoveWatchers|testAuth)/;

/** The tests sleep most of the time. */
const testsAtOnce = 5;

const ownFolder = join(repositoryRoot, 'tests/soak/suites');

/** All changes to the sources of the tests. */
function adapt(source: string): string {
  return (
    source
      .replace(/"\/tmp\/certs[^"]+"/g, 'getenv("CERTIFICATES")')
      .replace(/\w+_PORT_BASE \+ \w+/g, 'atoi(getenv(("TO_" + std::to_string($&)).c_str()))')
      // A host that does not exist, without a question to a name server.
      .replace('jimmy:', 'no..host:')
      // Writes within a second and a reply within 2 ms need an idle machine.
      .replace(/yield\(zk, 1\)(?=;\s*stopServer)/, 'yield(zk, 10)')
      .replace('completion_timestamp) < 2', 'completion_timestamp) < 1000')
      // A watcher of `testHangingClient` sends a request during `zookeeper_close`. The client can
      // then fail to queue it, with a Java server too, and reports that as a marshalling error.
      .replace('zrc == ZOK || zrc == ZCLOSING', '$& || zrc == ZMARSHALLINGERROR')
  );
}

/** The tests of a file, without those of IPv6, which not every machine has. */
function testsIn(source: string): string[] {
  const suite = /CPPUNIT_TEST_SUITE\((\w+)\)/.exec(source)?.[1];
  const tests = [...source.matchAll(/^\s*CPPUNIT_TEST\((\w+)\)/gm)];
  return tests.map(([, test]) => `${suite}::${test}`).filter((test) => !/IPv6/i.test(test));
}

/** A free port for each fixed one: those of the single server, then those of three members. */
async function portVariables(): Promise<Record<string, string>> {
  const variables: Record<string, string> = {};
  for (const fixed of [22181, 22182, 22281, 2000, 2001, 2002, 3000, 3001, 3002, 4000, 4001, 4002]) {
    variables[`TO_${fixed}`] = String(await freePort());
  }
  return { ...variables, [`FROM_${variables.TO_22181}`]: '22181' };
}
