// Finds test files, and builds what they need.
import { join, relative, sep } from 'node:path';
import { buildWhenNeeded } from '../build/parts.ts';
import { filesBelow } from '../shared/built-files.mjs';
import { root } from '../shared/set-up.mjs';

/**
 * Lists test files by their paths from the top of the repository.
 * @param parts selects the files whose path has one of these parts
 * @throws when no file has a part
 */
export function findTests(parts: readonly string[] = ['']): string[] {
  const sources = ['packages', 'tests']
    .flatMap((folder) => filesBelow(join(root, folder), /^(node_modules|dist|testdata)$/))
    .filter((path) => path.endsWith('.test.ts'))
    .map(sourceOf)
    .sort();
  const unknown = parts.find((part) => !sources.some((source) => source.includes(part)));
  if (unknown !== undefined) {
    throw new Error(`Cannot run tests: no test file has "${unknown}" in its path`);
  }
  return sources.filter((source) => parts.some((part) => source.includes(part)));
}

/** The path of a file from the top of the repository, with slashes. */
export function sourceOf(path: string): string {
  return relative(root, path).split(sep).join('/');
}

/**
 * Builds the command and the pages for the tests in `tests/`, so that not each of their processes
 * does. The tests of packages need no build.
 * @throws when the build fails
 */
export function buildFor(sources: readonly string[]): void {
  if (sources.some((source) => source.startsWith('tests/'))) buildWhenNeeded('command');
}
