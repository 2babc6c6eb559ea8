/** Checks for values from links and files. */
import { isWhole } from '../playback/action-codec.ts';
import { seedLimits } from './limits.ts';
import type { SeedOptions } from './seed-run.ts';

export type Check = (value: unknown) => boolean;

/** Checks an object. The compiler demands a check for every field of `T`. */
export function fields<T>(checks: Record<keyof T, Check>): (value: unknown) => value is T {
  const entries = Object.entries<Check>(checks);
  return (value): value is T =>
    typeof value === 'object' &&
    value !== null &&
    entries.every(([key, check]) => check(Reflect.get(value, key)));
}

export function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check);
}

export function oneOf(...values: readonly unknown[]): Check {
  return (value) => values.includes(value);
}

export function orNull(check: Check): Check {
  return (value) => value === null || check(value);
}

export function orMissing(check: Check): Check {
  return (value) => value === undefined || check(value);
}

export const isNumber: Check = Number.isFinite;
export const isText: Check = (value) => typeof value === 'string';
export const isFlag = oneOf(true, false);

/** A name becomes part of a command that the user may copy. */
const isName: Check = (value) => typeof value === 'string' && /^[a-z][a-z-]{0,63}$/.test(value);
const counts = Array.from({ length: seedLimits.membersMax + 1 }, (_, count) => String(count));

export const isSeedOptions = fields<SeedOptions>({
  seed: isWhole(0, Number.MAX_SAFE_INTEGER),
  recipe: orMissing(isName),
  fault: orMissing(isName),
  plain: orMissing(isFlag),
  voters: orMissing(oneOf(...counts.slice(1))),
  spares: orMissing(oneOf(...counts)),
});
