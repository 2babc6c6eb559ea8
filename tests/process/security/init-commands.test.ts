import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { NoAuthError } from '@meerkat/client';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

/* The commands on an ensemble of `meerkat init`, with its files as they were written. */

const ensemble = new InitEnsemble();
const elsewhere = temporaryDirectory('elsewhere');
const zooCfg = join(ensemble.machine(1), 'zoo.cfg');
const asOrders = ['--client-configuration', join(ensemble.user('orders'), 'client.properties')];

before(() => ensemble.start());
after(() => ensemble.close());

async function meerkat(cwd: string, ...args: string[]): Promise<string> {
  return (await runMeerkatOk(args, { cwd })).stdout;
}

async function onMember(id: number, ...args: string[]): Promise<string> {
  return (await runMeerkatOk(args, ensemble.onMachine(id))).stdout;
}

test("with a member's file, commands need no options", async () => {
  assert.match(await onMember(1, 'shell', 'whoami'), /x509: CN=admin/);
  assert.match(await onMember(1, 'sessions', '--json'), /"sessions"/);
  assert.match(await onMember(2, 'top', '--json'), /"selfId": "2"/);
});

test("a user's file names the ensemble and the identity from any directory", async () => {
  assert.match(await onMember(1, 'shell', ...asOrders, 'whoami'), /CN=orders/);
  const plain = ['--url', `http://127.0.0.1:${ensemble.adminPort(2)}`];
  assert.match(await meerkat(elsewhere, 'locks', '--json', ...plain, ...asOrders), /"locks"/);
});

test('without a certificate, commands say what they need', async () => {
  const url = `127.0.0.1:${ensemble.adminPort(2)}`;
  const locks = await runMeerkat(['locks', '--url', url], { cwd: elsewhere });
  assert.match(locks.stderr, /pass --client-configuration/);
  const ls = ['shell', '-server', ensemble.address(1), 'ls', '/'];
  assert.match((await runMeerkat(ls, { cwd: elsewhere })).stderr, /If that port needs TLS/);
});

test('backup and doctor need only the zoo.cfg, and the doctor is content', async () => {
  await meerkat(elsewhere, 'backup', 'now', zooCfg, '--store', 'store');
  assert.match(
    await meerkat(elsewhere, 'backup', 'drill', '--store', 'store', '--member', zooCfg),
    /equal/,
  );
  const { stdout } = await runMeerkat(['doctor', zooCfg], { cwd: elsewhere });
  for (const check of ['ensemble', 'configuration', 'sessions', 'security']) {
    assert.match(stdout, new RegExp(`^ok +${check} `, 'm'));
    assert.doesNotMatch(stdout, new RegExp(`^(?!ok)\\w+ +${check} `, 'm'));
  }
});

test("step-down works with a member's file, but not for an ordinary user", async () => {
  const refused = await runMeerkat(['member', 'step-down', ...asOrders], { cwd: elsewhere });
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /only a superuser may, and x509:CN=orders is none/);
  // Member 1 is asked as a follower and as the leader.
  for (const to of ['2', '1', '3']) {
    const { stdout, stderr } = await runMeerkat(
      ['member', 'step-down', '--to', to],
      ensemble.onMachine(1),
    );
    assert.match(stdout, /leads now|leads already|have elected/, stderr);
    await until('all members serve', async () => {
      return /All 3 members serve/.test(
        (await runMeerkat(['status'], ensemble.onMachine(1))).stdout,
      );
    });
  }
  const logs = [...ensemble.members.values()].map(({ output }) => output).join('');
  assert.match(logs, /"operator":"x509:CN=admin".*asked this leader to step down/);
});

test('a user is confined to its subtree, and one command removes it', async () => {
  const added = await ensemble.run('user', 'add', 'billing=/apps/billing');
  assert.match(added, /confined it to \/apps\/billing/);
  assert.match(readFileSync(join(ensemble.user('billing'), 'connect.txt'), 'utf8'), /only \/apps/);
  const [billing, orders] = [
    await ensemble.connect('billing', 2),
    await ensemble.connect('orders', 3),
  ];
  await orders.create('/open');
  await billing.create('/apps/billing/invoices');
  await assert.rejects(billing.getData('/open'), NoAuthError);
  await assert.rejects(orders.getData('/apps/billing'), NoAuthError);

  const refusal = async (...args: string[]) =>
    (await runMeerkat([...args, '--folder', ensemble.folder])).stderr;
  assert.match(await refusal('user', 'add', 'all=/apps'), /one subtree contains the other/);
  assert.match(await refusal('user', 'add', 'a=apps'), /expected a path such as \/a/);
  assert.match(await refusal('user', 'remove', 'admin'), /expected one of orders, billing/);

  await ensemble.run('user', 'remove', 'billing');
  await until('its connection is closed', () => billing.state.status !== 'connected');
  const asBilling = ['--client-configuration', join(ensemble.user('billing'), 'client.properties')];
  assert.match((await runMeerkat(['sessions', ...asBilling])).stderr, /A rule blocks/);
  assert.match(await onMember(1, 'rules'), /CN=billing +block.*All members enforce/s);
  assert.match(await refusal('user', 'add', 'billing'), /its earlier certificate would work again/);
});

test('a member is added in two runs, votes, and is removed', async (t) => {
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  const member = (...args: string[]) => runMeerkat(['member', ...args, '-f', ensemble.folder]);
  const host = ['127.0.0.1', ...ports].join(':');
  assert.match((await member('add', host, '--wait', '0')).stderr, /4 has not caught up yet/);
  cpSync(join(ensemble.folder, 'zk4'), ensemble.machine(4), { recursive: true });
  const server = new RunningProgram(['server', 'zoo.cfg'], ensemble.machine(4));
  t.after(() => server.close());
  assert.match((await member('add', host)).stdout, /Member 4 \(127.0.0.1\) is a voter/);
  assert.match(await onMember(4, 'shell', 'config'), /^server.4=.*participant/m);
  assert.match((await member('remove', '4')).stdout, /Member 4 \(127.0.0.1\) is removed/);
  assert.doesNotMatch(await onMember(1, 'shell', 'config', '-c'), RegExp(`${ports[0]}`));
  const unknown = await member('remove', '44');
  assert.deepEqual([unknown.code, unknown.stdout], [1, '']);
});

test('init writes observers, a name and a store, which can also be added later', async () => {
  const read = (name: string): string => readFileSync(join(elsewhere, 'tiers', name), 'utf8');
  const layout = ['--members', 'a,b,c', '--observers', 'd,e', '--user', 'orders'];
  await meerkat(elsewhere, 'init', 'tiers', ...layout, '--backup', '/mnt/a b');
  assert.match(read('clients/orders/client.properties'), /server=d:2281,e:2281\n/);
  assert.match(read('clients/admin/client.properties'), /server=a:2281,b:2281,c:2281,d:2281,e:/);
  assert.match(read('zk1/zoo.cfg'), /^server.4=d:2888:3888:observer;.*^admin.clusterName=tiers$/ms);
  assert.match(read('zk5/zoo.cfg'), /^backup.store=\/mnt\/a b$/m);
  await meerkat(elsewhere, 'backup', 'enable', 's3://backups/zk', '--folder', 'tiers');
  assert.deepEqual(read('zk5/zoo.cfg').match(/^backup.*/gm), ['backup.store=s3://backups/zk']);
  const refusal = async (...args: string[]) => (await runMeerkat(args, { cwd: elsewhere })).stderr;
  assert.match(await refusal('init', 'tiers', ...layout, '--backup', '/b'), /never overwritten/);
  assert.match(await refusal('init', '--backup', 'store'), /Expected an absolute path/);
  assert.match(await refusal('member', 'remove', '1'), /none is named. Pass --folder/);
});
