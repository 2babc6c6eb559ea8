import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { chownSync, renameSync, writeFileSync } from 'node:fs';
import { runProgramOk } from '../../harness/child-processes.ts';
import { temporaryDirectory } from '../../harness/paths.ts';
import { condaTest } from '../support/conda-tools.ts';
import { Container } from './support/container.ts';
import { createNetwork } from './support/network.ts';
import { renderPod, startPod, untilReady } from './support/pod.ts';

/* Runs the pods of the chart with TLS on every port and with archivers. */

const values = '--values tests/release/image/testdata/secure-values.yaml';
const voterNames = [0, 1, 2, 3].map((number) => `meerkat-${number}.meerkat-peers`);
const observerName = 'meerkat-observers-0.meerkat-observers';
const names = [...voterNames, observerName];
/** Prints the log for the message of a failure. */
const archives = "cat /tmp/archiver.log && grep -Eq 'archiving|standby' /tmp/archiver.log";
const key = 'MEERKAT_KEY_FILE=/secrets/backup.key';

condaTest(
  'the pods of a release with TLS only serve and back up without manual steps',
  ['image-programs', 'network-namespaces', 'openssl'],
  async (t) => {
    const shared = { secrets: await createSecret(), backup: createVolume() };
    const hosts = await createNetwork(t, names);
    const containers = await Promise.all(hosts.map((host) => Container.create(t, host)));
    const [first, second, third, fourth, observer] = containers;
    assert.ok(first && second && third && fourth && observer);
    const pods = [first, second, third, fourth];
    const three = [first, second, third];
    const replaced = { ...shared, data: createVolume() };
    let spec = await renderPod(values);
    const stop = async (pod: Container) => {
      await pod.output(spec.server.lifecycle.preStop.exec.command.join(' '));
      assert.equal(await pod.stop(), 0);
    };
    const writeAndFindInStore = async (path: string) => {
      const client = `-server ${names[1]}:2281 -client-configuration /secrets/client.properties`;
      await second.output(`zkCli.sh ${client} create ${path} stored`);
      await second.until(`${key} meerkat show ${path} --source /backup/zk | grep stored`);
    };

    await t.test('the first pod creates the store, and the others join it', async () => {
      await Promise.all(three.map((pod) => startPod(pod, spec, shared)));
      for (const pod of three) await untilReady(pod, spec);
      for (const pod of three) await pod.until(archives);
      await first.output("grep 'created /backup/zk, encrypted' /tmp/archiver.log");
      await writeAndFindInStore('/new');
    });

    await t.test(
      'a pod with a new volume is ready without the store, and joins later',
      async () => {
        await stop(first);
        renameSync(`${shared.secrets}/backup.key`, `${shared.secrets}/missing`);
        await startPod(first, spec, replaced);
        await untilReady(first, spec);
        await first.until('grep backup.key /tmp/archiver.log');
        renameSync(`${shared.secrets}/missing`, `${shared.secrets}/backup.key`);
        await first.until(archives);
        await first.output("grep 'joined /backup/zk' /tmp/archiver.log");
      },
    );

    await t.test('a fourth member joins in the order of a rollout', async () => {
      spec = await renderPod(`${values} --set replicaCount=4 --set 'config.db\\.autocreate=false'`);
      for (const pod of pods.toReversed()) {
        if (pod !== fourth) await stop(pod);
        await startPod(pod, spec, pod === first ? replaced : shared);
        await untilReady(pod, spec);
      }
      for (const pod of pods) await pod.until(archives);
      await writeAndFindInStore('/grown');
    });

    await t.test('an observer joins, and serves the tree', async () => {
      const options = `${values} --set replicaCount=4,observers.count=1`;
      const observerSpec = await renderPod(options, true);
      await startPod(observer, observerSpec, shared);
      spec = await renderPod(options);
      for (const pod of pods.toReversed()) {
        await stop(pod);
        await startPod(pod, spec, pod === first ? replaced : shared);
        await untilReady(pod, spec);
      }
      await untilReady(observer, observerSpec);
      const client = `-server ${observerName}:2281 -client-configuration /secrets/client.properties`;
      assert.equal(await observer.output(`meerkat shell --bare ${client} get /grown`), 'stored');
      assert.equal(await observer.output('cat /data/myid'), '101\n');
    });
  },
  { timeoutMs: 900_000 },
);

function createVolume(): string {
  const folder = temporaryDirectory('volume');
  chownSync(folder, 1000, 1000);
  return folder;
}

/** One certificate serves as the members', the client's and the authority's. */
async function createSecret(): Promise<string> {
  const folder = createVolume();
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout -
    -subj /CN=meerkat -addext subjectAltName=${names.map((name) => `DNS:${name}`).join(',')}`;
  writeFileSync(`${folder}/tls.pem`, (await runProgramOk('openssl', request.split(/\s+/))).stdout);
  writeFileSync(`${folder}/backup.key`, randomBytes(32).toString('hex'));
  const stores = ['keyStore', 'trustStore'].map((name) => `ssl.${name}.location=/secrets/tls.pem`);
  const properties = ['client.secure=true', ...stores].map((line) => `zookeeper.${line}\n`);
  writeFileSync(`${folder}/client.properties`, properties.join(''));
  return folder;
}
