import { availableParallelism } from 'node:os';
import type { Mutant } from './mutant.ts';
import { type MutantOutcome, MutationRun } from './mutation-run.ts';

/** A deliberate fault and the budget for detecting it. */
export interface MutantTrial {
  readonly mutant: Mutant;
  /** Maximum number of seeds; 0 runs only the scripts. */
  readonly seedsMax: number;
  /** The first seed of this fault; default: that of the series. */
  readonly from?: number;
  /** The file of the script that notices the fault; all scripts are tried by default. */
  readonly script?: string | null;
}

/** Options of a series of deliberate faults. */
export interface MutantSeries {
  readonly trials: readonly MutantTrial[];
  /** The first seed; 1 by default. */
  readonly from?: number;
  /** Number of processes, each with its own copy of the packages; default: one per core. */
  readonly jobs?: number;
  /** Called with each outcome, in order of completion. */
  readonly onOutcome?: (mutant: Mutant, outcome: MutantOutcome) => void;
}

/** Runs all deliberate faults. Returns their outcomes by name. */
export async function runMutants(series: MutantSeries): Promise<Map<string, MutantOutcome>> {
  const { trials, from = 1, jobs = availableParallelism() } = series;
  const outcomes = new Map<string, MutantOutcome>();
  // The slowest run first, so that all cores finish at about the same time.
  const waiting = trials.toSorted((a, b) => costOf(a) - costOf(b));
  const work = async (): Promise<void> => {
    const run = new MutationRun();
    try {
      for (let trial = waiting.pop(); trial !== undefined; trial = waiting.pop()) {
        const outcome = await run.run(
          trial.mutant,
          trial.seedsMax,
          trial.from ?? from,
          trial.script,
        );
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
