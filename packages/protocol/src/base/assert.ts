/**
 * An invariant of Meerkat's own code was violated, which is a bug. The process exits. Never thrown
 * for invalid input, which is validated instead.
 */
export class InvariantError extends Error {
  override readonly name: string = 'InvariantError';
}

/**
 * Throws when `condition` is false, also in production.
 *
 * @param message the invariant, as a constant string, so that a successful assertion is cheap
 * @param a a number for the error message
 * @param b another number for the error message
 * @throws InvariantError when `condition` is false
 */
export function assert(
  condition: boolean,
  message: string,
  a?: number,
  b?: number,
): asserts condition {
  if (!condition) fail(message, a, b);
}

function fail(message: string, a: number | undefined, b: number | undefined): never {
  const numbers = [a, b].filter((n) => n !== undefined).join(', ');
  throw new InvariantError(numbers === '' ? message : `${message} (${numbers})`);
}
