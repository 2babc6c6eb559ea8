import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { plainStyle } from '../base/terminal/style.ts';
import { statusLines } from './status-lines.ts';

function statusWith(events: object[]): string {
  const member = {
    id: '1',
    name: 'zk1',
    host: 'zk1',
    self: true,
    state: 'follower',
    product: 'Meerkat',
    version: '0.7.0',
    stop: { safe: true, reason: 'quorumRemains', missing: [] },
    slow: null,
    lagTransactions: null,
    latencyMs: null,
    connections: 0,
    outstanding: 0,
  };
  const health = { state: 'healthy', level: 'ok', spare: 1 };
  const cluster = {
    name: null,
    health,
    members: [member],
    limits: [],
    events,
    nowMs: 0,
  } as unknown as Cluster;
  return statusLines(cluster, { style: plainStyle, columns: 200 }).join('\n');
}

test('the status says why the leader was lost, unless that was planned or is unknown', () => {
  const reason = { code: 'leaderSilent', text: 'received nothing' };
  const after = (details: object) =>
    statusWith([{ kind: 'leaderLost', timeMs: 0, count: 1, member: '1', ...details }]);
  assert.match(after({ reason }), /Leader lost at .* \(leaderSilent\): received nothing\.$/);
  assert.doesNotMatch(after({ reason, handedOver: true }) + after({}), /Leader lost/);
});
