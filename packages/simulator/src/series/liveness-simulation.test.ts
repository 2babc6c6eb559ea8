import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulateLiveness } from '../liveness/liveness-simulation.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first: from, last, count } = seedRange('LIVENESS_SEEDS', 30);

test(`a healthy quorum takes writes in time beside permanent faults: seeds ${from} to ${last}`, async (t) => {
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  assert.equal(await simulateLiveness({ from, count, print }), 0, lines.join('\n'));
  t.diagnostic(lines.join('\n'));
});
