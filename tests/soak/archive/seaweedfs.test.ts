import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after } from 'node:test';
import { type Environment, openBucket } from '../../support/archive/aws-environment.ts';
import { ArchiverProcess, backup } from '../../support/archive/backup-commands.ts';
import { replaceDns } from '../../support/archive/loopback-names.ts';
import { type SeaweedFs, startSeaweedFs } from '../../support/archive/seaweedfs.ts';
import {
  assertFails,
  contentOf,
  keysOf,
  storeContract,
} from '../../support/archive/store-contract.ts';
import {
  connectedServer,
  createZnodes,
  fetchedDirectory,
} from '../../support/archive/stored-backup.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { condaTest } from '../../support/release/conda-tools.ts';
import { treeOf } from '../../support/trees.ts';

let started: Promise<SeaweedFs> | undefined;
after(async () => (await started)?.close());

async function environment(): Promise<Environment> {
  started ??= startSeaweedFs();
  return (await started).environment;
}

for (const [index, [promise, check]] of Object.entries(storeContract).entries()) {
  condaTest(`SeaweedFS ${promise}`, [], async () => {
    await check(await openBucket(await environment(), `s3://backups/${index} a+b&c%20/é`));
  });
}

condaTest('SeaweedFS lists more keys than a page has', [], async () => {
  const store = await openBucket(await environment(), 's3://backups/pages');
  const keys = Array.from({ length: 1100 }, (_, index) => `${10_000 + index}`);
  for (const key of keys) await store.putIfAbsent(key, []);
  assert.deepEqual(await keysOf(store, '', '10009'), keys.slice(10));
});

condaTest('SeaweedFS serves one bucket in both styles of address', [], async (t) => {
  const variables = await environment();
  const names = replaceDns(t);
  const AWS_ENDPOINT_URL = variables.AWS_ENDPOINT_URL?.replace('127.0.0.1', 's3.test') ?? '';
  const named = { ...variables, AWS_ENDPOINT_URL };
  await (await openBucket(named)).putIfAbsent('style', [Buffer.from('both')]);
  const hosted = await openBucket({ ...named, AWS_S3_FORCE_PATH_STYLE: 'false' });
  assert.equal(String(await contentOf(hosted, 'style')), 'both');
  assert.deepEqual(names, ['s3.test', 'backups.s3.test']);
});

condaTest('a wrong secret and a missing bucket in SeaweedFS have their reasons', [], async () => {
  const wrong = { ...(await environment()), AWS_SECRET_ACCESS_KEY: 'wrong' };
  await assertFails(await openBucket(wrong), /HTTP 403 SignatureDoesNotMatch/);
  const missing = await openBucket(await environment(), 's3://missing');
  await assert.rejects(keysOf(missing), /HTTP 404 NoSuchBucket/);
});

condaTest(
  'a tree of several parts is archived in SeaweedFS, drilled and restored',
  [],
  async (t) => {
    const [store, env] = ['s3://backups/zk', await environment()];
    const { configuration, zk } = await connectedServer(t);
    await backup(['init', configuration, '--store', store], env);
    const archiver = new ArchiverProcess(t, [configuration], env);
    await archiver.untilStored(await createZnodes(zk, 12, randomBytes(1_000_000)));
    await archiver.kill();
    assert.equal((await runMeerkatOk(['backup', 'drill', '--store', store], { env })).stderr, '');
    const directory = await fetchedDirectory(['--store', store], env);
    assert.deepEqual(await treeOf((await connectedServer(t, { directory })).zk), await treeOf(zk));
  },
);
