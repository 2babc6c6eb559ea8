import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type Lease, Mutex } from '@meerkat/client/recipes';
import { recipeScenarios } from '../recipes/recipe-scenarios.ts';
import { RecipeSimulation, type ScenarioFactory } from '../recipes/recipe-simulation.ts';
import { type Acquire, MutexScenario } from '../recipes/scenarios/lock-scenarios.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first, last } = seedRange('RECIPE_SIMULATION_SEEDS', 100);

// In separate processes: the test runner's tracking of promises takes longer than the simulation.
test(`recipes keep their guarantees under faults, seeds ${first} to ${last}`, async (t) => {
  const simulate = fileURLToPath(new URL('../simulate.js', import.meta.url));
  const share = Math.ceil((last - first + 1) / availableParallelism());
  const run = async (from: number): Promise<string> => {
    const seeds = ['--seeds', String(Math.min(share, last - from + 1)), '--from', String(from)];
    const running = promisify(execFile)(process.execPath, [simulate, '--recipes', ...seeds]);
    const ended = running.catch((error: { stdout: string }) => assert.fail(error.stdout));
    return (await ended).stdout.trim();
  };
  const runs: Promise<string>[] = [];
  for (let from = first; from <= last; from += share) runs.push(run(from));
  for (const summary of await Promise.all(runs)) t.diagnostic(summary);
});

test('the same seed produces the same trace', async () => {
  const maker = recipeScenarios.mutex as ScenarioFactory;
  const [one, two] = [new RecipeSimulation(3, maker), new RecipeSimulation(3, maker)];
  assert.deepEqual(await one.run(), await two.run());
  assert.deepEqual(one.trace.lines, two.trace.lines);
});

test('the tree of a paused member is no reference for work that the others have finished', async () => {
  const simulation = new RecipeSimulation(284283, recipeScenarios['work-queue'] as ScenarioFactory);
  await simulation.run();
  assert.match(simulation.trace.lines.join('\n'), /p2\.1 is expired\n.*p2\.1 is done with/);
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
