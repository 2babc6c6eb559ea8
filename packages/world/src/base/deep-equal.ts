import { assert } from '@meerkat/protocol';

/**
 * Compares primitives, arrays, plain objects and sets of primitives, like Node's
 * `isDeepStrictEqual`.
 *
 * @throws InvariantError for other objects, so that a checker cannot overlook a difference in them
 */
export function isDeepEqual(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (!isObject(one) || !isObject(other)) return false;
  const prototype: unknown = Object.getPrototypeOf(one);
  if (prototype !== Object.getPrototypeOf(other)) return false;
  if (Array.isArray(one) && Array.isArray(other)) {
    return one.length === other.length && one.every((item, i) => isDeepEqual(item, other[i]));
  }
  if (one instanceof Set && other instanceof Set) {
    return one.size === other.size && [...one].every((item) => other.has(item));
  }
  assert(prototype === Object.prototype, 'only plain data is compared');
  let count = 0;
  for (const key in one) {
    const value = other[key];
    if (!isDeepEqual(one[key], value) || (value === undefined && !(key in other))) return false;
    count++;
  }
  return count === Object.keys(other).length;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
