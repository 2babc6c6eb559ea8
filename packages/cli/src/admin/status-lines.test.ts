import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { plainStyle } from '../base/terminal/style.ts';
import { statusLines, withWaitOf } from './status-lines.ts';

function clusterWith(events: object[]): Cluster {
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
  return {
    name: null,
    health,
    members: [member],
    limits: [],
    events,
    nowMs: 0,
  } as unknown as Cluster;
}

function statusOf(cluster: Cluster): string {
  return statusLines(cluster, { style: plainStyle, columns: 200 }).join('\n');
}

test('the status says why the leader was lost, unless that was planned or is unknown', () => {
  const reason = { code: 'leaderSilent', text: 'received nothing' };
  const after = (details: object) =>
    statusOf(clusterWith([{ kind: 'leaderLost', timeMs: 0, count: 1, member: '1', ...details }]));
  assert.match(after({ reason }), /Leader lost at .* \(leaderSilent\): received nothing\.$/);
  assert.doesNotMatch(after({ reason, handedOver: true }) + after({}), /Leader lost/);
});

test('the wait of a member stands in the first lines, also if the leader cannot ask it', () => {
  const view = clusterWith([]);
  const lost = { ...view.members[0], id: '2', name: 'zk2', self: false, state: 'unreachable' };
  const cluster = { ...view, selfId: '1', members: [...view.members, lost] } as Cluster;
  const secondLine = (selfId: string, wait?: object) =>
    statusOf(withWaitOf({ selfId, health: { wait } } as Cluster, cluster)).split('\n')[1] ?? '';
  assert.match(secondLine('2', { text: 'Why.' }), /^zk2 has not joined a leader\. Why\./);
  assert.match(secondLine('4', { text: 'Why.' }), /^zk2 does not answer\. .* Why\./);
  assert.match(secondLine('2'), /^zk2 does not answer\./);
});
