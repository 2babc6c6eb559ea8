/** Which handshakes tell the leader of a crowd. The seeds of `--handshakes` have whole crowds. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConnectResponse } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';

type Role = 'leading' | 'following' | 'observing';

/** Returns whether the leader learns of a crowd when 20 handshakes wait at a member. */
function isCrowd(
  role: Role,
  change: (session: ConnectResponse) => ConnectResponse | null,
  handshakeMs = 100,
) {
  const cluster = new ScriptedCluster({ observers: 1, observerMasters: true }).start();
  const member = cluster.first(role);
  const clients = Array.from({ length: 20 }, () => cluster.open(member, { timeOut: 30_000 }));
  member.handshakeMs = handshakeMs;
  const server = { ...cluster.server(member), settle: () => {} };
  for (const { session } of clients) {
    const client = new ScriptedClient(server);
    client.sendHandshake({ timeOut: 30_000, session: change(session ?? assert.fail()) });
  }
  cluster.advance(5000);
  return Number.isFinite(cluster.leader.replica?.state.sessions.crowd.seenMs);
}

for (const role of ['leading', 'following', 'observing'] as const) {
  test(`the leader learns of a crowd that waits at a member that is ${role}`, () => {
    assert.ok(isCrowd(role, (session) => session));
  });
}

test('clients that ask for new sessions, or have wrong passwords, are no crowd', () => {
  assert.ok(!isCrowd('following', () => null));
  assert.ok(!isCrowd('following', (session) => ({ ...session, passwd: new Uint8Array(16) })));
});

test('clients that return to a member that keeps up are no crowd', () => {
  assert.ok(!isCrowd('following', (session) => session, 20));
});
