/** Voters that become observers by restarts count for their old list. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runAlone } from '../ensemble/made-disks.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { create } from '../model/operations.ts';
import { autocreate, decide, hasBytes, served, waitText, write } from '../testing/wrong-disks.ts';

const [first, second, all] = [
  [1, 2, 3],
  [4, 5, 6],
  [1, 2, 3, 4, 5, 6],
];

/** The voters `first` and the observers `second` have `/kept`. */
function twoSites(options = {}): ScriptedCluster {
  const settings = { observers: 3, electionHoldMs: 2000, resetMs: 1 };
  const cluster = new ScriptedCluster({ ...settings, config: autocreate, ...options });
  write(cluster.start(), '/kept');
  return cluster;
}

function stop(cluster: ScriptedCluster, ids: readonly number[]): void {
  for (const id of ids) {
    cluster.member(id).stop(() => {});
    cluster.advance(600);
  }
}

/** Starts members with lines in which all but `voters` observe, and gives them two ticks. */
function start(cluster: ScriptedCluster, ids: readonly number[], voters: readonly number[]): void {
  const lines = cluster.members.map(
    ({ id }) => `server.${id}=${memberLine(id, voters.includes(id) ? 'participant' : 'observer')}`,
  );
  for (const member of ids.map((id) => cluster.member(id))) {
    cluster.giveLines(member, lines.join('\n'));
    member.start();
  }
  cluster.advanceTicks(2);
}

for (const [how, order, options] of [
  ['the voters stop first', all, {}],
  ['the voters stop last, with a handover', all.toReversed(), {}],
  ['observers follow through followers', all, { observerMasters: true }],
] as const) {
  test(`voters and observers exchange their roles and back if ${how}`, () => {
    const cluster = twoSites(options);
    stop(cluster, order);
    start(cluster, all, second);
    assert.deepEqual(served(cluster, '/kept'), all);
    write(cluster, '/later');
    stop(cluster, order.toReversed());
    start(cluster, all, first);
    assert.deepEqual(served(cluster, '/later'), all);
  });
}

for (const [early, late] of [
  [[1, 4, 5], [2]],
  [
    [1, 2],
    [4, 5],
  ],
] as const) {
  test(`members ${early.join()} wait, and serve as soon as both lists have a quorum`, () => {
    const cluster = twoSites();
    stop(cluster, all);
    start(cluster, early, second);
    cluster.advanceTicks(100);
    assert.deepEqual(served(cluster, '/'), []);
    start(cluster, late, second);
    assert.deepEqual(served(cluster, '/kept'), [1, 2, 4, 5]);
  });
}

test('one of two voters is removed by way of an observer', () => {
  const cluster = twoSites({ voters: 2, observers: 0 });
  stop(cluster, [1, 2]);
  start(cluster, [1, 2], [1]);
  stop(cluster, [1, 2]);
  start(cluster, [1], [1]);
  assert.deepEqual(served(cluster, '/kept'), [1]);
});

test('a proposal that only the other one of two voters has logged causes no wait', () => {
  const cluster = twoSites({ voters: 2, observers: 0 });
  const client = cluster.open(cluster.member(2));
  cluster.member(1).crash('kill');
  client.send(...create('/unacknowledged'));
  cluster.advance(100);
  assert.ok(hasBytes(cluster.member(2), 'version-2', '/unacknowledged'));
  stop(cluster, [2]);
  start(cluster, [1, 2], [1]);
  assert.deepEqual([served(cluster, '/kept'), served(cluster, '/unacknowledged')], [[1, 2], []]);
});

test('a new voter that is behind takes the history of the others', () => {
  const cluster = twoSites();
  stop(cluster, [6]);
  write(cluster, '/later');
  stop(cluster, all);
  start(cluster, [1, 2, 5, 6], second);
  assert.deepEqual(served(cluster, '/later'), [1, 2, 5, 6]);
});

/** Only members 2 and 3 have `/later`, and all are down. */
function withMissedWrite(): ScriptedCluster {
  const cluster = twoSites();
  stop(cluster, [...second, 1]);
  write(cluster, '/later');
  stop(cluster, first);
  return cluster;
}

test('new voters that lack a write of the former ones use no epoch, and say how to keep it', () => {
  const cluster = withMissedWrite();
  start(cluster, all, second);
  cluster.advanceTicks(50);
  assert.deepEqual(served(cluster, '/'), []);
  assert.match(waitText(cluster, 6), /lacks transactions of servers 2, 3.*put the old lines back/);
  stop(cluster, all);
  start(cluster, all, first);
  assert.equal(cluster.leader.epoch, 2);
  stop(cluster, all);
  start(cluster, all, second);
  assert.deepEqual(served(cluster, '/later'), all);
});

test('only a loss that is accepted on a new voter gives that write up', () => {
  const cluster = withMissedWrite();
  start(cluster, all, second);
  decide(cluster, 2, 'accept');
  assert.deepEqual(served(cluster, '/'), []);
  cluster.giveUp(cluster.member(4).lastProcessedZxid + 1);
  decide(cluster, 4, 'accept');
  assert.deepEqual(served(cluster, '/kept'), all);
});

test('a former voter with an empty disk does not count', () => {
  const cluster = withMissedWrite();
  cluster.member(2).wipe();
  start(cluster, [1, 2, ...second], second);
  cluster.advanceTicks(50);
  assert.deepEqual(served(cluster, '/'), []);
});

test('the new voters do not elect while a quorum of the old ones serves', () => {
  const cluster = twoSites();
  stop(cluster, [1, ...second]);
  start(cluster, [1, ...second], second);
  cluster.advanceTicks(50);
  assert.deepEqual(served(cluster, '/'), [2, 3]);
});

test("a standalone server warns if its data is a member's, and only then", () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  stop(cluster, first);
  const [own, ofZooKeeper, fresh] = [cluster.member(1), cluster.member(2), cluster.member(3)];
  ofZooKeeper.disk.remove(`${ofZooKeeper.snapshotDirectory}/historyId`);
  fresh.wipe();
  for (const member of cluster.members) cluster.markForeign(member);
  for (const member of [own, ofZooKeeper, fresh, fresh]) runAlone(cluster, member);
  const warned = cluster.notices.filter((line) =>
    /start standalone with the data of a member/.test(line),
  );
  assert.deepEqual(
    warned.map((line) => line[0]),
    ['1', '2'],
  );
});
