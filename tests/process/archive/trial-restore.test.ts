import assert from 'node:assert/strict';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runMeerkat, runMeerkatOk } from '../../harness/meerkat.ts';
import { temporaryDirectory } from '../../harness/paths.ts';
import { freePort } from '../../harness/ports.ts';
import { backup } from '../../support/archive/backup-commands.ts';
import { connectedServer, listedLines } from '../../support/archive/stored-backup.ts';
import { backupKeys, writeAndStore } from '../../support/archive/supervised-backup.ts';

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

test('a single backup also records its server, and a store without a record takes any', async (t) => {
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
  await runMeerkatOk(trial);
});
