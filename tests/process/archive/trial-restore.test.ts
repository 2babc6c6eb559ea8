import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Repository, recordWriter } from '@meerkat/archive';
import { readIdentity, writeIdentity } from '@meerkat/archive/member-files';
import { nodeCodec, openStore } from '@meerkat/archive/node';
import { backup } from '../../support/archive/backup-commands.ts';
import { connectedServer, listedLines } from '../../support/archive/stored-backup.ts';
import { backupKeys, writeAndStore } from '../../support/archive/supervised-backup.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { until } from '../../support/until.ts';

/** Returns the zoo.cfg of a standalone server with another data directory. */
async function otherServer(): Promise<string> {
  const directory = temporaryDirectory('trial');
  const file = join(directory, 'zoo.cfg');
  writeFileSync(file, `dataDir=${directory}/data\nclientPort=${await freePort()}\n`);
  return file;
}

function restoreOf(file: string, store: string): string[] {
  return ['restore', file, '--source', store, '--at', 'latest', '--apply'];
}

async function assertRefused(command: readonly string[]): Promise<void> {
  const { code, stderr } = await runMeerkat(command);
  assert.notEqual(code, 0);
  assert.match(stderr, /the backup is of another server.*--clone.*--new-members/s);
}

async function assertRunning(command: readonly string[]): Promise<void> {
  const { code, stderr } = await runMeerkat(command);
  assert.notEqual(code, 0);
  assert.match(stderr, /is of a server that still runs.*--clone.*stop all its members/s);
}

test('a restore into another standalone server ends the backup only with --new-members', async (t) => {
  const store = temporaryDirectory('store');
  const config = { ...backupKeys(store), 'backup.drillInterval': 'never' };
  const { server, zk } = await connectedServer(t, { config });
  await zk.close();
  await writeAndStore(server);
  const trial = restoreOf(await otherServer(), store);
  await assertRefused(trial);
  await runMeerkatOk([...trial, '--clone']);
  await writeAndStore(server);
  assert.equal((await listedLines(store)).length, 1);

  // The original needs no option on a new disk.
  await server.stop();
  rmSync(server.dataDirectory, { recursive: true });
  await runMeerkatOk(restoreOf(server.configPath, store));

  // Its successor needs one, but not for a second try.
  const successor = restoreOf(await otherServer(), store);
  await runMeerkatOk([...successor, '--new-members']);
  await runMeerkatOk(successor);
  assert.equal((await listedLines(store)).length, 4);
});

test('a successor beside its serving original keeps its restore, and latest names both', async (t) => {
  const store = temporaryDirectory('store');
  const config = { ...backupKeys(store), 'backup.drillInterval': 'never' };
  const { server, zk } = await connectedServer(t, { config });
  await zk.close();
  await writeAndStore(server);
  await runMeerkatOk([...restoreOf(await otherServer(), store), '--new-members']);
  const repository = await Repository.open(await openStore(store), nodeCodec(null));
  const restore = (await repository.currentLine()) ?? assert.fail();
  await until('the original has seen the restore', async () => (await restore.rivals()).length > 0);
  await runMeerkatOk(['restore', await otherServer(), '--source', store, '--as', 'r100']);
  await server.stop();

  const { code, stderr } = await runMeerkat(restoreOf(server.configPath, store));
  assert.notEqual(code, 0);
  assert.match(stderr, /Cannot choose a timeline.*--source \S+000001 or --source \S+000002/s);
  await runMeerkatOk(restoreOf(server.configPath, `${store}/000001`));
});

test('a single backup also records its server, and a store without a record needs an option', async (t) => {
  const store = temporaryDirectory('store');
  const { configuration } = await connectedServer(t);
  await backup(['now', configuration, '--store', store]);
  const trial = restoreOf(await otherServer(), store);
  await assertRefused(trial);
  // A damaged record lets no copy pass, and stops no restore that is confirmed.
  for (const name of readdirSync(join(store, 'writers')))
    writeFileSync(join(store, 'writers', name), '{');
  await assertRefused(trial);
  await runMeerkatOk([...trial.slice(0, -1), '--new-members']);
  rmSync(join(store, 'writers'), { recursive: true });
  const { stderr } = await runMeerkat(trial);
  assert.match(stderr, /may be of a server that still runs.*--clone.*--new-members/s);
  await runMeerkatOk([...trial, '--new-members']);
});

test('a copy with the host name and dataDir of a running server ends no backup', async (t) => {
  const store = temporaryDirectory('store');
  const config = { ...backupKeys(store), 'backup.drillInterval': 'never' };
  const { server, zk } = await connectedServer(t, { config });
  await zk.close();
  await writeAndStore(server);
  // This record and the permission make the store take the copy for its writer.
  const file = await otherServer();
  const dataDir = join(dirname(file), 'data');
  mkdirSync(dataDir);
  const identity = writeIdentity(dataDir, readIdentity(server.dataDirectory) ?? assert.fail());
  const { objects } = await Repository.open(await openStore(store), nodeCodec(null));
  await recordWriter(objects, identity);

  const trial = restoreOf(file, store);
  await assertRunning(trial);
  await writeAndStore(server);
  assert.equal((await listedLines(store)).length, 1);
  await server.stop();
  await runMeerkatOk(trial);
  assert.equal((await listedLines(store)).length, 2);
});

test('a separate archiver holds a restore back only while its member serves', async (t) => {
  const store = temporaryDirectory('store');
  const { server, configuration } = await connectedServer(t);
  await backup(['now', configuration, '--store', store]);
  const archiver = new RunningProgram(
    ['backup', 'run', configuration, '--interval', '200ms'],
    store,
  );
  t.after(() => archiver.close());
  await archiver.printed(/archiving/);
  const file = await otherServer();
  mkdirSync(join(dirname(file), 'data'));
  await backup(['join', file, '--store', store]);
  await assertRunning(restoreOf(file, store));
  await server.stop();
  await runMeerkatOk(restoreOf(file, store));
});
