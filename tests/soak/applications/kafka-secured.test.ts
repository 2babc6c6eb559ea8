import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NoAuthError } from '@meerkat/client';
import { applicationTest } from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { Kafka, type KafkaOptions, topic } from '../../support/applications/kafka.ts';
import { withClient } from '../../support/clients.ts';
import type { Ensemble } from '../../support/ensemble.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { storePassword } from '../../support/security/pki.ts';
import { pki } from '../../support/security/tls-server.ts';

const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const jaasPath = join(temporaryDirectory('jaas'), 'jaas.conf');
const jaas = `Server { ${module} user_kafka="secret"; };
Client { ${module} username="kafka" password="secret"; };
`;
writeFileSync(jaasPath, jaas, { mode: 0o600 });

/** ZooKeeper 3.9 refuses DIGEST-MD5 in its FIPS mode, which is on by default. */
const systemProperties = {
  'java.security.auth.login.config': jaasPath,
  'zookeeper.fips-mode': 'false',
};

const securePorts = [await freePort(), await freePort(), await freePort()];

applicationTest(
  'Kafka protects its znodes with SASL, TLS and zookeeper.set.acl while the members fail',
  {
    application: 'kafka',
    peers: ['openssl', 'keytool'],
    ensemble: () => ({
      config: {
        serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
        'authProvider.sasl': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
        secureClientPortAddress: '127.0.0.1',
        ...pki().server.settings('ssl.', 'JKS'),
      },
      memberOptions: (id) => ({
        config: { secureClientPort: securePorts[id - 1] },
        systemProperties,
      }),
    }),
  },
  async (t, ensemble) => {
    const kafka = await Kafka.start(t, ensemble, securedBrokers());
    await kafka.withLoad(100, async (load) => {
      await load.untilProgress();
      await kafka.changeController();
      await disturb(ensemble, load.untilProgress);
      t.diagnostic(await load.assertNothingLost());
      await load.ask('add-user', 'alice');
      await assertProtected(ensemble);
    });
  },
);

function securedBrokers(): KafkaOptions {
  const { authority } = pki();
  const settings = {
    'zookeeper.connect': securePorts.map((port) => `127.0.0.1:${port}`).join(','),
    'zookeeper.set.acl': 'true',
    'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty',
    'zookeeper.ssl.client.enable': 'true',
    'zookeeper.ssl.keystore.location': authority.issue('broker').keyStore('JKS'),
    'zookeeper.ssl.keystore.password': storePassword,
    'zookeeper.ssl.truststore.location': authority.trustStore('JKS'),
    'zookeeper.ssl.truststore.password': storePassword,
  };
  return { settings, systemProperties };
}

/** Kafka gives all rights to both identities of a broker. Others may read, except credentials. */
async function assertProtected(ensemble: Ensemble): Promise<void> {
  const brokers = ['sasl:kafka:31', 'x509:CN=broker:31'];
  const readable = [...brokers, 'world:anyone:1'].sort();
  const state = `/brokers/topics/${topic}/partitions/99/state`;
  const secret = '/config/users/alice';
  await withClient(
    ensemble,
    async (zk) => {
      await zk.sync('/');
      const aclOf = async (path: string): Promise<string[]> =>
        (await zk.getAcl(path)).acl
          .map(({ scheme, id, perms }) => `${scheme}:${id}:${perms}`)
          .sort();
      for (const path of ['/controller', '/controller_epoch', '/brokers/ids/1', state]) {
        assert.deepEqual(await aclOf(path), readable, path);
      }
      assert.deepEqual(await aclOf(secret), brokers);
    },
    { sasl: { username: 'kafka', password: 'secret' } },
  );
  await withClient(ensemble, async (anonymous) => {
    await anonymous.sync('/');
    await anonymous.getData(state);
    await assert.rejects(anonymous.setData(state, ''), NoAuthError);
    await assert.rejects(anonymous.delete(state), NoAuthError);
    await assert.rejects(anonymous.getData(secret), NoAuthError);
  });
}
