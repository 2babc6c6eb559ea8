import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CloseXid, type Session } from '@meerkat/engine';
import type { AdminContext } from '../access/admin-context.ts';
import type { SessionEnd } from '../channel/notices.ts';
import { SessionRecorder } from './session-recorder.ts';

/** The recorder of a member that blocks 10.0.0.1. `end` returns the reasons in its records. */
function start(locks: number[] = []) {
  const ended: SessionEnd[] = [];
  const rules = {
    inForce: { of: () => ({ isBlocked: true }) },
    stored: { rules: [{ kind: 'block', client: 'ip:10.0.0.1' }] },
  };
  const znodes = { pathLength: () => 5, pathOf: () => '/lock' };
  const state = { sessions: {}, rules, tree: { ephemerals: { of: () => locks }, znodes } };
  const intake = { connections: { bySession() {} } };
  const recorder = new SessionRecorder({
    replica: { state, intake, member: null, config: { serverId: 1 } },
    clock: { monotonicMs: () => 0, wallMs: () => 0, startTimer() {} },
    notify: (_: string, events: { ended: SessionEnd[] }) => ended.push(...events.ended),
  } as unknown as AdminContext);
  const session = { idHi: 1, idLo: 1, owner: null } as Session;
  const connect = (hasCreatedSession: boolean): void =>
    recorder.onClient(session, { address: '10.0.0.1', port: 1, authIds: [], hasCreatedSession });
  const end = () => {
    recorder.onEnding(session, CloseXid.operator, null);
    recorder.flush();
    return ended.map(({ blockedAs, operator }) => operator ?? blockedAs ?? 'unknown');
  };
  return { recorder, session, connect, end };
}

test('the attempt of a blocked client gets no record, at its member or at another', () => {
  const own = start();
  own.connect(true);
  assert.deepEqual([own.end(), start().end()], [[], []]);
});

test('a session that a block or an operator has ended gets a record', () => {
  const [resumed, closed] = [start(), start()];
  resumed.connect(false);
  closed.recorder.setOperator(closed.session, 'ann');
  assert.deepEqual([resumed.end(), closed.end()], [['ip:10.0.0.1'], ['ann']]);
  assert.deepEqual(start([7]).end(), ['unknown']);
});

test('a block from before a move to a learner is no reason for the end', () => {
  const { session, connect, end } = start();
  connect(false);
  Object.assign(session, { owner: { sid: 2 } });
  assert.deepEqual(end(), ['unknown']);
});
