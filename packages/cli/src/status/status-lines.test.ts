import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { plainStyle } from '../terminal/style.ts';
import { overviewLines } from './status-lines.ts';

/** The status from the first of the members with these versions. */
function statusOf(...versions: string[]): string {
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
  const cluster = { name: null, health, members, limits: [] } as unknown as Cluster;
  return overviewLines(cluster, { style: plainStyle, columns: 200 }).join('\n');
}

test('the status names the member to ask if the answering release knows no backups', () => {
  assert.match(
    statusOf('0.3.0', '0.3.0', '0.5.0'),
    /zk1 runs 0.3.0, which does not report a backup. Ask zk3 with --url https:..zk3:8080/,
  );
  assert.doesNotMatch(statusOf('0.3.0', '0.3.0') + statusOf('0.4.0', '0.3.0', '0.5.0'), /backup/);
});
