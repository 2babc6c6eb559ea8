import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Message } from '../../recording/events.ts';
import { labelsOf } from './labels.ts';

test('messages that travel together share a label', () => {
  assert.deepEqual(counts([ack('zk2', 0), ack('zk2', 0), ack('zk2', 1), ack('zk3', 0)]), [2, 1, 1]);
});

test('more than 60 labels become one count for each link', () => {
  const messages = Array.from({ length: 60 }, (_, timeMs) => ack('zk2', timeMs));
  assert.equal(labelsOf(messages).length, 60);
  assert.deepEqual(counts([...messages, { ...ack('zk3', 0), count: 500 }]), [60, 500]);
  assert.equal(labelsOf(Array.from({ length: 99 }, (_, id) => ack(`zk${id}`, 0))).length, 60);
});

test('a label shows the last vote, unless a packet travels with it', () => {
  const vote = (leaderId: number): Message => ({
    ...ack('zk2', 0),
    vote: { leaderId, epoch: 1, zxid: 0, round: 1, reason: 'id' },
  });
  assert.deepEqual(labelsOf([vote(3), vote(4)])[0]?.messages, [vote(4)]);
  assert.deepEqual(labelsOf([vote(3), ack('zk2', 0), vote(4)])[0]?.messages, [ack('zk2', 0)]);
});

function counts(messages: readonly Message[]): number[] {
  return labelsOf(messages).map(({ count }) => count);
}

function ack(from: string, timeMs: number): Message {
  const way = { from, to: 'zk1', timeMs, arrivesMs: 100, isBlocked: false };
  return { kind: 'message', channel: 'broadcast', type: 'ACK', count: 1, ...way };
}
