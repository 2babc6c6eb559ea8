import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventText } from '@meerkat/api/text';
import type { EnsembleEvents, ReplicaEvents, RoleDetail } from '@meerkat/engine';
import { ManualClock } from '@meerkat/world';
import { LastEvents } from './last-events.ts';

test('the fate of the connections belongs to the loss of the leader that has caused the hold', () => {
  const clock = new ManualClock();
  const last = new LastEvents(clock);
  const listener = { ensemble: { onRole() {} } } as unknown as ReplicaEvents;
  const events = last.observe(listener).ensemble as Required<EnsembleEvents>;
  const follow = (leader: number | null, code: string | null = null): void => {
    clock.advance(100);
    const detail = { leader, electionMs: 1, syncMs: 1, reason: code && { code } } as RoleDetail;
    events.onRole(leader === null ? 'looking' : 'following', detail);
  };

  follow(1);
  follow(null, 'quorumLost');
  follow(2);
  events.onHoldEnded({ kept: 1200, closed: { connecting: 2 }, durationMs: 100 });
  follow(null, 'quorumLost');
  events.onHoldEnded({ kept: 0, closed: { timeout: 7 }, durationMs: 0 });
  follow(3);
  // Without connections there is no report.
  follow(null, 'handedOver');
  follow(4);
  clock.advance(100);
  events.onHoldEnded({ kept: 0, closed: { connecting: 1 }, durationMs: 0 });
  follow(null, 'steppedDown');

  const losses = last.list.filter(({ kind }) => kind === 'leaderLost').reverse();
  assert.deepEqual(losses[0]?.reason, {
    code: 'quorumLost',
    text: 'this leader lost its quorum: too few followers are in sync. Check the network, and the other members',
  });
  assert.deepEqual(
    losses.map((event) => eventText(event, { members: [] }, 'en')),
    [
      'the server lost contact with leader server.1, 1,200 connections kept, 2 closed (still connecting)',
      'the server lost contact with leader server.2, 0 connections kept, 7 closed (no leader in time)',
      'leader server.3 stepped down',
      'leader server.4 stepped down, 0 connections kept, 1 closed (still connecting)',
    ],
  );
});

test('a new leader is called elected only if the member has seen the election', () => {
  const last = new LastEvents(new ManualClock());
  const listener = { ensemble: { onRole() {} } } as unknown as ReplicaEvents;
  const events = last.observe(listener).ensemble as Required<EnsembleEvents>;
  const serve = (leader: number, epoch: number, reason: object | null): string => {
    const detail = { leader, epoch, electionMs: 2, syncMs: 1, reason } as RoleDetail;
    events.onRole('looking', { ...detail, leader: null });
    events.onRole(leader === 1 ? 'leading' : 'following', detail);
    return eventText(last.list[0] ?? assert.fail(), { members: [] }, 'en').replace(/.*, /, '');
  };
  const lost = { code: 'quorumLost' };
  const [joined, handover, election] = [
    'the server joined it in',
    'handover took',
    'election took',
  ].map((text) => `${text} 3 ms`);
  assert.equal(serve(3, 5, null), joined);
  assert.equal(serve(3, 5, lost), joined);
  assert.equal(serve(2, 6, lost), election);
  assert.equal(serve(1, 7, { code: 'handedOver', successor: 1 }), handover);
  assert.equal(serve(2, 8, { code: 'steppedDown' }), handover);
  assert.equal(serve(1, 9, { code: 'handedOver', successor: 3 }), election);
  assert.equal(serve(1, 10, { code: 'steppedDown' }), election);
  assert.equal(serve(2, 12, lost), joined);
  // Only the return to the same epoch shows that the leader has kept leading.
  const away = last.list.filter(({ wasAway }) => wasAway);
  assert.deepEqual(
    away.map((event) => eventText(event, { members: [] }, 'en')),
    ['the server was away while server.3 kept leading'],
  );
});
