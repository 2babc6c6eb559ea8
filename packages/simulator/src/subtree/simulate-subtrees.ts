import { runSeeds, type SeedRuns } from '../ensemble/seed-runs.ts';
import type { Attempt, Run } from './job.ts';
import { SubtreeSimulation } from './subtree-simulation.ts';

/**
 * Runs seeds. Prints a line per failed seed and a summary.
 *
 * @returns the number of failed seeds, and how often attempts have ended in each way
 */
export async function simulateSubtrees(
  runs: SeedRuns,
): Promise<{ failed: number; endings: ReadonlyMap<string, number> }> {
  const endings = new Map<string, number>();
  const create = (seed: number) => {
    const simulation = new SubtreeSimulation(seed);
    return { simulation, trace: simulation.world.trace };
  };
  const { seeds, failed } = await runSeeds(runs, create, async ({ simulation }) => {
    try {
      await simulation.run();
    } finally {
      for (const ending of simulation.world.attempts.map(endingOf))
        endings.set(ending, (endings.get(ending) ?? 0) + 1);
    }
  });
  const counts = [...endings.keys()].sort().map((name) => `${endings.get(name)} ${name}`);
  runs.print(`${seeds} seeds, ${failed} failed; plans: ${counts.join(', ')}`);
  return { failed, endings };
}

function endingOf({ runs }: Attempt): string {
  const { mode, result, parts } = runs.at(-1) as Run;
  if (result === null) return 'refused or lost';
  if (mode === 'begin') return (parts ?? 0) > 1 ? 'written in parts' : 'written at once';
  const ending = mode === 'resume' ? 'resumed' : 'rolled back';
  return result.skipped.length > 0 ? `${ending} with skipped znodes` : ending;
}
