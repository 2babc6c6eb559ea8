// Bundles the modules of the server into one file, because finding and linking them takes most of a
// server's start (docs/decisions/0010-one-file-for-the-server.md). Run after tsc.
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { build } from 'esbuild';
import { keepConstants } from './keep-constants.mjs';
import { root } from './set-up.mjs';

const dist = join(root, 'packages', 'server', 'dist');
const folder = join(dist, 'bundle');
const outfile = join(folder, 'run-server.js');
const serverPackages = ['protocol', 'engine', 'archive', 'client', 'api', 'admin', 'server'];

// A server that is started meanwhile loads the single modules.
rmSync(join(folder, 'inputs.json'), { force: true });
// Recorded before the modules are read, so that later changes make the bundle outdated.
const inputs = modificationTimes(folder, serverPackages);
/** @type {import('esbuild').BuildOptions} */
const options = {
  bundle: true,
  // Loaded only by servers whose settings need them.
  external: ['@meerkat/sasl', '@meerkat/tls'],
  platform: 'node',
  format: 'esm',
  target: 'node20.19',
  sourcemap: true,
  sourcesContent: false,
  logLevel: 'warning',
  banner: {
    // For CommonJS dependencies.
    js: "import { createRequire as makeRequire } from 'node:module';\nconst require = makeRequire(import.meta.url);",
  },
};
const programs = [
  'run-server.js',
  'security/tls-threads/tls-worker.js',
  'placement/plain-worker.js',
].map((file) => join(dist, file));
await build({ ...options, entryPoints: programs, entryNames: '[name]', outdir: folder });
// The routes of the admin thread become a file of their own, which the first request loads.
const adminDist = join(root, 'packages', 'admin', 'dist');
const outdir = join(adminDist, 'bundle');
rmSync(outdir, { recursive: true, force: true });
await build({ ...options, entryPoints: [join(adminDist, 'thread.js')], outdir, splitting: true });
writeFileSync(outfile, keepConstants(readFileSync(outfile, 'utf8')));
await removeWhitespace(outfile);
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, 'inputs.json'), `${JSON.stringify(inputs, null, 2)}\n`);

await bundleOperations();

/** Bundles the commands for backups, history and files. Each still loads only its own code. */
async function bundleOperations() {
  const cliDist = join(root, 'packages', 'cli', 'dist');
  const target = join(cliDist, 'bundle');
  rmSync(target, { recursive: true, force: true });
  const times = modificationTimes(target, [...serverPackages, 'tls', 'sasl', 'cli']);
  await build({
    ...options,
    entryPoints: [join(cliDist, 'operations', 'operation-commands.js')],
    external: ['commander', 'minio'],
    outdir: target,
    splitting: true,
    sourcemap: false,
  });
  writeFileSync(join(target, 'inputs.json'), JSON.stringify(times));
}

/**
 * Removes comments and indentation, a third of the text that a server parses and keeps in memory.
 * The rest is ASCII, which V8 stores with one byte per character instead of two. Names do not
 * change, and the source map is updated.
 * @param {string} file
 */
function removeWhitespace(file) {
  return build({
    entryPoints: [file],
    outfile: file,
    allowOverwrite: true,
    minifyWhitespace: true,
    // Node.js prints the line of an uncaught error.
    lineLimit: 500,
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'warning',
  });
}

/**
 * Modification times of the compiled packages in the bundle, in ms, by their path relative to the
 * bundle.
 * @param {string} bundle its folder
 * @param {string[]} packages
 * @returns {Record<string, number>}
 */
function modificationTimes(bundle, packages) {
  const files = packages.map((name) => join(root, 'packages', name, 'dist', '.src.tsbuildinfo'));
  return Object.fromEntries(
    files.map((file) => [relative(bundle, file).split(sep).join('/'), statSync(file).mtimeMs]),
  );
}
