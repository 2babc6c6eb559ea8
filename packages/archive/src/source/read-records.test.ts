import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import { memoryFile } from '../base/memory-file.ts';
import { logOf, sourceOf } from '../testing/logged-history.ts';
import { readRecords } from './read-records.ts';
import { resolvePoint } from './resolve-point.ts';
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

const hundred = Array.from({ length: 100 }, (_, index) => index + 1);
const recordBytes = 49;
const offsetOf = (zxid: number) => 16 + (zxid - 1) * recordBytes;
const latest = { kind: 'latest' } as const;

for (const [place, start] of [
  ['within a record', offsetOf(31) + 20],
  ['at the start of a record', offsetOf(31)],
  ['at the start of the file', 0],
] as const) {
  test(`zeros that begin ${place} are not the end of a log with later records`, async () => {
    const source = sourceOf([logOf(hundred, (bytes) => bytes.fill(0, start, start + 1024))], [0]);
    const where = start === 0 ? 'at its start' : 'after 0x1e';
    const damage = new RegExp(`log\\.1 at offset \\d+: it is damaged ${where}, and has later`);
    await assert.rejects(resolvePoint(source, latest), damage);
    await assert.rejects(
      readRecords(source, { afterZxid: asZxid(0) }, () => {}),
      damage,
    );
    if (start > 0) assert.equal((await read(source, 0, 30)).length, 30);
  });
}

test('a torn last record is the end of a log', async () => {
  const source = sourceOf([logOf(hundred, (bytes) => bytes.fill(0, offsetOf(31) + 20))]);
  assert.equal((await resolvePoint(source, latest)).zxid, 30);
});

test('a log that grows while it is read is not damaged', async () => {
  const log = logOf(hundred);
  const whole = await log.open();
  const bytes = whole.readRange(log.path, 0, whole.sizeBytes(log.path));
  const cuts = Array.from({ length: recordBytes }, (_, index) => offsetOf(31) + index);
  // The reader has seen zeros from `start` on: to the end, or only in one of its reads.
  for (const [start, end] of cuts.flatMap((at) => [[at], [at, offsetOf(32) - 1]])) {
    const seen = [memoryFile(bytes.slice().fill(0, start, end))];
    const openForReading = () => (seen.pop() ?? whole).openForReading(log.path, 'none');
    const source = sourceOf([{ ...log, open: async () => ({ ...whole, openForReading }) }]);
    assert.ok((await readRecords(source, { afterZxid: asZxid(0) }, () => {})) >= 30);
  }
});
