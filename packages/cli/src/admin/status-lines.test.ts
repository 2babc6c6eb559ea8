import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { plainStyle } from '../base/terminal/style.ts';
import { statusLines } from './status-lines.ts';

/** The status from the first of the members with these versions. */
function statusOf(...versions: string[]): string {
  return statusWith([], versions);
}

function statusWith(events: object[], versions: string[]): string {
  const members = versions.map((version, index) => ({
    id: String(index + 1),
    name: `zk${index + 1}`,
    host: `zk${index + 1}`,
    adminUrl: `https://zk${index + 1}:8080`,
    self: index === 0,
    state: 'follower',
    product: 'Meerkat',
    version,
    stop: { safe: true, reason: 'quorumRemains', missing: [] },
    slow: null,
    lagTransactions: null,
    latencyMs: null,
    connections: 0,
    outstanding: 0,
  }));
  const health = { state: 'healthy', level: 'ok', spare: 1 };
  const cluster = {
    name: null,
    health,
    members,
    limits: [],
    events,
    nowMs: 0,
  } as unknown as Cluster;
  return statusLines(cluster, { style: plainStyle, columns: 200 }).join('\n');
}

test('the status names the member to ask if the answering release knows no backups', () => {
  assert.match(
    statusOf('0.3.0', '0.3.0', '0.5.0'),
    /zk1 runs 0.3.0, which does not report a backup. Ask zk3 with --url https:..zk3:8080/,
  );
  assert.doesNotMatch(statusOf('0.3.0', '0.3.0') + statusOf('0.4.0', '0.3.0', '0.5.0'), /backup/);
});

test('the status says why the leader was lost, unless that was planned or is unknown', () => {
  const reason = { code: 'leaderSilent', text: 'received nothing' };
  const after = (details: object) =>
    statusWith([{ kind: 'leaderLost', timeMs: 0, count: 1, member: '1', ...details }], ['0.6.0']);
  assert.match(after({ reason }), /Leader lost at .* \(leaderSilent\): received nothing\.$/);
  assert.doesNotMatch(after({ reason, handedOver: true }) + after({}), /Leader lost/);
});
