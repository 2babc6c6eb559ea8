// `@meerkat/client`, with the parts of protocol and security that it uses. Every runtime loads the
// same CommonJS files for `import` and `require`, so each class exists once.
import { writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { transformSync } from 'esbuild';
import { root } from '../../shared/set-up.mjs';
import { manifestOf } from '../staging.mjs';
import { writeDeclarations } from './declarations.mjs';
import { linkCode } from './rollup.mjs';

const sources = join(root, 'packages/client/src');

/** The entry points `core` and `walk` of the workspace are only for its own packages. */
const entries = {
  index: join(sources, 'index.ts'),
  browser: join(sources, 'browser.ts'),
  recipes: join(sources, 'recipes/index.ts'),
  opentelemetry: join(sources, 'opentelemetry.ts'),
};

/** The modules of the shared chunks; the first match counts. Others stay in their entry point. */
const namedChunks = {
  errors: /\/(client|protocol)\/src\/(.*\/)?(errors|shared-classes)\.ts$/,
  kerberos: /\/security\/src\/sasl\//,
  client: /\/(protocol\/src(?!\/node)|client\/src\/(?!node|recipes)\w+)\//,
};

/**
 * The chunks that bundlers get as ES modules: the errors, so that unused classes are removed, and
 * the chunks that use modules of Node, which a bundle in the ES format cannot `require`.
 */
const chunksForBundlers = ['errors', 'index', 'kerberos'];

/**
 * Writes code and declarations, and returns the fields of package.json that describe them.
 * @param {string} dist
 */
export async function stageClient(dist) {
  const generate = await linkCode(entries);
  const layout = { manualChunks: chunkOf, onlyExplicitManualChunks: true };
  const scripts = await generate({ ...layout, format: 'cjs' });
  const modules = await generate({ ...layout, entryFileNames: fileOf, chunkFileNames: fileOf });
  const forBundlers = modules.filter(({ name }) => chunksForBundlers.includes(name));
  if (forBundlers.length !== chunksForBundlers.length) {
    const files = forBundlers.map(({ fileName }) => fileName).join(', ');
    throw new Error(`Cannot pack the client: its ES modules are ${files}. Update namedChunks`);
  }
  for (const { fileName, code } of [...scripts, ...forBundlers]) {
    // Files of both formats must resolve the errors to the same file.
    const linked = code.replace(/'\.\/errors\.m?js'/g, "'#errors'");
    writeFileSync(join(dist, fileName), minify(linked, fileName));
  }
  await writeDeclarations(entries, dist);
  return { ...entryFields(), ...peerFields() };
}

/** @param {string} path */
function chunkOf(path) {
  const portable = path.replaceAll(sep, '/');
  return Object.entries(namedChunks).find(([, pattern]) => pattern.test(portable))?.[0];
}

/** @param {{ name: string }} chunk */
function fileOf({ name }) {
  return chunksForBundlers.includes(name) ? '[name].mjs' : '[name].js';
}

/**
 * Shortens code. Stack traces keep the names of classes and functions, and short lines.
 * @param {string} code
 * @param {string} fileName
 */
function minify(code, fileName) {
  return transformSync(code, {
    minifyWhitespace: true,
    minifySyntax: true,
    // In an ES module, this would also rename the top level.
    minifyIdentifiers: fileName.endsWith('.js'),
    lineLimit: 120,
  }).code;
}

function entryFields() {
  const subpaths = Object.keys(entries).filter((name) => name !== 'index');
  return {
    main: './dist/index.js',
    exports: {
      '.': { types: './dist/index.d.ts', module: './dist/index.mjs', default: './dist/index.js' },
      ...Object.fromEntries(subpaths.map((name) => [`./${name}`, `./dist/${name}.js`])),
      './package.json': './package.json',
    },
    imports: { '#errors': { module: './dist/errors.mjs', default: './dist/errors.js' } },
    // TypeScript 5 ignores `exports` with `module: commonjs`.
    typesVersions: {
      '*': Object.fromEntries(subpaths.map((name) => [name, [`./dist/${name}.d.ts`]])),
    },
  };
}

/** The packages that Kerberos and Java's key stores load on demand. npm does not install them. */
function peerFields() {
  const ranges = { ...manifestOf(join(root, 'packages/security')).peerDependencies };
  const names = ['jks-js', 'koffi', 'node-forge'];
  return {
    peerDependencies: Object.fromEntries(names.map((name) => [name, ranges[name]])),
    peerDependenciesMeta: Object.fromEntries(names.map((name) => [name, { optional: true }])),
  };
}
