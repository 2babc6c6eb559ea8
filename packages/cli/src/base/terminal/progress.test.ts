import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Phase } from '@meerkat/archive';
import { lateLines, progressLines } from './progress.ts';

function linesOf(...reports: [timeMs: number, phase: Phase, done: number][]): string[] {
  const lines: string[] = [];
  let nowMs = 0;
  const observe = progressLines(
    (line) => lines.push(line),
    () => nowMs,
  );
  for (const [timeMs, phase, done] of reports) {
    nowMs = timeMs;
    observe(phase, done);
  }
  return lines;
}

test('progress has the time left after a second, and is drawn at most ten times a second', () => {
  const phase = { name: 'Writing', unit: 'znode', total: 10_000 };
  assert.deepEqual(
    linesOf(
      [5000, phase, 0],
      [5050, phase, 1],
      [5500, phase, 5],
      [7000, phase, 100],
      [9000, phase, 8000],
    ),
    [
      'Writing: 0% of 10,000 znodes',
      'Writing: 0% of 10,000 znodes',
      'Writing: 1% of 10,000 znodes, 3 min left',
      'Writing: 80% of 10,000 znodes, 1 s left',
    ],
  );
});

test('a phase keeps its start while another one runs within it', () => {
  const outer = { name: 'Reading', unit: 'file', total: 4 };
  const lines = linesOf([0, outer, 0], [10, { name: 'Checking' }, 0], [3000, outer, 1]);
  assert.deepEqual(lines.slice(1), ['Checking', 'Reading: 25% of 4 files, 9 s left']);
});

test('progress without a total, or beyond its estimate, has only the count', () => {
  for (const total of [undefined, 0, 2]) {
    const phase = { name: 'Reading', unit: 'znode', total };
    assert.equal(linesOf([0, phase, 0], [2000, phase, 3]).at(-1), 'Reading: 3 znodes');
  }
});

test('a late line appears after two seconds of silence, also while a command only waits', () => {
  const lines: string[] = [];
  let silentMs = 1999;
  const late = lateLines(
    (line) => lines.push(line),
    () => silentMs,
  );
  late.show('Waiting');
  late.onTimer();
  assert.equal(lines.length, 0);
  silentMs = 2000;
  late.onTimer();
  silentMs = 3500;
  late.show('Reading');
  silentMs = 0;
  late.onTimer();
  assert.deepEqual(lines, ['Waiting (2 s)', 'Reading (3 s)']);
});
