// The files inside the single executable. They have the layout of installed packages, so that
// threads, pages and libraries are found as in any installation. Each entry point is a bundle.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { buildPlaygroundWhenNeeded, root } from '../../set-up.mjs';

/**
 * For each package, the paths that are copied, and the modules in `dist` that are bundled.
 * @type {Readonly<Record<string, { copied?: string[], bundled?: string[] }>>}
 */
const packages = {
  cli: { copied: ['bin'], bundled: ['main.js'] },
  server: {
    copied: ['dist/bundle'],
    bundled: ['audit/audit-worker.js', 'admin/backup/copy-worker.js', 'admin/past/past-worker.js'],
  },
  admin: { copied: ['dist/bundle'] },
  console: { copied: ['dist/static', 'dist/playground'] },
  tls: { bundled: ['index.js', 'stores/index.js'] },
  sasl: { bundled: ['index.js'] },
};

/** The libraries that are loaded by their name at run time, which bundlers do not follow. */
const libraries = ['jks-js', 'koffi', 'minizlib', 'node-forge'];

/** @satisfies {import('esbuild').BuildOptions} */
const options = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: 'node20.19',
  logLevel: 'warning',
};

/**
 * Writes the files that are the same for all processors.
 * @param {string} modules the folder `node_modules` to fill
 */
export async function writeEmbeddedFiles(modules) {
  buildPlaygroundWhenNeeded();
  for (const [name, { copied = [], bundled }] of Object.entries(packages)) {
    const source = join(root, 'packages', name);
    const target = join(modules, '@meerkat', name);
    for (const path of ['package.json', ...copied]) {
      cpSync(join(source, path), join(target, path), { recursive: true });
    }
    if (bundled !== undefined) await bundleModules(source, bundled, target);
  }
  for (const name of libraries) await bundleLibrary(name, join(modules, name));
}

/**
 * Bundles modules of a package into `<target>/dist`.
 * @param {string} source the folder of a package
 * @param {readonly string[]} entries
 * @param {string} target
 */
function bundleModules(source, entries, target) {
  return build({
    ...options,
    entryPoints: entries.map((entry) => join(source, 'dist', entry)),
    outbase: join(source, 'dist'),
    outdir: join(target, 'dist'),
    format: 'esm',
    splitting: true,
    // At the depth of the modules that read ../../package.json.
    chunkNames: 'chunks/[name]-[hash]',
    // Renamed classes keep their names in errors.
    keepNames: true,
    banner: {
      // For CommonJS dependencies.
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
  });
}

/**
 * @param {string} name
 * @param {string} target
 */
function bundleLibrary(name, target) {
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, 'package.json'), JSON.stringify({ name, type: 'commonjs' }));
  return build({
    ...options,
    stdin: { contents: `module.exports = require('${name}');`, resolveDir: root },
    outfile: join(target, 'index.js'),
    format: 'cjs',
    external: ['@koromix/*', ...libraries.filter((other) => other !== name)],
  });
}
