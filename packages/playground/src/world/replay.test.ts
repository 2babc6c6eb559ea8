import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '@meerkat/world';
import { Player } from '../playback/player.ts';
import { programs } from '../programs/programs.ts';
import type { Action } from '../recording/actions.ts';
import { emptyState, stateAfter } from '../recording/world-state.ts';
import { newRunner, perform, serving, write } from '../testing/players.ts';

function drawAction(random: SeededRandom, { moment }: Player): Action {
  const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)] ?? assert.fail();
  const nodes = [...moment.members, ...moment.clients].map(({ name }) => name);
  const [node, b] = [pick(nodes), pick(nodes)];
  return pick<Action>([
    { type: pick(['kill', 'powerCut', 'pause', 'fillDisk', 'removeMember'] as const), node },
    { type: pick(['start', 'resume', 'freeDisk'] as const), node },
    { type: pick(['cut', 'restore'] as const), a: node, b },
    { type: 'slow', a: node, b, delayMs: random.below(800) },
    { type: 'partition', a: [node, b], b: nodes },
    { type: 'heal' },
    { type: 'addMember', isObserver: random.percent(50) },
    { type: 'addClient', node: `c${nodes.length}`, program: pick(Object.keys(programs)) },
    write(1 + random.below(30), pick(moment.clients).name),
  ]);
}

for (let seed = 1; seed <= Number(process.env.PLAYGROUND_SEEDS ?? 2); seed++) {
  test(`the random actions of seed ${seed} are replayed exactly, and the ensemble recovers`, async () => {
    const random = new SeededRandom(seed);
    const player = await Player.open(newRunner(), { ...serving(3 + random.below(3)), seed });
    for (let i = 0; i < 30; i++) {
      await perform(player, drawAction(random, player), random.below(100) / 7, random.below(600));
    }
    const { events } = player.recording;
    const replay = await Player.open(newRunner(), player.scenario, player.history);
    assert.deepEqual(replay.recording.events, events);

    const past = player.recording.momentAt(random.below(player.recording.endMs));
    assert.deepEqual(past, {
      ...past,
      ...events.slice(0, past.eventCount).reduce(stateAfter, emptyState),
    });

    for (const { name: node } of player.moment.members) {
      await perform(player, { type: 'freeDisk', node }, { type: 'resume', node }, 50, {
        type: 'start',
        node,
      });
    }
    await perform(player, { type: 'heal' }, 10_000);
    assert.deepEqual(
      player.moment.members.filter(({ role }) => role === 'looking'),
      [],
    );
  });
}
