import { type SeedRange, seedsOf } from '../series/seed-series.ts';

/**
 * Returns the seeds of a test: 1 to `lastByDefault`, or those of an environment variable. For
 * example, `MODEL_SEEDS=17` is one seed, `17..40` a range, and `17+60s` as many as begin in a
 * minute.
 */
export function seedRange(variable: string, lastByDefault: number): SeedRange {
  const text = process.env[variable] ?? `1..${lastByDefault}`;
  const [, first, last = first, seconds] = /^(\d+)(?:\.\.(\d+)|\+(\d+)s)?$/.exec(text) ?? [];
  const [from, count] = [Number(first), Number(last) - Number(first) + 1];
  if (seconds !== undefined) return { from, count: Infinity, secondsMax: Number(seconds) };
  if (count > 0) return { from, count };
  throw new Error(`Cannot simulate: ${variable} is ${text}, expected 17, 17..40 or 17+60s`);
}

/**
 * Runs the seeds of `seedRange` on this thread, and names the one that fails. Returns their number.
 */
export function forEachSeed(
  variable: string,
  lastByDefault: number,
  run: (seed: number) => void,
): number {
  let count = 0;
  for (const seed of seedsOf(seedRange(variable, lastByDefault))) {
    try {
      run(seed);
    } catch (cause) {
      throw new Error(`Seed ${seed} fails. Repeat it with ${variable}=${seed}`, { cause });
    }
    count++;
  }
  return count;
}
