// The steps that the builders of all artifacts share.
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { buildWhenNeeded, commandModules } from '../build/parts.ts';
import { copiesOf, replaceFiles } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {string} [description]
 * @property {string[]} [keywords]
 * @property {string} [license]
 * @property {string} [type]
 * @property {object} [repository]
 * @property {object} [engines]
 * @property {string[]} [files]
 * @property {object} [exports]
 * @property {object} [imports]
 * @property {object} [typesVersions]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [peerDependencies]
 */

/**
 * Reads the package.json of a folder.
 * @param {string} folder
 */
export function manifestOf(folder) {
  return /** @type {Manifest} */ (JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')));
}

/**
 * Replaces a folder in the paths of fields of a package.json.
 * @param {object} fields
 * @param {string} from
 * @param {string} to
 */
export function movePaths(fields, from, to) {
  return /** @type {object} */ (JSON.parse(JSON.stringify(fields).replaceAll(from, to)));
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
 * Copies the files of the command, without source maps and the comments that name them.
 * @param {string} modules the folder `node_modules` to fill
 * @param {string} [keptMap] the name of a source map that is copied too
 */
export function copyCommand(modules, keptMap) {
  buildWhenNeeded('command');
  const files = copiesOf(commandModules, modules)
    .filter(({ path }) => !path.endsWith('.map') || basename(path) === keptMap)
    .map(({ path, contents }) => ({
      path,
      contents: path.endsWith('.js')
        ? contents.toString().replace(/^\/\/# sourceMappingURL=.*/gm, '')
        : contents,
    }));
  replaceFiles(modules, files);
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
    throw new Error(`Cannot build the release: ${program} is missing. Install it`, { cause });
  }
}
