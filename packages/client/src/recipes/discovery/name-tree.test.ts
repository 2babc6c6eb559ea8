import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { outcome } from '../../testing/fake-client.ts';
import { serverAndTwoClients } from '../../testing/memory-server.ts';
import { NameTree } from './name-tree.ts';

test('a name is bound once, and can have names below it', async () => {
  const [, one, two] = await serverAndTwoClients();
  const [names, others] = [new NameTree(one, '/names'), new NameTree(two, '/names')];
  const city = await names.bind('eu/berlin', 'the city', { lasts: 'always' });
  const racing = [names, others].map((tree, index) => tree.bind('eu/berlin/printer', `${index}`));
  const settled = await Promise.allSettled(racing);
  assert.deepEqual(settled.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  const found = await others.resolve('eu/berlin/printer');
  assert.ok(found !== null && found.token > city.token && found.sessionId !== 0n);
  assert.deepEqual(await names.list(), ['eu']);
  assert.deepEqual(await names.list('eu/berlin'), ['printer']);
  assert.deepEqual(await names.list('no/where'), []);
  assert.equal(textOf((await others.resolveNearest('eu/berlin/door/7'))?.value), 'the city');
  assert.equal(await others.resolveNearest('us/boston'), null);
  await city.unbind();
  await city.unbind();
  assert.equal(await others.resolve('eu/berlin'), null);
  assert.deepEqual(await names.list('eu/berlin'), ['printer']);
  for (const wrong of ['', 'a//b', '/a', 'a/', 'a/=', '..']) {
    assert.throws(() => names.bind(wrong, ''), /Cannot use a name/);
  }
});

test('a name is bound once if the answer is lost, and free when the session ends', async () => {
  const [server, one, two] = await serverAndTwoClients();
  await new NameTree(one, '/names').bind('warm', '');
  server.loseNext(OpCode.create, 'reply');
  const binding = new NameTree(one, '/names').bind('a', 'mine');
  await server.pass(3000);
  assert.equal(textOf((await binding).value), 'mine');
  const others = new NameTree(two, '/names');
  assert.equal(await outcome(others.bind('a', 'theirs')), 'NameTakenError');
  await server.expire(one);
  await server.pass(3000);
  const next = await others.bind('a', 'theirs');
  assert.ok(next.token > (await binding).token);
  await (await binding).unbind();
  assert.equal(textOf((await others.resolve('a'))?.value), 'theirs');
});

test('an aborted binding frees the name, and a repeated unbind spares the next holder', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const [mine, theirs] = [new NameTree(one, '/names'), new NameTree(two, '/names')];
  await (await mine.bind('a', '0')).unbind();
  server.loseNext(OpCode.create, 'reply');
  const given = outcome(mine.bind('a', '1', { timeoutMs: 10 }));
  await server.pass(3000);
  assert.equal(await given, 'WaitTimeoutError');
  assert.equal(await mine.resolve('a'), null);
  const binding = await mine.bind('a', '1');
  server.loseNext(OpCode.delete, 'reply');
  const unbound = binding.unbind();
  await theirs.bind('a', '2');
  await server.pass(3000);
  await unbound;
  assert.equal(textOf((await mine.resolve('a'))?.value), '2');
});

test('a binding for the session is lost with the connection, and one for always is not', async () => {
  const [server, zk] = await serverAndTwoClients();
  const names = new NameTree(zk, '/names');
  const [short, long] = [
    await names.bind('a', 'x'),
    await names.bind('b', 'x', { lasts: 'always' }),
  ];
  const states = (): boolean[] =>
    [short, long].flatMap(({ isHeld, lost }) => [isHeld, lost.aborted]);
  assert.deepEqual(states(), [true, false, true, false]);
  await server.disconnect(zk);
  assert.deepEqual(states(), [false, true, true, false]);
  await server.pass(3000);
  await Promise.all([short.unbind(), long.unbind()]);
  assert.deepEqual([...states(), await names.resolve('a')], [false, true, false, false, null]);
});
