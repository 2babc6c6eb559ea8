// Writes the command as it is shipped. The files have the layout of installed packages, so that
// threads, pages and libraries are found as in any installation. Each entry point is a bundle,
// because Node loads hundreds of modules slowly. Run after the builds of the pages.
import { basename, dirname, join } from 'node:path';
import { build } from 'esbuild';
import { manifestOf } from '../release/staging.mjs';
import { copiesOf, replaceFiles } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';
import { keepConstants } from './keep-constants.mjs';
import { commandModules } from './parts.ts';

/** @typedef {import('../shared/built-files.mjs').BuiltFile} BuiltFile */
/** @typedef {import('esbuild').BuildOptions} BuildOptions */

/** The libraries that are loaded by their name at run time, which bundlers do not follow. */
const libraries = ['jks-js', 'koffi', 'minizlib', 'node-forge', 'snappyjs'];

/** A server loads TLS and SASL only if its settings need them. */
const optionalPackages = ['@meerkat/security'];

/** @satisfies {BuildOptions} */
const common = {
  absWorkingDir: root,
  write: false,
  platform: 'node',
  target: 'node26',
  sourcesContent: false,
  logLevel: 'warning',
};

/** Entry points share chunks, and load the code behind `import()` on demand. */
const split = {
  splitting: true,
  // At the depth of the modules that read ../../package.json.
  chunkNames: 'dist/chunks/[name]-[hash]',
};

/** Classes that the bundler renames keep their names in errors. */
const named = { ...split, keepNames: true };

/**
 * The code that a thread must not contain, by its entry point. The main thread serves clients
 * without the libraries of the admin server, and only the main thread has the state of the engine.
 * @type {Readonly<Record<string, RegExp>>}
 */
const forbiddenModules = {
  published:
    /^node_modules\/(fastify|typebox)\/|^packages\/client\/|^packages\/server\/src\/admin\/.*routes\.ts$/,
  'admin/admin-worker': /^packages\/server\/src\/admin\/(.*\/)?answers\.ts$/,
};

const files = await Promise.all([
  bundle('cli', ['main'], {
    ...named,
    entryNames: 'bin/meerkat',
    external: ['@meerkat/server/run-server'],
  }),
  bundleServer(),
  bundle('server', ['threads/tls/tls-worker', 'threads/placement/plain-worker'], {
    external: optionalPackages,
  }),
  bundle(
    'server',
    [
      'audit/audit-worker',
      'admin/backup/copy-worker',
      'admin/past/index-worker',
      'admin/past/past-worker',
    ],
    named,
  ),
  bundle('server', ['admin/admin-worker'], { ...split, external: optionalPackages }),
  bundle('security', ['sasl/index', 'tls/index', 'tls/stores/index', 'tls/trust/index'], named),
  ...libraries.map(bundleLibrary),
]);
replaceFiles(commandModules, [
  ...files.flat(),
  ...['static', 'playground'].flatMap((page) =>
    copiesOf(join(sourceOf('console'), 'dist', page), join(targetOf('console'), 'dist', page)),
  ),
  ...['console', 'security'].map((name) => manifest(name)),
  manifest('cli', { imports: threadsOfServer() }),
  manifest('server', {
    exports: { './run-server': './dist/bundle/run-server.js', './dist/*': './dist/*' },
  }),
]);

/**
 * The server finds the programs of its threads through `imports` in the nearest package.json. The
 * bundle of the command line contains a server too, which `meerkat init` starts.
 */
function threadsOfServer() {
  const imports = JSON.stringify(manifestOf(sourceOf('server')).imports);
  const inServer = imports.replace(/"\.\/src\/([^"]+)\.ts"/g, '"@meerkat/server/dist/$1.js"');
  return /** @type {object} */ (JSON.parse(inServer));
}

/**
 * Bundles modules of a package. By default, `src/a/b.ts` becomes `dist/a/b.js`.
 * @param {string} name a folder in `packages`
 * @param {readonly string[]} entries paths in its `src`, without `.ts`
 * @param {BuildOptions} options
 */
async function bundle(name, entries, options) {
  const { outputFiles, metafile } = await build({
    ...common,
    entryPoints: entries.map((entry) => join(sourceOf(name), 'src', `${entry}.ts`)),
    entryNames: 'dist/[dir]/[name]',
    outbase: join(sourceOf(name), 'src'),
    outdir: targetOf(name),
    bundle: true,
    format: 'esm',
    sourcemap: true,
    banner: {
      // For CommonJS dependencies.
      js: "const require = process.getBuiltinModule?.('module').createRequire(import.meta.url);",
    },
    ...options,
    metafile: true,
  });
  for (const entry of entries) checkModules(entry, metafile);
  return outputFiles ?? [];
}

/**
 * Throws if a bundle imports one of its `forbiddenModules`, and names the import.
 * @param {string} entry
 * @param {import('esbuild').Metafile} metafile
 */
function checkModules(entry, { inputs }) {
  const forbidden = forbiddenModules[entry];
  if (forbidden === undefined) return;
  for (const [importer, { imports }] of Object.entries(inputs)) {
    const found = imports.find(({ path }) => forbidden.test(path));
    if (found === undefined || forbidden.test(importer)) continue;
    throw new Error(`${entry} must not contain ${found.path}, which ${importer} imports`);
  }
}

/**
 * The main thread of a server is one file without comments and indentation, a third of the text
 * that it would parse and keep in memory. The rest is ASCII, which V8 stores with one byte per
 * character instead of two. Names do not change. The command and `meerkat/server` both load it.
 * @returns {Promise<BuiltFile[]>}
 */
async function bundleServer() {
  const [file] = await bundle('server', ['published'], {
    entryNames: 'dist/bundle/run-server',
    external: optionalPackages,
    sourcemap: 'inline',
  });
  if (file === undefined) throw new Error('a bundle has a file');
  const { path, text } = file;
  const { outputFiles } = await build({
    ...common,
    stdin: { contents: keepConstants(text), sourcefile: basename(path), resolveDir: dirname(path) },
    outfile: path,
    minifyWhitespace: true,
    // Node.js prints the line of an uncaught error.
    lineLimit: 500,
    sourcemap: true,
  });
  return outputFiles;
}

/**
 * @param {string} name
 * @returns {Promise<BuiltFile[]>}
 */
async function bundleLibrary(name) {
  const folder = join(commandModules, name);
  const { outputFiles } = await build({
    ...common,
    stdin: { contents: `module.exports = require('${name}');`, resolveDir: root },
    outfile: join(folder, 'index.js'),
    bundle: true,
    format: 'cjs',
    external: ['@koromix/*', ...libraries.filter((other) => other !== name)],
  });
  const contents = JSON.stringify({ name, type: 'commonjs' });
  return [...outputFiles, { path: join(folder, 'package.json'), contents }];
}

/**
 * The part of a package.json that is read at run time, with bundles in place of the sources.
 * @param {string} folder in `packages`
 * @param {object} [changes]
 * @returns {BuiltFile}
 */
function manifest(folder, changes) {
  const { name, version, type, exports, imports } = manifestOf(sourceOf(folder));
  const fields = JSON.stringify({ name, version, type, exports, imports, ...changes });
  const contents = fields.replace(/"\.\/src\/([^"]+)\.ts"/g, '"./dist/$1.js"');
  return { path: join(targetOf(folder), 'package.json'), contents };
}

/** @param {string} name */
function sourceOf(name) {
  return join(root, 'packages', name);
}

/** @param {string} name */
function targetOf(name) {
  return join(commandModules, '@meerkat', name);
}
