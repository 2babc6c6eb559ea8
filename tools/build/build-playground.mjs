// Builds the static files of the playground. They go into the package of the console,
// which is published and installed with every server.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { buildSeedWorkers } from '../seeds/build-seed-workers.mjs';
import { replaceFiles } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';
import { licenses, pageOptions } from './static-files.mjs';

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
const worker = await build({ ...options, entryPoints });
replaceFiles(outdir, [
  ...page.outputFiles,
  ...worker.outputFiles,
  ...(await buildSeedWorkers(outdir, values)),
  { path: join(outdir, 'licenses.txt'), contents: licenses() },
]);
