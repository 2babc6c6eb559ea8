import { join } from 'node:path';
import { consumersPath } from '../../../harness/paths.ts';

/** The tested versions of Node.js. Of version 20 it is the oldest supported release. */
export const nodeVersions: readonly number[] = [20, 22, 24, 26];

/** The binary of one of `nodeVersions`. */
export function nodePath(version: number): string {
  return consumerPath(`node-${version}-${process.arch}/bin/node`);
}

/** A file of the downloaded runtimes, compilers and linters. */
export function consumerPath(path: string): string {
  return join(consumersPath, 'node_modules', path);
}
