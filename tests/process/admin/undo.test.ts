import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { RevisionsPage, UndoReport } from '@meerkat/api';
import { connect, type ZooKeeper } from '@meerkat/client';
import { Check } from 'typebox/value';
import { type AdminServer, startAdminServer } from '../../support/admin/admin-servers.ts';
import { ApiUser, accepted, aclFor, refused } from '../../support/admin/api-user.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { until } from '../../support/until.ts';

/** Runs `meerkat` as on an operator's machine, which knows only the admin server. */
function operator(url: string, auth = '', variables = {}) {
  const env = {
    ...variables,
    TZ: 'UTC',
    MEERKAT_ADMIN_URL: url,
    MEERKAT_AUTH: auth,
    XDG_STATE_HOME: temporaryDirectory('plans'),
  };
  const run = async (line: string, expectedCode: number): Promise<string> => {
    const { code, stdout, stderr } = await runMeerkat(line.split(' '), { env });
    assert.equal(code, expectedCode, stdout + stderr);
    return expectedCode === 0 ? stdout : stderr;
  };
  return { output: (line: string) => run(line, 0), refusal: (line: string) => run(line, 1) };
}

async function createTree(zk: ZooKeeper, root: string, count: number, data = 'x'): Promise<void> {
  await zk.create(root, 'root');
  await Promise.all(Array.from({ length: count }, (_, at) => zk.create(`${root}/${at}`, data)));
}

async function textOf(zk: ZooKeeper, path: string): Promise<string> {
  return Buffer.from((await zk.getData(path)).data ?? []).toString();
}

describe('history and undo through the admin server', () => {
  let admin: AdminServer;
  let zk: ZooKeeper;
  let root: ApiUser;
  let meerkat: ReturnType<typeof operator>;
  const auditFile = join(temporaryDirectory('audit'), 'audit.log');
  const undo = (json: object, user = root) => user.send('POST', '/undo', { json });
  before(async () => {
    admin = await startAdminServer({
      ...superuserKey,
      'audit.enable': 'true',
      'audit.file': auditFile,
    });
    root = new ApiUser(admin.url).as('super:s3');
    meerkat = operator(admin.url, 'digest super:s3');
    const auth = [{ scheme: 'digest', auth: 'ann:secret' }];
    zk = await connect(admin.server.connectString, { auth });
    await zk.create('/secret', 'old', { acl: aclFor('ann:secret') });
    await zk.setData('/secret', 'new');
  });
  after(async () => {
    await zk?.close();
    await admin?.server.stop();
  });

  test('a path undoes a whole recursive delete, and a second run changes nothing', async () => {
    await createTree(zk, '/billing', 30);
    await zk.setAcl('/billing/7', aclFor('ann:secret'));
    await zk.setData('/billing/3', 'changed');
    await zk.deleteTree('/billing');
    const line = /deleted \/billing and 30 below it {2}by digest:ann from 127\.0\.0\.1/;
    assert.match(await meerkat.output('history -r /billing --only delete'), line);
    const preview = await meerkat.output('undo /billing');
    assert.match(preview, line);
    assert.match(preview, /plan: {2}create 31, change 0\n.*Dry run: nothing was changed/s);
    assert.equal(await zk.exists('/billing'), null);

    assert.match(await meerkat.output('undo /billing --apply'), /created 31 znodes at 0x/);
    assert.equal((await zk.getChildren('/billing')).length, 30);
    assert.equal(await textOf(zk, '/billing/3'), 'changed');
    assert.deepEqual((await zk.getAcl('/billing/7')).acl, aclFor('ann:secret'));
    assert.match(await meerkat.output('undo /billing --apply'), /needs no change/);
    assert.match(await meerkat.output('history /billing -n 1'), /by digest:super \(superuser\)/);
    await until('the audit log names the visitor', () =>
      readFileSync(auditFile, 'utf8')
        .split('\n')
        .some((entry) => entry.includes('/billing/29') && entry.includes('super')),
    );
  });

  test('a value goes back, and the printed command takes the undo back', async () => {
    await zk.create('/config', '{"max":40}');
    await zk.setData('/config', '{"max":4000}');
    const output = await meerkat.output('undo /config --apply');
    assert.match(output, /^undo: .* set \/config .* max: 40 -> 4000\n/);
    assert.equal(await textOf(zk, '/config'), '{"max":40}');
    await meerkat.output(`${/To take it back: .*(undo .*)/.exec(output)?.[1]} --apply`);
    assert.equal(await textOf(zk, '/config'), '{"max":4000}');
  });

  /** The options of an operator with an admin server, and of one with the files. */
  const routes = () => [
    `--url ${admin.url}`,
    `--server ${admin.server.connectString} --source ${join(admin.server.directory, 'zoo.cfg')}`,
  ];

  test('the history of one znode counts each recursive delete of it', async () => {
    for (const count of [3, 0, 45]) {
      await createTree(zk, '/archive', count);
      await zk.deleteTree('/archive');
    }
    for (const route of routes()) {
      const history = (more: string) => meerkat.output(`history /archive ${more} ${route}`);
      assert.deepEqual((await history('-n 9')).match(/(created|deleted) .*?(?= {2}by)/g), [
        'deleted /archive and 45 below it',
        'created /archive',
        'deleted /archive',
        'created /archive',
        'deleted /archive and 3 below it',
        'created /archive',
      ]);
      for (const more of ['--json', '--no-fold'])
        assert.doesNotMatch(await history(more), /below|descendants|\.\.0x/);
    }
  });

  test('a preview names the command that shows the values', async () => {
    await zk.create('/shown', '{"max":1}');
    const zxid = `0x${(await zk.setData('/shown', '{"max":2}')).mzxid.toString(16)}`;
    for (const route of routes()) {
      const preview = await meerkat.output(`undo ${zxid} ${route}`);
      const command = /^To see the values.* (history diff .*)/m.exec(preview)?.[1] ?? preview;
      assert.match(await meerkat.output(command), /max.*1.*2/s);
    }
  });

  test('that command asks the members even if a variable names a store', async () => {
    const file = join(temporaryDirectory('client'), 'client.properties');
    writeFileSync(file, `meerkat.adminUrl=${admin.url}\n`);
    const withStore = operator('', 'digest super:s3', {
      MEERKAT_STORE: temporaryDirectory('store'),
      MEERKAT_CLIENT_CONFIGURATION: file,
    });
    await zk.create('/fresh', '{"max":1}');
    await zk.setData('/fresh', '{"max":2}');
    const preview = await withStore.output('undo /fresh');
    const command = /^To see the values.* (history diff .*)/m.exec(preview)?.[1] ?? preview;
    assert.match(await withStore.output(command), /max.*1.*2/s);
  });

  test('a path whose latest change is undone already points to the earlier ones', async () => {
    await zk.create('/back', '{"max":1}');
    await zk.setData('/back', '{"max":2}');
    await zk.delete('/back');
    await meerkat.output('undo /back --apply');
    for (const route of routes()) {
      const preview = await meerkat.output(`undo /back ${route}`);
      const command = /pass its zxid from: .*(history \/back.*)/.exec(preview)?.[1] ?? preview;
      assert.match(await meerkat.output(command), /set \/back/);
    }
  });

  test('a repeated undo of a path does not bring the mistake back', async () => {
    for (const [at, route] of routes().entries()) {
      const path = `/repeated-${at}`;
      await zk.create(path, 'right');
      await zk.setData(path, 'wrong');
      await meerkat.output(`undo ${path} ${route} --apply`);
      const other = operator(admin.url, 'digest super:s3');
      const refusal = await other.refusal(`undo ${path} ${route} --apply`);
      assert.match(refusal, /latest change of \S+, 0x\w+, has already taken back 0x/);
      assert.equal(await textOf(zk, path), 'right');
      const command = /(undo 0x.*)`/.exec(refusal)?.[1] ?? '';
      for (const word of route.split(' ')) assert.ok(command.includes(word), command);
      await other.output(`${command} --apply`);
      assert.equal(await textOf(zk, path), 'wrong');
    }
  });

  test('a repeated undo keeps a repaired ACL, and repaired JSON keys', async () => {
    await zk.create('/acl', 'x');
    await zk.setAcl('/acl', aclFor('ann:secret'));
    await accepted(undo({ path: '/acl', apply: true }));
    await refused(undo({ path: '/acl', apply: true }), 409, 'CANNOTUNDO');
    assert.equal((await zk.getAcl('/acl')).acl[0]?.scheme, 'world');

    await zk.create('/keys', '{"max":40,"level":1}');
    const from = `0x${(await zk.setData('/keys', '{"max":4000,"level":1}')).mzxid.toString(16)}`;
    await zk.setData('/keys', '{"max":4000,"level":2}');
    const { written } = await accepted<UndoReport>(undo({ from, apply: true }));
    await refused(undo({ path: '/keys', apply: true }), 409, 'CANNOTUNDO');
    assert.equal(await textOf(zk, '/keys'), '{"max":40,"level":2}');
    const preview = await accepted<UndoReport>(undo({ path: '/keys', from: written[0] }));
    assert.equal(preview.repeats, from);
  });

  test('a path is refused only if its latest change reverses the previous one', async () => {
    const cases: [string[], number][] = [
      [['on', 'off', 'on'], 409],
      [['on', 'off', 'off', 'on'], 409],
      [['a', 'b', 'c', 'a'], 200],
      [['a', 'b', 'a', 'c'], 200],
      [['a', 'b', 'a', 'a'], 200],
      [['{"a":1}', '{"a":2}', '{"a":1,"b":1}'], 200],
      [['{"a":1}', '{"a":2}', '{"a":3}', '{"a":1}'], 200],
      [['{"a":1}', '{"a":2}', '{ "a":2 }'], 200],
    ];
    for (const [[first, ...values], status] of cases) {
      const path = await zk.create('/flip-', first, { mode: 'persistentSequential' });
      for (const value of values) await zk.setData(path, value);
      assert.equal((await undo({ path })).status, status, [first, ...values].join(' '));
    }
  });

  test('history prints the same as from the files, also across pages', async () => {
    await createTree(zk, '/paged', 1200);
    await zk.setData('/paged/1', 'y');
    await zk.setAcl('/paged/2', aclFor('ann:secret'));
    await zk.deleteTree('/paged');
    const source = `--source ${join(admin.server.directory, 'zoo.cfg')}`;
    for (const line of ['history -r /paged', 'history -r /paged --json --since -1h']) {
      assert.equal(await meerkat.output(line), await meerkat.output(`${line} ${source}`));
    }
    const page = await root.get<RevisionsPage>('/revisions?path=/paged&recursive&fold&limit=2');
    assert.ok(Check(RevisionsPage, page));
    assert.deepEqual(
      page.revisions.map(({ type }) => type),
      ['delete', 'setAcl'],
    );
    assert.equal(page.revisions[1]?.acl?.[0]?.id, 'ann:x');
    const local = await meerkat.output(
      `undo /paged ${source} --server ${admin.server.connectString}`,
    );
    assert.match(local, /plan: {2}create 1201,/);
  });

  test('nothing is written after a conflict, or if the plan is not the one shown', async () => {
    await createTree(zk, '/jobs', 2);
    await zk.deleteTree('/jobs');
    await meerkat.output('undo /jobs');
    await zk.create('/jobs', 'other');
    const conflict = await meerkat.refusal('undo /jobs --apply');
    assert.match(
      conflict,
      /^Ensemble: .*\n\/jobs exists again\nNothing is written\. `.*history \/jobs`/,
    );
    const report = await accepted<UndoReport>(undo({ path: '/jobs' }));
    assert.ok(Check(UndoReport, report));
    assert.equal(report.conflicts[0]?.path, '/jobs');
    await refused(undo({ path: '/jobs', apply: true }), 409, 'CANNOTUNDO');
    assert.deepEqual(await zk.getChildren('/jobs'), []);

    await zk.setData('/jobs', 'first');
    await meerkat.output('undo /jobs');
    const { digest } = await accepted<UndoReport>(undo({ path: '/jobs' }));
    await zk.setData('/jobs', 'second');
    assert.match(await meerkat.refusal('undo /jobs --apply'), /The plan differs from that of/);
    await refused(undo({ path: '/jobs', apply: true, digest }), 412, 'BADVERSION');
    assert.equal(await textOf(zk, '/jobs'), 'second');
  });

  test('a deletion that is larger than a request returns in parts', async () => {
    await createTree(zk, '/large', 12, 'x'.repeat(300_000));
    await zk.deleteTree('/large');
    assert.match(await meerkat.output('undo /large --apply'), /not atomic: 5 parts/);
    assert.equal((await textOf(zk, '/large/11')).length, 300_000);
  });

  test('anonymous and ordinary users are refused', async () => {
    const anonymous = new ApiUser(admin.url);
    for (const [user, status, code] of [
      [anonymous, 401, 'NOTSIGNEDIN'],
      [anonymous.as('ann:secret'), 403, 'NOAUTH'],
      [anonymous.as('super:wrong'), 403, 'NOAUTH'],
    ] as const) {
      await refused(user.send('GET', '/revisions?path=/secret'), status, code);
      await refused(undo({ path: '/secret' }, user), status, code);
      await refused(undo({ path: '/secret', apply: true }, user), status, code);
    }
    assert.match(await operator(admin.url).refusal('undo /secret'), /superuser.*MEERKAT_AUTH/s);
    assert.equal(await textOf(zk, '/secret'), 'new');
  });

  test('a path does not stand for an old change after deletions below it', async () => {
    await zk.create('/shop/cart', 'kept', { parents: 'persistent' });
    await zk.setData('/shop', 'current');
    await zk.delete('/shop/cart');
    const refusal = await meerkat.refusal('undo /shop --apply');
    assert.match(refusal, /history -r \/shop --only delete/);
    assert.equal(await textOf(zk, '/shop'), 'current');
    await meerkat.output(`${/undo 0x\w+ --path \/shop/.exec(refusal)?.[0]} --apply`);
    assert.notEqual(await textOf(zk, '/shop'), 'current');
  });

  test('a request that selects nothing says why', async () => {
    for (const json of [
      {},
      { to: '0x2' },
      { from: '0x3', to: '0x2' },
      { path: '/a/' },
      { path: '/a', dryRun: true },
    ]) {
      await refused(undo(json), 400, 'BADARGUMENTS');
    }
    await refused(undo({ from: '0x7fffffff' }), 404, 'NOTFOUND');
    await refused(undo({ from: '0x1' }), 409, 'CANNOTUNDO');
    assert.match(await meerkat.refusal('undo /typo'), /\/typo was never deleted or changed/);
  });
});

test('a server for development needs no sign-in, as far back as nothing was secret', async (t) => {
  const { server, url } = await startAdminServer({ 'admin.writes': 'open' });
  t.after(() => server.stop());
  const zk = await connect(server.connectString, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  t.after(() => zk.close());
  const meerkat = operator(url);
  await createTree(zk, '/app', 3);
  await zk.deleteTree('/app');
  assert.match(await meerkat.output('undo /app --apply'), /created 4 znodes/);
  // The move raises the counter of /app/0 with a temporary child.
  await zk.delete(await zk.create('/app/0/lock'));
  await meerkat.output(`shell -server ${server.connectString} mv /app/0 /moved`);
  assert.match(await meerkat.output('undo /app/0 --apply'), /created 1 znode, deleted 1 znode/);

  await zk.create('/secret', 'password', { acl: aclFor('ann:a') });
  assert.match(await meerkat.refusal('history /app'), /Only a superuser/);
  await zk.delete('/secret');
  await zk.setData('/app', 'later');
  assert.doesNotMatch(await meerkat.output('history -r / --full'), /secret|password/);
  assert.match(await meerkat.refusal('undo /secret --apply'), /only to a superuser/);
  assert.equal(await zk.exists('/secret'), null);
});

test('a deletion that is older than the files is answered with the store', async (t) => {
  const { server, url } = await startAdminServer({ ...superuserKey, snapCount: 10 });
  t.after(() => server.stop());
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  const store = temporaryDirectory('store');
  const meerkat = operator(url, 'digest super:s3');
  await meerkat.output(`backup init ${join(server.directory, 'zoo.cfg')} --store ${store}`);
  await zk.create('/old');
  await zk.delete('/old');
  const folder = join(server.dataDirectory, 'version-2');
  await until('a second log', async () => {
    await zk.setData('/', '');
    return readdirSync(folder).filter((name) => name.startsWith('log.')).length > 1;
  });
  rmSync(join(folder, 'log.1'));
  for (const subject of ['/old', '0x3']) {
    const refusal = await meerkat.refusal(`undo ${subject}`);
    assert.ok(refusal.includes(`run the command with --source ${store}.`), refusal);
  }
});

test('a repeated undo is refused if only a snapshot has the right value', async (t) => {
  const { server, url } = await startAdminServer({ ...superuserKey, snapCount: 10 });
  t.after(() => server.stop());
  const zk = await connect(server.connectString, { auth: [{ scheme: 'digest', auth: 'ann:a' }] });
  t.after(() => zk.close());
  await zk.create('/old', 'right');
  const folder = join(server.dataDirectory, 'version-2');
  await until('three snapshots', async () => {
    await zk.setData('/', '');
    return readdirSync(folder).filter((name) => name.startsWith('snapshot.')).length > 3;
  });
  rmSync(join(folder, 'log.1'));
  const root = new ApiUser(url).as('super:s3');
  const undo = () => root.send('POST', '/undo', { json: { path: '/old', apply: true } });
  for (const err of [() => zk.setData('/old', 'wrong'), () => zk.setAcl('/old', aclFor('ann:a'))]) {
    await err();
    await accepted(undo());
    assert.match((await refused(undo(), 409, 'CANNOTUNDO')).message, /has already taken back/);
  }
});
