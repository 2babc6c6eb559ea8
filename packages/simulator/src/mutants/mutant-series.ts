import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { type SeedRange, seedsOf } from '../series/seed-series.ts';
import type { Mutant } from './mutant.ts';
import { type MutantOutcome, runMutant } from './mutation-run.ts';

/** Options of a series of deliberate faults. */
export interface MutantSeries {
  /**
   * The seeds to search for each fault. Default: the one that has caught it last, then 1 to 300.
   */
  readonly seeds?: SeedRange | undefined;
  /** Number of faults that run at the same time; default: one per core. */
  readonly jobs?: number;
  /** Called with each outcome, in order of completion. */
  readonly onOutcome?: (mutant: Mutant, outcome: MutantOutcome) => void;
}

export const searchedSeeds: SeedRange = { from: 1, count: 300 };

/** The seed that has caught each fault. Changes of the code shift them, so they are not in git. */
const cacheUrl = new URL('../../../../.build/mutant-seeds.json', import.meta.url);

/** Runs deliberate faults. Returns those that were not caught, each with the reason. */
export async function runMutants(
  mutants: readonly Mutant[],
  { seeds, jobs = availableParallelism(), onOutcome }: MutantSeries = {},
): Promise<string[]> {
  const missed: string[] = [];
  const waiting = mutants.values();
  const work = async (): Promise<void> => {
    for (const mutant of waiting) {
      const range = seeds ?? searchedSeeds;
      const first = seeds?.from ?? readCache()[mutant.name] ?? range.from;
      const outcome = await runMutant(mutant, new Set([first, ...seedsOf(range)]));
      if (!outcome.isCaught) missed.push(`${mutant.name}: ${outcome.finding}`);
      if (outcome.seed !== undefined) writeCache({ ...readCache(), [mutant.name]: outcome.seed });
      onOutcome?.(mutant, outcome);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, mutants.length) }, work));
  return missed;
}

function readCache(): Record<string, number> {
  try {
    return JSON.parse(readFileSync(cacheUrl, 'utf8')) as Record<string, number>;
  } catch {
    // Without the cache, the search only takes longer.
    return {};
  }
}

function writeCache(seeds: Readonly<Record<string, number>>): void {
  mkdirSync(new URL('.', cacheUrl), { recursive: true });
  writeFileSync(cacheUrl, JSON.stringify(seeds, null, 2));
}
