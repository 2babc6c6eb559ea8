/* The first seeds of the judge. It has a process of its own, because it takes over the output. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { seedRange } from '#packages/simulator/src/testing/seed-range.ts';
import { runProgram } from '../support/child-processes.ts';
import { repositoryRoot } from '../support/paths.ts';

test('delete, copy, move, import and undo keep the rules of the judge', async () => {
  const { from, count } = seedRange('JUDGE_SEEDS', 10);
  const judge = join(repositoryRoot, 'tests/judge/judge.ts');
  const args = [judge, '--seed', `${from}`, '--seeds', `${count}`];
  const { code, stdout, stderr } = await runProgram(process.execPath, args, { timeoutMs: 600_000 });
  assert.equal(code, 0, stdout + stderr);
  assert.match(stdout, new RegExp(`^${count} of ${count} seeds have passed`, 'm'));
});
