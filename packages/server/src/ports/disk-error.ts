import { DiskError } from '@meerkat/engine';

/**
 * Converts an error of `node:fs` or `node:zlib`.
 *
 * @param action the failed action, as in "Cannot <action> <path>"
 */
export function toDiskError(cause: unknown, path: string, action: string): DiskError {
  const code = errorCodeOf(cause) ?? String(cause);
  const error = new DiskError(code, path, action);
  error.cause = cause;
  return error;
}

/**
 * The code of an error of Node, such as `ENOENT`; null if it has none. In Jest, where the test kit
 * may run, these errors come from another realm and are not instances of `Error`.
 */
export function errorCodeOf(error: unknown): string | null {
  return typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : null;
}
