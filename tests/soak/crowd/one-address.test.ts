import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ZooKeeper } from '@meerkat/client';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

test('TLS clients with one address come back to a member that stops, and keep their sessions', async (t) => {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start('maxClientCnxns=0\n');
  const clients: ZooKeeper[] = [];
  while (clients.length < 200) clients.push(await ensemble.connect('orders', 1));
  const sessions = clients.map((zk) => zk.sessionId);
  const returned = new Set<ZooKeeper>();
  for (const zk of clients) zk.onState(({ status }) => status === 'connected' && returned.add(zk));
  const member = ensemble.members.get(1) ?? assert.fail();
  member.signal('SIGTERM');
  assert.equal(await member.exitCode, 0, member.output);
  assert.equal(returned.size, clients.length);
  await ensemble.restart(1);
  await until('all clients to return', () =>
    clients.every((zk) => zk.state.status === 'connected'),
  );
  assert.deepEqual(
    clients.map((zk) => zk.sessionId),
    sessions,
  );
});
