import { test } from 'node:test';
import { writeBesidePartition } from '../testing/partial-partition.ts';
import { forEachSeed } from '../testing/seed-range.ts';

test('three voters take writes in time beside two that reach only some', (t) => {
  t.diagnostic(`${forEachSeed('PARTITION_SEEDS', 50, writeBesidePartition)} seeds`);
});
