import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { findingText, healthFindings, summaryText } from '@meerkat/api/text';
import type { ReachedLimit, ReplicaEvents } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';
import { type RefusalFields, silentLog } from '../../logging/log.ts';
import { logRefusal } from '../../logging/security-events.ts';
import { RecentRefusals, refusalsOf } from '../../members/recent-refusals.ts';
import { clusterRefusals } from './cluster-refusals.ts';

/** The members zk1 and zk2, with a common clock. */
function setUp() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const records = [new RecentRefusals(clock), new RecentRefusals(clock)];
  const reports = () =>
    records.map((each, at) => ({ name: `zk${at + 1}`, texts: new Map(each.notes()) }));
  const refuse = (id: number, kind: string, fields: RefusalFields): void =>
    logRefusal(records[id - 1]?.observeLog(silentLog) ?? silentLog, kind, '', fields);
  const health = { state: 'standalone', level: 'ok' };
  const cluster = () =>
    ({ health, members: [], refusals: clusterRefusals(reports()) }) as unknown as Cluster;
  const findings = (language: 'en' | 'zh' = 'en') =>
    healthFindings(cluster(), language).map((each) => findingText(each, language));
  return { clock, reports, refuse, findings, summary: () => summaryText(cluster(), 'en') };
}

const leak = { address: '10.0.0.7', maxClientCnxns: 60 };

test('the refusals of an address are one warning with the limit, the count and a remedy', () => {
  const { clock, refuse, findings, summary } = setUp();
  for (const id of [1, 2, 1]) {
    refuse(id, 'max-client-cnxns', leak);
    clock.nowMs += 2000;
  }
  assert.equal(summary().level, 'warning');
  assert.match(summary().headline, /^Clients were refused: 10.0.0.7 has reached maxClientCnxns=60/);
  assert.deepEqual(findings(), [
    'zk1 and zk2 refused 3 connections in 6 s, the last 2 s ago: 10.0.0.7 has reached maxClientCnxns=60. ' +
      'Look for a leak with `meerkat sessions --address 10.0.0.7`, and raise the limit only if there is none.',
  ]);
  assert.match(findings('zh').join(), /拒绝了 3 个连接.*10.0.0.7 已达到 maxClientCnxns=60/);
});

test('a limit of the whole member blames no address', () => {
  const { refuse, findings } = setUp();
  for (const address of ['10.0.0.7', '10.0.0.8']) refuse(1, 'max-cnxns', { address, maxCnxns: 9 });
  refuse(2, 'descriptors', { address: '10.0.0.7', connections: 900 });
  const [total = '', descriptors = ''] = findings();
  assert.match(total, /^zk1 refused 2 connections .* together have reached maxCnxns=9\./);
  assert.match(descriptors, /^zk2 refused a connection .*\(ulimit -n\) is reached at 900 conn/);
  assert.doesNotMatch(total + descriptors, /10\.0/);
});

test('an old refusal is no finding, and is not counted with a new one', () => {
  const { clock, refuse, findings, summary } = setUp();
  refuse(1, 'max-client-cnxns', leak);
  clock.nowMs += serverLimits.refusals.keptMs;
  assert.deepEqual([summary().level, findings()], ['ok', []]);
  refuse(1, 'max-client-cnxns', leak);
  assert.match(findings().join(), /^zk1 refused a connection 0 s ago/);
});

test('a port scan is no finding, and a refused certificate leaves the level ok', () => {
  const { refuse, findings, summary } = setUp();
  for (const kind of ['handshake-missed', 'unexpected-tls', 'tls-PLAIN', 'tls-TIMEOUT'])
    refuse(1, kind, { address: '10.0.0.9', subject: undefined });
  assert.deepEqual(findings(), []);
  refuse(1, 'tls-CERT_HAS_EXPIRED', { address: '10.0.0.9', subject: 'CN=stranger' });
  assert.match(findings().join(), /certificate of 10.0.0.9 is not accepted \(CERT_HAS_EXPIRED\)/);
  assert.doesNotMatch(findings().join(), /stranger/);
  assert.deepEqual([summary().level, summary().headline], ['ok', 'The server serves.']);
});

test('many addresses take bounded memory, and do not displace the most frequent one', () => {
  const { refuse, reports, findings } = setUp();
  for (let i = 0; i < 2; i++) refuse(1, 'max-client-cnxns', leak);
  for (let i = 0; i < 250; i++) refuse(1, 'max-client-cnxns', { ...leak, address: `10.1.0.${i}` });
  assert.equal(reports().flatMap(refusalsOf).length, serverLimits.refusals.addressesMax);
  assert.equal(findings().length, serverLimits.refusals.namedMax);
  assert.match(findings()[0] ?? '', /10.0.0.7 has reached/);
});

test('each subtree at its hard quota is counted apart, and a long path is not kept', () => {
  const record = new RecentRefusals({ monotonicMs: () => 0 });
  const events = record.observe({ onWriteRefused() {} } as unknown as ReplicaEvents);
  const long = `/${'x'.repeat(serverLimits.refusals.pathLengthMax)}`;
  for (const path of ['/a', '/a', '/b', long])
    events.onWriteRefused('', { key: 'countHardLimit', max: 1, path });
  const all = clusterRefusals([{ name: 'zk1', texts: new Map(record.notes()) }]);
  assert.deepEqual(
    all.map(({ path, count }) => `${path} ${count}`),
    ['/a 2', '/b 1', 'undefined 1'],
  );
});

test('a fixed limit of the tree is the headline, with its unit', () => {
  const headlineOf = (limit: ReachedLimit) => {
    const record = new RecentRefusals({ monotonicMs: () => 0 });
    record.observe({ onWriteRefused() {} } as unknown as ReplicaEvents).onWriteRefused('', limit);
    const refusals = clusterRefusals([{ name: 'zk1', texts: new Map(record.notes()) }]);
    const health = { state: 'standalone', level: 'ok' };
    return summaryText({ health, members: [], refusals } as unknown as Cluster, 'en').headline;
  };
  assert.match(headlineOf({ key: 'treeBytes', max: 2e9 }), /^Writes were refused: .* of 2 GB\./);
  assert.match(headlineOf({ key: 'treeZnodes', max: 90 }), /fixed limit of 90 znodes\./);
  assert.match(headlineOf({ key: 'treeAcls', max: 60 }), /fixed limit of 60 ACLs\./);
});

test('a member that reports no refusals, like ZooKeeper, adds none', () => {
  assert.deepEqual(clusterRefusals([{ name: 'zk1' }]), []);
});
