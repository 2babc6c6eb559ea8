import { availableParallelism } from 'node:os';
import type { Mutant } from './mutant.ts';
import { type MutantOutcome, MutationRun } from './mutation-run.ts';

/** A deliberate fault, and how far to look for it. */
export interface MutantTrial {
  readonly mutant: Mutant;
  /** Seeds that may pass it by; 0: only the scripts are tried. */
  readonly seedsMax: number;
  /** The file of the script that notices the fault; all scripts are tried by default. */
  readonly script?: string | null;
}

/** Which faults are tried, and how. */
export interface MutantSeries {
  readonly trials: readonly MutantTrial[];
  /** The first seed; 1 by default. */
  readonly from?: number;
  /**
   * Processes, each with a copy of its own to do harm to; as many as there are cores by default.
   */
  readonly jobs?: number;
  /** Called with what became of each, in the order in which they end. */
  readonly onOutcome?: (mutant: Mutant, outcome: MutantOutcome) => void;
}

/** Tries all of them. Returns what became of each, by name. */
export async function runMutants(series: MutantSeries): Promise<Map<string, MutantOutcome>> {
  const { trials, from = 1, jobs = availableParallelism() } = series;
  const outcomes = new Map<string, MutantOutcome>();
  // Those that take longest begin, so that no core is left with one of them in the end.
  const waiting = trials.toSorted((a, b) => costOf(a) - costOf(b));
  const work = async (): Promise<void> => {
    const run = new MutationRun();
    try {
      for (let trial = waiting.pop(); trial !== undefined; trial = waiting.pop()) {
        const outcome = await run.run(trial.mutant, trial.seedsMax, from, trial.script);
        outcomes.set(trial.mutant.name, outcome);
        series.onOutcome?.(trial.mutant, outcome);
      }
    } finally {
      run.close();
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, trials.length) }, work));
  return outcomes;
}

function costOf({ seedsMax }: MutantTrial): number {
  return seedsMax === 0 ? Number.POSITIVE_INFINITY : seedsMax;
}
