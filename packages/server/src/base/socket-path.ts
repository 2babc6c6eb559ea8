import { closeSync, openSync } from 'node:fs';
import { join, relative } from 'node:path';

/**
 * The limit of the kernel is 104 to 108 bytes, including a zero at the end. Node truncates longer
 * paths silently.
 */
const pathBytesMax = 103;

/**
 * Calls `use` with a path of the file that is short enough for a socket.
 *
 * @returns false when there is no such path
 */
export async function withSocketPath<Result>(
  directory: string,
  name: string,
  use: (path: string) => Promise<Result>,
): Promise<Result | false> {
  for (const path of [join(directory, name), relative('', join(directory, name))]) {
    if (Buffer.byteLength(path) <= pathBytesMax) return await use(path);
  }
  if (process.platform !== 'linux') return false;
  const descriptor = openSync(directory, 'r');
  try {
    return await use(`/proc/self/fd/${descriptor}/${name}`);
  } finally {
    closeSync(descriptor);
  }
}
