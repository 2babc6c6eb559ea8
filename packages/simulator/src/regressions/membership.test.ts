import assert from 'node:assert/strict';
import test from 'node:test';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import type { ModelReconfig } from '../model/model-reconfig.ts';
import { create, getData, sync } from '../model/plain-requests.ts';
import {
  adminOf,
  change,
  join,
  joining,
  leaving,
  propose,
  reconfig,
  withSpare,
} from '../testing/membership-steps.ts';

test('a member that has joined answers members that look for the leader', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, spares: 1 }).start();
  const [first, other] = ensemble.followers;
  join(ensemble, 'participant');
  // With the new member, two of three report the leader.
  change(ensemble, leaving(first));
  ensemble.crash([first], 'kill');
  change(ensemble, joining(other, 'observer'));
  ensemble.untilServing([other]);
  assert.equal(other.role, 'observing');
  ensemble.finish();
});

test('a member that learns in an election that its own address has changed keeps looking for a leader', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 5 }).start();
  const leader = ensemble.leader;
  // The others connect to the member with the higher id.
  const [away] = ensemble.followers;
  ensemble.crash([away]);
  change(ensemble, joining(away, 'participant', 10));
  ensemble.start(away);
  assert.equal(ensemble.leader, leader);
  ensemble.finish();
});

test('a member that learns in an election that it votes is counted in that election', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3, observers: 1 }).start();
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const [first, second] = ensemble.followers;
  ensemble.crash([observer]);
  change(ensemble, joining(observer, 'participant'));
  change(ensemble, leaving(ensemble.leader));
  ensemble.untilServing([first, second]);
  ensemble.crash(ensemble.members);
  // Of three voters one is away, and one believes that it does not vote.
  const beganMs = ensemble.world.nowMs();
  ensemble.start(first, observer);
  assert.ok(ensemble.world.nowMs() - beganMs < 5000, 'the first election decides');
  assert.deepEqual([first.role, observer.role].sort(), ['following', 'leading']);
  ensemble.finish();
});

test('observers do not make a quorum of the configuration that promotes them', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3, observers: 2 }).start();
  const observers = ensemble.members.filter((member) => member.role === 'observing');
  assert.equal(observers.length, 2);
  const [first, second] = ensemble.followers;
  ensemble.crash([first]);
  const before = ensemble.world.configurations.inForce.version;
  // Three of five would be two that have acknowledged nothing yet, and one that has.
  const lines = observers.map(({ id }) => `server.${id}=${memberLine(id, 'participant')}`);
  ensemble.ask(adminOf(ensemble), { ...leaving(second), joining: lines.join() });
  assert.equal(ensemble.world.configurations.inForce.version, before, 'it is refused');
  assert.equal(ensemble.world.history.last.err, newConfigNoQuorum);
  ensemble.start(first);
  ensemble.finish();
});

test('an observer that becomes a voter votes for the leader that can commit the change', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3, observers: 1 }).start();
  const leader = ensemble.leader;
  const [first, second] = ensemble.followers;
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const admin = adminOf(ensemble, leader);
  // The proposal reaches the followers, but their acknowledgements are blocked.
  for (const { host } of [first, second]) ensemble.fabric.setBlocked(host, leader.host, true);
  propose(ensemble, admin, joining(observer, 'participant'));
  ensemble.advance(100);
  ensemble.crash(ensemble.members);
  ensemble.fabric.heal();
  // Three of the four voters are needed, and one of them does not know of the change.
  ensemble.start(first, second, observer);
  assert.ok(ensemble.world.configurations.isVoter(observer.id), 'it is in force now');
  ensemble.finish();
});

test('an observer that finds no follower connects to the leader, which needs it as a voter', () => {
  const ensemble = new ScriptedCluster({
    ...withSpare,
    observers: 1,
    observerMasters: true,
  }).start();
  const leader = ensemble.leader;
  const followers = ensemble.followers;
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const admin = adminOf(ensemble, leader);
  for (const { host } of followers) ensemble.fabric.setBlocked(host, leader.host, true);
  propose(ensemble, admin, joining(observer, 'participant'));
  ensemble.advance(100);
  ensemble.crash(ensemble.members);
  ensemble.fabric.heal();
  ensemble.start(...followers, observer);
  assert.ok(ensemble.world.configurations.isVoter(observer.id));
  ensemble.finish();
});

test('a leader commits its own removal, and another member takes over', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 5 }).start();
  for (let i = 0; i < 2; i++) {
    const leader = ensemble.leader;
    change(ensemble, leaving(leader));
    ensemble.untilServing(
      ensemble.members.filter(({ id }) => ensemble.world.configurations.has(id)),
    );
    assert.notEqual(ensemble.leader, leader);
    ensemble.ask(adminOf(ensemble), sync(), getData('/zookeeper/config'));
    ensemble.write(ensemble.client(2, ensemble.leader), `after-${i}`, 2);
  }
  ensemble.finish();
});

test('a learner that joins during a change serves with the active configuration, also via a follower', () => {
  for (const observerMasters of [false, true]) {
    const settings = { voters: 3, observers: 1, observerMasters };
    const ensemble = new ScriptedCluster({ ...withSpare, ...settings }).start();
    const leader = ensemble.leader;
    const [first, second] = ensemble.followers;
    const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
    ensemble.crash([observer], 'kill');
    const admin = adminOf(ensemble, leader);
    // Both have the proposal, but their acknowledgements are blocked. The other direction is open.
    for (const { host } of [first, second]) ensemble.fabric.setBlocked(host, leader.host, true);
    propose(ensemble, admin, leaving(second));
    ensemble.advance(20);
    const before = ensemble.world.configurations.inForce.version;
    ensemble.start(observer);
    assert.equal(ensemble.world.configurations.inForce.version, before, 'nothing is committed');
    assert.equal(observer.members?.version, before);
    ensemble.fabric.heal();
    ensemble.advance(2000);
    assert.ok(!ensemble.world.configurations.has(second.id));
    ensemble.finish();
  }
});

test('a member remembers its active configuration at every crash point', () => {
  for (let operations = 1; operations <= 12; operations++) {
    const ensemble = new ScriptedCluster(withSpare).start();
    const [first, second] = ensemble.followers;
    const admin = adminOf(ensemble);
    // All crash while they activate it, and keep only their disks.
    for (const member of ensemble.belonging) member.crashAfter(operations, 'kill');
    propose(ensemble, admin, joining(first, 'participant', 10));
    ensemble.advance(300);
    ensemble.crash([first, second]);
    ensemble.finish();
  }
});

test('a member that proposed a change alone joins the others, which continued without it', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3, spares: 2 }).start();
  const leader = ensemble.leader;
  const others = ensemble.followers;
  const joiners = [join(ensemble, 'participant'), join(ensemble, 'participant')];
  assert.equal(ensemble.leader, leader);
  for (const joiner of joiners) change(ensemble, leaving(joiner));
  const admin = adminOf(ensemble, leader);
  ensemble.isolate(leader);
  // They are still there, and connected.
  for (const { host } of joiners) {
    ensemble.fabric.setBlocked(host, leader.host, false);
    ensemble.fabric.setBlocked(leader.host, host, false);
  }
  const lines = [leader, ...joiners].map(
    ({ id }) => `server.${id}=${memberLine(id, 'participant')}`,
  );
  propose(ensemble, admin, reconfig({ newMembers: lines.join() }));
  ensemble.advance(50);
  ensemble.crash([leader, ...joiners]);
  ensemble.fabric.heal();
  ensemble.untilServing(others);
  // The other members of that configuration are gone forever.
  ensemble.start(leader);
  assert.equal(leader.role, 'following');
  assert.equal(leader.replica?.member?.view.lastSeen, null);
  // Nor does it wait for them when it becomes the leader.
  ensemble.write(ensemble.client(1, leader), 'all-three', 2);
  ensemble.crash(ensemble.belonging);
  ensemble.start();
  assert.ok(!ensemble.world.configurations.has(joiners[0]?.id ?? 0));
  ensemble.finish();
});

/**
 * The leader proposes a change and one more write, and is then cut off. The first new voter gets
 * both, one follower gets the change, and the other followers get nothing.
 */
function interruptChange(
  ensemble: ScriptedCluster,
  changeOf: (leader: EnsembleMember, joiners: EnsembleMember[]) => ModelReconfig,
) {
  const leader = ensemble.leader;
  const [informed, ...missing] = ensemble.followers;
  const joiners = [join(ensemble, 'participant'), join(ensemble, 'participant')];
  for (const joiner of joiners) change(ensemble, leaving(joiner));
  ensemble.untilServing(joiners);
  const admin = adminOf(ensemble, leader);
  const writer = ensemble.client(1, leader);
  for (const { host } of missing) ensemble.fabric.setBlocked(leader.host, host, true);
  ensemble.fabric.setBlocked(informed.host, leader.host, true);
  propose(ensemble, admin, changeOf(leader, joiners));
  ensemble.advance(50);
  ensemble.fabric.setBlocked(leader.host, informed.host, true);
  writer.submit([create('/later')]);
  ensemble.advance(50);
  ensemble.isolate(leader);
  const [joiner, otherJoiner] = joiners as [EnsembleMember, EnsembleMember];
  ensemble.crash([otherJoiner], 'kill');
  return { informed, missing, joiner };
}

test('a voter that has missed a proposal votes for its new voter, which has the longest history', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const ensemble = new ScriptedCluster({ ...withSpare, spares: 2, seed }).start();
    const { informed, missing, joiner } = interruptChange(ensemble, (_leader, [first]) =>
      joining(first as EnsembleMember, 'participant'),
    );
    ensemble.crash(ensemble.members, 'kill');
    const beganMs = ensemble.world.nowMs();
    ensemble.start(informed, ...missing, joiner);
    assert.ok(ensemble.world.nowMs() - beganMs < 10_000, 'they do not wait for the former leader');
    assert.ok(ensemble.world.configurations.has(joiner.id));
    assert.ok(ensemble.world.history.last.tree.get('/later'));
    ensemble.fabric.heal();
    ensemble.finish();
  }
});

test('a proposal whose voters are no quorum is not passed on, and the others elect without it', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 5, spares: 2 }).start();
  const { informed, missing, joiner } = interruptChange(ensemble, (leader, joiners) => {
    const lines = [leader, ...joiners].map(
      ({ id }) => `server.${id}=${memberLine(id, 'participant')}`,
    );
    return reconfig({ newMembers: lines.join() });
  });
  const [late] = missing;
  // The links to the former leader stay open, but silent.
  ensemble.crash([late], 'kill');
  ensemble.advance(30_000);
  assert.equal(informed.replica?.member?.proposal?.leader, joiner.id);
  ensemble.start(late);
  ensemble.untilServing(missing);
  assert.ok(!ensemble.world.configurations.has(joiner.id));
  ensemble.fabric.heal();
  ensemble.finish();
});

test('a leader does not wait forever for a proposed voter that has come back as an observer', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3 }).start();
  const leader = ensemble.leader;
  const joiner = join(ensemble, 'participant');
  const admin = adminOf(ensemble, leader);
  const lines = [leader, joiner].map(({ id }) => `server.${id}=${memberLine(id, 'participant')}`);
  // It learns of its role as an observer when the leader has already counted on it as a follower.
  ensemble.fabric.setBlocked(leader.host, joiner.host, true);
  change(ensemble, joining(joiner, 'observer'));
  propose(ensemble, admin, reconfig({ newMembers: lines.join() }));
  ensemble.advance(50);
  assert.equal(leader.replica?.member?.view.lastSeen?.voters.length, 2);
  ensemble.fabric.heal();
  ensemble.advance(20 * ensemble.tickTimeMs);
  assert.equal(ensemble.world.configurations.inForce.lines.size, 2);
  ensemble.finish();
});

test('a leader that cannot store a proposed configuration writes no half record to its log', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  const leader = ensemble.leader;
  const [follower] = ensemble.followers;
  const admin = adminOf(ensemble, follower);
  const before = ensemble.world.configurations.inForce.version;
  leader.diskFault = ({ path }) => (path.includes('.next') ? 'ENOSPC' : null);
  admin.submit([create('/in-the-same-group')]);
  propose(ensemble, admin, joining(follower, 'participant', 10));
  ensemble.until(() => !leader.isUp, 1000);
  leader.diskFault = () => null;
  assert.equal(ensemble.world.configurations.inForce.version, before);
  ensemble.finish();
});

test('a follower that becomes a member listens for observers', () => {
  const settings = { voters: 3, observers: 1, observerMasters: true };
  const ensemble = new ScriptedCluster({ ...withSpare, ...settings }).start();
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const others = ensemble.followers;
  join(ensemble, 'participant');
  ensemble.crash([observer]);
  // The new member is the only follower available to observers.
  for (const other of others) change(ensemble, leaving(other));
  ensemble.crash(others);
  ensemble.start(observer);
  assert.equal(observer.role, 'observing');
  ensemble.finish();
});

test('a new version of the same members is sent to looking members', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  const [away] = ensemble.followers;
  const leader = ensemble.leader;
  ensemble.fabric.setBlocked(away.host, leader.host, true);
  ensemble.fabric.setBlocked(leader.host, away.host, true);
  ensemble.advance(7 * ensemble.tickTimeMs);
  assert.equal(away.role, 'looking');
  change(ensemble, reconfig({ leaving: '9999' }));
  ensemble.until(
    () => away.members?.version === ensemble.world.configurations.inForce.version,
    120_000,
  );
  ensemble.finish();
});

const newConfigNoQuorum = -13;

test('a running server that is added as an observer stops following and observes', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, spares: 1 }).start();
  const added = join(ensemble, 'observer');
  ensemble.advance(2 * ensemble.tickTimeMs);
  assert.equal(added.role, 'observing');
  ensemble.finish();
});

test('a read behind a sync does not see a reconfiguration that was sent after it', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  const leader = ensemble.leader;
  const admin = adminOf(ensemble, leader);
  for (const { host } of ensemble.followers) ensemble.fabric.setSlow(host, leader.host, 500);
  // These use up the PINGs that may be under way, so only the commit confirms the last sync.
  for (let i = 0; i < 80; i++) {
    admin.submit([sync()]);
    ensemble.advance(4);
  }
  admin.submit([sync(), getData('/zookeeper/config')]);
  propose(ensemble, admin, reconfig({ leaving: '9999' }));
  ensemble.ask(admin);
  ensemble.finish();
});

test('a change that waits behind reads begins while the change before it is committed', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 5 }).start();
  const [first, second] = ensemble.followers;
  const admin = adminOf(ensemble, ensemble.leader);
  const reads = Array.from(
    { length: 200 },
    () => ({ kind: 'getChildren', path: '/', watch: false }) as const,
  );
  const before = admin.successes;
  ensemble.ask(admin, joining(first, 'observer'), ...reads, joining(second, 'observer'));
  assert.equal(admin.successes, before + 2);
  ensemble.untilServing();
  assert.deepEqual([first.role, second.role], ['observing', 'observing']);
  ensemble.finish();
});

test('a removed member that its leader refuses dials it less and less often', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, tickTimeMs: 2000 }).start();
  const [removed] = ensemble.followers;
  // It stores the first configuration, which lists it.
  ensemble.advance(100);
  ensemble.crash([removed]);
  change(ensemble, leaving(removed));
  removed.start();
  // Only the quorum port refuses it, so it keeps finding the leader.
  let dials = 0;
  const peers = removed.replica?.member?.context.peers ?? assert.fail();
  const dial = peers.dial.bind(peers);
  peers.dial = (target, ...rest) => {
    if (target.hello !== undefined) return dial(target, ...rest);
    dials++;
    return dial({ ...target, port: 1 }, ...rest);
  };
  ensemble.advance(60_000);
  assert.equal(removed.replica?.member?.leaderWait?.wasListed, true);
  dials = 0;
  ensemble.advance(180_000);
  assert.ok(dials > 0 && dials <= 50, `${dials} dials`);
});
