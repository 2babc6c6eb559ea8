// Prints the results of test files.

export interface TestOutcome {
  readonly type: 'passed' | 'failed' | 'skipped';
  readonly name: string;
  readonly nesting: number;
  readonly durationMs: number;
  /** The error, or why the test was skipped. */
  readonly reason: string;
}

export interface FileResult {
  /** The path of the test file, from the top of the repository. */
  readonly source: string;
  readonly durationMs: number;
  readonly tests: TestOutcome[];
  /** The diagnostics of the tests, and all that their process has printed meanwhile. */
  output: string;
}

const signs = { passed: '✔', failed: '✖', skipped: '-' };

export function testsOf(results: readonly FileResult[], type: TestOutcome['type']): TestOutcome[] {
  return results.flatMap(({ tests }) => tests.filter((test) => test.type === type));
}

/** Lists the tests of a file with their errors, and then its output. */
export function describeFile({ source, durationMs, tests, output }: FileResult): string {
  const lines = tests.map(({ type, name, nesting, durationMs: testMs, reason }) => {
    const title = `${signs[type]} ${name} (${Math.round(testMs)} ms)`;
    return indented(reason === '' ? title : `${title}\n${indented(reason)}`, 1 + nesting);
  });
  if (output !== '') lines.push(indented(output.trimEnd()));
  return [`${source}: ${secondsOf(durationMs)}`, ...lines].join('\n');
}

export function describeCounts(results: readonly FileResult[]): string {
  const types = ['passed', 'failed', 'skipped'] as const;
  return types.map((type) => `${testsOf(results, type).length} ${type}`).join(', ');
}

/** Lists the slowest files, and the tests that were skipped or have failed. */
export function summarize(results: readonly FileResult[]): string[] {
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

function indented(text: string, depth = 1): string {
  return text.replace(/^/gm, '  '.repeat(depth));
}

function secondsOf(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
