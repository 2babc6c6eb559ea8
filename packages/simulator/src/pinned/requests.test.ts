/** The cases that need the allowances for requests and watches. */
import { Perms } from '@meerkat/protocol';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import {
  ScriptedCluster,
  type ScriptedClusterOptions,
  withModel,
} from '../ensemble/scripted-cluster.ts';
import { setBlocked } from '../faults/fault.ts';
import { clientPort, type EnsembleMember } from '../members/ensemble-member.ts';
import type { ModelWrite } from '../model/model-tree.ts';
import { create, getData, setData } from '../model/plain-requests.ts';
import { adminOf, leaving, withSpare } from '../testing/membership-steps.ts';
import { pin } from '../testing/pin.ts';

function started(options: ScriptedClusterOptions): ScriptedCluster {
  return new ScriptedCluster({ ...withModel, ...options }).start();
}

/** Returns a client that is connected to `first`, and knows only one other member. */
function movable(
  cluster: ScriptedCluster,
  first: EnsembleMember,
  second: EnsembleMember,
): SimulatedClient {
  const client = cluster.client(1);
  const servers = [first, second].map(({ host }) => `${host}:${clientPort}`).join();
  do {
    client.open({ sessionTimeoutMs: 20_000, credentials: null, servers });
    cluster.untilConnected(client);
  } while (client.connection?.serverHost !== first.host);
  return client;
}

/** Makes a client reconnect, while its member keeps the old connection. */
function move(cluster: ScriptedCluster, client: SimulatedClient): void {
  const { connection } = client;
  const host = connection?.serverHost ?? '';
  setBlocked(cluster, [client.host], [host], true);
  cluster.fabric.endFor(client.host, host);
  cluster.until(() => client.connection !== connection && client.isConnected);
}

function onlyAllowing(perms: number, path: string): ModelWrite {
  return { ...create(path), acl: [{ perms, id: { scheme: 'world', id: 'anyone' } }] };
}

function greedyClient(cluster: ScriptedCluster): SimulatedClient {
  for (const client of cluster.world.clients) client.isGreedy = true;
  return cluster.client(1);
}

pin('write-after-handshake', 'a reconnect beside slow disks', (withheld) => {
  const cluster = started({ withheld });
  const client = movable(cluster, ...(cluster.followers as [EnsembleMember, EnsembleMember]));
  for (const member of cluster.members) member.syncMs = 1500;
  client.submit([create('/a')]);
  cluster.advance(20);
  move(cluster, client);
  cluster.advanceTicks(3);
});

pin('write-after-lost-move', 'a held write whose client has moved to a lost leader', (withheld) => {
  const cluster = started({ withheld, electionHoldMs: 10_000, resetMs: 1 });
  const { leader } = cluster;
  const [holding, other] = cluster.followers;
  const [client, writer] = [movable(cluster, holding, leader), cluster.client(2, leader)];
  cluster.isolate(holding);
  cluster.fabric.endFor(holding.host, leader.host);
  cluster.until(() => !holding.isServing);
  client.submit([create('/a')]);
  cluster.advance(20);
  // The move waits in memory, behind another write.
  for (const member of [leader, other]) member.diskDelayMs = 5000;
  writer.submit([create('/b')]);
  cluster.advance(20);
  move(cluster, client);
  client.pause(60_000);
  cluster.crash([leader, other]);
  other.diskDelayMs = 0;
  setBlocked(cluster, [holding.host], [other.host], false);
  cluster.start(other);
  cluster.advanceTicks(1);
});

pin('refused-reconfig', 'a removal that leaves no running quorum', (withheld) => {
  const cluster = started({ ...withSpare, withheld });
  const [down, running] = cluster.followers;
  cluster.crash([down], 'kill');
  cluster.advanceTicks(1);
  cluster.ask(adminOf(cluster), leaving(running));
});

pin('moved-session-behind-follower', 'a late write from an observer', (withheld) => {
  const cluster = started({ withheld, observers: 1, observerMasters: true });
  const observer = cluster.first('observing');
  const master = cluster.member(observer.replica?.member?.learnerMasterId ?? 0);
  const client = movable(cluster, observer, master);
  cluster.fabric.setSlow(observer.host, master.host, 2000);
  client.submit([create('/a')]);
  cluster.advance(20);
  move(cluster, client);
  cluster.advanceTicks(2);
});

pin('throttled-write', 'a burst beyond the limit of uncommitted bytes', (withheld) => {
  const ensembleLimits = { outstandingBytesMax: 2000 };
  const cluster = started({ withheld, areTight: true, ensembleLimits });
  const writes = Array.from({ length: 20 }, (_, i) => create(`/${i}`, 'x'.repeat(1000)));
  const parts = [create('/m'), create('/n')];
  cluster.ask(cluster.client(1, cluster.followers[0]), ...writes, { kind: 'multi', parts });
});

pin('greedy-write-refused', 'a multi whose transaction is too long', (withheld) => {
  const cluster = started({ withheld, limits: { frameBytesMax: 12_000, extraBytesMax: 100 } });
  const client = greedyClient(cluster);
  const parts = Array.from({ length: 230 }, () => ({ ...create('/'), flags: 2 }));
  cluster.ask(client, { kind: 'multi', parts });
});

pin('greedy-read-refused', 'more watches than a connection may have', (withheld) => {
  const cluster = started({ withheld, limits: { connectionWatchesMax: 1 } });
  cluster.ask(greedyClient(cluster), getData('/', true), getData('/zookeeper', true));
});

pin('keeper-write-beside-zookeeper', "Keeper's write under ZooKeeper", (withheld) => {
  const cluster = started({ withheld, keeperExtensions: true, javaIds: [3] });
  cluster.ask(cluster.client(1, cluster.member(1)), { kind: 'tryRemove', path: '/a', version: -1 });
});

pin('permission-before-arguments', 'a forbidden create with unknown flags', (withheld) => {
  const cluster = started({ withheld, rare: { ensemble: { eagerAclCheck: true } } });
  const client = cluster.client(1);
  cluster.ask(client, onlyAllowing(Perms.read, '/a'));
  cluster.ask(client, { ...create('/a/b'), flags: 7 });
});

pin('uncommitted-read', 'a read from a former leader in read-only mode', (withheld) => {
  const local = { localSessions: true, localSessionsUpgrading: true };
  const cluster = started({ withheld, readOnly: true, ...local });
  const { leader } = cluster;
  const client = cluster.client(1, leader);
  cluster.isolate(leader);
  client.submit([create('/a')]);
  cluster.advance(20);
  cluster.crash(cluster.members);
  cluster.world.start(leader);
  client.open({ sessionTimeoutMs: 20_000, credentials: null, canBeReadOnly: true });
  cluster.until(() => client.isConnectedReadOnly);
  cluster.ask(client, getData('/a'));
});

pin('no-replay-at-tight-limits', 'a reconnect after more events than are kept', (withheld) => {
  const cluster = started({ withheld, areTight: true, limits: { replayEventsMax: 1 } });
  const [watcher, writer] = [cluster.client(1), cluster.client(2)];
  cluster.ask(watcher, { kind: 'addWatch', path: '/', mode: 1 });
  watcher.pause(1000);
  cluster.fabric.cutAllOf(watcher.host);
  cluster.write(writer, 'a', 3);
  cluster.advanceTicks(2);
});

pin('withheld-event', 'a change of a watched znode that has become unreadable', (withheld) => {
  const cluster = started({ withheld });
  const client = cluster.client(1);
  const acl = [{ perms: Perms.write, id: { scheme: 'world', id: 'anyone' } }];
  cluster.ask(client, create('/a'), getData('/a', true));
  cluster.ask(client, { kind: 'setAcl', path: '/a', acl, version: -1 }, setData('/a', 'y'));
  cluster.finish();
});
