// Prints the results of test files.
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';

/** @import { TestOutcome } from './reporter.mjs' */
/** @import { FileResult } from './run-tests.mjs' */

const signs = { passed: '✔', failed: '✖', skipped: '-' };

/**
 * @param {readonly FileResult[]} results
 * @param {TestOutcome['type']} type
 */
export function testsOf(results, type) {
  return results.flatMap(({ tests }) => tests.filter((test) => test.type === type));
}

/**
 * Lists the tests of a file with their errors, and then its output.
 * @param {FileResult} result
 */
export function describeFile({ source, durationMs, tests, output }) {
  const lines = tests.map(({ type, name, nesting, durationMs: testMs, reason }) => {
    const title = `${signs[type]} ${name} (${Math.round(testMs)} ms)`;
    return indented(reason === '' ? title : `${title}\n${indented(reason)}`, 1 + nesting);
  });
  if (output !== '') lines.push(indented(output.trimEnd()));
  return withSourcePositions([`${source}: ${secondsOf(durationMs)}`, ...lines].join('\n'));
}

/** @param {readonly FileResult[]} results */
export function describeCounts(results) {
  const types = /** @type {const} */ (['passed', 'failed', 'skipped']);
  return types.map((type) => `${testsOf(results, type).length} ${type}`).join(', ');
}

/**
 * Lists the slowest files, and the tests that were skipped or have failed.
 * @param {readonly FileResult[]} results
 * @returns {string[]}
 */
export function summarize(results) {
  const slowest = results.toSorted((a, b) => b.durationMs - a.durationMs).slice(0, 10);
  const sections = {
    'Slowest files':
      results.length <= slowest.length
        ? []
        : slowest.map(
            ({ source, durationMs }) => `${secondsOf(durationMs).padStart(7)}  ${source}`,
          ),
    Skipped: testsOf(results, 'skipped').map(({ name, reason }) =>
      reason === '' ? name : `${name} (${reason})`,
    ),
    Failed: results.flatMap((result) =>
      testsOf([result], 'failed').map(({ name }) => `${result.source}: ${name}`),
    ),
  };
  return Object.entries(sections).flatMap(([title, lines]) =>
    lines.length === 0 ? [] : [`\n${title}:`, ...lines.map((line) => indented(line))],
  );
}

/**
 * Replaces the positions in stack traces by those in the TypeScript. With `--enable-source-maps`,
 * each test process would read the maps of hundreds of modules.
 * @param {string} text
 */
function withSourcePositions(text) {
  return text.replace(/(file:\/\/\/\S+\.js):(\d+):(\d+)/g, (position, url, line, column) => {
    const mapUrl = new URL(`${url}.map`);
    if (!existsSync(mapUrl)) return position;
    const payload = /** @type {import('node:module').SourceMapPayload} */ (
      JSON.parse(readFileSync(mapUrl, 'utf8'))
    );
    const origin = new SourceMap(payload).findOrigin(Number(line), Number(column));
    if (!('fileName' in origin)) return position;
    const path = fileURLToPath(new URL(origin.fileName, mapUrl));
    return `${path}:${origin.lineNumber}:${origin.columnNumber}`;
  });
}

/** @type {(text: string, depth?: number) => string} */
function indented(text, depth = 1) {
  return text.replace(/^/gm, '  '.repeat(depth));
}

/** @param {number} ms */
function secondsOf(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}
