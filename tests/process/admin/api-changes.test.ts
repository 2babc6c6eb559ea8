import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Change, type ChangeDetail, ChangesPage, type Znode } from '@meerkat/api';
import { connect, readAcl, type ZooKeeper } from '@meerkat/client';
import { Check } from 'typebox/value';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, refused } from '../../support/admin/api-user.ts';
import { EventReader } from '../../support/admin/event-reader.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import { peerTest, pythonPath } from '../../support/peers.ts';
import { withLoopbackRange } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

describe('events and changes', () => {
  let admin: AdminServer;
  let api: ApiUser;
  let zk: ZooKeeper;
  before(async () => {
    admin = await startAdminServer({ 'admin.writes': 'open', snapCount: 500 });
    api = new ApiUser(admin.url);
    zk = await connect(admin.server.connectString);
  });
  after(async () => {
    await zk?.close();
    await admin?.server.stop();
  });

  async function changes(query: string): Promise<Change[]> {
    const all: Change[] = [];
    for (let cursor = ''; ;) {
      const page = await api.get<ChangesPage>(`/changes?${query}${cursor}`);
      assert.ok(Check(ChangesPage, page));
      all.push(...page.changes);
      if (page.next === null) return all.reverse();
      cursor = `&after=${page.next}`;
    }
  }

  test('changes are filtered by type and by user, across pages', async () => {
    const auth = [{ scheme: 'digest', auth: 'deploy:secret' }];
    await using deploy = await connect(admin.server.connectString, { auth });
    await deploy.create('/filtered/a/b', '', { parents: 'persistent' });
    await deploy.deleteTree('/filtered/a');
    for (let count = 0; count < 5; count++) await zk.setData('/filtered', '');
    await zk.delete('/filtered');
    const listed = async (query: string) =>
      (await changes(`path=/filtered&limit=1&${query}`)).map(({ type, path }) => `${type} ${path}`);
    assert.deepEqual(await listed('only=delete&fold'), ['delete /filtered/a', 'delete /filtered']);
    assert.deepEqual(await listed('only=delete,set&user=depl'), [
      'delete /filtered/a/b',
      'delete /filtered/a',
    ]);
    assert.deepEqual(await listed('user=eve'), []);
    await refused(api.send('GET', '/changes?only=remove'), 400, 'BADARGUMENTS');
  });

  test('a stream has one event for each transaction that changes its subtree', async () => {
    const stream = await EventReader.open(api, 'path=/s');
    assert.equal(stream.response.headers['x-accel-buffering'], 'no');
    const owner = await connect(admin.server.connectString);
    await zk.multi(['/s', '/sibling', '/s/a'].map((path) => ({ op: 'create', path })));
    await assert.rejects(zk.multi(['/s/b', '/s'].map((path) => ({ op: 'create', path }))));
    await zk.setAcl('/s/a', readAcl);
    await owner.create('/s/e', '', { mode: 'ephemeral' });
    await owner.close();
    assert.deepEqual(await stream.take(4), [
      'create /s 0, create /s/a 0',
      'setAcl /s/a 1',
      'create /s/e 0',
      'delete /s/e',
    ]);
    stream.close();
    assert.deepEqual(
      (await changes('path=/s/e')).map(({ cause }) => cause),
      ['request', 'sessionEnd'],
    );
  });

  test(
    'a stream that resumes during writes and new log files misses and repeats nothing',
    withLoopbackRange,
    async () => {
      await zk.create('/busy');
      let { zxid } = await api.get<Znode>('/znodes/busy');
      const write = async (): Promise<void> => {
        for (let i = 0; i < 100; i++)
          await zk.setData('/busy', 'x'.repeat(i === 50 ? 200_000 : 500));
      };
      const writers = Array.from({ length: 20 }, write);
      const events: string[] = [];
      for (let part = 0; part < 5; part++) {
        const user = api.with({ localAddress: '127.0.0.2' });
        const stream = await EventReader.open(user, `path=/busy&after=${zxid}`);
        events.push(...(await stream.take(400)));
        zxid = stream.lastId;
        stream.close();
      }
      await Promise.all(writers);
      assert.deepEqual(
        events,
        events.map((_, index) => `set /busy ${index + 1}`),
      );
      const versions = (await changes('path=/busy&limit=700')).map(({ version }) => version);
      assert.deepEqual(
        versions,
        Array.from({ length: 2001 }, (_, index) => index),
      );
    },
  );

  test('with fold, a recursive delete is one change, and no page repeats a part of it', async () => {
    const other = await connect(admin.server.connectString);
    const paths = [
      '/fold',
      '/fold/log',
      '/fold/tree',
      ...Array.from({ length: 9 }, (_, at) => `/fold/tree/${at}`),
    ];
    for (const path of paths) await zk.create(path);
    for (const path of paths.slice(2).reverse()) {
      await zk.delete(path);
      await other.setData('/fold/log', path);
    }
    await other.close();
    const all = await changes('path=/fold&fold&limit=2');
    assert.deepEqual(all, await changes('path=/fold&fold'));
    const deletions = all.filter(({ type }) => type === 'delete');
    assert.deepEqual(
      deletions.map(({ folded }) => [folded?.path, folded?.descendants, folded?.withRoot]),
      [['/fold/tree', 9, true]],
    );
    assert.equal(all.length, paths.length + 10 + 1);
  });

  test('pipelined requests for streams end with their connection', withLoopbackRange, async () => {
    const localAddress = '127.0.0.8';
    const socket = connectTcp({ host: '127.0.0.1', port: +new URL(admin.url).port, localAddress });
    socket.write('GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(8));
    await once(socket, 'readable');
    socket.destroy();
    const streams: EventReader[] = [];
    await until('eight new streams', async () => {
      const stream = await EventReader.open(api.with({ localAddress }), '');
      if (stream.response.statusCode === 200) streams.push(stream);
      else stream.close();
      return streams.length === 8;
    });
    for (const stream of streams) stream.close();
  });

  test('changes are filtered, and paged also within a multi', async () => {
    const other = await connect(admin.server.connectString);
    const session = `0x${other.sessionId.toString(16)}`;
    await zk.multi(['/f', '/f/a', '/f/b'].map((path) => ({ op: 'create', path })));
    await other.setData('/f/a', 'four');
    await other.close();
    await zk.delete('/f/b');
    const all = await changes('path=/f&limit=1');
    assert.deepEqual(
      all.map(({ path, size }) => `${path} ${size}`),
      ['/f 0', '/f/a 0', '/f/b 0', '/f/a 4', '/f/b null'],
    );
    const set = all[3] as Change;
    assert.deepEqual(await changes('path=/f&exact'), [all[0]]);
    assert.deepEqual(await changes(`session=${session}`), [set]);
    assert.deepEqual(await changes(`from=${set.zxid}&to=${set.zxid}`), [set]);
    assert.deepEqual(
      await changes(`path=/f&from=${set.time}&to=${new Date(set.time).toISOString()}`),
      all.filter(({ time }) => time === set.time),
    );
    const spaced = encodeURIComponent(new Date(set.time).toISOString().replace('T', ' '));
    for (const from of ['2020-11-30', '-1h', spaced]) {
      assert.deepEqual((await changes(`from=${from}&to=${set.zxid}`)).at(-1), set, from);
    }
    for (const url of [
      'changes?from=yesterday',
      'changes?from=2020-11-31',
      'past/point?at=2099-02-30T00:00Z',
    ]) {
      await refused(api.send('GET', `/${url}`), 400, 'BADARGUMENTS');
    }
  });

  test('a change has the address of its client', withLoopbackRange, async () => {
    await zk.create('/by');
    await api.with({ localAddress: '127.0.0.7' }).set('/by', 'x');
    const all = await changes('path=/by');
    assert.deepEqual(
      all.map(({ address }) => address),
      ['127.0.0.1', '127.0.0.7'],
    );
    assert.deepEqual(await changes('address=127.0.0.7'), [all[1]]);
  });

  test('a change has the data before and after it', async () => {
    await zk.create('/d', 'a');
    await zk.multi(['b', 'c'].map((data) => ({ op: 'setData', path: '/d', data })));
    await zk.setAcl('/d', readAcl);
    await zk.delete('/d');
    await zk.setData('/', 'root');
    const pairs: string[] = [];
    for (const { zxid, index } of [...(await changes('path=/d')), ...(await changes('exact'))]) {
      const detail = await api.get<ChangeDetail>(`/changes/${zxid}/${index}`);
      pairs.push([detail.before, detail.after].map(({ data, state }) => data ?? state).join(' '));
    }
    // The empty data of the root comes from the snapshot.
    assert.deepEqual(pairs, ['absent a', 'a b', 'b c', 'c c', 'c absent', ' root']);
  });

  async function outputOf(command: string, option: string, source: string): Promise<string> {
    const program = source.replace('http://127.0.0.1:8080', admin.url);
    const options = { cwd: temporaryDirectory('http-client'), env: { no_proxy: '*' } };
    return (await runProgramOk(command, [option, program], options)).stdout;
  }

  peerTest('the sh client of the documentation prints its output', ['curl'], async () => {
    const page = readFileSync(join(repositoryRoot, 'docs/reference/http-api.md'), 'utf8');
    const [, source = '', output] = /```sh run\n(.*?)```\n.*?```text\n(.*?)```/s.exec(page) ?? [];
    assert.equal((await outputOf('sh', '-ec', source)).replace(/0x\w+/, '0x1f'), output);
  });

  peerTest('the python client of the documentation prints its output', ['python'], async () => {
    const source = readFileSync(join(repositoryRoot, 'examples/http-api/client.py'), 'utf8');
    assert.equal(await outputOf(pythonPath, '-c', source), 'set /counter 1\nset /counter 2\n');
  });
});

test(
  'of 1,000 idle streams 64 are accepted, 8 for an address, and clients are served',
  withLoopbackRange,
  async (t) => {
    const { server, url } = await startAdminServer();
    const zk = await connect(server.connectString);
    t.after(() => zk.close().then(() => server.stop()));
    const open = (host: number): Promise<EventReader> =>
      EventReader.open(new ApiUser(url, { localAddress: `127.0.2.${host}` }), 'path=/idle');
    const streams: EventReader[] = [];
    for (let host = 1; host <= 50; host++) {
      for (const stream of await Promise.all(Array.from({ length: 20 }, () => open(host)))) {
        if (stream.response.statusCode === 200) streams.push(stream);
        else assert.equal(stream.response.destroy().statusCode, 429);
      }
      assert.equal(streams.length, Math.min(8 * host, 64));
      assert.equal(await zk.exists('/idle'), null);
    }
    await zk.create('/idle');
    for (const stream of streams) {
      assert.deepEqual(await stream.take(1), ['create /idle 0']);
      stream.close();
    }
    await until(
      'room for a stream',
      async () => (await open(1)).response.destroy().statusCode === 200,
    );
  },
);
