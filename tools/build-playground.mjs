// Builds the static files of the playground. Run after tsc. They go into the package of the
// console, which is published and installed with every server.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { minifySync as minifyWithSwc } from '@swc/core';
import { build } from 'esbuild';
import { minifySync } from 'oxc-minify';
import { replaceFiles } from './built-files.mjs';
import { buildSeedWorkers } from './seeds/build-seed-workers.mjs';
import { root } from './set-up.mjs';
import { licenses, pageOptions } from './static-files.mjs';
import { buildWorker, withEqualLists, withoutAudit, withShortAssertions } from './worker-build.mjs';

// The options are for `npm run simulate -- --open`.
const { values } = parseArgs({
  options: { outdir: { type: 'string' }, fault: { type: 'string' }, recipe: { type: 'string' } },
});
const outdir = values.outdir ?? join(root, 'packages', 'console', 'dist', 'playground');

const options = { ...pageOptions, absWorkingDir: join(root, 'packages', 'playground'), outdir };
const page = await build({
  ...options,
  entryPoints: [
    { in: 'src/page/index.html', out: 'index' },
    { in: 'src/page/main.tsx', out: 'playground' },
    { in: 'src/page/playground.css', out: 'playground' },
  ],
});
// A chunk shared with the page would bring all of the protocol to pages that run other workers.
const entryPoints = [{ in: 'src/worker/main.ts', out: 'worker' }];
const worker = await buildWorker(
  {
    ...options,
    entryPoints,
    plugins: [withEqualLists(), withoutAudit(), withShortAssertions(/engine[\\/]dist[\\/].*\.js$/)],
  },
  page.outputFiles,
  // Only a seed writes its settings, limits and times into a trace.
  /^(on|is(?!Final)|has|may|can)[A-Z]|(Max|Min|Ms|Ticks|Bytes|Enabled|Units|Count|Kb|Hi|Lo|Directory|Addresses|Weight|Beat|Turn|Names|Records|Znodes|Second|Factor|Autocreate|ProcessedZxid)$/,
);
const seedWorkers = await buildSeedWorkers(outdir, values, page.outputFiles);
replaceFiles(outdir, [
  ...[...page.outputFiles, ...worker.outputFiles, ...seedWorkers].map(minifiedAgain),
  { path: join(outdir, 'licenses.txt'), contents: licenses() },
]);

/**
 * Oxc's minifier saves another two percent after esbuild's, and SWC's one more.
 * @param {{ path: string, contents: Uint8Array | string }} file
 */
function minifiedAgain({ path, contents }) {
  if (!path.endsWith('.js')) return { path, contents };
  const options = { module: true, compress: { target: pageOptions.target } };
  const source = Buffer.from(contents).toString();
  // Statements compress better than sequences with commas.
  const compress = { passes: 3, sequences: false };
  const text = minifyWithSwc(source, { module: true, ecma: 2022, compress }).code;
  const { code, errors } = minifySync(path, text, options);
  if (errors.length > 0) throw new Error(`Cannot minify ${path}: ${errors[0]?.message}`);
  return { path, contents: code };
}
