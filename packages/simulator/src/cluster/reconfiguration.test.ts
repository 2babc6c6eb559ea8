import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { reconfig } from '../model/operations.ts';

/** Five voters with reconfiguration enabled. */
function running(): ScriptedCluster {
  const config = { reconfigEnabled: true, skipAcl: true };
  return new ScriptedCluster({ voters: 5, config }).start();
}

function versionAt(cluster: ScriptedCluster, id: number): number {
  return cluster.member(id).replica?.member?.view.current.config.version ?? -1;
}

function removeMember(client: ReturnType<ScriptedCluster['open']>, id: number): void {
  client.send(OpCode.reconfig, (writer) => {
    writer.writeString(null);
    writer.writeString(`${id}`);
    writer.writeString(null);
    writer.writeLongFromDouble(-1);
  });
}

test('a change that is only proposed is not in force for a member that joins meanwhile', () => {
  const cluster = running();
  const { leader } = cluster;
  const [late, gone, ...others] = cluster.members.filter((each) => each !== leader);
  assert.ok(late !== undefined && gone !== undefined);
  late.crash('kill');
  gone.crash('kill');
  const client = cluster.open(leader);
  cluster.advance(50);
  const before = versionAt(cluster, leader.id);
  // The proposal is on its way to the others: only the leader has it, and soon a member that joins.
  for (const { host } of others) cluster.fabric.setSlow(leader.host, host, 4000);
  removeMember(client, gone.id);
  cluster.advance(20);
  late.start();
  cluster.until(() => late.role === 'following', 3000);
  assert.equal(versionAt(cluster, leader.id), before);
  assert.equal(versionAt(cluster, late.id), before);
  // The proposed configuration counts there already, as on every member that has logged it.
  const seen = late.replica?.member?.context.membership.lastSeen;
  assert.equal(seen?.members.has(gone.id), false);
  cluster.until(() => versionAt(cluster, leader.id) > before);
  cluster.advance(50);
  assert.equal(versionAt(cluster, late.id), versionAt(cluster, leader.id));
});

test('a member that a snapshot has taken into an epoch has its configuration after any crash', () => {
  let entered = 0;
  for (let operation = 1; operation <= 70; operation++) {
    const cluster = new ScriptedCluster({
      voters: 5,
      config: { reconfigEnabled: true, skipAcl: true },
      ensemble: (id) => {
        const dynamicFile = `/data-${id}/conf/zoo.cfg.dynamic`;
        return { dynamicFile, commitLogCount: 1, snapshotSizeFactor: -1 };
      },
    }).start();
    const { leader } = cluster;
    const [late, gone, ...others] = cluster.members.filter((each) => each !== leader);
    assert.ok(late !== undefined && gone !== undefined);
    late.crash('kill');
    gone.crash('kill');
    const client = cluster.open(leader);
    for (let i = 0; i < 3; i++) cluster.open(leader);
    cluster.advance(50);
    // Only the leader gets the change, so no vote tells of it. The next epoch begins with it.
    for (const other of others) other.crash('kill');
    removeMember(client, gone.id);
    cluster.advance(20);
    leader.crash('kill');
    for (const member of [leader, others[0], late]) member?.start();
    late.crashAfter(operation, 'power');
    cluster.advance(2000);
    late.crash('power');
    late.start();
    const context = late.replica?.member?.context;
    if (context?.epochs.currentEpoch !== 2) continue;
    entered++;
    assert.equal(context.membership.lastSeen.members.has(gone.id), false, `at ${operation}`);
  }
  assert.ok(entered > 0);
});

test('a long list of members is not read if its client lacks the permission', () => {
  const errorsOf = (skipAcl: boolean) => {
    const cluster = new ScriptedCluster({ config: { reconfigEnabled: true, skipAcl } }).start();
    const client = cluster.open(cluster.leader);
    return ['invalid', 'invalid,'.repeat(600)].map((joining) => {
      const request = reconfig({ joining, leaving: null, newMembers: null, fromConfig: -1 });
      return client.call(...request).err;
    });
  };
  assert.deepEqual(errorsOf(false), [ErrorCode.badArguments, ErrorCode.noAuth]);
  assert.deepEqual(errorsOf(true), [ErrorCode.badArguments, ErrorCode.badArguments]);
});

/** Five voters that store their configurations, and a client of member `at` that removes one. */
function removing(syncMsOf: (id: number) => number, at = 5, removed = 1) {
  const cluster = new ScriptedCluster({
    voters: 5,
    config: { reconfigEnabled: true, skipAcl: true },
    ensemble: (id) => ({ dynamicFile: `/data-${id}/conf/zoo.cfg.dynamic` }),
  }).start();
  const client = cluster.open(cluster.member(at), { timeOut: 40_000 });
  cluster.advance(100);
  for (const member of cluster.members) member.syncMs = syncMsOf(member.id);
  client.take();
  removeMember(client, removed);
  return { cluster, client };
}

test('no thread waits for the syncs of a reconfiguration', () => {
  const { cluster, client } = removing(() => 1000);
  const sinceMs = cluster.clock.monotonicMs();
  cluster.roles.length = 0;
  cluster.until(() => client.received.length > 0);
  cluster.advanceTicks(5);
  for (const member of cluster.members.slice(1)) {
    assert.equal(member.files.read(member.disk)?.members.members.size, 4);
    assert.equal(member.files.readProposed(member.disk), null);
    assert.ok(!member.wasPausedSince(sinceMs), `the thread of ${member.id} has not waited`);
    assert.ok(!cluster.roles.includes(`${member.id} looking`));
  }
});

for (const at of [5, 2]) {
  test(`member ${at} has stored a configuration as the one in force when it answers`, () => {
    const { cluster, client } = removing((id) => (id === at ? 500 : 0), at);
    const member = cluster.member(at);
    cluster.until(() => client.received.length > 0);
    cluster.crash([member], 'power');
    assert.equal(member.files.read(member.disk)?.members.members.size, 4);
  });
}

test('a reconfiguration whose file cannot be written ends only the leader, and is in no log', () => {
  const { cluster } = removing(() => 0);
  for (const member of cluster.members)
    member.diskFault = ({ path }) => (path.endsWith('.next') ? 'EROFS' : null);
  const { leader } = cluster;
  const before = leader.lastProcessedZxid;
  cluster.advanceTicks(2);
  assert.match(cluster.ended.join(), /^5: [^,]*EROFS$/);
  assert.equal(cluster.leader.id, 4);
  cluster.world.start(leader);
  assert.equal(leader.lastProcessedZxid, before);
});

test('a member goes on if its proposed configuration has been removed', () => {
  const { cluster, client } = removing((id) => (id === 5 ? 500 : 0));
  const { disk, files } = cluster.member(2);
  cluster.until(() => files.readProposed(disk) !== null);
  disk.remove(`${files.dynamicFile}.next`);
  cluster.until(() => client.received.length > 0);
  cluster.advanceTicks(2);
  assert.deepEqual(cluster.ended, []);
});

test('a reconfiguration reaches the log of a follower only after its proposed configuration', () => {
  const { cluster } = removing((id) => (id === 2 ? 500 : 0));
  const member = cluster.member(2);
  const { context } = member.replica?.member ?? assert.fail();
  const before = context.durableZxid;
  cluster.until(() => context.durableZxid > before);
  cluster.crash([member], 'power');
  const stored = member.files.read(member.disk);
  assert.equal((stored?.proposed ?? stored?.members)?.members.size, 4);
});

test('a follower with a slow disk answers the removal of its leader, which has ended meanwhile', () => {
  const { cluster, client } = removing((id) => (id === 2 ? 50 : 0), 2, 5);
  cluster.until(() => client.received.length > 0);
  assert.deepEqual(client.takeSummary(), ['#1']);
  cluster.until(() => cluster.member(2).isServing && cluster.member(2).epoch === 2);
});

/** Member 1 was removed, and still follows member 5. */
function besideRemovedMember(): ScriptedCluster {
  const cluster = running();
  removeMember(cluster.open(cluster.leader), 1);
  cluster.advanceTicks(1);
  assert.deepEqual(
    [cluster.member(1).role, cluster.leader.replica?.member?.view.voters.length],
    ['following', 4],
  );
  return cluster;
}

test('a removed member that still follows blocks no handover, and is no successor', () => {
  const cluster = besideRemovedMember();
  assert.equal(cluster.leader.replica?.member?.stepDown(1), 'noSuccessor');
  assert.equal(cluster.leader.replica?.member?.stepDown(2), null);
  assert.ok(cluster.until(() => cluster.member(2).role === 'leading') < 200);
});

test('a removed member leaves a silent leader with the voters', () => {
  const cluster = besideRemovedMember();
  cluster.isolate(cluster.leader);
  assert.ok(cluster.until(() => cluster.member(1).epoch === 2) < 3000);
});

test('a removed member that still hears a replaced leader joins the successor', () => {
  const cluster = besideRemovedMember();
  for (const host of ['host2', 'host3', 'host4']) {
    cluster.fabric.setBlocked(host, 'host5', true);
    cluster.fabric.setBlocked('host5', host, true);
  }
  assert.ok(cluster.until(() => cluster.member(1).epoch === 2) < 3000);
});
