/** The cases that need the allowances for leaders and configurations. */
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { votersText } from '../members/ensemble-settings.ts';
import { configPath } from '../model/model-reconfig.ts';
import { getData } from '../model/plain-requests.ts';
import { adminOf, joining, leaving, propose, withSpare } from '../testing/membership-steps.ts';
import { pin } from '../testing/pin.ts';
import { autocreate, decide, write } from '../testing/wrong-disks.ts';

pin('vote-while-storing', 'a member that learns a version from a vote', (withheld) => {
  const cluster = new ScriptedCluster({ ...withSpare, withheld }).start();
  const { leader } = cluster;
  cluster.write(cluster.client(1), 'a');
  cluster.crash(cluster.members);
  leader.files.write(leader.disk, `${votersText([1, 2, 3])}\n`);
  Object.assign(leader, { isGivenMembers: true, toldVersion: -1, syncMs: 100 });
  cluster.world.start(leader);
  cluster.advanceTicks(1);
  cluster.start();
});

pin(
  'configuration-without-transaction',
  'a snapshot during a change that no log has',
  (withheld) => {
    const disks = { separateLogs: true, onlyLogsGetSlow: true, snapshotDelayMs: 200, resetMs: 1 };
    const cluster = new ScriptedCluster({ ...withSpare, ...disks, withheld, voters: 4 }).start();
    const { leader } = cluster;
    const admin = adminOf(cluster, leader);
    cluster.isolate(leader);
    leader.diskDelayMs = 5000;
    propose(cluster, admin, joining(cluster.member(1), 'observer'));
    cluster.advance(100);
    cluster.member(2).replica?.member?.context.storage.snapshots.begin();
    cluster.crash([leader]);
    admin.crash();
    leader.diskDelayMs = 0;
    cluster.fabric.heal();
    cluster.start();
    cluster.write(cluster.client(1), 'a');
    cluster.advanceTicks(3);
  },
);

pin('former-voter-leads', 'a leader that restarts with its own removal', (withheld) => {
  const cluster = new ScriptedCluster({ ...withSpare, withheld }).start();
  const { leader } = cluster;
  const admin = adminOf(cluster, leader);
  for (const { host } of cluster.followers) cluster.fabric.setBlocked(host, leader.host, true);
  propose(cluster, admin, leaving(leader));
  cluster.advance(100);
  cluster.crash(cluster.members);
  cluster.fabric.heal();
  for (const member of cluster.belonging) cluster.world.start(member);
  cluster.advanceTicks(5);
});

pin('new-lines-after-accepted-loss', 'a last voter with a list of its own', (withheld) => {
  const cluster = new ScriptedCluster({ withheld, config: autocreate }).start();
  write(cluster, '/a');
  cluster.crash(cluster.members);
  cluster.giveLines(cluster.member(1), votersText([1]));
  cluster.world.start(cluster.member(1));
  decide(cluster, 1, 'accept');
});

pin('late-leader-of-old-epoch', 'a leader that pauses before its last ACK', (withheld) => {
  const cluster = new ScriptedCluster({ withheld }).start();
  const { leader, followers } = cluster;
  cluster.crash(cluster.members);
  cluster.world.onMoment = (_member, moment) => {
    if (moment !== 'acknowledged history') return;
    cluster.world.onMoment = () => {};
    leader.pause(60_000);
  };
  for (const member of cluster.members) cluster.world.start(member);
  cluster.until(() => leader.isPaused);
  cluster.advance(20);
  cluster.isolate(leader);
  cluster.crash(followers, 'kill');
  cluster.start(...followers);
  cluster.open(cluster.leader);
  leader.resume();
  cluster.advance(100);
});

pin('configuration-mtime', 'a read of the first configuration', (withheld) => {
  const cluster = new ScriptedCluster({ ...withSpare, withheld }).start();
  cluster.ask(cluster.client(1), getData(configPath));
});
