import assert from 'node:assert/strict';
import test from 'node:test';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import type { ModelReconfig } from '../model/model-reconfig.ts';
import { create, getData, sync } from './scripted-ensemble.ts';
import { joining, leaving, reconfig, ScriptedMembership } from './scripted-membership.ts';

test('a member that has joined answers members that look for the leader', () => {
  const ensemble = new ScriptedMembership({ spares: 1 }).begin();
  const [first, other] = ensemble.theFollowers();
  ensemble.join('participant');
  // With the new member, two of three report the leader.
  ensemble.change(leaving(first));
  ensemble.crash(first, 'kill');
  ensemble.change(joining(other, 'observer'));
  ensemble.untilServing([other]);
  assert.equal(other.role, 'observing');
  ensemble.finish();
});

test('a member that learns in an election that its own address has changed keeps looking for a leader', () => {
  const ensemble = new ScriptedMembership({ voters: 5 }).begin();
  const leader = ensemble.theLeader();
  // The others connect to the member with the higher id.
  const [away] = ensemble.theFollowers();
  ensemble.crash(away, 'power');
  ensemble.change(joining(away, 'participant', 10));
  ensemble.begin([away]);
  assert.equal(ensemble.theLeader(), leader);
  ensemble.finish();
});

test('a member that learns in an election that it votes is counted in that election', () => {
  const ensemble = new ScriptedMembership({ voters: 3, observers: 1 }).begin();
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const [first, second] = ensemble.theFollowers();
  ensemble.crash(observer, 'power');
  ensemble.change(joining(observer, 'participant'));
  ensemble.change(leaving(ensemble.theLeader()));
  ensemble.untilServing([first, second]);
  ensemble.crashAll(ensemble.members);
  // Of three voters one is away, and one believes that it does not vote.
  const beganMs = ensemble.nowMs();
  ensemble.begin([first, observer]);
  assert.ok(ensemble.nowMs() - beganMs < 5000, 'the first election decides');
  assert.deepEqual([first.role, observer.role].sort(), ['following', 'leading']);
  ensemble.finish();
});

test('observers do not make a quorum of the configuration that promotes them', () => {
  const ensemble = new ScriptedMembership({ voters: 3, observers: 2 }).begin();
  const observers = ensemble.members.filter((member) => member.role === 'observing');
  assert.equal(observers.length, 2);
  const [first, second] = ensemble.theFollowers();
  ensemble.crash(first, 'power');
  const before = ensemble.configurations.inForce.version;
  // Three of five would be two that have acknowledged nothing yet, and one that has.
  const lines = observers.map(({ id }) => `server.${id}=${memberLine(id, 'participant')}`);
  ensemble.ask(ensemble.admin, { ...leaving(second), joining: lines.join() });
  assert.equal(ensemble.configurations.inForce.version, before, 'it is refused');
  assert.equal(ensemble.history.last.err, newConfigNoQuorum);
  ensemble.begin([first]);
  ensemble.finish();
});

test('an observer that becomes a voter votes for the leader that can commit the change', () => {
  const ensemble = new ScriptedMembership({ voters: 3, observers: 1 }).begin();
  const leader = ensemble.theLeader();
  const [first, second] = ensemble.theFollowers();
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const admin = ensemble.adminAt(leader);
  // The proposal reaches the followers, but their acknowledgements are blocked.
  for (const { host } of [first, second]) ensemble.fabric.setBlocked(host, leader.host, true);
  ensemble.propose(admin, joining(observer, 'participant'));
  ensemble.runFor(100);
  ensemble.crashAll(ensemble.members);
  ensemble.fabric.heal();
  // Three of the four voters are needed, and one of them does not know of the change.
  ensemble.begin([first, second, observer]);
  assert.ok(ensemble.configurations.isVoter(observer.id), 'it is in force now');
  ensemble.finish();
});

test('an observer that finds no follower connects to the leader, which needs it as a voter', () => {
  const ensemble = new ScriptedMembership({ observers: 1, observerMasters: true }).begin();
  const leader = ensemble.theLeader();
  const followers = ensemble.theFollowers();
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const admin = ensemble.adminAt(leader);
  for (const { host } of followers) ensemble.fabric.setBlocked(host, leader.host, true);
  ensemble.propose(admin, joining(observer, 'participant'));
  ensemble.runFor(100);
  ensemble.crashAll(ensemble.members);
  ensemble.fabric.heal();
  ensemble.begin([...followers, observer]);
  assert.ok(ensemble.configurations.isVoter(observer.id));
  ensemble.finish();
});

test('a leader commits its own removal, and another member takes over', () => {
  const ensemble = new ScriptedMembership({ voters: 5 }).begin();
  for (let i = 0; i < 2; i++) {
    const leader = ensemble.theLeader();
    ensemble.change(leaving(leader));
    ensemble.untilServing(ensemble.members.filter(({ id }) => ensemble.configurations.has(id)));
    assert.notEqual(ensemble.theLeader(), leader);
    ensemble.ask(ensemble.admin, sync(), getData('/zookeeper/config'));
    ensemble.write(ensemble.client(2, ensemble.theLeader()), `after-${i}`, 2);
  }
  ensemble.finish();
});

test('a learner that joins during a change serves with the active configuration, also via a follower', () => {
  for (const observerMasters of [false, true]) {
    const settings = { voters: 3, observers: 1, observerMasters };
    const ensemble = new ScriptedMembership(settings).begin();
    const leader = ensemble.theLeader();
    const [first, second] = ensemble.theFollowers();
    const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
    ensemble.crash(observer, 'kill');
    const admin = ensemble.adminAt(leader);
    // Both have the proposal, but their acknowledgements are blocked. The other direction is open.
    for (const { host } of [first, second]) ensemble.fabric.setBlocked(host, leader.host, true);
    ensemble.propose(admin, leaving(second));
    ensemble.runFor(20);
    const before = ensemble.configurations.inForce.version;
    ensemble.begin([observer]);
    assert.equal(ensemble.configurations.inForce.version, before, 'nothing is committed');
    assert.equal(observer.members?.version, before);
    ensemble.fabric.heal();
    ensemble.runFor(2000);
    assert.ok(!ensemble.configurations.has(second.id));
    ensemble.finish();
  }
});

test('a member remembers its active configuration at every crash point', () => {
  for (let operations = 1; operations <= 12; operations++) {
    const ensemble = new ScriptedMembership().begin();
    const [first, second] = ensemble.theFollowers();
    const { admin } = ensemble;
    // All crash while they activate it, and keep only their disks.
    for (const member of ensemble.belonging) member.crashAfter(operations, 'kill');
    ensemble.propose(admin, joining(first, 'participant', 10));
    ensemble.runFor(300);
    ensemble.crashAll([first, second]);
    ensemble.finish();
  }
});

test('a member that proposed a change alone joins the others, which continued without it', () => {
  const ensemble = new ScriptedMembership({ voters: 3, spares: 2 }).begin();
  const leader = ensemble.theLeader();
  const others = ensemble.theFollowers();
  const joiners = [ensemble.join('participant'), ensemble.join('participant')];
  assert.equal(ensemble.theLeader(), leader);
  for (const joiner of joiners) ensemble.change(leaving(joiner));
  const admin = ensemble.adminAt(leader);
  ensemble.cutOff(leader);
  // They are still there, and connected.
  for (const { host } of joiners) {
    ensemble.fabric.setBlocked(host, leader.host, false);
    ensemble.fabric.setBlocked(leader.host, host, false);
  }
  const lines = [leader, ...joiners].map(
    ({ id }) => `server.${id}=${memberLine(id, 'participant')}`,
  );
  ensemble.propose(admin, reconfig({ newMembers: lines.join() }));
  ensemble.runFor(50);
  ensemble.crashAll([leader, ...joiners]);
  ensemble.fabric.heal();
  ensemble.untilServing(others);
  // The other members of that configuration are gone forever.
  ensemble.begin([leader]);
  assert.equal(leader.role, 'following');
  assert.equal(leader.replica?.member?.view.lastSeen, null);
  // Nor does it wait for them when it becomes the leader.
  ensemble.write(ensemble.client(1, leader), 'all-three', 2);
  ensemble.crashAll(ensemble.belonging);
  ensemble.begin();
  assert.ok(!ensemble.configurations.has(joiners[0]?.id ?? 0));
  ensemble.finish();
});

/**
 * The leader proposes a change and one more write, and is then cut off. The first new voter gets
 * both, one follower gets the change, and the other followers get nothing.
 */
function interruptChange(
  ensemble: ScriptedMembership,
  changeOf: (leader: EnsembleMember, joiners: EnsembleMember[]) => ModelReconfig,
) {
  const leader = ensemble.theLeader();
  const [informed, ...missing] = ensemble.theFollowers();
  const joiners = [ensemble.join('participant'), ensemble.join('participant')];
  for (const joiner of joiners) ensemble.change(leaving(joiner));
  ensemble.untilServing(joiners);
  const admin = ensemble.adminAt(leader);
  const writer = ensemble.client(1, leader);
  for (const { host } of missing) ensemble.fabric.setBlocked(leader.host, host, true);
  ensemble.fabric.setBlocked(informed.host, leader.host, true);
  ensemble.propose(admin, changeOf(leader, joiners));
  ensemble.runFor(50);
  ensemble.fabric.setBlocked(leader.host, informed.host, true);
  writer.submit([create('/later')]);
  ensemble.runFor(50);
  ensemble.cutOff(leader);
  const [joiner, otherJoiner] = joiners as [EnsembleMember, EnsembleMember];
  ensemble.crash(otherJoiner, 'kill');
  return { informed, missing, joiner };
}

test('a voter that has missed a proposal votes for its new voter, which has the longest history', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const ensemble = new ScriptedMembership({ spares: 2 }, seed).begin();
    const { informed, missing, joiner } = interruptChange(ensemble, (_leader, [first]) =>
      joining(first as EnsembleMember, 'participant'),
    );
    ensemble.crashAll(ensemble.members, 'kill');
    const beganMs = ensemble.nowMs();
    ensemble.begin([informed, ...missing, joiner]);
    assert.ok(ensemble.nowMs() - beganMs < 10_000, 'they do not wait for the former leader');
    assert.ok(ensemble.configurations.has(joiner.id));
    assert.ok(ensemble.history.last.tree.get('/later'));
    ensemble.fabric.heal();
    ensemble.finish();
  }
});

test('a proposal whose voters are no quorum is not passed on, and the others elect without it', () => {
  const ensemble = new ScriptedMembership({ voters: 5, spares: 2 }).begin();
  const { informed, missing, joiner } = interruptChange(ensemble, (leader, joiners) => {
    const lines = [leader, ...joiners].map(
      ({ id }) => `server.${id}=${memberLine(id, 'participant')}`,
    );
    return reconfig({ newMembers: lines.join() });
  });
  const [late] = missing;
  // The links to the former leader stay open, but silent.
  ensemble.crash(late, 'kill');
  ensemble.runFor(30_000);
  assert.equal(informed.replica?.member?.proposal?.leader, joiner.id);
  ensemble.begin([late]);
  ensemble.untilServing(missing);
  assert.ok(!ensemble.configurations.has(joiner.id));
  ensemble.fabric.heal();
  ensemble.finish();
});

test('a leader does not wait forever for a proposed voter that has come back as an observer', () => {
  const ensemble = new ScriptedMembership({ voters: 3 }).begin();
  const leader = ensemble.theLeader();
  const joiner = ensemble.join('participant');
  const admin = ensemble.adminAt(leader);
  const lines = [leader, joiner].map(({ id }) => `server.${id}=${memberLine(id, 'participant')}`);
  // It learns of its role as an observer when the leader has already counted on it as a follower.
  ensemble.fabric.setBlocked(leader.host, joiner.host, true);
  ensemble.change(joining(joiner, 'observer'));
  ensemble.propose(admin, reconfig({ newMembers: lines.join() }));
  ensemble.runFor(50);
  assert.equal(leader.replica?.member?.view.lastSeen?.voters.length, 2);
  ensemble.fabric.heal();
  ensemble.runFor(20 * ensemble.tickTimeMs);
  assert.equal(ensemble.configurations.inForce.lines.size, 2);
  ensemble.finish();
});

test('a leader that cannot store a proposed configuration writes no half record to its log', () => {
  const ensemble = new ScriptedMembership().begin();
  const leader = ensemble.theLeader();
  const [follower] = ensemble.theFollowers();
  const admin = ensemble.adminAt(follower);
  const before = ensemble.configurations.inForce.version;
  leader.diskFault = ({ path }) => (path.includes('.next') ? 'ENOSPC' : null);
  admin.submit([create('/in-the-same-group')]);
  ensemble.propose(admin, joining(follower, 'participant', 10));
  ensemble.runUntil(
    () => !leader.isUp,
    1000,
    'a leader with a full disk stops',
    () => '',
  );
  leader.diskFault = () => null;
  assert.equal(ensemble.configurations.inForce.version, before);
  ensemble.finish();
});

test('a follower that becomes a member listens for observers', () => {
  const settings = { voters: 3, observers: 1, observerMasters: true };
  const ensemble = new ScriptedMembership(settings).begin();
  const observer = ensemble.members.find(({ role }) => role === 'observing') as EnsembleMember;
  const others = ensemble.theFollowers();
  ensemble.join('participant');
  ensemble.crash(observer, 'power');
  // The new member is the only follower available to observers.
  for (const other of others) ensemble.change(leaving(other));
  ensemble.crashAll(others);
  ensemble.begin([observer]);
  assert.equal(observer.role, 'observing');
  ensemble.finish();
});

test('a new version of the same members is sent to looking members', () => {
  const ensemble = new ScriptedMembership().begin();
  const [away] = ensemble.theFollowers();
  const leader = ensemble.theLeader();
  ensemble.fabric.setBlocked(away.host, leader.host, true);
  ensemble.fabric.setBlocked(leader.host, away.host, true);
  ensemble.runFor(7 * ensemble.tickTimeMs);
  assert.equal(away.role, 'looking');
  ensemble.change(reconfig({ leaving: '9999' }));
  ensemble.runUntil(
    () => away.members?.version === ensemble.configurations.inForce.version,
    120_000,
    'a member learns the active version',
    () => ensemble.describeMembers(),
  );
  ensemble.finish();
});

const newConfigNoQuorum = -13;

test('a running server that is added as an observer stops following and observes', () => {
  const ensemble = new ScriptedMembership({ spares: 1 }).begin();
  const added = ensemble.join('observer');
  ensemble.runFor(2 * ensemble.tickTimeMs);
  assert.equal(added.role, 'observing');
  ensemble.finish();
});

test('a read behind a sync does not see a reconfiguration that was sent after it', () => {
  const ensemble = new ScriptedMembership().begin();
  const leader = ensemble.theLeader();
  const admin = ensemble.adminAt(leader);
  for (const { host } of ensemble.theFollowers()) ensemble.fabric.setSlow(host, leader.host, 500);
  // These use up the PINGs that may be under way, so only the commit confirms the last sync.
  for (let i = 0; i < 80; i++) {
    admin.submit([sync()]);
    ensemble.runFor(4);
  }
  admin.submit([sync(), getData('/zookeeper/config')]);
  ensemble.propose(admin, reconfig({ leaving: '9999' }));
  ensemble.ask(admin);
  ensemble.finish();
});

test('a member with new files and old data does not return to a replaced configuration', () => {
  const ensemble = new ScriptedMembership({ spares: 1 }).begin();
  const [stale, rejoining] = ensemble.theFollowers();
  const leader = ensemble.theLeader();
  ensemble.change(reconfig({ leaving: '9999' }));
  ensemble.runFor(ensemble.tickTimeMs);
  ensemble.crash(stale, 'kill');
  ensemble.change(leaving(stale));
  ensemble.runFor(ensemble.tickTimeMs);
  ensemble.crashAll([rejoining, leader], 'kill');
  const lines = [rejoining, leader].map(
    ({ id }) => `server.${id}=${memberLine(id, 'participant')}`,
  );
  rejoining.files.write(rejoining.disk, `${lines.join('\n')}\n`);
  rejoining.toldVersion = -1;
  rejoining.isGivenMembers = true;
  for (const member of [rejoining, stale]) ensemble.start(member);
  ensemble.runFor(10 * ensemble.tickTimeMs);
  assert.equal(ensemble.leader, undefined);
  ensemble.start(leader);
  ensemble.untilServing([leader, rejoining]);
});
