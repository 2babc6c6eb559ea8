import { test } from 'node:test';
import { writeBesidePartition } from '../testing/partial-partition.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first, last } = seedRange('PARTITION_SEEDS', 50);

test(`three voters take writes in time beside two that reach only some: seeds ${first} to ${last}`, () => {
  for (let seed = first; seed <= last; seed++) writeBesidePartition(seed);
});
