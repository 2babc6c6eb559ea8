import { describe } from 'node:test';
import { peerTest } from '../../support/peers.ts';
import { CSuite } from './c-suite.ts';
import { overTls, runKazooSuite, startKazooRealm, withSasl } from './kazoo-suite.ts';
import { assertPasses, compareWithJava } from './suite-results.ts';

/*
 * The test suites of other clients. They sleep most of the time, so they run side by side.
 * `PEER_TARGET=java npm test -- client-suites` records Java's results again.
 */

const options = { timeoutMs: 900_000 };

void describe('the suites of other clients pass with secured servers', {
  concurrency: true,
}, () => {
  peerTest(
    "kazoo's suite passes over TLS",
    ['kazoo-suite', 'openssl', 'krb5kdc'],
    async (context) => {
      const mode = overTls();
      const kdc = await startKazooRealm();
      context.after(() => kdc.close());
      await compareWithJava(context, 'kazoo-tls', (tests) => runKazooSuite(mode, tests, kdc));
    },
    options,
  );

  peerTest(
    "kazoo's suite passes with servers that require SASL",
    ['kazoo-suite'],
    (context) => compareWithJava(context, 'kazoo-sasl', (tests) => runKazooSuite(withSasl, tests)),
    options,
  );

  peerTest(
    "the C client's suite passes with OpenSSL and Cyrus SASL",
    ['c-suite', 'openssl', 'keytool', 'java', 'zookeeper.jar'],
    async (context) => {
      const suite = new CSuite();
      await suite.build();
      await assertPasses(context, (tests) => suite.run(tests));
    },
    options,
  );
});
