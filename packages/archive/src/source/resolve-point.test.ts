import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import { DamagedFileError } from '../base/archive-error.ts';
import { logOf, sourceOf } from '../testing/logged-history.ts';
import { findListEnd } from './find-boundary.ts';
import { resolvePoint } from './resolve-point.ts';

const epoch = 2 ** 32;
const atZxid = (zxid: number) => ({ kind: 'zxid', zxid: asZxid(zxid) }) as const;
const atTime = (timeMs: number) => ({ kind: 'time', timeMs }) as const;

test('a time ends before the first later transaction, also if the next leader is behind', async () => {
  const entries = [
    ...[10, 20, 20, 30, 60].map((timeMs, i) => [i + 1, timeMs] as const),
    ...[25, 35, 45, 55, 65, 75].map((timeMs, i) => [epoch + i + 1, timeMs] as const),
  ];
  for (const size of [1, 2, 3, 11]) {
    const logs = entries.flatMap((_, i) =>
      i % size === 0 ? logOf(entries.slice(i, i + size)) : [],
    );
    for (let timeMs = 10; timeMs < 75; timeMs += 5) {
      const out = entries.findIndex((entry) => entry[1] > timeMs);
      const { zxid, firstOut } = await resolvePoint(sourceOf(logs), atTime(timeMs));
      assert.deepEqual([zxid, firstOut?.zxid], [entries[out - 1]?.[0], entries[out]?.[0]]);
    }
  }
});

const hourMs = 3_600_000;

/** Returns sources with a transaction at each of these hours, in logs of several sizes. */
function sourcesAt(...hours: number[]) {
  const entries = hours.map((hour, i) => [i + 1, hour * hourMs] as const);
  return [1, 2, 3, 100].map((size) =>
    sourceOf(entries.flatMap((_, i) => (i % size === 0 ? logOf(entries.slice(i, i + size)) : []))),
  );
}

test('a time that a clock has passed twice is refused with both zxids', async () => {
  for (const [hours, hour, points] of [
    [[1, 2, 20, 3, 4, 5, 6, 7], 5.5, /two points, 0x2 .* and 0x6 .* is 0x3 /],
    [[1, 2, 20, 3, 4], 10, /two points, 0x2 .* and 0x5 /],
    [[1, 2, 3, 4, 5, 2, 3, 4, 5, 6], 3.5, /two points, 0x3 .* and 0x7 /],
    [[1, 2, 3, 4, 5, 6, 0, 7], 2.5, /two points, 0x2 .* and 0x7 /],
    [[20, 3, 4], 3.5, /one before its logs and 0x2 /],
  ] as const) {
    for (const source of sourcesAt(...hours))
      await assert.rejects(resolvePoint(source, atTime(hour * hourMs)), points);
  }
});

test('a jump of the clock leaves the other times, and all zxids, usable', async () => {
  for (const source of sourcesAt(1, 2, 5, 3, 4, 6, 7)) {
    assert.equal((await resolvePoint(source, atTime(1.5 * hourMs))).zxid, 1);
    assert.equal((await resolvePoint(source, atTime(5.5 * hourMs))).zxid, 5);
    assert.equal((await resolvePoint(source, atZxid(4))).zxid, 4);
  }
});

test('a list of changes lacks none from between its times after a jump of the clock', async () => {
  for (const source of sourcesAt(1, 2, 20, 3, 4, 5, 6)) {
    const endAt = async (end: 'from' | 'to') =>
      (await findListEnd(source, atTime(4.5 * hourMs), end)).lastIn?.zxid;
    assert.deepEqual([await endAt('from'), await endAt('to')], [2, 5]);
  }
});

test('a time needs neither the earlier days of a store, nor its damaged later segments', async () => {
  const failing = (error: Error) => ({ open: () => Promise.reject(error) });
  const logs = [1, 2, 3, 4, 5].map((day) => ({
    ...logOf([[day, day * 24 * hourMs]]),
    beginsBeforeMs: (day + 1) * 24 * hourMs,
    ...(day === 1 && failing(new Error('an earlier day is read'))),
    ...(day === 5 && failing(new DamagedFileError('damaged'))),
  }));
  assert.equal((await resolvePoint(sourceOf(logs), atTime(80 * hourMs))).zxid, 3);
  await assert.rejects(resolvePoint(sourceOf(logs), atTime(130 * hourMs)), /damaged/);
});

test('the point before an epoch is the last transaction of the previous one', async () => {
  const source = sourceOf([logOf([1, 2]), logOf([epoch + 1])]);
  assert.equal((await resolvePoint(source, atZxid(epoch))).zxid, 2);
});

test('the latest point is before an empty log, or at a snapshot after all logs', async () => {
  const logs = [logOf([1]), logOf([2]), { ...logOf([]), zxid: asZxid(3) }];
  assert.equal((await resolvePoint(sourceOf(logs), { kind: 'latest' })).zxid, 2);
  assert.equal((await resolvePoint(sourceOf(logs, [9]), { kind: 'latest' })).zxid, 9);
});

test('a point before the history, in a gap or after the last zxid is refused', async () => {
  const source = sourceOf([logOf([[3, 10]]), logOf([[7, 50]])]);
  await assert.rejects(resolvePoint(source, atTime(9)), /starts at 0x3/);
  await assert.rejects(resolvePoint(source, atTime(30)), /gap between 0x3 and 0x7/);
  await assert.rejects(resolvePoint(source, atZxid(8)), /ends at 0x7/);
  assert.equal((await resolvePoint(source, atZxid(3))).zxid, 3);
});

test('a point in a gap before the last snapshot is refused', async () => {
  const snapshot = { ...logOf([9]), timeMs: 50 };
  const source = { ...sourceOf([logOf([[3, 10]])]), snapshots: async () => [snapshot] };
  await assert.rejects(resolvePoint(source, atTime(30)), /gap between 0x3 and 0x9/);
});

test('a damaged record is not taken for the end of the history', async () => {
  const source = sourceOf([logOf([1, 2], (bytes) => bytes.fill(7, -3, -2))]);
  await assert.rejects(resolvePoint(source, { kind: 'latest' }), /checksum is wrong/);
  assert.equal((await resolvePoint(source, atZxid(1))).zxid, 1);
});
