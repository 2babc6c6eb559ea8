import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import { logOf, sourceOf } from '../testing/logged-history.ts';
import { readRecords } from './read-records.ts';
import type { Source } from './source.ts';

const nextEpoch = 0x100000001;

async function read(source: Source, after: number, through: number): Promise<number[]> {
  const zxids: number[] = [];
  const range = { afterZxid: asZxid(after), throughZxid: asZxid(through) };
  await readRecords(source, range, ({ zxid }) => zxids.push(zxid));
  return zxids;
}

test('overlapping logs give each transaction of a range once', async () => {
  const logs = [[1, 2, 3], [3, 4], [5], [6], [nextEpoch, nextEpoch + 1]].map((one) => logOf(one));
  assert.deepEqual(await read(sourceOf(logs), 1, nextEpoch), [2, 3, 4, 5, 6, nextEpoch]);
});

test('a range is refused if its start, middle or end is missing', async () => {
  const source = sourceOf([logOf([2, 3]), logOf([5])]);
  await assert.rejects(read(source, 0, 3), /lacks the transactions after 0x0/);
  await assert.rejects(read(source, 1, 5), /lacks the transactions after 0x3/);
  await assert.rejects(read(source, 4, 6), /lacks the transactions after 0x5/);
});

test('a new epoch hides neither a snapshot from the leader, a known gap, nor damage', async () => {
  const [old, next] = [logOf([1, 2]), logOf([nextEpoch])];
  const damaged = logOf([1, 2], (bytes) => bytes.fill(7, -3, -2));
  await assert.rejects(read(sourceOf([old, next], [nextEpoch - 1]), 0, nextEpoch), /after 0x2/);
  await assert.rejects(read(sourceOf([old, next], [9]), 0, nextEpoch), /after 0x2/);
  await assert.rejects(
    read(sourceOf([old, { ...next, previousZxid: asZxid(9) }]), 0, nextEpoch),
    /after 0x2/,
  );
  await assert.rejects(read(sourceOf([damaged, next]), 0, nextEpoch), /log.1 at offset 65/);
});
