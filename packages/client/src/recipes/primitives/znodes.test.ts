import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { outcome } from '../../testing/fake-client.ts';
import {
  type Loss,
  MemoryServer,
  serverAndClient,
  serverAndTwoClients,
} from '../../testing/memory-server.ts';
import { createProtected, protectionPrefix, uuid } from './znodes.ts';

const name = /^_c_[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}-job-\d{10}$/;

test('createProtected() creates one znode with a unique name, and missing parents', async () => {
  const [server, zk] = await serverAndClient();
  const path = await createProtected(zk, '/a/b/job-', 'x');
  assert.match(path.slice('/a/b/'.length), name);
  assert.deepEqual(server.children('/a/b'), [path.slice('/a/b/'.length)]);
});

test('generated names are unique', async () => {
  const [, one, two] = await serverAndTwoClients();
  const made = [one, two, one, two].map((zk) => uuid(zk));
  assert.equal(new Set(made).size, 4);
  assert.match(protectionPrefix(one), /^_c_[0-9a-f-]{36}-$/);
});

for (const loss of ['request', 'reply'] satisfies Loss[]) {
  test(`createProtected() creates exactly one znode if the ${loss} is lost`, async () => {
    const [server, zk] = await serverAndClient();
    await zk.create('/a');
    server.loseNext(OpCode.create, loss);
    server.loseNext(OpCode.create, loss);
    const creating = createProtected(zk, '/a/job-');
    for (let round = 0; round < 4; round++) await server.pass(2000);
    const path = await creating;
    assert.deepEqual(server.children('/a'), [path.slice('/a/'.length)]);
  });
}

test('an aborted create leaves no znode, even if the server executes it later', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/a');
  const controller = new AbortController();
  const creating = createProtected(zk, '/a/job-', '', { signal: controller.signal });
  controller.abort(new RangeError('enough'));
  assert.equal(await outcome(creating), 'RangeError');
  await server.pass(0);
  assert.deepEqual(server.children('/a'), []);
  assert.equal(server.handled.get(OpCode.create), 2);
});

test('createProtected() does not retry an error of the server', async () => {
  const zk = await new MemoryServer().client();
  await zk.create('/e', '', { mode: 'ephemeral' });
  assert.equal(await outcome(createProtected(zk, '/e/job-')), 'NoChildrenForEphemeralsError');
});

test('missing parents are persistent if the server has no containers', async () => {
  const server = new MemoryServer();
  server.unknown.add(OpCode.createContainer);
  const zk = await server.client();
  await createProtected(zk, '/a/b/job-');
  assert.equal(server.children('/a/b').length, 1);
});
