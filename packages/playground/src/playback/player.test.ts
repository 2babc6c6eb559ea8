import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '../recording/limits.ts';
import { leaderOf } from '../recording/world-state.ts';
import { memberOf, newRunner, openServing, perform, write } from '../testing/players.ts';
import { Player } from './player.ts';

async function steps(
  player: Player,
  move: 'stepForward' | 'stepBack',
  count: number,
): Promise<string[]> {
  const seen: string[] = [];
  while (seen.length < count) {
    await player[move]();
    const event = player.stepEvent ?? assert.fail('no step');
    seen.push(event.kind === 'message' ? event.type : event.kind);
  }
  return seen;
}

for (const [role, member, expected] of [
  ['the leader', 5, ['PROPOSAL', 'ACK', 'COMMIT', 'reply']],
  ['a follower', 1, ['REQUEST', 'PROPOSAL', 'ACK', 'COMMIT', 'reply']],
] as const) {
  test(`a write at ${role} takes one step for each type of message, forward and back`, async () => {
    const player = await openServing(5, { member });
    await perform(player, write(), 20);
    assert.deepEqual(await steps(player, 'stepForward', expected.length), expected);
    assert.deepEqual(
      await steps(player, 'stepBack', expected.length),
      ['create', ...expected.slice(0, -1)].reverse(),
    );
  });
}

test('a transaction is durable at the step of its ACK, and applied at that of its COMMIT', async () => {
  const player = await openServing(3, { member: 3 });
  const progress = () =>
    [1, 3].map((id) => memberOf(player, id).durableZxid - memberOf(player, id).appliedZxid);
  await perform(player, write(), 20);
  await steps(player, 'stepForward', 2);
  assert.deepEqual(progress(), [1, 1]);
  await player.stepForward();
  assert.deepEqual(progress(), [1, 0]);
});

test('continuing five steps earlier gives another future, and the old one still runs', async () => {
  const [player, undisturbed] = [await openServing(5), await openServing(5)];
  for (const each of [player, undisturbed])
    await perform(each, write(), 100, { type: 'kill', node: 'zk1' });
  await steps(player, 'stepBack', 5);
  const past = player.recording.events.slice(0, player.moment.eventCount);
  await player.continueFromHere();
  await perform(player, { type: 'kill', node: 'zk5' }, 1000);
  assert.deepEqual(player.recording.events.slice(0, past.length), past);
  assert.deepEqual([leaderOf(player.moment)?.id, memberOf(player, 1).status], [4, 'running']);
  assert.deepEqual(
    player.futures.map(({ id }) => id),
    [1, 2],
  );
  await player.selectFuture(1);
  for (const each of [player, undisturbed]) await each.advance(1000);
  assert.deepEqual(player.recording.events, undisturbed.recording.events);
});

test('a step back undoes the last of two actions in one millisecond', async () => {
  const player = await openServing(3);
  await perform(player, { type: 'kill', node: 'zk1' }, { type: 'kill', node: 'zk2' });
  await player.stepBack();
  await player.act({ type: 'pause', node: 'zk3' });
  assert.deepEqual(
    player.moment.members.map(({ status }) => status),
    ['down', 'running', 'paused'],
  );
});

test('the oldest futures are dropped', async () => {
  const player = await Player.open(newRunner(), { seed: 1, voters: 3, down: [1, 2, 3] });
  for (let i = 0; i < limits.futuresMax; i++)
    await Promise.all([player.advance(5), player.seek(0), player.continueFromHere()]);
  assert.deepEqual([player.futures.length, player.futures[0]?.id], [limits.futuresMax, 2]);
});

test('a frame advances by its speed, and does not catch up after a long pause', async () => {
  const player = await openServing(3);
  await player.play(50, 1 / 200);
  assert.deepEqual([player.moment.timeMs, player.isInPast], [1000.25, false]);
  await player.play(60_000, 20);
  assert.equal(player.moment.timeMs, 3000.25);
});

test('the automatic speed is slow only while messages are visible', async () => {
  const player = await openServing(3);
  await player.act(write());
  const seen: string[] = [];
  for (let frame = 0; frame < 50; frame++) {
    await player.play(100, 'auto');
    seen.push(...new Set(player.moment.inFlight.map(({ type }) => type)));
  }
  assert.equal(seen.filter((type) => type === 'ACK').length, 4);
  assert.ok(player.moment.timeMs > 2000);
});

test('a step in an idle world gives up', async () => {
  const player = await openServing(3);
  assert.equal(await player.stepForward(), false);
});

test('a finished recording plays to its end and refuses actions', async () => {
  const player = Player.of((await openServing(3)).recording);
  await assert.rejects(player.act({ type: 'heal' }), /cannot change/);
  await player.advance(5000);
  assert.equal(player.moment.timeMs, 1000);
});
