import { errorText } from '@meerkat/protocol';
import type { SeedRuns } from '../ensemble/seed-runs.ts';
import { factoryOf, scenarioOf } from './recipe-scenarios.ts';
import { type RecipeReport, RecipeSimulation } from './recipe-simulation.ts';

/** Runs one seed and prints its trace. Returns whether all guarantees were kept. */
export async function simulateRecipe(
  seed: number,
  recipe: string | undefined,
  print: (line: string) => void,
): Promise<boolean> {
  const name = recipe ?? scenarioOf(seed);
  const simulation = new RecipeSimulation(seed, factoryOf(name));
  print(`recipe ${name}`);
  simulation.trace.follow(print);
  try {
    const report = await simulation.run();
    print(`seed ${seed} passes: ${describe(report)}; hash ${report.hash}`);
    return true;
  } catch (error) {
    print(`seed ${seed} fails: ${error instanceof Error ? error.stack : String(error)}`);
    print(`hash ${simulation.trace.hash}`);
    return false;
  }
}

/**
 * Runs many seeds. Prints a line per failed seed and a summary. Returns the number of failures.
 *
 * @param recipe the scenario of all seeds. Default: each seed selects one
 */
export async function simulateRecipes(runs: SeedRuns, recipe?: string): Promise<number> {
  const { from, count, untilFailure, print } = runs;
  const beganMs = performance.now();
  const totals = new Map<string, number>();
  const failures = new Map<string, string[]>();
  let simulatedMs = 0;
  let done = 0;
  let failed = 0;
  // Recipes throw many errors whose stacks are not used. Run a failed seed alone to see its stack.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  for (let seed = from; seed < from + count; seed++) {
    const name = recipe ?? scenarioOf(seed);
    done += 1;
    try {
      const report = await new RecipeSimulation(seed, factoryOf(name)).run();
      simulatedMs += report.simulatedMs;
      for (const [what, times] of report.counts) totals.set(what, (totals.get(what) ?? 0) + times);
    } catch (error) {
      failed += 1;
      const message = errorText(error);
      print(`seed ${seed} (${name}) fails: ${message}`);
      const rule = `${name}: ${message.split(':', 1)[0] ?? message}`;
      failures.set(rule, [...(failures.get(rule) ?? []), String(seed)]);
      if (untilFailure) break;
    }
  }
  Error.stackTraceLimit = stackTraceLimit;
  const seconds = (performance.now() - beganMs) / 1000;
  const list = [...totals].map(([what, times]) => `${times} ${what}`);
  print(
    `${done} seeds of recipes, ${failed} failed; ${(simulatedMs / 3_600_000).toFixed(1)} h simulated in ` +
      `${seconds.toFixed(0)} s; ${list.join(', ')}`,
  );
  for (const [rule, seeds] of failures) print(`${seeds.length} x ${rule}: ${seeds.join(' ')}`);
  return failed;
}

function describe({
  processes,
  lives,
  simulatedMs,
  servedAfterMs: healedAfterMs,
  counts,
}: RecipeReport): string {
  const list = [...counts].map(([what, times]) => `${times} ${what}`).join(', ');
  return (
    `${processes} processes in ${lives} lives, ${Math.round(simulatedMs / 1000)} s simulated, ` +
    `all served after ${healedAfterMs} ms; ${list}`
  );
}
