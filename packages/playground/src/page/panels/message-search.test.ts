import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openServing, perform, write } from '../../testing/players.ts';
import { MessageSearch, matchesFilter } from './message-search.ts';

test('a search follows a growing recording, and shows no message of the future', async () => {
  const player = await openServing(3);
  const search = new MessageSearch(
    player.recording.events,
    ({ type, to }) => type === 'COMMIT' && to === 'zk1',
  );
  const latest = ({ eventCount } = player.moment) =>
    search.latest(eventCount, 2).map(({ message }) => message.zxid);
  const start = player.moment;
  assert.deepEqual(latest(), [0x1_0000_0001]);
  await perform(player, write(), 500, write(), 500);
  assert.deepEqual(latest(), [0x1_0000_0002, 0x1_0000_0003]);
  assert.deepEqual(latest(start), [0x1_0000_0001]);
});

test('a filter needs all its words, and a zxid as a whole', () => {
  const text = 'zk3 zk1 PROPOSAL 1.10';
  for (const filter of ['', ' prop  ZK1 ', '1.10']) assert.ok(matchesFilter(text, filter), filter);
  for (const filter of ['zk1 ACK', '1.1', '.*']) assert.ok(!matchesFilter(text, filter), filter);
});
