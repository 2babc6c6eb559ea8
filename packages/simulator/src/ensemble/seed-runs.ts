import type { Trace } from '@meerkat/world';

/** The seeds to run one after the other, and the output. */
export interface SeedRuns {
  readonly from: number;
  readonly count: number;
  /** Whether to stop at the first failed seed; default false. */
  readonly untilFailure?: boolean;
  /** Whether every event is printed; default false. */
  readonly isTraced?: boolean;
  readonly print: (line: string) => void;
}

/** Runs seeds, and prints a line for each that fails. Returns how many have run and failed. */
export async function runSeeds<Simulation extends { readonly trace: Trace }>(
  { from, count, untilFailure, isTraced, print }: SeedRuns,
  create: (seed: number) => Simulation,
  run: (simulation: Simulation) => Promise<unknown>,
): Promise<{ seeds: number; failed: number }> {
  let [seeds, failed] = [0, 0];
  while (seeds < count && !(untilFailure && failed > 0)) {
    const seed = from + seeds++;
    const simulation = create(seed);
    if (isTraced) simulation.trace.follow(print);
    try {
      await run(simulation);
    } catch (error) {
      failed++;
      const { stack, message } = error as Error;
      print(`seed ${seed} fails: ${isTraced ? stack : message}`);
    }
  }
  return { seeds, failed };
}
