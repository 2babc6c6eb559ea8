import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect, creatorAllAcl, NoAuthError, parsePerms, type ZooKeeper } from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { request } from '../../support/admin/http.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { patienceMs, until } from '../../support/until.ts';

/* `orders` and `reports` are not confined. `billing` has /billing, and `shop` has /apps/shop. */

const cwd = temporaryDirectory('apart');
const ports: number[] = [];
const clients: ZooKeeper[] = [];
let server: RunningProgram;
let [admin, orders, reports, billing, shop] = [] as unknown as Five<ZooKeeper>;

type Five<T> = [T, T, T, T, T];

const argumentsOf = (line: string): string[] => [...line.split(' '), '--folder', 'cluster'];

async function meerkat(line: string): Promise<string> {
  return (await runMeerkatOk(argumentsOf(line), { cwd })).stdout;
}

function tlsOf(name: string): Record<'ca' | 'cert' | 'key', string> {
  const read = (file: string) => readFileSync(join(cwd, 'cluster/clients', name, file), 'utf8');
  return { ca: read('ca.pem'), cert: read('client.pem'), key: read('client.pem') };
}

async function as(name: string): Promise<ZooKeeper> {
  const options = { tls: tlsOf(name), connectTimeoutMs: patienceMs };
  const zk = await connect(`127.0.0.1:${ports[0]}`, options);
  clients.push(zk);
  return zk;
}

async function start(): Promise<void> {
  server = new RunningProgram(['server', 'zoo.cfg'], join(cwd, 'cluster/zk1'));
  await server.printed(/serves clients/);
}

async function stop(): Promise<void> {
  await Promise.all(clients.splice(0).map((zk) => zk.close()));
  await server.close();
}

function entry(id: string, permissions: string) {
  const [scheme = '', name = ''] = id.split(':');
  return { scheme, id: name, perms: parsePerms(permissions) };
}

async function assertShutOut(zk: ZooKeeper, path: string): Promise<void> {
  for (const attempt of [
    () => zk.exists(path),
    () => zk.getData(path),
    () => zk.getChildren(path),
    () => zk.getAcl(path),
    () => zk.setData(path, 'x'),
    () => zk.setAcl(path, creatorAllAcl),
    () => zk.create(`${path}/new`),
    () => zk.delete(path),
    () => zk.multi([{ op: 'setData', path, data: 'x' }]),
  ])
    await assert.rejects(attempt, NoAuthError, attempt.toString());
}

before(async () => {
  while (ports.length < 4) ports.push(await freePort());
  const users = ['orders', 'reports', 'billing=/billing', 'shop=/apps/shop'];
  await meerkat(`init --members 127.0.0.1:${ports.join(':')} --user ${users.join(' --user ')}`);
  writeFileSync(join(cwd, 'cluster/zk1/zoo.cfg'), 'preAllocSize=64\n', { flag: 'a' });
  await start();
  const names = ['admin', 'orders', 'reports', 'billing', 'shop'];
  [admin, orders, reports, billing, shop] = (await Promise.all(names.map(as))) as Five<ZooKeeper>;
  await billing.create('/billing/key', 'secret');
  await shop.create('/apps/shop/key', 'secret');
});
after(stop);

test('the quota of a confined subtree shows no name to another user', async () => {
  await runMeerkatOk(['shell', '--folder', 'cluster', 'setquota', '-N', '9', '/billing/key'], {
    cwd,
  });
  assert.deepEqual(await admin.getChildren('/zookeeper/quota/billing'), ['key']);
  await assertShutOut(reports, '/zookeeper/quota/billing');
});

test('no copy, move or import shows a value of a confined user to another user', async () => {
  const shell = (line: string) =>
    runMeerkat(['shell', '--folder', 'cluster', ...line.split(' ')], { cwd });
  await shell('export /billing billing.jsonl');
  const lines = [
    'cp -r /billing /saved',
    'cp -r /apps /saved',
    'import /saved billing.jsonl',
    'mv /billing/key /apps/shop/taken',
  ];
  for (const line of lines)
    assert.match((await shell(line)).stderr, /Nothing was .*\n.* could be read by/, line);
  assert.deepEqual(
    [await admin.exists('/saved'), await admin.exists('/apps/shop/taken')],
    [null, null],
  );
  await billing.create('/billing/own', 'secret', { acl: creatorAllAcl });
  for (const line of ['cp /billing/key /billing/copy', 'cp /billing/own /own-copy'])
    assert.match((await shell(line)).stderr, /Copied 1 znode/);
  for (const path of ['/billing/own', '/billing/copy', '/own-copy']) await admin.delete(path);
});

test('only its user or a superuser deletes a private znode, whatever the ACL of its parent', async () => {
  await orders.create('/open');
  await orders.create('/taken');
  const acls = {
    own: creatorAllAcl,
    kafka: [...creatorAllAcl, entry('world:anyone', 'r')],
    shown: [...creatorAllAcl, entry('x509:CN=reports', 'r')],
    constant: [entry('auth:', 'r')],
  };
  const paths: string[] = [];
  for (const parent of ['', '/open', '/taken']) {
    for (const [name, acl] of Object.entries(acls))
      paths.push(await orders.create(`${parent}/${name}`, 'value', { acl }));
  }
  await reports.setAcl('/taken', creatorAllAcl);
  for (const path of paths) {
    await assert.rejects(reports.delete(path), NoAuthError, path);
    await assert.rejects(reports.multi([{ op: 'delete', path }]), NoAuthError, path);
  }
  for (const path of paths) await (path.startsWith('/taken') ? admin : orders).delete(path);
});

test('users delete the znodes that are open or read-only for all, and share a lock', async () => {
  await orders.create('/shared');
  await orders.create('/notice', null, { acl: [entry('world:anyone', 'r')] });
  await reports.delete('/shared');
  await orders.delete('/notice');
  const [first, second] = [new Mutex(orders, '/locks/a'), new Mutex(reports, '/locks/a')];
  const held = await first.acquire();
  const waiting = second.acquire();
  await held.release();
  await (await waiting).release();
  assert.deepEqual(await admin.getChildren('/locks/a').catch(() => []), []);
});

test('the subtree of a confined user is closed to the others, also where its ACLs are open', async () => {
  for (const path of ['/billing/key', '/billing/missing', '/apps/shop/key'])
    await assertShutOut(reports, path);
  await assertShutOut(shop, '/billing/key');
  await reports.create('/billing-report');
  await reports.create('/apps/report');
  assert.equal((await admin.getData('/billing/key')).text, 'secret');
});

test('a recursive watch above the subtree gets none of its events', async () => {
  const paths: string[] = [];
  await reports.addWatch('/', ({ path }) => void paths.push(path));
  await billing.create('/billing/unseen');
  await orders.create('/seen');
  await until('the event', () => paths.includes('/seen'));
  assert.deepEqual(paths, ['/seen']);
});

test('the HTTP API shows a subtree only to its user', async () => {
  const get = (name: string) =>
    request(`https://127.0.0.1:${ports[3]}/api/v1/znodes/billing/key`, tlsOf(name));
  assert.equal((await get('billing')).status, 200);
  assert.equal((await get('reports')).status, 403);
});

test('no other user creates the root of a subtree after its deletion', async () => {
  await shop.delete('/apps/shop/key');
  await admin.delete('/apps/shop');
  await assert.rejects(reports.create('/apps/shop'), NoAuthError);
  await shop.create('/apps/shop');
  await assertShutOut(reports, '/apps/shop');
});

test('a rule shares a subtree only if it names that subtree', async () => {
  await meerkat('rules confine x509:CN=reports / --read /');
  await assertShutOut(reports, '/billing/key');
  await meerkat('rules confine x509:CN=reports / --read /billing');
  assert.equal((await reports.getData('/billing/key')).text, 'secret');
  await assert.rejects(reports.setData('/billing/key', 'x'), NoAuthError);
  await meerkat('rules remove x509:CN=reports confine');
});

test('a new user gets a subtree that is in use only after it was handed over', async () => {
  await orders.create('/orders', 'settings');
  const { stderr } = await runMeerkat(argumentsOf('user add late=/orders'), { cwd });
  const remedy = /hand it over: \S*meerkat (.*)/.exec(stderr)?.[1] ?? assert.fail(stderr);
  assert.equal((await orders.getData('/orders')).text, 'settings');
  await runMeerkatOk(remedy.replaceAll("'", '').split(' '), { cwd });
  await meerkat('user add late=/orders');
  assert.equal((await (await as('late')).getData('/orders')).text, 'settings');
});

test('the subtree of a removed user stays closed to all but its successor', async () => {
  await billing.close();
  await meerkat('user remove billing');
  await assertShutOut(reports, '/billing/key');
  await meerkat('user add billing2=/billing');
  assert.equal((await (await as('billing2')).getData('/billing/key')).text, 'secret');
});

test('a removed user loses its locks when it connects again, long before its timeout', async () => {
  await meerkat('user add leaving');
  const leaving = await as('leaving');
  await leaving.create('/leaving', '', { mode: 'ephemeral' });
  await meerkat('user remove leaving');
  await until('its lock is gone', async () => (await reports.exists('/leaving')) === null);
  const id = `0x${BigInt.asUintN(64, leaving.sessionId).toString(16)}`;
  assert.match(await meerkat(`sessions ${id}`), /^CAUSE +blocked/m);
  assert.doesNotMatch(await meerkat(`sessions ${id}`), /^SILENT/m);
  assert.match(await meerkat('user list'), /CN=leaving +blocked +nothing\b/);
  await leaving.close();
});

test('the list of users has all subtrees that a user may write or read', async () => {
  await meerkat('rules confine x509:CN=reports /reports /archive --read /billing');
  assert.match(
    await meerkat('user list'),
    /CN=reports +admitted +\/reports \/archive +\/billing$/m,
  );
  await meerkat('rules remove x509:CN=reports confine');
});

test('after the loss of all data, no user gets at a znode until the folder is updated', async () => {
  await stop();
  rmSync(join(cwd, 'cluster/zk1/data/version-2'), { recursive: true });
  writeFileSync(join(cwd, 'cluster/zk1/data/initialize'), '');
  await start();
  const [removed, free, confined] = [await as('billing'), await as('orders'), await as('shop')];
  for (const zk of [removed, free, confined]) {
    await assert.rejects(zk.create('/first'), NoAuthError);
    await assert.rejects(zk.setAcl('/', creatorAllAcl), NoAuthError);
  }
  await removed.close();
  assert.match(await meerkat('folder update'), /the ensemble had lost its first data/);
  assert.match(await meerkat('rules'), /x509:CN=billing +block|block +x509:CN=billing\b/);
  await free.create('/first');
  await confined.create('/apps/shop/key');
  await assertShutOut(free, '/apps/shop/key');
});
