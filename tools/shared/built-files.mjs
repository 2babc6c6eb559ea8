// Reads and writes the files of a build by their contents. Imports only Node modules.
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';

/** @typedef {{ path: string, contents: string | Uint8Array }} BuiltFile */

/**
 * Lists the files below a folder, which may be missing.
 * @param {string} folder
 * @param {RegExp} [skipped] names of files and folders
 * @returns {string[]}
 */
export function filesBelow(folder, skipped) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (skipped?.test(entry.name)) return [];
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesBelow(path, skipped) : [path];
  });
}

/**
 * A hash of the paths and contents of files.
 * @param {readonly string[]} paths
 */
export function contentHash(paths) {
  const hash = createHash('sha1');
  for (const path of paths.toSorted()) {
    const contents = readFileSync(path);
    hash.update(`${path} ${contents.length}\n`).update(contents);
  }
  return hash.digest('hex');
}

/**
 * Reads the files below `source`, with the paths that their copies in `target` have.
 * @param {string} source
 * @param {string} target
 * @returns {BuiltFile[]}
 */
export function copiesOf(source, target) {
  return filesBelow(source).map((path) => ({
    path: join(target, relative(source, path)),
    contents: readFileSync(path),
  }));
}

/**
 * Replaces the contents of `folder`. Servers may be running from it, so a file is written only if
 * it differs, and in one step.
 * @param {string} folder
 * @param {readonly BuiltFile[]} files
 */
export function replaceFiles(folder, files) {
  const obsolete = new Set(filesBelow(folder));
  const temporary = `${folder}.${process.pid}.tmp`;
  for (const { path, contents } of files) {
    if (obsolete.delete(path) && readFileSync(path).equals(Buffer.from(contents))) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(temporary, contents);
    renameSync(temporary, path);
  }
  for (const path of obsolete) rmSync(path, { force: true });
}
