import assert from 'node:assert/strict';
import test from 'node:test';
import { type Lease, Mutex } from '@meerkat/client/recipes';
import { SeededRandom } from '@meerkat/world';
import { recipeScenarios } from '../recipes/recipe-scenarios.ts';
import { drawRecipeSettings, RecipeSimulation } from '../recipes/recipe-simulation.ts';
import { type Acquire, MutexScenario } from '../recipes/scenarios/lock-scenarios.ts';
import type { ScenarioFactory } from '../recipes/world/recipe-scenario.ts';
import { RecipeWorld } from '../recipes/world/recipe-world.ts';

test('the same seed produces the same trace', async () => {
  const maker = recipeScenarios.mutex as ScenarioFactory;
  const [one, two] = [new RecipeSimulation(3, maker), new RecipeSimulation(3, maker)];
  assert.deepEqual(await one.run(), await two.run());
  assert.deepEqual(one.trace.lines, two.trace.lines);
});

test('the tree of a paused member is no reference for work that the others have finished', async () => {
  const random = new SeededRandom(1);
  const world = new RecipeWorld(drawRecipeSettings(random), random, (process) =>
    process.ensure('/done'),
  );
  for (const member of world.members) member.start();
  await world.runFor(3000);
  const paused = world.members.find(({ role }) => role === 'following') ?? assert.fail();
  paused.pause(60_000);
  world.clients[0]?.start();
  await world.runFor(5000);
  for (const member of world.members) if (member !== paused) member.crash('kill');
  assert.deepEqual(
    world.members.filter(({ isServing }) => isServing),
    [paused],
  );
  assert.notEqual(world.truth.get('/done'), null);
});

/** The first violation within a few seeds. */
async function violationOf(maker: ScenarioFactory): Promise<string> {
  for (let seed = 1; seed <= 5; seed++) {
    try {
      await new RecipeSimulation(seed, maker).run();
    } catch (error) {
      return String(error);
    }
  }
  return 'none';
}

test('the simulation detects a lock without mutual exclusion', async () => {
  class TwoLocks extends MutexScenario {
    #count = 0;
    protected override createAcquire(process: Parameters<MutexScenario['live']>[0]): Acquire {
      const mutex = new Mutex(process.zk, `/locks/one${this.#count++ % 2}`);
      return async (limits) => ({ lease: await mutex.acquire(limits), kind: 'lock' });
    }
  }
  assert.match(await violationOf((host) => new TwoLocks(host)), /mutual exclusion/);
});

test('the simulation detects a lock node that another client deletes', async () => {
  class Deleting extends MutexScenario {
    protected override async writeChecked(
      process: Parameters<MutexScenario['live']>[0],
      held: Lease,
    ): Promise<void> {
      await process.untilAnswered(() => process.zk.delete(held.path).catch(() => {}));
    }
  }
  assert.match(await violationOf((host) => new Deleting(host)), /only the holder ends a lease/);
});
