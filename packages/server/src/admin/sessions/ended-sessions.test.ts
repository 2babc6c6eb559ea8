import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SessionEnd } from '../channel/notices.ts';
import { joinRecords } from './ended-sessions.ts';

/** The record of member 1, which asks the others. */
const unaware: SessionEnd = {
  id: '0x1',
  address: null,
  port: null,
  users: [],
  state: 'ended',
  memberId: '2',
  timeoutMs: 4000,
  endedAtMs: 100_000,
  endedBy: 'timeout',
  zxid: '0x5',
  operator: null,
  silentMs: null,
  wasConnected: false,
  disconnection: null,
  stalledMs: 0,
  ephemerals: 0,
  paths: [],
};
const leader: SessionEnd = { ...unaware, witnessId: '3', silentMs: 4100, ownerId: '2' };
const join = (startedAtMs: number, ...records: [SessionEnd, ...SessionEnd[]]) =>
  joinRecords(records, new Map([['2', startedAtMs]]), '1');

test('a record without evidence does not replace that of the leader', () => {
  const end = join(109_000, unaware, { ...leader, wasMemberAway: true });
  assert.deepEqual([end.silentMs, end.wasMemberAway, end.memberStartedAtMs], [4100, true, 109_000]);
});

test('the connection from before a move does not explain the end', () => {
  const disconnection = { atMs: 50_000, by: 'client', reason: null } as const;
  const end = join(0, { ...unaware, memberId: '1', disconnection }, leader);
  assert.deepEqual([end.memberId, end.disconnection], ['2', null]);
});

test('a start before the silence counts only if that member has seen the end', () => {
  assert.equal(join(90_000, leader).memberStartedAtMs, undefined);
  assert.equal(join(90_000, leader, { ...unaware, witnessId: '2' }).memberStartedAtMs, 90_000);
  const connected = { ...unaware, witnessId: '2', wasConnected: true };
  assert.equal(join(90_000, leader, connected).memberStartedAtMs, undefined);
});

test('a block at an earlier member is no reason for a later end', () => {
  const closed = (atMs: number) =>
    ({ disconnection: { atMs, by: 'member', reason: null } }) as const;
  const blocked = { ...unaware, ...closed(1000), memberId: '1', blockedAs: 'ip:10.0.0.1' };
  assert.equal(join(0, blocked, { ...unaware, ...closed(95_000) }).blockedAs, undefined);
  assert.equal(join(0, unaware, blocked).blockedAs, 'ip:10.0.0.1');
});
