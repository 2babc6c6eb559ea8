// Builds the static files of the web console and prints their compressed sizes.
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { minify } from '@swc/core';
import { build } from 'esbuild';
import { chinese } from '#packages/console/src/language/chinese.ts';
import { keyOf } from '#packages/console/src/language/text-key.ts';
import { replaceFiles } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';
import { kilobytes, licenses, pageOptions } from './static-files.mjs';

const folder = join(root, 'packages', 'console');

/**
 * Leaves out uPlot's bars, steps, splines, legend, scatter plots and scales that are not linear,
 * and its helpers for tables and time zones. The charts use none, and esbuild cannot tell that.
 * @type {import('esbuild').Plugin}
 */
const linesOnly = {
  name: 'lines-only',
  setup: (builder) =>
    builder.onLoad({ filter: /uPlot\.esm\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8')
        .replace(/\(paths\.(bars|stepped|spline) += \w+\);/g, '')
        .replaceAll('if (showLegend', 'if (false')
        .replace(/\bmode == ([12])\b/g, (_, mode) => String(mode === '1'))
        .replace(/\b(\w+\.)?distr == (2|3|4|100)\b|\bxScaleDistr == [234]\b/g, 'false')
        .replace(/uPlot\.(join|tzDate|rangeLog|rangeAsinh) += \w+;/g, ''),
    })),
};

/**
 * Replaces the English texts in the table of translations by their short keys.
 * @type {import('esbuild').Plugin}
 */
const shortKeys = {
  name: 'short-keys',
  setup: (builder) =>
    builder.onLoad({ filter: /[\\/]chinese\.ts$/ }, () => {
      const table = new Map();
      for (const [english, translated] of Object.entries(chinese)) {
        if (table.has(keyOf(english)))
          throw new Error(`Cannot build the console: reword "${english}", whose key is taken`);
        table.set(keyOf(english), translated);
      }
      return { contents: `export const chinese = ${JSON.stringify(Object.fromEntries(table))}` };
    }),
};

/**
 * Minifies the main script again, because SWC inlines functions and esbuild does not.
 * @param {import('esbuild').OutputFile} file
 */
async function minified({ path, contents, text }) {
  if (basename(path) !== 'console.js') return { path, contents };
  return { path, contents: Buffer.from((await minify(text, { module: true })).code) };
}

/**
 * Builds the console into `outdir`.
 * @param {string} outdir
 * @param {number} budgetBytes for all files together, compressed with gzip
 * @throws when the files exceed the budget; nothing is written then
 */
export async function buildConsole(outdir = join(folder, 'dist', 'static'), budgetBytes = 200_000) {
  const { outputFiles } = await build({
    ...pageOptions,
    absWorkingDir: folder,
    entryPoints: [
      { in: 'src/index.html', out: 'index' },
      { in: 'src/main.tsx', out: 'console' },
      { in: 'src/styles/console.css', out: 'console' },
    ],
    outdir,
    plugins: [linesOnly, shortKeys],
  });
  const built = await Promise.all(outputFiles.map(minified));
  const files = [...built, { path: join(outdir, 'licenses.txt'), contents: licenses() }];
  const sizes = files.map(({ path, contents }) => ({
    name: basename(path),
    bytes: gzipSync(contents).length,
  }));
  const totalBytes = sizes.reduce((sum, { bytes }) => sum + bytes, 0);
  console.error(`Console: ${kilobytes(totalBytes)} compressed`);
  for (const { name, bytes } of sizes) console.error(`${kilobytes(bytes).padStart(10)}  ${name}`);
  if (totalBytes > budgetBytes) {
    throw new Error(`Cannot build the console: it exceeds its budget of ${kilobytes(budgetBytes)}`);
  }
  replaceFiles(outdir, files);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildConsole();
