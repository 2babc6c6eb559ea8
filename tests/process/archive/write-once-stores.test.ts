/* Stores in which the account may neither delete nor replace an object. */
import assert from 'node:assert/strict';
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Repository, RestoredLine, recordWriter } from '@meerkat/archive';
import { blockingFiles, FolderStore, nodeCodec } from '@meerkat/archive/node';
import { openBucket } from '../../support/archive/aws-environment.ts';
import { backup, refusedBackup } from '../../support/archive/backup-commands.ts';
import { reset, S3Service, s3Refusal } from '../../support/archive/s3-service.ts';
import { connectedServer } from '../../support/archive/stored-backup.ts';
import { temporaryDirectory } from '../../support/paths.ts';

const codec = nodeCodec(null);
const writer = { host: 'zk1', path: '/data' };
const origin = {
  reason: 'init',
  name: null,
  ensembleName: null,
  members: [],
  createdMs: 0,
} as const;

/** Like Google's, the bucket ignores If-None-Match, and takes a replacement for a deletion. */
async function googleBucket(t: TestContext, mayDelete = false) {
  const s3 = await S3Service.start(t);
  const refused: string[] = [];
  s3.intercept = ({ method, headers, url = '' }) => {
    delete headers['if-none-match'];
    const key = new URL(url, s3.url).pathname.replace(/^(\/backups)?\//, '');
    if (mayDelete || method === 'GET' || !s3.objects.has(key)) return undefined;
    refused.push(key);
    return s3Refusal(403, 'AccessDenied');
  };
  const store = await openBucket(s3.environment, 's3://backups');
  const create = (onlyFrom: string | null) =>
    Repository.create(store, codec, { packing: 'none', onlyFrom });
  return { s3, store, refused, create };
}

test('a store of --only-from is never asked to replace an object', async (t) => {
  const { create, refused } = await googleBucket(t);
  const { objects } = await create('1');
  for (let starts = 0; starts < 2; starts++) assert.ok(await recordWriter(objects, writer));
  assert.ok(await objects.putDocument('a.json', { value: 1 }));
  assert.ok(!(await objects.putDocument('a.json', { value: 2 })));
  assert.deepEqual(refused, []);
});

test('a put whose answer was lost needs no replacement, but a refusal stays one', async (t) => {
  const { s3, create, refused } = await googleBucket(t);
  const { objects } = await create('1');
  const usual = s3.intercept;
  s3.intercept = ({ method }, serve) => {
    if (method !== 'PUT') return undefined;
    s3.intercept = usual;
    serve();
    return reset;
  };
  assert.ok(await objects.putDocument('a.json', {}));
  assert.deepEqual(refused, ['a.json']);
  s3.intercept = ({ method }) => (method === 'PUT' ? s3Refusal(403, 'AccessDenied') : undefined);
  await assert.rejects(objects.putDocument('b.json', {}), /HTTP 403/);
  assert.ok(!(await recordWriter(objects, writer)));
});

test('a bucket that refuses to replace the probe leads to --only-from', async (t) => {
  const { create } = await googleBucket(t);
  for (let tries = 0; tries < 2; tries++)
    await assert.rejects(create(null), /HTTP 403.*ignores If-None-Match.*--only-from/);
  await create('1');
});

test('a store that was copied to a bucket which overwrites objects is not continued', async (t) => {
  const { s3, create } = await googleBucket(t, true);
  const ignoring = s3.intercept;
  s3.intercept = () => undefined;
  const repository = await create(null);
  await repository.refuseOverwriting();
  s3.intercept = ({ method }) => (method === 'PUT' ? s3Refusal(403, 'AccessDenied') : undefined);
  await repository.refuseOverwriting();
  s3.intercept = ignoring;
  await assert.rejects(repository.refuseOverwriting(), /overwrites objects.*another one/);
  await (await (await googleBucket(t, true)).create('1')).refuseOverwriting();
});

test('a single backup does not continue such a store either', async (t) => {
  const { s3 } = await googleBucket(t, true);
  const ignoring = s3.intercept;
  s3.intercept = () => undefined;
  const { configuration } = await connectedServer(t);
  const now = ['now', configuration, '--store', 's3://backups/zk'];
  for (let times = 0; times < 2; times++) await backup(now, s3.environment);
  s3.intercept = ignoring;
  assert.match(await refusedBackup(now, s3.environment), /overwrites objects/);
});

for (const mayDelete of [false, true]) {
  test(`one of three simultaneous restores begins (may delete: ${mayDelete})`, async (t) => {
    const repository = await (await googleBucket(t, mayDelete)).create('1');
    const line = await repository.beginLine(origin);
    const ids = [1, 2, 3];
    const claimAll = () =>
      Promise.all(ids.map((id) => RestoredLine.claimWithoutConditions(line, id)));
    const [early, final] = [await claimAll(), await claimAll()];
    assert.equal(new Set(final).size, 1);
    for (const id of ids)
      assert.ok(early[id - 1] !== id || final[0] === id, [early, final].join(' '));
  });
}

test('no restore begins while another member may still replace the claim', async (t) => {
  const repository = await (await googleBucket(t, true)).create('1');
  const line = await repository.beginLine(origin);
  await line.objects.putDocument('000001/restore/offers/2.begun.json', { serverId: 2 });
  assert.equal(await RestoredLine.claimWithoutConditions(line, 1), 2);
  assert.equal(await RestoredLine.claimWithoutConditions(line, 2), 1);
  assert.equal(await RestoredLine.claimWithoutConditions(line, 1), 1);
});

test('a folder that forbids deletions takes objects beside an old leftover', async () => {
  const folder = temporaryDirectory('store');
  writeFileSync(join(folder, '.unfinished-old'), '');
  utimesSync(join(folder, '.unfinished-old'), 0, 0);
  const remove = () => Promise.reject(Object.assign(new Error('refused'), { code: 'EPERM' }));
  const store = new FolderStore(folder, { ...blockingFiles((access) => access()), remove });
  assert.deepEqual(
    [await store.putIfAbsent('a', []), await store.putIfAbsent('a', [])],
    [true, false],
  );
});
