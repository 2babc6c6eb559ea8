/** The cases that need the allowances for holds, leases and lost connections. */
import {
  ScriptedCluster,
  type ScriptedClusterOptions,
  withModel,
} from '../ensemble/scripted-cluster.ts';
import { create, getData } from '../model/plain-requests.ts';
import { pin } from '../testing/pin.ts';

function started(options: ScriptedClusterOptions): ScriptedCluster {
  return new ScriptedCluster({ ...withModel, resetMs: 1, ...options }).start();
}

/** From now on, the checkers demand that no role or connection is lost. */
function becomeSteady(cluster: ScriptedCluster): void {
  cluster.world.steadiness.begin(cluster.world.nowMs());
  cluster.advanceTicks(6);
}

pin('paused-hold', 'a handshake at a member that pauses', (withheld) => {
  const cluster = started({ withheld, electionHoldMs: 2000 });
  const [holding] = cluster.followers;
  cluster.crash(cluster.others(holding), 'kill');
  cluster.until(() => !holding.isServing);
  cluster.world.clients[0]?.open({ sessionTimeoutMs: 20_000, credentials: null });
  cluster.advance(1000);
  holding.pause(5000);
  cluster.advanceTicks(3);
});

pin('paused-hold', 'a held connection at a member that pauses', (withheld) => {
  const cluster = started({ withheld, electionHoldMs: 2000 });
  const [holding] = cluster.followers;
  cluster.client(1, holding, 4000);
  cluster.advanceTicks(3);
  cluster.isolate(holding);
  cluster.fabric.endFor(holding.host, cluster.leader.host);
  cluster.until(() => !holding.isServing);
  holding.pause(10_000);
  cluster.advanceTicks(4);
});

pin('hold-beside-zookeeper', 'a hold after late packets of ZooKeeper', (withheld) => {
  const cluster = started({ withheld, electionHoldMs: 5000, javaIds: [1] });
  const { leader, fabric } = cluster;
  const [java, other] = cluster.followers;
  cluster.client(1, leader, 4000);
  fabric.setBlocked(other.host, leader.host, true);
  for (let ms = 0; ms <= 3500; ms += 250) {
    fabric.setSlow(java.host, leader.host, ms);
    cluster.advance(1000);
  }
  for (const { host } of [java, other]) {
    fabric.setBlocked(leader.host, host, true);
    fabric.endFor(host, leader.host);
  }
  // The leader counts the late packets, while the others elect a new one.
  cluster.advance(3500);
  for (const { host } of [java, other]) fabric.endFor(leader.host, host);
  cluster.advanceTicks(3);
});

pin('no-lease-beside-zookeeper', 'a follower that ZooKeeper does not hear', (withheld) => {
  const cluster = started({ withheld, javaIds: [3] });
  const [follower] = cluster.followers;
  cluster.client(1, follower, 4000);
  cluster.isolate(follower);
  cluster.advanceTicks(5);
});

pin('full-request-throttle', 'a client behind the writes of the greedy one', (withheld) => {
  const cluster = started({ withheld, requestsInProcessMax: 8, diskLatencyMs: 40 });
  const [member] = cluster.followers;
  const client = cluster.client(1, member, 4000);
  for (const each of cluster.world.clients.slice(1)) each.isGreedy = true;
  const greedy = cluster.client(2, member);
  becomeSteady(cluster);
  greedy.submit(Array.from({ length: 1000 }, (_, i) => create(`/${i}`)));
  cluster.advance(20);
  client.submit([getData('/')]);
  cluster.advanceTicks(3);
});

pin('small-observer-master-limit', 'a burst of writes beside an observer', (withheld) => {
  const rare = { ensemble: { observerMasterBytesMax: 5000 } };
  const observing = { observers: 1, observerMasters: true, systemBytesMax: 500 };
  const cluster = started({ withheld, rare, ...observing });
  const client = cluster.client(1, cluster.leader);
  becomeSteady(cluster);
  cluster.ask(client, ...Array.from({ length: 20 }, (_, i) => create(`/${i}`, 'x'.repeat(5000))));
  cluster.advanceTicks(1);
});

pin('syncs-outlast-init-limit', 'the return of a member with a very slow disk', (withheld) => {
  const cluster = started({ withheld });
  const [slow] = cluster.followers;
  cluster.crash([cluster.leader, slow], 'kill');
  slow.syncMs = 20 * cluster.tickTimeMs;
  for (const member of cluster.members) if (!member.isUp) cluster.world.start(member);
  cluster.advanceTicks(35);
});

pin('syncs-outlast-init-limit', 'a fast member between two very slow disks', (withheld) => {
  const cluster = started({ withheld });
  cluster.crash(cluster.members, 'kill');
  for (const member of cluster.members.slice(1)) member.syncMs = 20 * cluster.tickTimeMs;
  for (const member of cluster.members) cluster.world.start(member);
  cluster.advanceTicks(75);
});

pin('zxids-exhausted', 'the last zxid of an epoch', (withheld) => {
  const cluster = started({ withheld, epochTransactionsMax: 60 });
  const client = cluster.client(1);
  becomeSteady(cluster);
  client.submit(Array.from({ length: 60 }, (_, i) => create(`/${i}`)));
  cluster.advanceTicks(2);
});

pin('new-session-password', 'a client that outlasts the last Java member', (withheld) => {
  const cluster = started({ withheld, javaIds: [1] });
  const replaced = cluster.member(1);
  const client = cluster.client(1, cluster.member(2), 20_000);
  const { connection } = client;
  cluster.crash([replaced], 'kill');
  cluster.advanceTicks(2);
  becomeSteady(cluster);
  replaced.java = null;
  cluster.world.start(replaced);
  cluster.until(() => client.connection !== connection);
});
