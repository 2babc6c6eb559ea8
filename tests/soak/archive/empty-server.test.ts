import assert from 'node:assert/strict';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { declareStore } from '@meerkat/cli';
import { connectedServer } from '../../support/archive/stored-backup.ts';
import { backupKeys, untilLine, writeAndStore } from '../../support/archive/supervised-backup.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort, listenOnLoopback } from '../../support/ports.ts';
import { ServerProcess } from '../../support/server-process.ts';

/** Returns a store that cannot be read until `repair` is called. */
function brokenStore() {
  const file = join(temporaryDirectory('store'), 'file');
  writeFileSync(file, '');
  const store = join(file, 'zk');
  const repair = (): void => {
    renameSync(file, `${file}.former`);
    mkdirSync(store, { recursive: true });
    declareStore(store);
  };
  return { store, repair };
}

test('an empty standalone server does not start beside its backup, until it is restored', async (t) => {
  const config = backupKeys(temporaryDirectory('store'));
  const { server, zk } = await connectedServer(t, { config });
  await zk.close();
  const zxid = await writeAndStore(server);
  await server.stop();
  server.wipe();
  server.start();
  await server.ended();
  assert.match(server.log, /does not begin a tree.*meerkat restore --at latest/);
  await runMeerkatOk(['restore', server.configPath, '--at', 'latest', '--apply']);
  await server.restart();
  assert.ok((await server.zxid()) > zxid);
});

test('a store that cannot be read stops only a server without data', async (t) => {
  const { store, repair } = brokenStore();
  const { server, zk } = await connectedServer(t);
  await zk.close();
  await server.stop();
  await server.restart({ config: backupKeys(store) });
  await server.stop();
  server.wipe();
  await assert.rejects(server.restart());
  assert.match(server.log, /cannot tell whether its store has the backup/);
  repair();
  await server.restart();
});

test('a server that awaits a store which hangs still ends on SIGTERM', async (t) => {
  const silent = createServer((socket) => socket.on('error', () => {}).resume());
  t.after(() => silent.close());
  const environment = {
    AWS_ENDPOINT_URL: `http://127.0.0.1:${await listenOnLoopback(silent)}`,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'secret',
  };
  const config = backupKeys('s3://backups/zk');
  const server = new ServerProcess(await freePort(), { config, environment });
  t.after(() => server.kill());
  server.start();
  await untilLine(server, /has not answered yet/);
  server.signal('SIGTERM');
  await server.ended();
  // Not for a failure of the store, which would end it too.
  assert.equal(server.log.match(/does not begin a tree/g)?.length, 1, server.log);
});

test('empty members elect a leader once they can read the store', async (t) => {
  const { store, repair } = brokenStore();
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    config: backupKeys(store),
  });
  for (const member of ensemble.members) member.start();
  for (const member of ensemble.members) await untilLine(member, /cannot tell whether its store/);
  for (const member of ensemble.members) assert.equal(await member.mode(), 'none');
  repair();
  await ensemble.untilServing();
});
