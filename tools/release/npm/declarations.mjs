import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root, runTool } from '../../shared/set-up.mjs';
import { stagingFolder } from '../staging.mjs';
import { linkDeclarations } from './rollup.mjs';

const packages = join(root, 'packages');

/**
 * The references that a declaration file needs if it matches, so that it compiles with any `lib`
 * and `types` of an application.
 */
const references = [
  { pattern: /Disposable|Symbol\.(asyncD|d)ispose/, attribute: 'lib="esnext.disposable"' },
  { pattern: /\bErrorOptions\b/, attribute: 'lib="es2022.error"' },
  { pattern: /from 'node:/, attribute: 'types="node"' },
];

/**
 * The folder with the declarations of all source files, once the compiler has emitted them.
 * @type {string | undefined}
 */
let emitted;

/**
 * Writes the declarations that the entry points need, with their doc comments.
 * @param {Readonly<Record<string, string>>} entries paths of source files, by output name
 * @param {string} dist
 * @param {import('./rollup.mjs').Peers} [peers]
 */
export async function writeDeclarations(entries, dist, peers) {
  const generate = await linkDeclarations(entries, declarationOf, peers);
  const chunks = await generate({
    entryFileNames: '[name].d.ts',
    chunkFileNames: 'types-[hash].d.ts',
  });
  for (const { name, fileName, code } of chunks) {
    const header = references
      .filter(({ pattern }) => pattern.test(code))
      .map(({ attribute }) => `/// <reference ${attribute} />\n`);
    const entry = fileName === `${name}.d.ts` ? entries[name] : undefined;
    const body = entry === undefined ? code : await markTypeExports(code, entry);
    writeFileSync(join(dist, fileName), header.join('') + body);
  }
}

/**
 * Returns the path of the declarations of a source file.
 * @param {string} source below `packages`, or a path that an emitted file imports
 */
function declarationOf(source) {
  emitted ??= emitDeclarations();
  const path = source.startsWith(emitted) ? source : join(emitted, relative(packages, source));
  return path.replace(/\.[jt]s$/, '.d.ts');
}

function emitDeclarations() {
  const folder = stagingFolder('npm/declarations');
  const project = join(import.meta.dirname, 'tsconfig.declarations.json');
  const status = runTool('tsc', ['--project', project, '--outDir', folder]);
  if (status !== 0) throw new Error(`Cannot emit the declarations: tsc ended with ${status}`);
  return folder;
}

/**
 * Restores the modifier `type` of exports, which the bundler drops from classes.
 * @param {string} code the declarations of an entry point
 * @param {string} entry the path of its source file
 */
async function markTypeExports(code, entry) {
  const values = /** @type {object} */ (await import(pathToFileURL(entry).href));
  const mark = (/** @type {string} */ item) =>
    item.replace(/.* as /, '') in values ? item : `type ${item}`;
  return code.replace(/(?<=^export \{ ).*(?= \})/gm, (list) =>
    list.split(', ').map(mark).join(', '),
  );
}
