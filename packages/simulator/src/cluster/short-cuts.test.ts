import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import {
  ScriptedCluster,
  type ScriptedClusterOptions,
  withModel,
} from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, getData, setData } from '../model/plain-requests.ts';

function running(options: ScriptedClusterOptions = {}): ScriptedCluster {
  return new ScriptedCluster({ ...withModel, electionHoldMs: 2000, ...options }).start();
}

function contextOf({ replica }: EnsembleMember) {
  return replica?.member?.context ?? assert.fail('the member runs');
}

/**
 * Ends a fault, and asserts that the member joins by one TRUNC, with its tree and the connection of
 * its client. The model checks that each write of the client takes effect once.
 */
function assertRejoins(
  cluster: ScriptedCluster,
  member: EnsembleMember,
  client: SimulatedClient,
  endFault = (): void => cluster.fabric.heal(),
): void {
  const { database } = contextOf(member);
  const [{ loadedMs }, { connection }] = [database, client];
  cluster.takeNotices();
  endFault();
  cluster.until(() => member.isServing && member.epoch === cluster.leader.epoch);
  cluster.ask(client);
  const pattern = new RegExp(`follower ${member.id} at 0x\\w+ gets a (\\w+)`);
  const syncs = cluster.notices.flatMap((text) => pattern.exec(text)?.[1] ?? []);
  assert.deepEqual(syncs, ['TRUNC']);
  assert.equal(database.loadedMs, loadedMs, 'it has loaded no tree');
  assert.ok(connection !== null && client.connection === connection, 'its client has stayed');
}

/** Checks the files too: each member has to recover the same tree from them. */
function finish(cluster: ScriptedCluster): void {
  cluster.finish();
  cluster.crash(cluster.members);
  cluster.finish();
}

for (const [later, count] of [
  ['no writes', 0],
  ['writes in memory', 3],
  ['writes that only its logs have', 40],
] as const) {
  test(`a leader that was cut off keeps its tree and its clients, if its successor has ${later}`, () => {
    const cluster = running({ commitLogCount: 10 });
    const old = cluster.leader;
    const client = cluster.client(1, old, 30_000);
    const other = cluster.client(2, cluster.followers[0], 30_000);
    cluster.write(client, 'all', 3);
    cluster.ask(client, getData('/all0', true));
    cluster.isolate(old);
    client.submit([create('/alone'), setData('/all0', 'new'), getData('/all0')]);
    cluster.until(() => cluster.leader !== old);
    cluster.write(other, 'later', count);
    assertRejoins(cluster, old, client);
    assert.equal(client.successes, 5);
    finish(cluster);
  });
}

test('a leader cuts the first proposals of its epoch, and keeps its tree and its clients', () => {
  const cluster = running();
  const [old, [second, third]] = [cluster.leader, cluster.followers];
  const [client, other] = [cluster.client(1, old, 30_000), cluster.client(2, third, 30_000)];
  cluster.write(client, 'all');
  for (const successor of [second, old]) {
    const next = cluster.leader.epoch + 1;
    cluster.leader.replica?.member?.stepDown(successor.id);
    cluster.until(() => cluster.members.every((each) => each.isServing && each.epoch === next));
    cluster.advance(1000);
  }
  assert.deepEqual([old.role, old.lastProcessedZxid], ['leading', 3 * 2 ** 32]);
  cluster.isolate(old);
  client.submit([create('/alone')]);
  cluster.until(() => cluster.leader !== old);
  cluster.write(other, 'later');
  assertRejoins(cluster, old, client);
  finish(cluster);
});

test('a follower that was cut off with its leader keeps its tree and its clients', () => {
  const cluster = running({ voters: 5 });
  const [old, [near, ...rest]] = [cluster.leader, cluster.followers];
  const [client, other] = [cluster.client(1, near, 30_000), cluster.client(2, rest[0], 30_000)];
  for (const [a, b] of rest.flatMap((far) => [old, near].map((each) => [each.host, far.host]))) {
    cluster.fabric.setBlocked(a ?? '', b ?? '', true);
    cluster.fabric.setBlocked(b ?? '', a ?? '', true);
  }
  client.submit([create('/minority')]);
  cluster.until(() => cluster.leader !== old);
  cluster.write(other, 'later', 3);
  assert.equal(contextOf(near).recent.outstandingCount, 1);
  assertRejoins(cluster, near, client);
  finish(cluster);
});

test('a leader that was paused cuts the writes that have waited, and keeps its clients', () => {
  const cluster = running();
  const old = cluster.leader;
  const client = cluster.client(1, old, 30_000);
  const other = cluster.client(2, cluster.followers[0], 30_000);
  cluster.isolate(old);
  old.pause(100_000);
  client.submit([create('/waited')]);
  cluster.until(() => cluster.leader !== old);
  cluster.write(other, 'later', 3);
  assertRejoins(cluster, old, client, () => {
    old.resume();
    cluster.fabric.heal();
  });
  finish(cluster);
});

test('a leader keeps the proposals that its successor has, and cuts the others', () => {
  const cluster = running();
  const old = cluster.leader;
  const client = cluster.client(1, old, 30_000);
  const other = cluster.client(2, cluster.followers[0], 30_000);
  const creates = (name: string) => Array.from({ length: 300 }, (_, i) => create(`/${name}${i}`));
  for (const { host } of cluster.followers) cluster.fabric.setBlocked(host, old.host, true);
  client.submit(creates('shared'));
  cluster.advance(100);
  cluster.isolate(old);
  client.submit(creates('alone'));
  cluster.until(() => cluster.leader !== old);
  cluster.ask(other, ...creates('later'), ...creates('last'));
  assertRejoins(cluster, old, client);
  assert.equal(client.successes, 600);
  finish(cluster);
});

test('a proposal that is not applied counts in the election, and is answered once', () => {
  const cluster = running();
  const [old, [near, far]] = [cluster.leader, cluster.followers];
  const client = cluster.client(1, old, 30_000);
  cluster.advance(100);
  // The voter with the higher id lacks the proposal, and the other one its commit.
  cluster.fabric.setBlocked(old.host, far.host, true);
  client.submit([create('/acknowledged')]);
  cluster.until(() => contextOf(near).recent.outstandingCount === 1);
  cluster.fabric.setBlocked(old.host, near.host, true);
  cluster.ask(client);
  assert.equal(client.successes, 1);
  cluster.takeNotices();
  cluster.fabric.cutAllOf(old.host);
  cluster.crash([old]);
  cluster.untilServing([near, far]);
  assert.deepEqual([cluster.leader.id, cluster.leader.epoch], [near.id, 2]);
  finish(cluster);
});

test('a member that has applied its proposals at a restart loads its files after the cut', () => {
  const cluster = running();
  const old = cluster.leader;
  const client = cluster.client(1, old, 30_000);
  const other = cluster.client(2, cluster.followers[0], 30_000);
  cluster.isolate(old);
  client.submit([create('/alone')]);
  cluster.until(() => cluster.leader !== old);
  cluster.write(other, 'later');
  cluster.crash([old]);
  cluster.world.start(old);
  const { loadedMs } = contextOf(old).database;
  cluster.fabric.heal();
  cluster.untilServing();
  assert.match(cluster.notices.join('\n'), /follower 3 at 0x\w+ gets a TRUNC/);
  assert.notEqual(contextOf(old).database.loadedMs, loadedMs);
  finish(cluster);
});
