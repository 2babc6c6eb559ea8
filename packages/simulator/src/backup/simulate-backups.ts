import { runSeeds, type SeedRuns } from '../ensemble/seed-runs.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { BackupSimulation } from './backup-simulation.ts';
import { RestoreSimulation } from './restore-simulation.ts';

/** Runs seeds. Prints a line per failed seed and a summary. Returns the number of failures. */
export async function simulateBackups(
  runs: SeedRuns,
  overrides: Partial<EnsembleSettings> = {},
): Promise<number> {
  let [transactions, objects, gaps] = [0, 0, 0];
  const create = (seed: number) => new BackupSimulation(seed, overrides);
  const { seeds, failed } = await runSeeds(runs, create, async (simulation) => {
    const { repository, line } = await simulation.runBackup();
    transactions += simulation.agreed.length;
    objects += simulation.store.objects.size;
    gaps += (await line.ranges()).length - 1;
    await new RestoreSimulation(simulation, { repository, line }).run();
  });
  runs.print(
    `${seeds} seeds, ${failed} failed, ${transactions} transactions, ${objects} objects, ${gaps} gaps`,
  );
  return failed;
}
