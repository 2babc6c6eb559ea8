import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Repository } from '@meerkat/archive';
import { readIdentity } from '@meerkat/archive/member-files';
import { FolderStore, nodeCodec } from '@meerkat/archive/node';
import { asZxid } from '@meerkat/protocol';
import type { JoinedStore } from '@meerkat/server/members';
import { archivedMember } from '../../past/backup/local-member.ts';
import { joinByKey } from './join-by-key.ts';

function setUp(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'meerkat-join-'));
  t.after(() => rmSync(root, { recursive: true }));
  const store = new FolderStore(join(root, 'store'));
  const codec = nodeCodec(null);
  const joinAs = (name: string, others: readonly JoinedStore[] = [], id = 'a'.repeat(32)) => {
    const dataDir = join(root, name);
    const folder = join(dataDir, 'version-2');
    mkdirSync(folder, { recursive: true });
    const history = { id, formerId: null };
    const member = {
      ...archivedMember({ snapshots: folder, logs: folder }, name, assert.fail),
      ask: async () => ({ isLeader: false, zxid: asZxid(1), unbrokenFrom: null, history }),
    };
    const ensemble = { ensembleName: null, members: ['server.1=zk1:2888:3888'] };
    const ports = { joinedStores: async () => others, pause: async () => {} };
    return joinByKey({ dataDir, member, ensemble, store, codec, keyFile: null, ...ports });
  };
  const lines = async () => (await Repository.open(store, codec)).lines();
  return { root, store, joinAs, lines };
}

test('members that find an empty store at once create one store with one line', async (t) => {
  const { joinAs, lines } = setUp(t);
  const joined: JoinedStore[] = [];
  const attempt = async (name: string) => void joined.push(await joinAs(name, joined));
  // A member that comes between the first line and its admission tries again.
  const results = await Promise.allSettled(['1', '2', '3'].map(attempt));
  for (const [i, { status }] of results.entries())
    if (status === 'rejected') await attempt(`${i + 1}`);
  assert.deepEqual([joined.length, new Set(joined.map(({ storeId }) => storeId)).size], [3, 1]);
  assert.equal((await lines()).length, 1);
});

test('a new member or a copy joins only if another member has joined this store', async (t) => {
  const { root, joinAs } = setUp(t);
  const first = await joinAs('first');
  assert.deepEqual(await joinAs('first'), first);
  cpSync(join(root, 'first'), join(root, 'copy'), { recursive: true });
  for (const name of ['new', 'copy']) {
    for (const others of [[], [{ ...first, storeId: 'other' }]])
      await assert.rejects(joinAs(name, others), /this may be a copy/);
    assert.notEqual(readIdentity(join(root, name))?.path.endsWith(name), true);
    assert.ok((await joinAs(name, [first])).path.endsWith(name));
  }
});

test('a member with another history is not admitted, and begins no line', async (t) => {
  const { joinAs, lines } = setUp(t);
  const first = await joinAs('first');
  await (await lines())[0]?.recordHistoryId('a'.repeat(32));
  await assert.rejects(joinAs('empty', [first], 'b'.repeat(32)), /another history/);
  assert.equal((await lines()).length, 1);
});

test('a new member joins an ensemble whose line another ensemble has followed', async (t) => {
  const { joinAs, lines, store } = setUp(t);
  const first = await joinAs('first');
  const line = (await lines())[0] ?? assert.fail();
  await line.recordHistoryId('a'.repeat(32));
  await line.objects.putDocument(line.rangeKey(1), { baseZxid: 0 });
  const repository = await Repository.open(store, nodeCodec(null));
  const later = await repository.beginLine({ ...line.origin, reason: 'fork' });
  await later.recordHistoryId('b'.repeat(32));
  assert.equal((await joinAs('new', [first])).storeId, first.storeId);
  await assert.rejects(joinAs('empty', [first], 'c'.repeat(32)), /another history/);
});

test('a store that this or another member has joined is not created again', async (t) => {
  const { store, joinAs } = setUp(t);
  const first = await joinAs('first');
  rmSync(store.address, { recursive: true });
  await assert.rejects(joinAs('first'), /Mount the folder/);
  await assert.rejects(joinAs('second', [first]), /Mount the folder/);
  assert.ok(!existsSync(store.address));
  await joinAs('second', [{ ...first, store: '/former/store' }]);
});
