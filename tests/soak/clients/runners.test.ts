import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../support/child-processes.ts';
import { runnersPath, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

/* Runs `tests/runners/kit.mjs` with other test runners than node:test. */

peerTest('the test kit works with Vitest', ['vitest'], async () => {
  await assertPasses('vitest/vitest.mjs', ['run', '--root', runnersPath, '--reporter=json']);
});

peerTest('the test kit works with Jest', ['jest'], async () => {
  const modules = { NODE_OPTIONS: '--experimental-vm-modules' };
  const config = ['--config', join(runnersPath, 'jest.config.json')];
  await assertPasses('jest/bin/jest.js', [...config, '--json'], modules);
});

/** Both runners write the same summary. */
async function assertPasses(program: string, args: string[], env: Record<string, string> = {}) {
  const path = join(runnersPath, 'node_modules', program);
  const summary = join(temporaryDirectory('runner'), 'summary.json');
  const { code, stdout, stderr } = await runProgram(
    process.execPath,
    [path, ...args, `--outputFile=${summary}`],
    { cwd: runnersPath, env },
  );
  assert.equal(code, 0, `${stdout}${stderr}`);
  const counts = JSON.parse(readFileSync(summary, 'utf8')) as Record<string, number>;
  assert.deepEqual([counts.numPassedTests, counts.numTotalTests], [2, 2]);
}
