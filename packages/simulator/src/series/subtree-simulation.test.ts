import assert from 'node:assert/strict';
import test from 'node:test';
import { simulateSubtrees } from '../subtree/simulate-subtrees.ts';
import { SubtreeSimulation } from '../subtree/subtree-simulation.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first: from, last, count } = seedRange('SUBTREE_SEEDS', 10);

test(`restore --path and undo keep their guarantees in seeds ${from} to ${last}`, async () => {
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  const { failed, endings } = await simulateSubtrees({ from, count, print });
  assert.equal(failed, 0, lines.join('\n'));
  if (count < 10) return;
  for (const ending of ['written at once', 'written in parts', 'resumed', 'rolled back'])
    assert.ok(endings.has(ending), `a plan is ${ending}`);
});

test('a seed runs the same commands each time', async () => {
  const [one, other] = [new SubtreeSimulation(1), new SubtreeSimulation(1)];
  await one.run();
  await other.run();
  assert.equal(one.world.trace.hash, other.world.trace.hash);
});
