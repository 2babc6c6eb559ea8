import { join } from 'node:path';
import { consumersPath } from '../paths.ts';

/** The binary of the oldest supported release of Node.js. */
export const oldestNodePath: string = consumerPath(`node-26-${process.arch}/bin/node`);

/** A file of the downloaded runtimes, compilers and linters. */
export function consumerPath(path: string): string {
  return join(consumersPath, 'node_modules', path);
}
