import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adminLimits } from '../base/limits.ts';
import { CostTable } from './cost-table.ts';

test('many small names neither fill the table nor hide a large one', () => {
  const table = new CostTable();
  table.add('large', { bytesPerSecond: 3e6 });
  for (let i = 0; i < 5 * adminLimits.costNamesMax; i++) table.add(`${i}`, { timeMsPerSecond: 1 });
  const ranked = table.ranked();
  assert.ok(ranked.length <= adminLimits.costNamesMax);
  assert.deepEqual([ranked[0]?.name, ranked[0]?.cause, ranked[0]?.load], ['large', 'bytes', 0.03]);
});
