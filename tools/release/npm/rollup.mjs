// Rollup bundles the libraries, because it can share chunks between CommonJS entry points and
// remove unused declarations. Only releases need it, so it is installed on demand.
import { createRequire } from 'node:module';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';
import { installWhenNeeded, root } from '../../shared/set-up.mjs';

/**
 * @typedef {object} Chunk
 * @property {string} fileName
 * @property {string} code
 * @property {string} name
 */

/** @typedef {{ generate: (options: object) => Promise<{ output: Chunk[] }> }} Bundle */

/**
 * The workspaces that remain imports, each with the name or path that the output imports.
 * @typedef {Readonly<Record<string, string>>} Peers
 */

const packers = join(root, 'tools/release/downloads/packers');

const outputDefaults = {
  generatedCode: 'es2015',
  hoistTransitiveImports: false,
  // The same names in both formats, so that their chunks can import each other.
  chunkFileNames: '[name].js',
  minifyInternalExports: false,
  // Jest supports `import()` only with an experimental flag.
  dynamicImportInCjs: false,
};

/** A plugin for `import.meta.url`, which also an application's bundle in CommonJS lacks. */
const moduleUrls = {
  name: 'module-urls',
  /** @type {(property: string, output: { format: string, moduleId: string }) => string} */
  resolveImportMeta: (property, { format, moduleId }) => {
    // Rollup would write `undefined`. The server finds its threads with `import.meta.resolve`.
    if (property !== 'url') {
      throw new Error(
        `Cannot bundle: ${moduleId} uses import.meta.${property}, which CommonJS lacks`,
      );
    }
    return format === 'cjs'
      ? "require('node:url').pathToFileURL(__filename).href"
      : '(import.meta.url ?? __filename)';
  },
};

/** A plugin that removes the types, and rewrites syntax that a user's tools may not know yet. */
const typeScript = {
  name: 'typescript',
  /** @type {(source: string, sourcefile: string) => Promise<string>} */
  transform: async (source, sourcefile) =>
    (await transform(source, { sourcefile, loader: 'ts', target: 'es2025' })).code,
};

/**
 * Links the code of source files, including the code of other workspaces.
 * @param {Readonly<Record<string, string>>} entries paths of source files, by output name
 * @param {Peers} [peers]
 */
export function linkCode(entries, peers = {}) {
  return link(entries, peers, [workspaces(peers), typeScript, moduleUrls]);
}

/**
 * Links the declarations of source files, including those of other workspaces.
 * @param {Readonly<Record<string, string>>} entries paths of source files, by output name
 * @param {(source: string) => string} declarationOf returns the path of the emitted declarations
 * @param {Peers} [peers]
 */
export function linkDeclarations(entries, declarationOf, peers = {}) {
  const { dts } = /** @type {{ dts: () => object }} */ (loadPacker('rollup-plugin-dts'));
  const input = Object.fromEntries(
    Object.entries(entries).map(([name, source]) => [name, declarationOf(source)]),
  );
  return link(input, peers, [workspaces(peers, declarationOf), dts()]);
}

/**
 * @param {Readonly<Record<string, string>>} input
 * @param {Peers} peers
 * @param {readonly object[]} plugins
 * @returns {Promise<(options: object) => Promise<Chunk[]>>} takes the output options of Rollup
 */
async function link(input, peers, plugins) {
  const { rollup } = /** @type {{ rollup: (options: object) => Promise<Bundle> }} */ (
    loadPacker('rollup')
  );
  const bundle = await rollup({
    input,
    plugins,
    treeshake: { moduleSideEffects: false },
    onwarn: (/** @type {{ code: string, message: string }} */ { code, message }) => {
      // Removed code leaves its imports.
      if (code !== 'UNUSED_EXTERNAL_IMPORT') throw new Error(`Cannot bundle: ${message}`);
    },
  });
  return async (options) =>
    (await bundle.generate({ ...outputDefaults, paths: peers, ...options })).output;
}

/**
 * @param {string} name
 * @returns {unknown}
 */
function loadPacker(name) {
  installWhenNeeded(packers);
  return createRequire(join(packers, 'package.json'))(name);
}

/**
 * A plugin that finds the files of workspaces, and leaves all other packages as imports.
 * @param {Peers} peers
 * @param {(source: string) => string} [fileOf] returns the file that stands for a source file
 */
function workspaces(peers, fileOf = (source) => source) {
  return {
    name: 'workspaces',
    /** @type {(id: string, importer: string) => string | false} */
    resolveId: (id, importer) => {
      if (isAbsolute(id)) return id;
      if (id.startsWith('.')) return fileOf(join(importer, '..', id));
      const isPeer = Object.keys(peers).some((peer) => `${id}/`.startsWith(`${peer}/`));
      if (isPeer || !id.startsWith('@meerkat/')) return false;
      return fileOf(fileURLToPath(import.meta.resolve(id)));
    },
  };
}
