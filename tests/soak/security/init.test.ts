import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import {
  connect,
  creatorAllAcl,
  formatPerms,
  NoAuthError,
  openAcl,
  type ZooKeeper,
} from '@meerkat/client';
import { asZxid, formatZxid } from '@meerkat/protocol';
import { untilLogged } from '../../support/archive/edited-tree.ts';
import { runProgram, runProgramOk } from '../../support/child-processes.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { peerTest, pythonPath, zooKeeperClassPath } from '../../support/peers.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

/* Uses the files of `meerkat init` as they are, with the examples of connect.txt. */

const ensemble = new InitEnsemble();
const cwd = ensemble.user('orders');
let startLogs = '';

before(async () => {
  await ensemble.start();
  startLogs = [...ensemble.members.values()].map(({ output }) => output).join('');
});
after(() => ensemble.close());

test('the members start without a warning about their settings or files', () => {
  assert.doesNotMatch(startLogs, /configuration keys|zoo\.cfg:|without TLS|chmod|expires in/);
});

test('a user can write, is audited, and cannot change the ACL of the root or quotas', async () => {
  const zk = await ensemble.connect('orders', 1);
  await assertRestricted(zk);
  await zk.create('/orders');
  const audit = join(ensemble.machine(1), 'data/audit/zookeeper_audit.log');
  await until('audited', () => /CN=orders.*znode=\/orders/.test(readFileSync(audit, 'utf8')));
});

test('a member that has lost its data receives the ACL of the root', async () => {
  await ensemble.members.get(2)?.close();
  rmSync(join(ensemble.machine(2), 'data/version-2'), { recursive: true });
  await ensemble.restart(2);
  const zk = await ensemble.connect('orders', 2);
  await assertRestricted(zk);
});

test('a user that is added later can write, and only the superuser passes its ACLs', async () => {
  await ensemble.run('user', 'add', 'billing');
  const billing = await ensemble.connect('billing', 1);
  const orders = await ensemble.connect('orders', 1);
  const admin = await ensemble.connect('admin', 1);
  await billing.create('/billing', '', { acl: creatorAllAcl });
  await assert.rejects(orders.getData('/billing'), NoAuthError);
  await admin.getData('/billing');
});

peerTest('every port but the local admin port requires a certificate', ['openssl'], async (t) => {
  if (process.platform !== 'linux') return t.skip('the list of open ports needs /proc');
  for (const id of memberIds) {
    const member = ensemble.members.get(id) ?? assert.fail();
    const adminPort = ensemble.adminPort(id);
    await assert.rejects(fetch(`http://127.0.0.2:${adminPort}/health/live`));
    assert.equal(
      (await fetch(`http://127.0.0.1:${adminPort}/api/v1/znodes/zookeeper`)).status,
      401,
    );
    const ports = member.listeningPorts().filter((port) => port !== adminPort);
    assert.ok(ports.length >= 2 && ports.every((port) => ensemble.ports[id - 1]?.includes(port)));
    for (const port of ports) {
      const isForClients = port === ensemble.clientPort(id);
      const ca = isForClients ? 'clients-ca.pem' : 'members-ca.pem';
      const own = ['-cert', isForClients ? join(cwd, 'client.pem') : 'member.pem'];
      const args = ['s_client', '-connect', `127.0.0.1:${port}`, '-tls1_2', '-CAfile', ca];
      const options = { cwd: ensemble.machine(id) };
      const { stdout } = await runProgram('openssl', [...args, '-x509_strict', ...own], options);
      assert.match(stdout, /Cipher is ECDHE-ECDSA.*Verify return code: 0 \(ok\)/s);
      assert.match((await runProgram('openssl', args, options)).stderr, /handshake failure/);
    }
  }
});

test('the shell and the load generator use the properties of a user', async () => {
  const shell = example('Shell').split(' ').slice(1);
  assert.match(await meerkat(...shell, 'whoami'), /x509: CN=orders/);
  const target = ['--server', ensemble.address(1), '--client-configuration', 'client.properties'];
  const load = '--json -c 2 -d 20 -k 10 -w 0 -t 1'.split(' ');
  assert.match(await meerkat('bench', ...target, ...load), /"errorCount": 0,/);
  for (const mix of ['kafka -k 10', 'solr -k 10', 'dubbo -k 10', 'watchers']) {
    const workload = `--json -c 4 -w 0 -t 0.5 -m ${mix}`.split(' ');
    assert.match(await meerkat('bench', ...target, ...workload), /"errorCount": 0,/);
  }
});

test('undo works with the properties and the rights of a user', async () => {
  const zk = await ensemble.connect('orders', 1);
  await zk.create('/undone/a', 'old', { acl: creatorAllAcl, parents: 'persistent' });
  await zk.delete('/undone/a');
  const zxid = asZxid(Number(zk.lastZxid));
  const source = join(ensemble.machine(1), 'data');
  await untilLogged(source, zxid);
  const target = ['--server', ensemble.address(1), '--client-configuration', 'client.properties'];
  await meerkat(
    'undo',
    formatZxid(zxid),
    '--source',
    source,
    ...target,
    '--journal',
    cwd,
    '--apply',
  );
  assert.equal((await zk.getData('/undone/a')).text, 'old');
});

peerTest('zkCli reads the PKCS#12 store', ['java', 'zookeeper.jar'], async () => {
  const main = ['-cp', zooKeeperClassPath, 'org.apache.zookeeper.ZooKeeperMain'];
  const args = [...main, ...example('Java').split(' ').slice(1), 'whoami'];
  assert.match((await runProgramOk('java', args, { cwd })).stdout, /x509: CN=orders/);
});

peerTest('kazoo reads the PEM files', ['kazoo'], async () => {
  const program = `${example('Python')}\nprint(zk.get_children('/'))`;
  assert.match((await runProgramOk(pythonPath, ['-c', program], { cwd })).stdout, /zookeeper/);
});

test('meerkat ensemble runs the folder without changing the data of its members', async (t) => {
  const run = new RunningProgram(['ensemble', '--folder', '.', '--port', '0'], ensemble.folder);
  t.after(() => run.close());
  const [, servers = ''] = await run.printed(/shell -server (\S+) -client-configuration/);
  const zk = await connect(servers, { tls: ensemble.tlsOf('orders') });
  t.after(() => zk.close());
  await assertRestricted(zk);
  const files = readdirSync(join(ensemble.folder, 'zk1/data/version-2'));
  assert.deepEqual(files.sort(), ['log.1', 'snapshot.0']);
});

async function assertRestricted(zk: ZooKeeper): Promise<void> {
  const { acl } = await zk.getAcl('/');
  const entries = acl.map(({ scheme, id, perms }) => `${scheme}:${id}:${formatPerms(perms)}`);
  assert.deepEqual(
    entries.filter((entry) => !entry.includes('billing')),
    ['x509:CN=admin:cdrwa', 'x509:CN=orders:cdrw'],
  );
  await assert.rejects(zk.setAcl('/', openAcl), NoAuthError);
  await assert.rejects(zk.create('/zookeeper/quota/orders'), NoAuthError);
}

/** A section of connect.txt without its indentation. */
function example(title: string): string {
  const [, rest = ''] = readFileSync(join(cwd, 'connect.txt'), 'utf8').split(`${title}:\n`);
  return (rest.split('\n\n')[0] ?? '').replace(/^ {2}/gm, '');
}

async function meerkat(...args: string[]): Promise<string> {
  return (await runMeerkatOk(args, { cwd })).stdout;
}
