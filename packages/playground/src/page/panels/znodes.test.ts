import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openServing, perform } from '../../testing/players.ts';
import { outlineOf, stateBefore } from './znodes.ts';

async function afterCommands(...lines: string[]) {
  const player = await openServing(3, { program: 'shell' });
  for (const line of lines) await perform(player, { type: 'input', node: 'app', line }, 100);
  return player;
}

test('children follow their parent, and sequential ones are in the order of their numbers', async () => {
  const { moment } = await afterCommands(
    'create /a-b',
    'create /a',
    'create -s /a/z',
    'create -s /a/y',
  );
  assert.deepEqual(
    outlineOf(moment.trees.get(1)).map(({ path }) => path),
    ['/', '/a', '/a/z0000000000', '/a/y0000000001', '/a-b', '/zookeeper'],
  );
});

test('a changed znode has an earlier state, but one that was created again has none', async () => {
  const { recording } = await afterCommands('create /a 1', 'set /a 2', 'delete /a', 'create /a 3');
  const earlierData = [1100, 1200, 1400].map((timeMs) => {
    const znode = recording.momentAt(timeMs).trees.get(1)?.get('/a') ?? assert.fail();
    return stateBefore(znode, 1, recording.eventsOf('tree'))?.data;
  });
  assert.deepEqual(earlierData, [undefined, '1', undefined]);
});
