import assert from 'node:assert/strict';
import test from 'node:test';
import { SubtreeSimulation } from '../subtree/subtree-simulation.ts';

test('a seed runs the same commands each time', async () => {
  const [one, other] = [new SubtreeSimulation(1), new SubtreeSimulation(1)];
  await one.run();
  await other.run();
  assert.equal(one.world.trace.hash, other.world.trace.hash);
});
