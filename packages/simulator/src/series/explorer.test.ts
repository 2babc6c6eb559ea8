import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatePlans } from '../explorer/plans.ts';
import { explore } from '../explorer/reports.ts';

test("each loss and wait after an operator's steps has a row in design.md, and each row is reached", async (t) => {
  const lines: string[] = [];
  const outcome = await explore(gatePlans, { print: (line) => lines.push(line) });
  assert.deepEqual(outcome.faults, [], lines.join('\n'));
  assert.deepEqual(outcome.missingRows, []);
  for (const line of lines) t.diagnostic(line);
});
