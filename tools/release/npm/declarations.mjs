import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { link } from './rollup.mjs';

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
 * Writes the declarations that the entry points need, with their doc comments.
 * @param {Readonly<Record<string, string>>} entries paths of compiled modules, by output name
 * @param {string} dist
 * @param {import('./rollup.mjs').Peers} [peers]
 */
export async function writeDeclarations(entries, dist, peers) {
  const generate = await link(entries, '.d.ts', peers);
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
 * Restores the modifier `type` of exports, which the bundler drops from classes.
 * @param {string} code the declarations of an entry point
 * @param {string} entry the path of its compiled module
 */
async function markTypeExports(code, entry) {
  const values = /** @type {object} */ (await import(pathToFileURL(entry).href));
  const mark = (/** @type {string} */ item) =>
    item.replace(/.* as /, '') in values ? item : `type ${item}`;
  return code.replace(/(?<=^export \{ ).*(?= \})/gm, (list) =>
    list.split(', ').map(mark).join(', '),
  );
}
