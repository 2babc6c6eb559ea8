// Rollup bundles the libraries, because it can share chunks between CommonJS entry points and
// remove unused declarations. Only releases need it, so it is installed on demand.
import { createRequire } from 'node:module';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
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

/** The compiler's code for `using` reads `this` at the top level; removed code leaves imports. */
const harmlessWarnings = new Set(['THIS_IS_UNDEFINED', 'UNUSED_EXTERNAL_IMPORT']);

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
  /** @type {(property: string, output: { format: string }) => string | null} */
  resolveImportMeta: (property, { format }) => {
    if (property !== 'url') return null;
    return format === 'cjs'
      ? "require('node:url').pathToFileURL(__filename).href"
      : '(import.meta.url ?? __filename)';
  },
};

/**
 * Links compiled modules or their declarations, including those of other workspaces.
 * @param {Readonly<Record<string, string>>} entries paths of compiled modules, by output name
 * @param {'.js' | '.d.ts'} extension selects code or declarations
 * @param {Peers} [peers]
 * @returns {Promise<(options: object) => Promise<Chunk[]>>} takes the output options of Rollup
 */
export async function link(entries, extension, peers = {}) {
  installWhenNeeded(packers);
  const require = createRequire(join(packers, 'package.json'));
  const { rollup } = /** @type {{ rollup: (options: object) => Promise<Bundle> }} */ (
    require('rollup')
  );
  const { dts } = /** @type {{ dts: () => object }} */ (require('rollup-plugin-dts'));
  const bundle = await rollup({
    input: Object.fromEntries(
      Object.entries(entries).map(([name, path]) => [name, path.replace(/\.js$/, extension)]),
    ),
    plugins: [
      workspaces(extension, Object.keys(peers)),
      moduleUrls,
      extension === '.d.ts' && dts(),
    ],
    treeshake: { moduleSideEffects: false },
    onwarn: (/** @type {{ code: string, message: string }} */ { code, message }) => {
      if (!harmlessWarnings.has(code)) throw new Error(`Cannot bundle: ${message}`);
    },
  });
  return async (options) =>
    (await bundle.generate({ ...outputDefaults, paths: peers, ...options })).output;
}

/**
 * A plugin that finds the files of workspaces, and leaves all other packages as imports.
 * @param {string} extension
 * @param {readonly string[]} peers
 */
function workspaces(extension, peers) {
  return {
    name: 'workspaces',
    /** @type {(id: string, importer: string) => string | false} */
    resolveId: (id, importer) => {
      if (isAbsolute(id)) return id;
      if (id.startsWith('.')) return join(importer, '..', id.replace(/\.[jt]s$/, extension));
      const isPeer = peers.some((peer) => `${id}/`.startsWith(`${peer}/`));
      if (isPeer || !id.startsWith('@meerkat/')) return false;
      return fileURLToPath(import.meta.resolve(id)).replace(/\.js$/, extension);
    },
  };
}
