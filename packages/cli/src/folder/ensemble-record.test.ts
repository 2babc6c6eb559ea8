import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect, NoAuthError, readAcl, UnimplementedError, ZooKeeper } from '@meerkat/client';
import { recordPath } from '@meerkat/engine';
import { poll } from '../base/poll.ts';
import { type RecordServer, startRecordServer } from '../testing/record-server.ts';
import { EnsembleRecord } from './ensemble-record.ts';
import { parseSettings } from './settings-file.ts';
import { formatRevision, outdatedKeys, revised, withRecorded } from './settings-record.ts';

const settingsWith = (password: string) =>
  parseSettings(`syncLimit=5\nssl.keyStore.password=${password}\nldap.bind=hunter2\n`);
const first = revised(null, settingsWith('first'));
const second = revised(first, settingsWith('second'));
/** The release has written a manifest, and these two revisions for member 1. */
const oldData = new URL('../../src/folder/testdata/record-0.5.0', import.meta.url);
const [formerPath, path] = [`${recordPath}/1`, `${recordPath}/server.1`];
const closed = [{ scheme: 'world', id: 'anyone', perms: 0 }];

async function walk(zk: ZooKeeper, top: string): Promise<string> {
  assert.ok(await zk.exists(top));
  let text = Buffer.from((await zk.getData(top)).data ?? []).toString();
  text += JSON.stringify((await zk.getAcl(top)).acl);
  for (const name of await zk.getChildren(top))
    text += await walk(zk, `${top.replace(/\/$/, '')}/${name}`);
  return text;
}

/** Waits until an ordinary client can walk the tree, and searches all that it can get. */
async function assertReadableWithoutSecrets({ address, adminUrl }: RecordServer): Promise<void> {
  const zk = await connect(address);
  const texts: string[] = [];
  try {
    await poll(60_000, () => walk(zk, '/').then(Boolean, () => false));
    texts.push(await walk(zk, '/'));
  } finally {
    await zk.close();
  }
  const get = async (route: string) => (await fetch(`${adminUrl}/api/v1${route}`)).text();
  assert.match(await get(`/znodes${path}`), /syncLimit/);
  assert.match(await get(`/past/znodes${path}?at=-0s`), /syncLimit/);
  texts.push(await get(`/export?path=${recordPath}`), await get('/changes'));
  for (const each of [formerPath, path]) {
    texts.push(await get(`/znodes${each}?acl`), await get(`/revisions?path=${each}`));
    for (let zxid = 1; zxid < 16; zxid++) {
      const at = `0x${zxid.toString(16)}`;
      texts.push(
        await get(`/past/znodes${each}?at=${at}`),
        await get(`/changes/${at}/0`),
        await get(`/changes/${at}/1`),
      );
    }
  }
  const all = texts.join();
  const decoded = all.replace(/[\w+/]{40,}/g, (part) => Buffer.from(part, 'base64').toString());
  const hashes = [first, second].map(({ values }) => values['ssl.keyStore.password']);
  assert.doesNotMatch(all + decoded, new RegExp([...hashes, 'hunter2'].join('|')));
}

test('every client reads the record, but no secret in it, and cannot change it', async (t) => {
  const server = await startRecordServer(t);
  const slips = revised(null, parseSettings('hunter2\nadmin.clusterName=a\\\nldap.bind=hunter2\n'));
  await server.use(async (record) => {
    for (const each of [first, second]) await record.writeSettings(1, each);
    await record.writeSettings(2, slips);
    assert.deepEqual([await record.settings(1), await record.settings(2)], [second, slips]);
  });
  await assertReadableWithoutSecrets(server);
  const zk = await connect(server.address);
  for (const each of [recordPath, path]) {
    await assert.rejects(zk.setData(each, ''), NoAuthError);
    await assert.rejects(zk.setAcl(each, readAcl), NoAuthError);
    await assert.rejects(zk.create(`${each}/3`), NoAuthError);
  }
  await assert.rejects(zk.delete(path), NoAuthError);
  await zk.close();
  await assert.rejects(
    EnsembleRecord.use(server.address, {}, (record) => record.manifest()),
    NoAuthError,
  );
});

test('a server makes the record of 0.5.0 readable, keeps all of it, and hides its past', async (t) => {
  const server = await startRecordServer(t, [], oldData);
  await assertReadableWithoutSecrets(server);
  await server.close();
  const restarted = await startRecordServer(t, [], join(server.directory, 'version-2'));
  await assertReadableWithoutSecrets(restarted);
  await restarted.use(async (record) => {
    assert.deepEqual(await record.settings(1), second);
    assert.deepEqual((await record.manifest())?.manifest.users, ['orders']);
  });
});

test('later writes in the way of 0.5.0 are migrated too, also unfinished and damaged ones', async (t) => {
  const server = await startRecordServer(t);
  await server.use(async (record) => {
    await record.writeSettings(1, first);
    await record.zk.create(formerPath, formatRevision(second), { acl: closed });
    await record.zk.create(`${recordPath}/2`, null, { acl: closed });
    await record.zk.create(`${recordPath}/3`, '{"hunter2', { acl: closed });
    assert.deepEqual(await record.settings(1), second);
    await assertReadableWithoutSecrets(server);
    assert.deepEqual([await record.settings(1), await record.settings(2)], [second, null]);
    await assert.rejects(record.settings(3), /server\.3: it is damaged/);
  });
});

test('without the scheme digest, the record says nothing about secrets', async (t) => {
  const server = await startRecordServer(t, [
    'DigestAuthenticationProvider.enabled=false',
    'skipACL=yes',
  ]);
  const stored = await EnsembleRecord.use(server.address, {}, (record) =>
    record.writeSettings(1, second).then(() => record.settings(1)),
  );
  assert.deepEqual(stored?.values, { syncLimit: '5' });
  const settings = settingsWith('second');
  assert.deepEqual(outdatedKeys(stored, settings, second), []);
  assert.deepEqual(withRecorded(settings, stored), settings);
});

test('a read of the record outlasts a lost connection', async (t) => {
  const server = await startRecordServer(t);
  await server.use((record) => record.writeSettings(1, first));
  let cutCount = 0;
  const relay = createServer((client) => {
    const member = createConnection(Number(server.address.split(':')[1]), '127.0.0.1');
    member.on('error', () => {}).pipe(client);
    client.on('error', () => {}).on('close', () => member.destroy());
    client.on('data', (bytes) => {
      if (cutCount > 0 || !bytes.includes(path)) return void member.write(bytes);
      cutCount += 1;
      client.destroy();
    });
  });
  t.after(() => relay.close());
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(relay.address() as AddressInfo).port}`;
  const auth = [{ scheme: 'digest', auth: 'super:s3' }];
  const read = await EnsembleRecord.use(address, { auth }, (record) => record.settings(1));
  assert.deepEqual([read, cutCount], [first, 1]);
});

test('a server without whoAmI still tells the superuser from other clients', async (t) => {
  const server = await startRecordServer(t);
  t.mock.method(ZooKeeper.prototype, 'whoAmI', () => Promise.reject(new UnimplementedError()));
  await server.use((record) => record.writeSettings(1, first));
  assert.deepEqual(await server.use((record) => record.settings(1)), first);
  await assert.rejects(
    EnsembleRecord.use(server.address, {}, (record) => record.settings(1)),
    NoAuthError,
  );
});
