import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EndedSession } from '../schemas/sessions.ts';
import type { Language } from './language.ts';
import { explainSessionEnd } from './sessions.ts';

function explain(facts: Partial<EndedSession>, language: Language = 'en'): string {
  const session: Omit<EndedSession, 'explanation'> = {
    id: '0x1a',
    address: '10.0.3.7',
    port: 1,
    users: [],
    state: 'ended',
    memberId: '2',
    timeoutMs: 30_000,
    endedAtMs: 50,
    endedBy: 'timeout',
    zxid: '0x5',
    operator: null,
    silentMs: 31_250,
    wasConnected: false,
    disconnection: { atMs: 19, by: 'client', reason: null },
    stalledMs: 0,
    deleted: { ephemerals: 2, paths: ['/a', '/b'], lockNodes: 1 },
    ...facts,
  };
  return explainSessionEnd(session, { language, time: (timeMs) => `14:01:${timeMs}` });
}

test('an expiry is explained by its cause, its evidence and its effect', () => {
  assert.equal(
    explain({}),
    'Session 0x1a ended at 14:01:50: it was silent for 31.2 s, and its timeout is 30 s. ' +
      'The client or the network closed its connection to this member at 14:01:19. ' +
      'This member did not stall meanwhile. Deleted: 2 ephemerals, including 1 lock node.',
  );
});

test('a client is called silent only if this member has observed that', () => {
  assert.match(explain({ silentMs: null }), /: the leader did not hear from it within .* 30 s\./);
  assert.match(explain({ silentMs: 400 }), /although this member did 0\.4 s before the end/);
  assert.match(explain({ stalledMs: 29_000 }), /This member stalled for 29 s/);
});

test('a client is not called silent if its member did not answer the leader', () => {
  const text = explain({ wasMemberAway: true, disconnection: null });
  assert.match(text, /the leader did not hear from it .* member, 2, was down, paused or cut off/);
});

test('a restart after the end explains only why the evidence is lost', () => {
  const restartedAt = (memberStartedAtMs: number) =>
    explain({ disconnection: null, memberStartedAtMs });
  assert.match(restartedAt(40), /Member 2 started again at 14:01:40, and has not seen the client/);
  assert.match(
    restartedAt(59),
    /no longer known: member 2 has lost its records by a later restart/,
  );
});

test('lock nodes among a part of the paths are a minimum', () => {
  const deleted = { ephemerals: 50, paths: ['/a'], lockNodes: 1 };
  assert.match(explain({ deleted }), /50 ephemerals, including at least 1 lock node/);
});

test('the Chinese sentences have the same numbers and no English word', () => {
  const numbers = (text: string) => text.match(/\d+/g)?.sort();
  const cases: Partial<EndedSession>[] = [
    {},
    { silentMs: 400, stalledMs: 700, wasConnected: true },
    { silentMs: null, disconnection: null },
    { disconnection: null, wasMemberAway: true, memberStartedAtMs: 59 },
    { disconnection: null, memberStartedAtMs: 40 },
    { endedBy: 'operator', blockedAs: '10.0.0.9' },
    { endedBy: 'client' },
    { endedBy: 'operator', operator: '10.0.0.9' },
  ];
  for (const facts of cases) {
    assert.deepEqual(numbers(explain(facts, 'zh')), numbers(explain(facts)));
    assert.doesNotMatch(explain(facts, 'zh'), /[a-z]{2}/);
  }
});
