import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { ReplyPace } from './reply-pace.ts';

const { slowPassMs, durationMs, passBytesMax } = serverLimits.ioReplyPace;

function start(progress = 0) {
  const link = { progress, unreadBytes: 0, longSentBytes: 0 };
  const pace = new ReplyPace(link);
  pace.isAhead(0);
  return {
    pace,
    send: (bytes: number, isLong = true) => {
      link.unreadBytes += bytes;
      if (isLong) link.longSentBytes += bytes;
    },
    read: (bytes = link.unreadBytes) => {
      link.progress = (link.progress + bytes) | 0;
      link.unreadBytes -= bytes;
    },
  };
}

test('a thread that reads in time gets any number of long replies', () => {
  const { pace, send, read } = start();
  for (let nowMs = 1; nowMs < 10 * slowPassMs; nowMs++) {
    send(10 * passBytesMax);
    assert.equal(pace.isAhead(nowMs), false);
    if (nowMs % (slowPassMs / 2) === 0) read();
  }
});

for (const progress of [0, 2 ** 31 - 50]) {
  test(`after a slow pass from position ${progress}, long replies wait for the thread`, () => {
    const { pace, send, read } = start(progress);
    send(100, false);
    pace.isAhead(1);
    send(passBytesMax);
    assert.equal(pace.isAhead(1 + slowPassMs), false);
    send(1);
    assert.equal(pace.isAhead(2 + slowPassMs), true);
    read(100);
    assert.equal(pace.isAhead(3 + slowPassMs), false);
    send(passBytesMax + 1);
    assert.equal(pace.isAhead(4 + slowPassMs), true, 'the next pass is paced from its start');
    read();
    pace.isAhead(2 * durationMs);
    send(100, false);
    pace.isAhead(2 * durationMs + 1);
    send(passBytesMax + 1);
    assert.equal(pace.isAhead(2 * durationMs + 2), false, 'the thread has recovered');
  });
}

test('a standing queue of short replies does not keep long ones out', () => {
  const { pace, send, read } = start();
  const queueBytes = 10 * passBytesMax;
  send(queueBytes, false);
  let count = 0;
  for (let step = 1; step <= 100; step++) {
    const isLong = !pace.isAhead(step * slowPassMs);
    send(queueBytes / 5, isLong);
    read(queueBytes / 5);
    if (isLong) count += 1;
  }
  assert.equal(count, 20);
});
