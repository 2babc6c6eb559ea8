import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { authFileKey } from '../connection/client-file.ts';
import { addressLines } from '../init/client-properties.ts';
import { EnsembleRecord } from '../init/ensemble-record.ts';
import { parseSettings } from '../init/settings-file.ts';
import { revised } from '../init/settings-record.ts';
import { AdminClient } from '../status/admin-client.ts';
import { type RecordServer, startRecordServer } from '../testing/record-server.ts';
import { LocalServer } from './local-server.ts';

const settings = revised(null, parseSettings('syncLimit=6\n'));

function localServer(
  { directory, address, adminUrl }: RecordServer,
  password: string,
  waitMs = 0,
  hasAdminServer = true,
): LocalServer {
  const file = join(directory, 'client.properties');
  writeFileSync(join(directory, 'auth'), `digest super:${password}\n`, { mode: 0o600 });
  writeFileSync(file, `${addressLines({ server: address, adminUrl })}${authFileKey}=auth\n`);
  return new LocalServer(1, file, waitMs, hasAdminServer);
}

test('a failed write of the record is repeated', async (t) => {
  const server = await startRecordServer(t);
  const lose = () => Promise.reject(new Error('connection lost'));
  t.mock.method(EnsembleRecord.prototype, 'writeSettings', lose, { times: 2 });
  await localServer(server, 's3', 60_000).recordSettings(settings, true);
  assert.deepEqual(await server.use((record) => record.settings(1)), settings);
});

test('a write of the record that keeps failing is an error, unless the member waits for others', async (t) => {
  const server = await startRecordServer(t);
  await assert.rejects(
    localServer(server, 'wrong').recordSettings(settings, false),
    /has not recorded them: the identity in .* is no superuser/,
  );
  await server.close();
  const local = localServer(server, 's3');
  await assert.rejects(local.recordSettings(settings, false), /no member answers/);
  t.mock.method(AdminClient.prototype, 'get', async () => ({
    members: [{ self: true, state: 'looking' }],
    health: {},
  }));
  await assert.rejects(local.recordSettings(settings, true), /no member answers/);
  await assert.doesNotReject(local.recordSettings(settings, false));
});

test('without an admin server, the client port shows that the member waits for others', async (t) => {
  const server = await startRecordServer(t);
  await server.close();
  t.mock.method(EnsembleRecord, 'use', () => Promise.reject(new Error('no session')));
  const local = localServer(server, 's3', 0, false);
  await assert.rejects(local.recordSettings(settings, false), /no session/);
  const waiting = createServer((socket) => {
    socket.resume().end('This ZooKeeper instance is not currently serving requests\n');
  }).listen(Number(server.address.split(':')[1]), '127.0.0.1');
  t.after(() => waiting.close());
  await once(waiting, 'listening');
  await assert.doesNotReject(local.recordSettings(settings, false));
});
