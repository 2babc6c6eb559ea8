// The facts that the executables and the Debian packages share.
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../../set-up.mjs';

/** The processors, with their names in Node.js and in Debian. */
export const architectures = { x64: 'amd64', arm64: 'arm64' };

/**
 * The name of the archive with an executable, without `.tar.gz`, and of the folder in it.
 * @param {string} arch a key of `architectures`
 */
export function archiveName(arch) {
  return `meerkat-${manifestOf(root).version}-linux-${arch}`;
}

/**
 * Reads the package.json of a folder.
 * @param {string} folder
 */
export function manifestOf(folder) {
  return /** @type {{ name: string, version: string, license?: string }} */ (
    JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  );
}

/**
 * Creates an empty folder for intermediate files.
 * @param {string} path below .build/staging
 */
export function stagingFolder(path) {
  const folder = join(root, '.build', 'staging', path);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  return folder;
}

/**
 * Runs a program and returns its output.
 * @param {string} program
 * @param {readonly string[]} args
 * @throws when the program is missing or fails
 */
export async function run(program, args, cwd = root) {
  try {
    return (await promisify(execFile)(program, args, { cwd })).stdout;
  } catch (cause) {
    if (/** @type {NodeJS.ErrnoException} */ (cause).code !== 'ENOENT') throw cause;
    throw new Error(`Cannot build for Linux: ${program} is missing. Install it`, { cause });
  }
}
