// Builds the static files of the web console and prints their compressed sizes. Run after tsc.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { root } from './set-up.mjs';

const folder = join(root, 'packages', 'console');

/**
 * Builds the console into `outdir`.
 * @param {string} outdir
 * @param {number} budgetBytes for all files together, compressed with gzip
 * @throws when the files exceed the budget; nothing is written then
 */
export async function buildConsole(outdir = join(folder, 'dist', 'static'), budgetBytes = 200_000) {
  const { outputFiles } = await build({
    absWorkingDir: folder,
    entryPoints: [
      { in: 'src/index.html', out: 'index' },
      { in: 'src/main.tsx', out: 'console' },
      { in: 'src/styles/console.css', out: 'console' },
    ],
    outdir,
    write: false,
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    charset: 'utf8',
    target: ['chrome120', 'firefox128', 'safari17.4'],
    loader: { '.html': 'copy', '.woff2': 'file' },
    logLevel: 'warning',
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
  rmSync(outdir, { recursive: true, force: true });
  mkdirSync(outdir, { recursive: true });
  for (const { path, contents } of files) writeFileSync(path, contents);
}

/** The licenses of the bundled libraries and fonts, which must accompany their copies. */
function licenses() {
  const { dependencies } = /** @type {{ dependencies: Record<string, string> }} */ (
    JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  );
  return Object.keys(dependencies)
    .filter((name) => !name.startsWith('@meerkat/'))
    .map(
      (name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`,
    )
    .join('\n\n');
}

/** @param {number} bytes */
function kilobytes(bytes) {
  return `${(bytes / 1000).toFixed(1)} KB`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildConsole();
