// Members that keep their data, and start with their removal, or with new `server.N` lines.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { votersText } from '../members/ensemble-settings.ts';
import { reconfig as reconfigRequest } from '../model/operations.ts';
import { create } from '../model/plain-requests.ts';
import {
  adminOf,
  change,
  joining,
  leaving,
  propose,
  reconfig,
  withSpare,
} from '../testing/membership-steps.ts';
import { autocreate, withSecondHistory } from '../testing/wrong-disks.ts';

function giveLines(member: EnsembleMember, voters: readonly EnsembleMember[]): void {
  member.files.write(member.disk, `${votersText(voters.map(({ id }) => id))}\n`);
  member.toldVersion = -1;
  member.isGivenMembers = true;
}

function versionAt(member: EnsembleMember): number | undefined {
  return member.replica?.member?.view.current.config.version;
}

function hasProposal(member: EnsembleMember): boolean {
  return member.replica?.member?.context.membership.isChanging === true;
}

/** Gives a voter more weight than the other two together. */
function makeHeavy(ensemble: ScriptedCluster, { id }: EnsembleMember): void {
  const ids = ensemble.belonging.map((member) => member.id);
  const lines = [...votersText(ids).split('\n'), `group.1=${ids.join(':')}`, `weight.${id}=3`];
  change(ensemble, reconfig({ newMembers: lines.join() }));
  ensemble.advance(ensemble.tickTimeMs);
}

/**
 * Lets the power fail when only the leader has put its removal in force.
 *
 * @param isAhead whether the leader also has a later write that no follower gets
 */
function loseRemovalToPower(ensemble: ScriptedCluster, isAhead = false) {
  const { leader, followers, belonging, fabric } = ensemble;
  const [admin, writer] = [adminOf(ensemble, leader), ensemble.client(1, leader)];
  const newMembers = votersText(followers.map(({ id }) => id)).replaceAll('\n', ',');
  propose(ensemble, admin, reconfig({ newMembers }));
  // The acknowledgements are late, so the write is proposed before the removal is committed.
  for (const { host } of followers) fabric.setSlow(host, leader.host, 100);
  ensemble.until(() => followers.every(hasProposal));
  for (const { host } of followers) fabric.setBlocked(leader.host, host, true);
  if (isAhead) writer.submit([create('/later')]);
  ensemble.until(() => !ensemble.world.configurations.has(leader.id) && admin.underWay === 0);
  const zxidOf = ({ replica }: EnsembleMember) => replica?.member?.context.durableZxid ?? 0;
  assert.equal(zxidOf(leader) > zxidOf(followers[0]), isAhead);
  assert.ok(followers.every(hasProposal));
  ensemble.crash(belonging);
  fabric.heal();
  return { leader, followers };
}

/** Like `loseRemovalToPower`, and gives the leader new lines. */
function interruptRemoval(ensemble: ScriptedCluster, isAhead = false) {
  const { belonging } = ensemble;
  const removal = loseRemovalToPower(ensemble, isAhead);
  giveLines(removal.leader, belonging);
  return removal;
}

/** Starts the members, and checks that the followers serve without their former leader. */
function assertRemoved(ensemble: ScriptedCluster, removal: ReturnType<typeof interruptRemoval>) {
  const { leader, followers } = removal;
  const beganMs = ensemble.world.nowMs();
  ensemble.world.start(leader);
  ensemble.start(...followers);
  assert.ok(ensemble.world.nowMs() - beganMs < 10_000);
  for (const { replica } of followers) {
    assert.equal(replica?.member?.view.current.config.members.has(leader.id), false);
  }
  ensemble.crash([leader], 'kill');
  ensemble.finish();
}

for (const heavy of [1, 2, 3]) {
  test(`member ${heavy} starts with its own removal, and tells the voters that still need it`, () => {
    for (const isAhead of [false, true]) {
      const ensemble = new ScriptedCluster(withSpare).start();
      ensemble.leader.replica?.member?.stepDown(heavy);
      ensemble.advance(ensemble.tickTimeMs);
      assert.equal(ensemble.leader.id, heavy);
      makeHeavy(ensemble, ensemble.leader);
      const removal = loseRemovalToPower(ensemble, isAhead);
      for (const member of removal.followers) ensemble.world.start(member);
      ensemble.advance(30_000);
      assert.equal(ensemble.world.leader, undefined);
      assertRemoved(ensemble, removal);
      assert.equal(removal.leader.config.ensemble?.removedSelf?.id, heavy);
    }
  });
}

test('a member that starts with its own removal has no vote, and can be added again', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  const [removed, follower] = ensemble.followers;
  const { leader } = ensemble;
  change(ensemble, leaving(removed));
  ensemble.advance(ensemble.tickTimeMs);
  ensemble.crash([removed, leader], 'kill');
  ensemble.world.start(removed);
  ensemble.advance(30_000);
  assert.equal(ensemble.world.leader, undefined);
  assert.equal(removed.replica?.member?.leaderWait?.wasListed, true);
  ensemble.start(leader, follower);
  change(ensemble, joining(removed, 'participant'));
  ensemble.untilServing();
  assert.equal(ensemble.belonging.length, 3);
  ensemble.finish();
});

test('a removed leader with new lines completes its removal, if each quorum has needed it', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const ensemble = new ScriptedCluster({ ...withSpare, seed }).start();
    makeHeavy(ensemble, ensemble.leader);
    assertRemoved(ensemble, interruptRemoval(ensemble, seed % 2 === 0));
  }
});

test('a removed leader with new lines keeps its removal at every crash point', () => {
  for (let operation = 1, isStored = false; !isStored; operation++) {
    const ensemble = new ScriptedCluster(withSpare).start();
    makeHeavy(ensemble, ensemble.leader);
    const removal = interruptRemoval(ensemble);
    const { leader, followers } = removal;
    for (const member of [leader, ...followers]) ensemble.world.start(member);
    leader.crashAfter(operation, 'power');
    ensemble.until(() => !leader.isUp);
    ensemble.crash(followers);
    // The last crash is the first one after its `zoo.cfg` names the removal again.
    isStored = leader.files.read(leader.disk)?.members.version !== 0;
    if (isStored) giveLines(leader, [leader, ...followers]);
    assertRemoved(ensemble, removal);
  }
});

test('a removed leader with new lines does not undo its removal after a snapshot and a restart', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  // A tree from the first snapshot counts as fuzzy, and gets no other one without a leader.
  assert.ok(ensemble.leader.replica?.beginSnapshot());
  ensemble.advance(500);
  const removal = interruptRemoval(ensemble);
  ensemble.world.start(removal.leader);
  ensemble.advance(100);
  assert.ok(removal.leader.replica?.beginSnapshot());
  ensemble.until(() => !removal.leader.replica?.isWritingSnapshot);
  ensemble.crash([removal.leader], 'kill');
  assertRemoved(ensemble, removal);
});

test('a member with new lines and old data does not return to a replaced configuration', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  const [stale, rejoining] = ensemble.followers;
  const { leader } = ensemble;
  change(ensemble, reconfig({ leaving: '9999' }));
  ensemble.advance(ensemble.tickTimeMs);
  ensemble.crash([stale], 'kill');
  change(ensemble, leaving(stale));
  ensemble.advance(ensemble.tickTimeMs);
  ensemble.crash([rejoining, leader], 'kill');
  giveLines(rejoining, [rejoining, leader]);
  for (const member of [rejoining, stale]) ensemble.world.start(member);
  ensemble.advance(10 * ensemble.tickTimeMs);
  assert.equal(ensemble.world.leader, undefined);
  // Nor to its own last one, in which it may have a former address.
  assert.equal(versionAt(rejoining), 0);
  ensemble.world.start(leader);
  ensemble.untilServing([leader, rejoining]);
});

test('a removed member with new lines takes an emptied file for no configuration', () => {
  const ensemble = new ScriptedCluster(withSpare).start();
  makeHeavy(ensemble, ensemble.leader);
  const removal = interruptRemoval(ensemble);
  const { disk, files } = removal.leader;
  const { version } = ensemble.world.configurations.inForce;
  disk.truncate(`${files.dynamicFile}.${version.toString(16)}`, 0);
  assertRemoved(ensemble, removal);
});

/** Removes the leader, and gives its followers another history. All three are then down. */
function removeAndReplaceHistory() {
  const ensemble = new ScriptedCluster({
    config: { ...autocreate, reconfigEnabled: true, skipAcl: true },
    ensemble: (id) => ({ dynamicFile: `/data-${id}/conf/zoo.cfg.dynamic` }),
    ...withSecondHistory,
  }).start();
  const { leader, followers, members } = ensemble;
  const removal = reconfigRequest({ ...reconfig({}), leaving: `${leader.id}` });
  assert.equal(ensemble.open(leader).call(...removal).err, 0);
  ensemble.advance(ensemble.tickTimeMs);
  for (const member of members) member.crash('kill');
  for (const member of followers) member.wipe();
  for (const member of followers) giveLines(member, members);
  ensemble.start(...followers);
  const version = versionAt(followers[0]);
  for (const member of followers) member.crash('kill');
  return { ensemble, leader, followers, version };
}

test('a removed member with new lines does not tell another history of its removal', () => {
  const { ensemble, leader, followers, version } = removeAndReplaceHistory();
  giveLines(leader, ensemble.members);
  for (const member of ensemble.members) member.start();
  ensemble.untilServing(followers);
  assert.deepEqual([leader, ...followers].map(versionAt), [0, version, version]);
});

test('the voters of another history do not take the removal with which a member starts', () => {
  const { ensemble, followers, version } = removeAndReplaceHistory();
  for (const member of ensemble.members) member.start();
  ensemble.untilServing(followers);
  assert.deepEqual(followers.map(versionAt), [version, version]);
});
