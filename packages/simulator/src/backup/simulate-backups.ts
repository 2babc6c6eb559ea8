import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { BackupSimulation } from './backup-simulation.ts';
import { RestoreSimulation } from './restore-simulation.ts';

/** The seeds to run, and the output. */
export interface BackupRuns {
  readonly from: number;
  readonly count: number;
  readonly overrides: Partial<EnsembleSettings>;
  readonly untilFailure: boolean;
  /** Whether every event is printed. */
  readonly isTraced: boolean;
  readonly print: (line: string) => void;
}

/** Runs seeds. Prints a line per failed seed and a summary. Returns the number of failures. */
export async function simulateBackups(runs: BackupRuns): Promise<number> {
  const { from, count, overrides, untilFailure, isTraced, print } = runs;
  const totals = { seeds: 0, failed: 0, transactions: 0, objects: 0, gaps: 0 };
  for (let seed = from; seed < from + count; seed++) {
    const simulation = new BackupSimulation(seed, overrides);
    if (isTraced) {
      for (const text of simulation.trace.lines) print(text);
      simulation.trace.onLine = print;
    }
    totals.seeds++;
    try {
      const { repository, line } = await simulation.runBackup();
      totals.transactions += simulation.agreed.length;
      totals.objects += simulation.store.objects.size;
      totals.gaps += (await line.ranges()).length - 1;
      await new RestoreSimulation(simulation, { repository, line }).run();
    } catch (error) {
      totals.failed++;
      const { stack, message } = error as Error;
      print(`seed ${seed} fails: ${isTraced ? stack : message}`);
      if (untilFailure) break;
    }
  }
  print(
    Object.entries(totals)
      .map(([name, total]) => `${total} ${name}`)
      .join(', '),
  );
  return totals.failed;
}
