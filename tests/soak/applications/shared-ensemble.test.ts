import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { CostList } from '@meerkat/api';
import { NoAuthError } from '@meerkat/client';
import { Abuser } from '../../support/applications/abuses.ts';
import { Kafka } from '../../support/applications/kafka.ts';
import { withSolr } from '../../support/applications/solr.ts';
import { ownersOf } from '../../support/applications/znodes.ts';
import { withClient } from '../../support/clients.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

peerTest(
  'Kafka and Solr share a secure ensemble with a user that takes too much',
  ['java', 'javac', 'application kafka', 'application solr'],
  async (t) => {
    const ensemble = new InitEnsemble();
    t.after(() => ensemble.close());
    // All clients have one address here, so its limit would not tell them apart.
    await ensemble.start('maxClientCnxns=0\n');
    await ensemble.run('user', 'add', 'kafka=/kafka,solr=/apps/solr,noisy=/apps/noisy');
    const forKafka = settingsOf(ensemble, 'kafka', '/kafka');
    const forSolr = settingsOf(ensemble, 'solr', '/apps/solr');
    const kafka = await Kafka.start(t, forKafka, { systemProperties: forKafka.systemProperties });
    const sessions = () =>
      Promise.all([ownersOf(forKafka, '/brokers/ids'), ownersOf(forSolr, '/live_nodes')]);
    await kafka.withLoad(20, (records) =>
      withSolr(t, forSolr, async (_, documents) => {
        const before = await sessions();
        await assertHidden(ensemble);
        await abuse(ensemble, () =>
          Promise.all([records.untilProgress(), documents.untilProgress()]),
        );
        t.diagnostic(`Kafka: ${await records.assertNothingLost()}`);
        t.diagnostic(`Solr: ${await documents.assertNothingLost()}`);
        assert.deepEqual(await sessions(), before);
      }),
    );
  },
  { timeoutMs: 900_000 },
);

function settingsOf(ensemble: InitEnsemble, user: string, chroot: string) {
  const folder = ensemble.user(user);
  return {
    connectString: memberIds.map((id) => ensemble.address(id)).join() + chroot,
    clientOptions: { tls: ensemble.tlsOf(user) },
    // Kafka replaces these with its own keys only if zookeeper.ssl.client.enable is set.
    systemProperties: {
      'zookeeper.client.secure': 'true',
      'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty',
      'zookeeper.ssl.keyStore.location': join(folder, 'client.p12'),
      'zookeeper.ssl.keyStore.passwordPath': join(folder, 'client.password'),
      'zookeeper.ssl.trustStore.location': join(folder, 'ca.pem'),
      'zookeeper.fips-mode': 'false',
    },
  };
}

/** Both applications create znodes that every client may read. */
async function assertHidden(ensemble: InitEnsemble): Promise<void> {
  const paths = ['/kafka/controller', '/apps/solr/live_nodes'];
  const as = (user: string) => settingsOf(ensemble, user, '');
  await withClient(as('admin'), (zk) => Promise.all(paths.map((path) => zk.getData(path))));
  await withClient(as('orders'), async (zk) => {
    for (const path of paths) await assert.rejects(zk.getData(path), NoAuthError);
  });
  await withClient(as('noisy'), async (zk) => {
    for (const path of [...paths, '/', '/apps']) {
      await assert.rejects(zk.getData(path), NoAuthError);
      await assert.rejects(zk.getChildren(path), NoAuthError);
      await assert.rejects(zk.setData(path, ''), NoAuthError);
    }
  });
}

/** Runs each abuse until `top` names the user and both applications have made progress. */
async function abuse(ensemble: InitEnsemble, untilProgress: () => Promise<unknown>): Promise<void> {
  const meerkat = async (...args: string[]): Promise<string> =>
    (await runMeerkat(args, ensemble.onMachine(1))).stdout;
  const abuser = new Abuser(ensemble.clientPort(2), ensemble.tlsOf('noisy'), '/apps/noisy');
  await abuser.prepare();
  for (const [name, each] of Object.entries(abuser.abuses)) {
    const wasStopped = await abuser.run(each, async () => {
      await untilProgress();
      // Rates cover up to ten seconds, so they have forgotten the abuse before by then.
      const endMs = performance.now() + 11_000;
      await until(`top names the user during ${name}`, async () => {
        await untilProgress();
        if (performance.now() < endMs) return false;
        const { costs } = JSON.parse(await meerkat('top', '--json')) as { costs: CostList };
        return costs.user[0]?.name === 'x509:CN=noisy';
      });
    });
    assert.ok(!wasStopped, name);
  }
  const flood = abuser.abuses['a flood of multis'];
  assert.ok(flood !== undefined);
  const block = async (): Promise<void> => {
    await until('status names it', async () => /CN=noisy is a heavy/.test(await meerkat('status')));
    assert.match(await meerkat('rules', 'block', 'x509:CN=noisy'), /All members enforce/);
  };
  assert.ok(await abuser.run(flood, block));
  await assert.rejects(abuser.prepare());
  await untilProgress();
}
