// `npm test`: installs, builds, checks, then runs the quick tests.
// `npm run test:integration`: installs, builds, then runs the rest of the gate.
// `npm run test:all`: like `npm test`, with the test files of all levels.
// `npm test -- <part of a path> ...`: runs the test files of any level whose path contains one of
// the parts.
// `npm test -- --name <text>`: runs the tests with that text in their name, from the gate or from
// the given files.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { check } from '../checks/check.mjs';
import { installWhenNeeded, root } from '../shared/set-up.mjs';
import { environmentOf, isInGate, levelsOf } from './levels.mjs';
import { reportTests } from './report-tests.ts';
import { buildFor, findTests } from './test-files.ts';

const announcements = {
  quick: 'The checks and the quick tests take a few minutes on two cores.',
  integration:
    'The integration tests take about 10 minutes on two cores. .ci/install-peers gate installs their peers.',
  all: 'The tests of all levels take several hours.',
};

try {
  const { values, positionals: parts } = parseArgs({
    allowPositionals: true,
    options: {
      all: { type: 'boolean' },
      integration: { type: 'boolean' },
      name: { type: 'string' },
    },
  });
  const { all, integration, name } = values;
  if (name === '') throw new Error('Cannot run tests: --name is empty, expected a part of a name');
  const hasPassed =
    parts.length > 0 || name !== undefined
      ? await runSelected(all && parts.length === 0 ? [''] : parts, name)
      : await runLevel(all ? 'all' : integration ? 'integration' : 'quick');
  process.exitCode = hasPassed ? 0 : 1;
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}

async function runLevel(level: keyof typeof announcements): Promise<boolean> {
  console.log(announcements[level]);
  const tests = findTests().filter((source) => level === 'all' || levelsOf(source).includes(level));
  installWhenNeeded();
  buildFor(tests);
  if (level !== 'integration' && !(await check())) return false;
  const environment = level === 'all' ? {} : environmentOf(level);
  return reportTests(tests, { environment }, join(root, '.build', 'tests', `${level}.log`));
}

/** @param parts of paths; none for all files of the gate */
function runSelected(parts: readonly string[], name: string | undefined): Promise<boolean> {
  const tests = parts.length > 0 ? findTests(parts) : findTests().filter(isInGate);
  installWhenNeeded();
  buildFor(tests);
  // A variable may ask for a long series of seeds.
  return reportTests(tests, { name, minutesMax: 180 });
}
