// Finds test files, and builds what they need.
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { filesBelow } from '../shared/built-files.mjs';
import { buildAll, buildCommandWhenNeeded, compile, root } from '../shared/set-up.mjs';

/** @typedef {{ source: string, compiled: string }} TestFile `source` is relative, with slashes */

/**
 * Lists test files, whether or not they are compiled.
 * @param {readonly string[]} [parts] selects the files whose path, as source or compiled, has one
 * of these parts
 * @returns {TestFile[]}
 * @throws when no file has a part
 */
export function findTests(parts = ['']) {
  const files = ['packages', 'tests']
    .flatMap((folder) => filesBelow(join(root, folder), /^(node_modules|dist|testdata)$/))
    .map((path) => relative(root, path).split(sep).join('/'))
    .filter((source) => /\.test\.tsx?$/.test(source))
    .sort();
  /** @type {(source: string, part: string) => boolean} */
  const has = (source, part) => source.includes(part) || compiledOf(source).includes(part);
  const unknown = parts.find((part) => !files.some((source) => has(source, part)));
  if (unknown !== undefined) {
    throw new Error(`Cannot run tests: no test file has "${unknown}" in its path`);
  }
  return files
    .filter((source) => parts.some((part) => has(source, part)))
    .map((source) => ({ source, compiled: join(root, compiledOf(source)) }));
}

/**
 * Compiles the packages of the tests. Only tests with real servers need the command, and only those
 * in `tests/` everything.
 * @param {readonly TestFile[]} tests
 * @throws when a step fails
 */
export function buildFor(tests) {
  removeStaleOutput();
  if (tests.some(({ source }) => source.startsWith('tests/'))) return buildAll();
  const names = new Set(tests.map(({ source }) => source.split('/')[1]));
  if (names.has('server') || names.has('cli')) buildCommandWhenNeeded();
  // Some deliberate faults are caught by tests of the engine.
  if (tests.some(({ source }) => source.includes('mutant'))) names.add('engine');
  compile(...[...names].map((name) => `packages/${name}/tsconfig.test.json`));
}

/** Deletes the compiled files of sources that are gone, which a test could still load by a path. */
function removeStaleOutput() {
  const packages = readdirSync(join(root, 'packages')).map((name) => join(root, 'packages', name));
  for (const folder of [...packages, join(root, 'tests')]) {
    const sources = packages.includes(folder) ? join(folder, 'src') : folder;
    const output = join(folder, 'dist');
    // Only the compiler writes these maps, so the bundles of the pages stay.
    for (const map of filesBelow(output).filter((path) => path.endsWith('.d.ts.map'))) {
      const stem = map.slice(0, -'.d.ts.map'.length);
      const source = join(sources, `${relative(output, stem)}.ts`);
      if (existsSync(source) || existsSync(`${source}x`)) continue;
      for (const ending of ['.js', '.js.map', '.d.ts', '.d.ts.map'])
        rmSync(stem + ending, { force: true });
    }
  }
}

/** @param {string} source */
function compiledOf(source) {
  const path = source.replace(/^tests\//, 'tests/dist/').replace('/src/', '/dist/');
  return path.replace(/\.tsx?$/, '.js');
}
