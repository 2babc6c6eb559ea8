import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { NoAuthError } from '../base/errors.ts';
import { ZooKeeper } from '../client/zookeeper.ts';
import { outcome } from '../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../testing/memory-server.ts';
import { createParents } from './create-parents.ts';

/* Creation of missing parents, deletion of trees, and missing chroots. */

async function message(server: MemoryServer, call: Promise<unknown>): Promise<string> {
  try {
    await server.run(call);
  } catch (error) {
    return (error as Error).message;
  }
  return 'resolved';
}

test('create() with parents creates missing parents, also for concurrent clients', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const both = [one, two].map((zk, index) =>
    zk.create(`/a/b/c-${index}`, 'x', { parents: 'persistent' }),
  );
  assert.deepEqual(await server.run(Promise.all(both)), ['/a/b/c-0', '/a/b/c-1']);
  const path = '/d/e/f-';
  const options = { parents: 'container', mode: 'persistentSequential' } as const;
  assert.equal(
    (await server.run(one.createWithStat(path, 'x', options))).path,
    `${path}0000000000`,
  );
});

test('the time limit of create() with parents includes all requests', async () => {
  const [server, zk] = await serverAndClient();
  server.answerDelayMs = 600;
  const call = outcome(zk.create('/a/b/c', 'x', { parents: 'persistent', timeoutMs: 1000 }));
  await server.pass(1000);
  assert.equal(await call, 'RequestTimeoutError');
});

test('the error for a missing parent names it', async () => {
  const [server, zk] = await serverAndClient();
  assert.equal(
    await message(server, zk.create('/a/b/c')),
    'Cannot create /a/b/c: NONODE, the parent /a/b does not exist',
  );
});

/** Creates a tree with this number of children at each level. */
async function makeTree(zk: ZooKeeper, path: string, widths: readonly number[]): Promise<void> {
  await zk.create(path);
  const [width = 0, ...below] = widths;
  const names = Array.from({ length: width }, (_, index) => `${path}/${index}`);
  await Promise.all(names.map((child) => makeTree(zk, child, below)));
}

test('deleteTree() deletes a znode and all its descendants with a limited number of requests in flight', async () => {
  const [server, zk] = await serverAndClient();
  await server.run(makeTree(zk, '/t', [12, 5, 3]));
  let atOnce = 0;
  const remove = zk.delete.bind(zk);
  zk.delete = (...parameters) => {
    atOnce = Math.max(atOnce, zk.inFlight);
    return remove(...parameters);
  };
  await server.run(zk.deleteTree('/t', { atOnceMax: 10 }), 1000);
  assert.deepEqual(server.children('/'), []);
  assert.ok(atOnce > 5 && atOnce <= 10, `${atOnce} at once`);
});

test('deleteTree() lists 20,000 children only once', async () => {
  const [server, zk] = await serverAndClient();
  await makeTree(zk, '/t', [20_000]);
  await server.run(zk.deleteTree('/t'));
  assert.deepEqual(server.children('/'), []);
  assert.equal(server.handled.get(OpCode.getChildren2), 2, 'the two pages of one list');
});

test('deleteTree() survives lost connections and concurrent changes', async () => {
  const [server, zk, other] = await serverAndTwoClients({ reconnectJitterMs: 0 });
  await server.run(makeTree(zk, '/t', [4, 4]));
  server.loseNext(OpCode.delete, 'request');
  server.loseNext(OpCode.delete, 'reply');
  server.loseNext(OpCode.getChildren2, 'reply');
  const deletion = zk.deleteTree('/t');
  await server.run(other.create('/t/new').then(() => other.create('/t/new/child')));
  await server.run(other.delete('/t/3/3').catch(() => {}));
  await server.run(deletion, 5000);
  assert.deepEqual(server.children('/'), []);
  await server.run(zk.deleteTree('/t'));
});

test('deleteTree() fails when other clients create znodes faster than it deletes them', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  await server.run(zk.create('/t'));
  const remove = zk.delete.bind(zk);
  zk.delete = async (path, options) => {
    if (path === '/t') await other.create('/t/new');
    return remove(path, options);
  };
  assert.equal(await outcome(server.run(zk.deleteTree('/t'))), 'NotEmptyError');
});

test('deleteTree() stops when it is aborted, and rejects the root', async () => {
  const [server, zk] = await serverAndClient();
  await server.run(makeTree(zk, '/t', [4, 4]));
  const signal = AbortSignal.abort(new RangeError('enough'));
  assert.equal(await outcome(server.run(zk.deleteTree('/t', { signal }))), 'RangeError');
  assert.equal(server.children('/t').length, 4);
  assert.equal(await outcome(server.run(zk.deleteTree('/'))), 'BadArgumentsError');
});

/** Creates a client whose chroot does not exist. */
function below(server: MemoryServer, options: { createChroot?: boolean } = {}): ZooKeeper {
  return new ZooKeeper('one:1/apps/web', { sessionTimeoutMs: 9000, ...options }, server.ports());
}

test('errors caused by a missing chroot name it', async () => {
  const server = new MemoryServer();
  const zk = below(server);
  const missing =
    'NONODE, the chroot /apps/web does not exist: create it, or use option createChroot and wait for connected()';
  assert.equal(await message(server, zk.create('/a')), `Cannot create /a: ${missing}`);
  const parents = zk.create('/a/b', '', { parents: 'container' });
  assert.equal(await message(server, parents), `Cannot create /a: ${missing}`);
  assert.match(await message(server, zk.getChildren('/')), /the chroot \/apps\/web does not exist/);
  assert.match(
    await message(server, zk.getData('/a')),
    /does not exist \(the chroot is \/apps\/web\)/,
  );
  const transaction = zk.multi([{ op: 'create', path: '/a' }]);
  assert.match(await message(server, transaction), /the chroot \/apps\/web does not exist/);
});

test('option createChroot creates the chroot before connected() resolves', async () => {
  const server = new MemoryServer();
  server.loseNext(OpCode.create, 'reply');
  const zk = below(server, { createChroot: true });
  await server.run(zk.connected(), 3000);
  assert.deepEqual(server.children('/apps'), ['web']);
  await server.run(zk.create('/a'));
  assert.deepEqual(server.children('/apps/web'), ['a']);
  const writes = server.handled.get(OpCode.create);
  await server.run(below(server, { createChroot: true }).connected());
  assert.equal(
    server.handled.get(OpCode.create),
    writes,
    'no write is sent for an existing chroot',
  );
});

test('createParents() needs no permission on the parents of an existing znode', async () => {
  const [server, client] = await serverAndClient();
  await server.run(client.create('/team'));
  const zk = {
    chroot: '/',
    connected: () => client.connected(),
    states: () => client.states(),
    exists: (path: string) => client.exists(path),
    create: () => Promise.reject(new NoAuthError({})),
  };
  await server.run(createParents(zk, '/team/a'));
  assert.equal(await outcome(server.run(createParents(zk, '/other/a'))), 'NoAuthError');
});

test('the error for an invalid option has its value and the rule', async () => {
  const [server, zk] = await serverAndClient();
  assert.equal(
    await message(server, zk.deleteTree('/t', { atOnceMax: 0 })),
    'Cannot delete /t: atOnceMax is 0, expected a whole number from 1',
  );
  assert.equal(
    await message(server, zk.create('/t', '', { parents: 'all' as 'container' })),
    'Cannot create /t: parents is "all", expected container or persistent',
  );
});
