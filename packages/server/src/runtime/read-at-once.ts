import { readSync } from 'node:fs';

/**
 * Reads up to `length` bytes from the descriptor of a socket that Node does not read.
 *
 * @returns their number; 0 after the last one, and null if none have arrived
 * @throws the error of the connection
 */
export function readAtOnce(descriptor: number, into: Uint8Array, length: number): number | null {
  // Node reports an empty socket with an error, whose stack trace costs more than the system call.
  // An assignment would throw under `--frozen-intrinsics`.
  const { stackTraceLimit } = Error;
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return readSync(descriptor, into, 0, length, null);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return null;
    throw error;
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}
