import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StatFields } from '@meerkat/client/browser';
import { utf8 } from '@meerkat/protocol';
import type { Program } from '../programs/program.ts';
import { limits } from '../recording/limits.ts';
import { messagesSince, openServing, perform, write } from '../testing/players.ts';
import { Traffic } from './traffic.ts';

const run = (program: Program) => openServing(3, { program: 'program', member: 3 }, { program });

test('a recorded znode has the Stat that a client reads', async () => {
  const stats: StatFields[] = [];
  const { moment } = await run(async ({ zk }) => {
    await Promise.all([zk.create('/a'), zk.create('/a/b'), zk.create('/a/c'), zk.delete('/a/b')]);
    stats.push((await zk.setData('/a', '数据')).toObject());
  });
  const numbers = Object.entries(stats[0] ?? {}).map(([name, value]) => [name, Number(value)]);
  assert.deepEqual(moment.trees.get(1)?.get('/a'), {
    ...Object.fromEntries(numbers),
    path: '/a',
    data: '数据',
    kind: 'persistent',
    isSequential: false,
    ephemeralOwner: null,
  });
});

test('a large tree is recorded in part', async () => {
  const { moment } = await run(async ({ zk }) => {
    await Promise.all(Array.from({ length: 600 }, (_, i) => zk.create(`/n${i}`)));
  });
  assert.equal(moment.trees.get(1)?.size, limits.znodesMax);
});

test('a reply names its request and its error', async () => {
  const player = await run(({ zk }) => zk.delete('/missing'));
  const { operation, path, error, zxid } = messagesSince(player, 0).at(-1) ?? assert.fail();
  assert.deepEqual([operation, path, error, zxid], ['delete', '/missing', 'NONODE', 0x1_0000_0002]);
});

test('a watch is recorded until it fires or is removed', async () => {
  const watch = () => {};
  const player = await run(async (context) => {
    const { zk } = context;
    await zk.exists('/a', { watch });
    await zk.getChildren('/zookeeper', { watch });
    await context.readLine();
    await zk.removeWatches('/zookeeper');
  });
  const watches = () =>
    player.moment.clients[0]?.watches.map(({ kind, path }) => `${kind} ${path}`);
  assert.deepEqual(watches(), ['exist /a', 'child /zookeeper']);
  await perform(player, write(2), 200);
  assert.deepEqual(watches(), ['child /zookeeper']);
  const events = messagesSince(player, 0).filter(({ channel }) => channel === 'watch');
  assert.deepEqual(
    events.map(({ type, path }) => [type, path]),
    [['NodeCreated', '/a']],
  );
  await perform(player, { type: 'input', node: 'app', line: '' }, 100);
  assert.deepEqual(watches(), []);
});

test('a stream of garbage has no messages, on any port', () => {
  const traffic = new Traffic(() => null);
  for (const port of [2181, 2888, 3888]) {
    const departure = { stream: {}, from: 'a', to: 'b', port, arrivesMs: 0, isFromDialler: true };
    for (let i = 0; i < 3; i++)
      assert.deepEqual(traffic.decode(departure, utf8('isro'.repeat(9))), []);
  }
});
