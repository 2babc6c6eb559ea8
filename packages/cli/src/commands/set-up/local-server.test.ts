import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { AdminClient } from '../../admin/admin-client.ts';
import { addressLines } from '../../folder/client-properties.ts';
import { EnsembleRecord } from '../../folder/ensemble-record.ts';
import { LocalServer, toolsIn } from '../../folder/local-server.ts';
import { parseSettings } from '../../folder/settings-file.ts';
import { revised } from '../../folder/settings-record.ts';
import { authFileKey } from '../../lookup/client-file.ts';
import { type RecordServer, startRecordServer } from '../../testing/record-server.ts';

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
  return new LocalServer(1, () => toolsIn(file), waitMs, hasAdminServer);
}

test('a failed write of the record is repeated', async (t) => {
  const server = await startRecordServer(t);
  const lose = () => Promise.reject(new Error('connection lost'));
  t.mock.method(EnsembleRecord.prototype, 'writeSettings', lose, { times: 2 });
  await localServer(server, 's3', 60_000).recordSettings(settings);
  assert.deepEqual(await server.use((record) => record.settings(1)), settings);
});

test('a write of the record that keeps failing is an error', async (t) => {
  const server = await startRecordServer(t);
  await assert.rejects(
    localServer(server, 'wrong').recordSettings(settings),
    /has not recorded them: the identity in .* is no superuser/,
  );
  await server.close();
  const local = localServer(server, 's3');
  await assert.rejects(local.recordSettings(settings), /no member answers/);
});

test('a member that waits is a failure only if it must serve', async (t) => {
  const local = localServer(await startRecordServer(t), 's3');
  t.mock.method(AdminClient.prototype, 'get', async () => ({
    members: [{ self: true, state: 'looking' }],
    health: { wait: { text: 'It waits for zk2.' } },
  }));
  assert.equal(await local.untilStarted(false), 'It waits for zk2.');
  await assert.rejects(local.untilStarted(true), /does not serve after 0 s.*It waits for zk2/s);
});

test('the only member is refused its restart without a wait, also in a dry run', async (t) => {
  const local = localServer(await startRecordServer(t), 's3', 86_400_000);
  await assert.rejects(local.untilPermitted(false), /systemctl stop.*no other member/s);
  await assert.rejects(local.untilPermittable(true), /systemctl stop.*no other member/s);
});

test('expired certificates end a dry run at once, unless it is forced or renews them', async (t) => {
  const local = localServer(await startRecordServer(t), 's3', 86_400_000);
  const stop = { safe: false, reason: 'quorumNeedsIt', missing: ['zk1'], hasExpired: true };
  const asked = t.mock.method(AdminClient.prototype, 'get', async () => ({
    selfId: '1',
    members: [{ id: '1', name: 'zk1', stop }],
  }));
  await assert.rejects(local.untilPermittable(false), /--force.*a certificate of zk1 has expired/s);
  assert.equal(asked.mock.callCount(), 1);
  await local.untilPermittable(true);
  await local.untilPermittable(false, true);
});

test("a dry run that renews the member's files still meets the certificates of others", async (t) => {
  const local = localServer(await startRecordServer(t), 's3');
  const refusal = { safe: false, reason: 'quorumNeedsIt' };
  let stop: object = { ...refusal, missing: ['zk1', 'zk2'], hasExpired: true };
  t.mock.method(AdminClient.prototype, 'get', async () => ({
    selfId: '1',
    members: [{ id: '1', name: 'zk1', stop }],
  }));
  await assert.rejects(local.untilPermittable(false, true), /zk2 has expired.*maintenance\.md/s);
  stop = { ...refusal, missing: ['zk1'], hasUnusableFiles: true };
  await assert.rejects(local.untilPermittable(false), /--force.*TLS files of zk1/s);
  await local.untilPermittable(false, true);
});

test('without an admin server, the client port shows that the member waits for others', async (t) => {
  const server = await startRecordServer(t);
  const local = localServer(server, 's3', 0, false);
  assert.equal(await local.untilStarted(true), null);
  await server.close();
  const waiting = createServer((socket) => {
    socket.resume().end('This ZooKeeper instance is not currently serving requests\n');
  }).listen(Number(server.address.split(':')[1]), '127.0.0.1');
  t.after(() => waiting.close());
  await once(waiting, 'listening');
  assert.match((await local.untilStarted(false)) ?? '', /does not serve yet/);
});
