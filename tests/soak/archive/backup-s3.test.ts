import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { collect, type ObjectStore, StoreError } from '@meerkat/archive';
import { listLogs, listSnapshots } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { FolderStore } from '#packages/archive/dist/node/folder-store.js';
import { S3Store } from '#packages/archive/dist/node/s3-store.js';
import { runMeerkatOk } from '../../harness/meerkat.ts';
import { temporaryDirectory } from '../../harness/paths.ts';
import { ArchiverProcess, backup, refusedBackup } from '../../support/archive/backup-commands.ts';
import { S3Service } from '../../support/archive/s3-service.ts';
import {
  connectedServer,
  createZnodes,
  fetchedDirectory,
  listedLines,
} from '../../support/archive/stored-backup.ts';
import { treeOf } from '../../support/trees.ts';

const s3 = new S3Service();
before(() => s3.start());
afterEach(() => {
  s3.behaviour = 'normal';
});
after(() => s3.close());

const stores: Record<string, (name: string) => ObjectStore> = {
  folder: (name) => new FolderStore(temporaryDirectory(name)),
  bucket: (name) => new S3Store(`s3://backups/${name}`, s3.environment, 60_000),
};

for (const [kind, storeOf] of Object.entries(stores)) {
  test(`a ${kind} accepts one of two puts of a key, small or large`, async () => {
    const store = storeOf('puts');
    for (const sizeBytes of [0, 100, 6_000_000]) {
      const key = `a/${sizeBytes}`;
      const contents = [randomBytes(sizeBytes), randomBytes(sizeBytes)];
      const results = await Promise.all(contents.map((bytes) => store.putIfAbsent(key, [bytes])));
      assert.deepEqual(
        results.toSorted((a, b) => +a - +b),
        [false, true],
      );
      const stored = await collect((await store.get(key)) ?? assert.fail(), Infinity);
      assert.ok(contents[results.indexOf(true)]?.equals(stored));
      await store.remove(key);
      assert.equal(await store.get(key), null);
    }
  });

  test(`a ${kind} lists its keys in order, without those of failed puts`, async () => {
    const store = storeOf('lists');
    const keys = ['a/1/x', 'a/1/y', 'a/2/x', 'a/2/y', 'a/3', 'b/1', 'c'];
    for (const key of keys.toReversed()) await store.putIfAbsent(key, []);
    await assert.rejects(store.putIfAbsent('a/0', interrupted()), /interrupted/);
    assert.deepEqual(await keysOf(store, ''), keys);
    assert.deepEqual(await keysOf(store, 'a/', 'a/1/x'), keys.slice(1, 5));
    assert.deepEqual(await keysOf(store, '', 'a/~'), keys.slice(5));
    assert.deepEqual(await keysOf(store, 'd/'), []);
  });
}

test('a missing folder, a missing bucket and a silent service are failures, not empty stores', async () => {
  const folder = new FolderStore(join(temporaryDirectory('store'), 'unmounted'));
  for (const store of [folder, new S3Store('s3://missing', s3.environment)]) {
    await assert.rejects(store.putIfAbsent('a/b', []), StoreError);
    await assert.rejects(store.get('a/b'), StoreError);
    await assert.rejects(keysOf(store, 'a/'), StoreError);
  }
  s3.behaviour = 'silent';
  await assert.rejects(new S3Store('s3://backups', s3.environment, 20).get('a'), /no answer/);
});

test('a store that is down beyond the spool and the logs gets a gap and a new full backup', async (t) => {
  const { server, configuration, zk } = await connectedServer(t, { config: { snapCount: 40 } });
  const store = 's3://backups/outage';
  const keyFile = join(server.directory, 'key');
  writeFileSync(keyFile, randomBytes(32).toString('hex'));
  const env = { ...s3.environment, MEERKAT_KEY_FILE: keyFile };
  s3.behaviour = 'overwriting';
  assert.match(await refusedBackup(['init', configuration, '--store', store], env), /--only-from/);
  s3.behaviour = 'normal';
  await backup(['init', configuration, '--store', store], env);
  const archiver = new ArchiverProcess(t, [configuration, '--spool-mb', '10'], s3.environment);
  const storedZxid = await createZnodes(zk, 5);
  await archiver.untilStored(storedZxid);

  s3.behaviour = 'refusing';
  for (let i = 0; i < 16; i++) await zk.setData('/', randomBytes(1_000_000));
  await zk.setData('/', '');
  const { spoolBytes } = await archiver.until('fills its spool', (round) => round.isSpoolFull);
  assert.ok(spoolBytes >= 10e6 && spoolBytes < 15e6, `${spoolBytes}`);
  const folder = join(server.dataDirectory, 'version-2');
  const disk = { list: () => readdirSync(folder) };
  const purgedZxid = (await createZnodes(zk, 1)) + 1;
  const isRolled = () =>
    listSnapshots(disk, folder).filter(({ zxid }) => zxid > purgedZxid).length > 1;
  while (!isRolled()) await createZnodes(zk, 10);
  for (const { path, zxid } of listLogs(disk, folder)) if (zxid < purgedZxid) rmSync(path);

  const lastZxid = await createZnodes(zk, 1);
  s3.behaviour = 'normal';
  assert.equal((await archiver.untilStored(lastZxid)).spoolBytes, 0);
  await archiver.kill();
  const [{ gaps, ranges } = assert.fail()] = await listedLines(store, env);
  assert.deepEqual(gaps, [{ after: ranges[0]?.through, before: ranges[1]?.from }]);
  assert.ok(Number(ranges[0]?.through) >= storedZxid + 10, 'the spool was stored');
  assert.equal(ranges[1]?.through, formatZxid(lastZxid));
  const restore = ['restore', configuration, '--source', store, '--at', 'latest'];
  const { stdout } = await runMeerkatOk(restore, { env });
  const [after, before] = [ranges[0]?.through, ranges[1]?.from];
  assert.match(stdout, new RegExp(`a gap between ${after} and ${before}; .* --at ${after}\n`));
  const directory = await fetchedDirectory(['--store', store], env);
  assert.deepEqual(await treeOf((await connectedServer(t, { directory })).zk), await treeOf(zk));
});

async function keysOf(store: ObjectStore, prefix: string, afterKey?: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const key of store.list(prefix, afterKey)) keys.push(key);
  return keys;
}

function* interrupted(): Generator<Uint8Array> {
  yield new Uint8Array(10);
  throw new Error('interrupted');
}
