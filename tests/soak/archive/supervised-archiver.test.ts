import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { readStatus } from '@meerkat/archive/member-files';
import { request } from '../../support/admin/http.ts';
import { ArchiverProcess, backup, refusedBackup } from '../../support/archive/backup-commands.ts';
import { S3Service } from '../../support/archive/s3-service.ts';
import {
  connectedServer,
  createZnodes,
  fetchedDirectory,
  listedLines,
} from '../../support/archive/stored-backup.ts';
import {
  archiverIds,
  backupKeys,
  drillEntries,
  isAlive,
  objectsOf,
  untilBackup,
  untilLine,
  untilStored,
  watchedServer,
  writeAndStore,
} from '../../support/archive/supervised-backup.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { treeOf } from '../../support/trees.ts';
import { until } from '../../support/until.ts';

const linux = { skip: process.platform !== 'linux' && 'reads /proc' };

function archiverOf(server: ServerProcess, index: number): Promise<number> {
  return server.until(`starts archiver ${index}`, async () => archiverIds(server)[index]);
}

function childOf(pid: number): number | undefined {
  return (
    Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ')[0]) || undefined
  );
}

test('while S3 hangs, writes are answered, the server restarts, and the health tells', async (t) => {
  const s3 = await S3Service.start(t);
  const store = 's3://backups/zk';
  const { server, url, zk } = await watchedServer(t, {
    config: { ...backupKeys(store), pathsRelativeTo: 'file' },
    environment: s3.environment,
  });
  await untilBackup(url, ({ drill }) => drill === 'passed');

  let hangingCount = 0;
  s3.intercept = () => () => void hangingCount++;
  await until('a request hangs', () => hangingCount > 0);
  const objectCount = s3.objects.size;
  for (let i = 0; i < 200; i++) await zk.create(`/during-${i}`);
  await server.stop();
  assert.equal(server.ending, 0);
  await server.restart();
  await untilBackup(url, ({ state }) => state === 'tooOld', 120_000);
  const zxid = await createZnodes(zk, 200);
  assert.equal(s3.objects.size, objectCount);

  const status = await runMeerkat(['status', '--url', url]);
  assert.equal(status.code, 1);
  assert.match(
    status.stdout,
    /The backup is too old: it lacks the last \d.*(store\s+hangs|: Cannot)/s,
  );
  assert.equal((await request(`${url}/health/ready`)).status, 200);
  assert.match((await request(`${url}/metrics`)).text, /^meerkat_backup_current 0$/m);

  s3.intercept = () => undefined;
  await untilStored(server, zxid);
  await untilBackup(url, ({ level }) => level === 'ok');
  const directory = await fetchedDirectory(['--store', store], s3.environment);
  assert.deepEqual(await treeOf((await connectedServer(t, { directory })).zk), await treeOf(zk));
});

test(
  'a folder that hangs delays no write, and its archiver ends with kill -9',
  linux,
  async (t) => {
    const store = temporaryDirectory('store');
    const config = { ...backupKeys(store), 'backup.drillInterval': 'never' };
    const { server, zk } = await connectedServer(t, { config });
    await writeAndStore(server);
    // Opening a pipe without a writer blocks a thread, as a dead NFS server does.
    execFileSync('mkfifo', [join(store, '.pipe')]);
    renameSync(join(store, '.pipe'), join(store, 'repository.json'));
    const updatedMs = () => readStatus(server.dataDirectory)?.updatedMs ?? 0;
    await until('the archiver hangs', () => Date.now() - updatedMs() > 3000);
    const sinceMs = updatedMs();
    for (let i = 0; i < 200; i++) await zk.create(`/during-${i}`);
    assert.equal(updatedMs(), sinceMs);
    const pid = await archiverOf(server, 0);
    assert.ok(isAlive(pid));
    await zk.close();
    await server.kill();
    await until('the archiver ends', () => !isAlive(pid));
  },
);

test('a killed archiver is started again after growing pauses', linux, async (t) => {
  const { server } = await connectedServer(t, { config: backupKeys(temporaryDirectory('store')) });
  for (let i = 0; i < 3; i++) process.kill(await archiverOf(server, i), 'SIGKILL');
  await writeAndStore(server);
  assert.deepEqual(server.log.match(/(?<="pauseMs":)\d+/g), ['1000', '2000', '4000']);
  await server.stop();
  await until('the archiver ends', () => !archiverIds(server).some(isAlive));
});

test('a killed drill is a failed drill, and no drill outlives the server', linux, async (t) => {
  const config = { ...backupKeys(temporaryDirectory('store')), 'backup.drillInterval': '5s' };
  const { server, url, zk, configuration } = await watchedServer(t, { config });
  const archiver = await archiverOf(server, 0);
  const nextDrill = () =>
    until('a drill runs', () => {
      const pid = childOf(archiver);
      const score = pid && isAlive(pid) && readFileSync(`/proc/${pid}/oom_score_adj`, 'utf8');
      return score === '1000\n' && pid;
    });
  process.kill(await nextDrill(), 'SIGKILL');
  assert.equal((await untilBackup(url, ({ drill }) => drill === 'failed')).level, 'critical');
  await untilLine(
    server,
    /the restore test of the backup has failed: The restore test was ended by SIGKILL/,
  );
  await untilBackup(url, ({ drill }) => drill === 'passed');
  assert.match(
    (await runMeerkat(['doctor', configuration])).stdout,
    /^ok +backup +the last restore test passed/m,
  );
  await zk.close();
  const drill = await nextDrill();
  await server.kill();
  await until('both end', () => !isAlive(archiver) && !isAlive(drill));
});

test('old backups are pruned, but not after a drill has found damage', async (t) => {
  const store = temporaryDirectory('store');
  const config = { ...backupKeys(store), 'backup.drillInterval': '1s', 'backup.keep': '1s' };
  const { server, url, zk, configuration } = await watchedServer(t, { config });
  await writeAndStore(server);
  const snapshots = () => objectsOf(store).filter((name) => /snapshot\..*gz$/.test(name));
  const [first = ''] = snapshots();
  await until('the first full backup is pruned', async () => {
    await writeAndStore(server);
    return !snapshots().includes(first);
  });
  await zk.close();
  await server.stop();
  const directory = await fetchedDirectory(['--store', store]);
  assert.ok((await (await connectedServer(t, { directory })).zk.getChildren('/')).length > 3);

  const kept = snapshots();
  writeFileSync(join(store, kept[0] ?? ''), 'damaged');
  const failures = () => drillEntries(store).filter(({ last, member }) => last?.problem && !member);
  await server.restart();
  await until('three drills have failed', async () => {
    await writeAndStore(server);
    return failures().length >= 3;
  });
  assert.deepEqual(snapshots().slice(0, kept.length), kept);
  await untilBackup(url, ({ drill }) => drill === 'failed');
  assert.match((await request(`${url}/metrics`)).text, /^meerkat_backup_drill_failed 1$/m);
  const { stdout } = await runMeerkat(['doctor', configuration]);
  assert.match(stdout, /^critical +backup +the last restore test failed .*Cannot use /m);
});

test('a store that disappears is not created again without an operator', async (t) => {
  const store = temporaryDirectory('store');
  const { server, zk, configuration } = await connectedServer(t, { config: backupKeys(store) });
  await writeAndStore(server);
  await zk.close();
  await server.stop();
  rmSync(store, { recursive: true });
  await server.restart();
  await untilLine(server, /does not back up: .*is missing.*backup init \S+zoo.cfg/);
  assert.throws(() => objectsOf(store), /ENOENT/);
  await backup(['init', configuration]);
  await writeAndStore(server);
});

test('a separate archiver shows in the health, and gives way to the key', async (t) => {
  const store = temporaryDirectory('store');
  const { server, url, zk, configuration } = await watchedServer(t, {});
  await backup(['now', configuration, '--store', store]);
  await server.stop();
  await server.restart();
  const { stdout } = await runMeerkatOk(['status', '--json', '--url', url]);
  assert.equal((JSON.parse(stdout) as Cluster).backup, undefined, 'one backup promises no other');
  assert.doesNotMatch((await request(`${url}/metrics`)).text, /meerkat_backup/);

  const archiver = new ArchiverProcess(t, [configuration]);
  await untilBackup(url, ({ state, drill }) => state === 'current' && drill === 'none');
  await runMeerkatOk(['backup', 'drill', '--store', store]);
  await untilBackup(url, ({ drill }) => drill === 'passed');

  await zk.close();
  await server.stop();
  await server.restart({ config: { ...backupKeys(store), 'backup.drillInterval': '1s' } });
  await untilLine(server, /Another archiver runs/);
  await untilLine(server, /the restore test of the backup has passed/);
  await archiver.kill();
  await writeAndStore(server);
  assert.match(await refusedBackup(['run', configuration]), /Another archiver runs .*backup.store/);
  assert.deepEqual(
    (await listedLines(store)).map(({ gaps }) => gaps),
    [[]],
  );
});
