import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readConfigurationFile } from '@meerkat/server';
import { createEnsemble } from '../commands/init/create-ensemble.ts';
import { addMembers, removeMember } from '../testing/folder-members.ts';
import { beginRotationStep, confirmRotationStep, renewCertificates } from './change-ensemble.ts';
import { InitFolder } from './init-folder.ts';
import { parseMembers } from './manifest.ts';

const manifest = { members: parseMembers('zk1.example'), users: [], rotation: null };

function newFolder(t: TestContext): InitFolder {
  const parent = fs.mkdtempSync(join(tmpdir(), 'meerkat-init-'));
  t.after(() => fs.rmSync(parent, { recursive: true }));
  return new InitFolder(join(parent, 'a 集群'));
}

async function created(t: TestContext): Promise<InitFolder> {
  const folder = newFolder(t);
  await createEnsemble(folder, manifest, 30);
  return folder;
}

function entriesOf({ path }: InitFolder): string[] {
  return fs.readdirSync(path, { recursive: true, encoding: 'utf8' }).sort();
}

/** The names of the files that `change` has written. */
async function changedBy(folder: InitFolder, change: () => Promise<unknown>): Promise<string[]> {
  const contentOf = (name: string): string => {
    const path = join(folder.path, name);
    return fs.statSync(path).isFile() ? fs.readFileSync(path, 'latin1') : '';
  };
  const before = new Map(entriesOf(folder).map((name) => [name, contentOf(name)]));
  await change();
  return entriesOf(folder).filter((name) => before.get(name) !== contentOf(name));
}

test('only the owner can access the files and directories', async (t) => {
  const folder = await created(t);
  for (const name of ['.', ...entriesOf(folder)]) {
    const stat = fs.statSync(join(folder.path, name));
    assert.equal(stat.mode & 0o777, stat.isFile() ? 0o600 : 0o700, name);
  }
});

test('an existing folder is not overwritten', async (t) => {
  const folder = await created(t);
  const again = () => assert.rejects(createEnsemble(folder, manifest, 30), /never overwritten/);
  assert.deepEqual(await changedBy(folder, again), []);
});

test('a failed creation leaves no keys behind', async (t) => {
  const folder = newFolder(t);
  await assert.rejects(createEnsemble(folder, manifest, 5000), /their authority expires/);
  assert.deepEqual(fs.readdirSync(dirname(folder.path)), []);
});

test('a renewal replaces key stores and nothing else', async (t) => {
  const folder = await created(t);
  assert.deepEqual(await changedBy(folder, () => renewCertificates(folder, manifest, 30)), [
    'clients/admin/client.p12',
    'clients/admin/client.pem',
    'zk1/member.pem',
    'zk1/server.pem',
    'zk1/tools.pem',
  ]);
});

test('a new member lists those before it, and all clients get its address', async (t) => {
  const folder = await created(t);
  const properties = folder.user('admin', 'client.properties');
  fs.appendFileSync(properties, 'zookeeper.request.timeout=5\n');
  await addMembers(folder, 'zk2.example,zk3.example', 30);
  const { ensemble } = readConfigurationFile(folder.member(2, 'zoo.cfg')).config.replica;
  assert.deepEqual([...(ensemble?.members.members.keys() ?? [])], [1, 2]);
  assert.deepEqual(fs.readdirSync(folder.member(3, 'data')), ['myid']);
  await removeMember(folder, 2);
  assert.match(
    fs.readFileSync(properties, 'utf8'),
    /server=zk1.example:2281,zk3.example:2281\n.*timeout=5/s,
  );
  assert.match(
    fs.readFileSync(folder.member(3, 'client.properties'), 'utf8'),
    /adminUrl=https:..127.0.0.1:8080,https:..zk1.example:8080\n/,
  );
});

test('the directory of a removed member is not used again', async (t) => {
  const folder = await created(t);
  await addMembers(folder, 'zk2.example', 30);
  await removeMember(folder, 2);
  assert.equal((await addMembers(folder, 'zk2.example', 30))[0]?.id, 3);
});

test('a step that is not confirmed is repeated with the same files', async (t) => {
  const folder = await created(t);
  for (const step of [1, 2, 3]) {
    const begin = async () => assert.equal(await beginRotationStep(folder, 30), step);
    await begin();
    assert.deepEqual(await changedBy(folder, begin), []);
    await confirmRotationStep(folder, step);
  }
  assert.deepEqual(fs.readdirSync(folder.authority()).sort(), ['clients-ca.key', 'members-ca.key']);
  assert.deepEqual(await folder.readManifest(), manifest);
});

test('expired authorities are replaced without a step that needs their certificates', async (t) => {
  const folder = await created(t);
  t.mock.method(Date, 'now', () => Date.parse('2200-01-01'));
  const begin = async () => assert.equal(await beginRotationStep(folder, 30), 2);
  const changed = await changedBy(folder, begin);
  for (const name of ['clients/admin/ca.pem', 'clients/admin/client.pem', 'zk1/member.pem']) {
    assert.ok(changed.includes(name), name);
  }
});

test('an outdated or missing copy of the authorities changes nothing', async (t) => {
  const folder = await created(t);
  await confirmRotationStep(folder, await beginRotationStep(folder, 30));
  const changed = await changedBy(folder, async () => {
    fs.rmSync(folder.authority('members-ca.next.key'));
    await assert.rejects(beginRotationStep(folder, 30), /lacks the newest authority/);
    fs.rmSync(folder.authority(), { recursive: true });
    await assert.rejects(beginRotationStep(folder, 30), /Copy the directory back/);
  });
  assert.deepEqual(changed, []);
});
