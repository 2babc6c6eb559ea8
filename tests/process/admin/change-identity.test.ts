import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { ChangesPage, Deleted, ImportReport, UndoReport } from '@meerkat/api';
import { connect, type ZooKeeper } from '@meerkat/client';
import { formatChangeId } from '@meerkat/protocol';
import {
  checkSeries,
  clientLiveTree,
  type LiveTree,
  planDeletion,
  Written,
} from '@meerkat/subtree';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, refused } from '../../support/admin/api-user.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';

describe('an undo takes back exactly one change', () => {
  let admin: AdminServer;
  let zk: ZooKeeper;
  let other: ZooKeeper;
  let api: ApiUser;
  const env = { XDG_STATE_HOME: temporaryDirectory('plans') };
  before(async () => {
    admin = await startAdminServer({ 'admin.writes': 'open', forceSync: 'no' });
    api = new ApiUser(admin.url);
    zk = await connect(admin.server.connectString);
    other = await connect(admin.server.connectString);
  });
  after(async () => {
    await Promise.all([zk?.close(), other?.close()]);
    await admin?.server.stop();
  });

  /** The options of an operator with an admin server, and of one with the files. */
  const routes = () => [
    ['--url', admin.url],
    ['--server', admin.server.connectString, '--source', join(admin.server.directory, 'zoo.cfg')],
  ];

  async function meerkat(words: string[], expectedCode = 0, input = ''): Promise<string> {
    const { code, stdout, stderr } = await runMeerkat(words, { env, input });
    assert.equal(code, expectedCode, stdout + stderr);
    return stdout + stderr;
  }

  const shell = (...lines: string[]) =>
    meerkat(['shell', '-server', admin.server.connectString, '--bare'], 0, lines.join('\n'));
  const undo = (json: object) => api.send('POST', '/undo', { json });
  const namesOf = async (path: string) => (await zk.getChildren(path)).sort();

  async function create(root: string, ...names: string[]): Promise<void> {
    for (const name of names) await zk.create(`${root}/${name}`, name, { parents: 'persistent' });
  }

  /** Deletes a subtree one znode at a time, as a tool does. `send` stands for the connection. */
  async function deleteInParts(
    root: string,
    written: Written,
    send: (
      part: number,
      write: () => ReturnType<LiveTree['write']>,
    ) => ReturnType<LiveTree['write']>,
  ) {
    const tree = clientLiveTree(zk, zk.requestBytesMax);
    const options = { isUnconditional: true, partWritesMax: 1 };
    const write: LiveTree['write'] = (writes) =>
      writes[0]?.tag ? send(written.zxids.length, () => tree.write(writes)) : tree.write(writes);
    const plan = (each: LiveTree) => planDeletion(each, root, options);
    await (await checkSeries({ ...tree, write }, { plan }, false)).apply(written);
  }

  test('each command of the shell offers the undo of its own writes, and is one row', async () => {
    await create('/shop', 'revoked', 'a', 'b');
    const file = join(temporaryDirectory('export'), 'shop.jsonl');
    const output = await shell(
      'delete /shop/revoked',
      `export /shop ${file}`,
      'cp -r -m "saved \u001b[2J" /shop /shop-copy',
      'mv /shop-copy /shop-moved',
      `import -m 'git 3f2a' /shop-imported ${file}`,
      'deleteall /shop -b 1',
    );
    const changes = [...output.matchAll(/To undo this: .* undo (\S+)/g)].map(([, id]) => id ?? '');
    assert.equal(changes.length, 4, output);
    for (const route of routes()) {
      const rows = (await meerkat(['history', '-r', '/', '-n', '5', ...route])).split('\n');
      assert.deepEqual(
        rows.flatMap((row) => /^\S+ {2}(0x.*?) {2}by /.exec(row)?.[1] ?? []).slice(0, 4),
        [
          `${changes[3]}  deleted /shop and 2 below it`,
          `${changes[2]}  created /shop-imported and 2 below it  (import: "git 3f2a")`,
          `${changes[1]}  created /shop-moved and 2 below it, deleted /shop-copy and 2 below it  (move)`,
          `${changes[0]}  created /shop-copy and 2 below it  (copy: "saved \\u001b[2J")`,
        ],
      );
    }
    const byPath = await accepted<UndoReport>(undo({ path: '/shop' }));
    assert.equal(byPath.plan.counts.create, 3);
    for (const change of changes.toReversed()) await accepted(undo({ change, apply: true }));
    assert.deepEqual(await namesOf('/shop'), ['a', 'b']);
    assert.deepEqual(
      (await namesOf('/')).filter((name) => name.startsWith('shop')),
      ['shop'],
    );
  });

  test('the answers of the HTTP API have the change, and the history has its message', async () => {
    await create('/http', 'a');
    const copy = await accepted<ImportReport>(
      api.send('POST', '/copy?from=/http&to=/http2&message=why', { json: {} }),
    );
    const deleted = await accepted<Deleted>(
      api.send('DELETE', '/znodes/http?recursive', { headers: { 'if-match': '*' } }),
    );
    const back = await accepted<UndoReport>(
      undo({ change: deleted.change, message: 'oops', apply: true }),
    );
    const { changes } = await api.get<ChangesPage>('/changes?fold&limit=3');
    assert.deepEqual(
      changes.map(({ tag, folded }) => [tag?.kind, tag?.message, folded?.change]),
      [
        ['undo', 'oops', back.change],
        ['delete', '', deleted.change],
        ['copy', 'why', copy.change],
      ],
    );
    await refused(undo({ change: copy.change, message: 'x'.repeat(201) }), 400, 'BADARGUMENTS');
    await refused(undo({ change: copy.change, from: '0x1' }), 400, 'BADARGUMENTS');
  });

  test('a change stays whole beside a busy application, also across pages', async () => {
    await create('/busy', 'a', 'b', 'c');
    await deleteInParts('/busy', new Written('delete'), async (part, write) => {
      const [name] = await namesOf('/busy');
      if (part === 1)
        await Promise.all(Array.from({ length: 2500 }, () => other.setData(`/busy/${name}`, 'x')));
      return write();
    });
    for (const route of routes()) {
      const rows = await meerkat(['history', '-r', '/busy', ...route]);
      assert.deepEqual(rows.match(/deleted .*?(?= {2}by)/g), ['deleted /busy and 3 below it']);
      assert.equal(rows.match(/ set /g)?.length, 2500);
      assert.match(await meerkat(['undo', '/busy', ...route]), /create 4, change 0/);
    }
    const first = await api.get<ChangesPage>('/changes?path=/busy&fold&limit=5');
    assert.equal(first.changes[0]?.folded?.descendants, 3);
    const next = await api.get<ChangesPage>(
      `/changes?path=/busy&fold&only=delete&after=${first.next}`,
    );
    assert.deepEqual(next.changes, []);
  });

  test('the id of a change includes a part whose answer was lost', async () => {
    for (const lostPart of [0, 1]) {
      const root = `/lost-${lostPart}`;
      await create(root, 'revoked', 'a', 'b');
      await zk.delete(`${root}/revoked`);
      const written = new Written('delete');
      const deletion = deleteInParts(root, written, async (part, write) => {
        const outcome = await write();
        await other.create('/lost-other-', '', { mode: 'persistentSequential' });
        if (part === lostPart) throw new Error('The connection is lost');
        return outcome;
      });
      await assert.rejects(deletion, /lost/);
      const id = await written.changeId(zk);
      assert.ok(id?.isWhole);
      const { plan } = await accepted<UndoReport>(
        undo({ change: formatChangeId(id), apply: true }),
      );
      assert.deepEqual([plan.counts.delete, await namesOf(root)], [0, ['a', 'b']]);
    }
  });

  test('a deletion by another program is found behind any number of writes', async () => {
    await create('/foreign', 'a', 'b');
    await zk.delete('/foreign/a');
    await other.multi(
      Array.from({ length: 1500 }, () => ({ op: 'setData', path: '/foreign/b', data: 'x' })),
    );
    await zk.deleteTree('/foreign');
    const { plan } = await accepted<UndoReport>(undo({ path: '/foreign' }));
    assert.equal(plan.counts.create, 3);
  });

  test('a deletion with two readings is refused with both, unless only ephemerals differ', async () => {
    await create('/f', 'obsolete', 'kept');
    await create('/locked', 'kept');
    await zk.create('/locked/old-lock', '', { mode: 'ephemeral' });
    await zk.delete('/locked/old-lock');
    await zk.delete(await zk.create('/locked/lock', '', { mode: 'ephemeral' }));
    await zk.delete('/f/obsolete');
    await delay(2100);
    await zk.deleteTree('/f');
    await zk.deleteTree('/locked');
    assert.equal((await accepted<UndoReport>(undo({ path: '/locked' }))).plan.counts.create, 2);

    const { readings } = await refused(undo({ path: '/f', apply: true }), 409, 'AMBIGUOUS');
    assert.deepEqual(
      readings?.map(({ count }) => count),
      [2, 3],
    );
    for (const route of routes()) {
      const refusal = await meerkat(['undo', '/f', '--apply', ...route], 1);
      const commands = [...refusal.matchAll(/^ {2}.* (undo .*)/gm)].map(([, line]) => line ?? '');
      const plans = await Promise.all(commands.map((line) => meerkat(line.split(' '))));
      assert.deepEqual(
        plans.map((plan) => /create \d+/.exec(plan)?.[0]),
        ['create 2', 'create 3'],
      );
    }
    assert.equal(await zk.exists('/f'), null);
  });

  test('another write of the same session, anywhere, gives a deletion two readings', async () => {
    await create('/g', 'revoked', 'kept');
    await zk.delete('/g/revoked');
    await zk.create('/g-elsewhere');
    await zk.deleteTree('/g');
    const { readings } = await refused(undo({ path: '/g' }), 409, 'AMBIGUOUS');
    assert.deepEqual(
      readings?.map(({ count }) => count),
      [2, 3],
    );
  });

  test('released locks cause no advice, no warning and no refusal', async () => {
    await create('/app', 'setting');
    await zk.setData('/app', 'wrong');
    let zxid = '';
    for (const round of ['one', 'two']) {
      const paths = Array.from({ length: 7 }, (_, shard) => `/app/lock-${shard}`);
      for (const path of paths) await zk.create(path, '', { mode: 'ephemeral' });
      for (const path of paths) await zk.delete(path);
      zxid = `0x${(zk.lastZxid - 2n).toString(16)}`;
      await zk.setData('/app/setting', round);
    }
    const source = routes()[1] as string[];
    assert.doesNotMatch(await meerkat(['history', '-r', '/app', ...source]), /undo/);
    assert.doesNotMatch(
      await meerkat(['undo', 'subtree', '/app', '--at', zxid, ...source]),
      /WARN/,
    );
    assert.equal((await accepted<UndoReport>(undo({ path: '/app' }))).plan.counts.set, 1);
  });
});
