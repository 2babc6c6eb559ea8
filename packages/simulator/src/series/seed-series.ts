/**
 * Runs many seeds on worker threads, one per core. The outcomes are in seed order and do not depend
 * on the number of threads.
 */
import { availableParallelism } from 'node:os';
import type { SeedOutcome, SimulationOptions } from './seed-job.ts';
import { SeedThread } from './seed-thread.ts';

/** Consecutive seeds, up to a number of them or for a time. */
export interface SeedRange {
  readonly from: number;
  readonly count: number;
  /** No further seed begins after this time. Default: no limit. */
  readonly secondsMax?: number;
}

export interface SeedSeries extends SeedRange {
  /** Worker threads; as many as there are cores by default. */
  readonly jobs?: number;
  /** Whether to stop at the first failed seed; default false. */
  readonly untilFailure?: boolean;
  /** Called after each seed, in the order in which they end. */
  readonly onDone?: (outcome: SeedOutcome, done: number) => void;
}

/** The next series takes these, because V8 needs several seeds to compile the engine. */
const idleThreads: SeedThread[] = [];

/** Yields the seeds of a range, and always the first one. Its time counts from that one. */
export function* seedsOf({ from, count, secondsMax = Infinity }: SeedRange): Generator<number> {
  const endMs = performance.now() + secondsMax * 1000;
  let seed = from;
  do yield seed++;
  while (seed < from + count && performance.now() < endMs);
}

/**
 * Runs the seeds and returns their outcomes in order; with `untilFailure`, up to the first failure.
 */
export async function runSeries(
  options: SimulationOptions,
  series: SeedSeries,
): Promise<SeedOutcome[]> {
  const { count, untilFailure = false, jobs = availableParallelism() } = series;
  const isLast = ({ failure }: SeedOutcome): boolean => untilFailure && failure !== undefined;
  const outcomes: SeedOutcome[] = [];
  const seeds = seedsOf(series);
  const work = async (): Promise<void> => {
    const thread = idleThreads.pop() ?? new SeedThread();
    for (const seed of seeds) {
      const outcome = await thread.run({ options, seed });
      outcomes.push(outcome);
      series.onDone?.(outcome, outcomes.length);
      // This closes the generator, so the other threads stop too.
      if (isLast(outcome)) break;
    }
    idleThreads.push(thread);
  };
  await Promise.all(Array.from({ length: Math.min(jobs, count) }, work));
  outcomes.sort((a, b) => a.seed - b.seed);
  const lastSeed = outcomes.find(isLast)?.seed ?? Infinity;
  return outcomes.filter(({ seed }) => seed <= lastSeed);
}

/**
 * Reads an option of a series that is a whole number. @throws Error if it is none, or below `min`
 */
export function wholeNumber(option: string, text: string, min = 1): number {
  if (/^\d+$/.test(text) && Number(text) >= min) return Number(text);
  throw new Error(`Cannot simulate: --${option} is ${text}, expected a whole number from ${min}`);
}
