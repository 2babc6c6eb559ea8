// Builds the static files of the web console and prints their compressed sizes.
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { replaceFiles } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';
import { kilobytes, licenses, pageOptions } from './static-files.mjs';

const folder = join(root, 'packages', 'console');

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
  });
  const files = [...outputFiles, { path: join(outdir, 'licenses.txt'), contents: licenses() }];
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
