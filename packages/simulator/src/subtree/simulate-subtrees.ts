import type { Attempt, Run } from './job.ts';
import { SubtreeSimulation } from './subtree-simulation.ts';

/** The seeds to run, and the output. */
export interface SubtreeRuns {
  readonly from: number;
  readonly count: number;
  readonly untilFailure: boolean;
  /** Whether every event is printed. */
  readonly isTraced: boolean;
  readonly print: (line: string) => void;
}

/**
 * Runs seeds. Prints a line per failed seed and a summary.
 *
 * @returns the number of failed seeds, and how often attempts have ended in each way
 */
export async function simulateSubtrees(
  runs: SubtreeRuns,
): Promise<{ failed: number; endings: ReadonlyMap<string, number> }> {
  const { from, count, untilFailure, isTraced, print } = runs;
  const endings = new Map<string, number>();
  let [seeds, failed] = [0, 0];
  while (seeds < count && !(untilFailure && failed > 0)) {
    const seed = from + seeds++;
    const simulation = new SubtreeSimulation(seed);
    const { trace, attempts } = simulation.world;
    if (isTraced) {
      for (const text of trace.lines) print(text);
      trace.onLine = print;
    }
    try {
      await simulation.run();
    } catch (error) {
      failed++;
      const { stack, message } = error as Error;
      print(`seed ${seed} fails: ${isTraced ? stack : message}`);
    }
    for (const ending of attempts.map(endingOf))
      endings.set(ending, (endings.get(ending) ?? 0) + 1);
  }
  const counts = [...endings.keys()].sort().map((name) => `${endings.get(name)} ${name}`);
  print(`${seeds} seeds, ${failed} failed; plans: ${counts.join(', ')}`);
  return { failed, endings };
}

function endingOf({ runs }: Attempt): string {
  const { mode, result, parts } = runs.at(-1) as Run;
  if (result === null) return 'refused or lost';
  if (mode === 'begin') return (parts ?? 0) > 1 ? 'written in parts' : 'written at once';
  const ending = mode === 'resume' ? 'resumed' : 'rolled back';
  return result.skipped.length > 0 ? `${ending} with skipped znodes` : ending;
}
