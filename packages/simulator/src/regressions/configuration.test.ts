import assert from 'node:assert/strict';
import test from 'node:test';
import { listSnapshots } from '@meerkat/engine';
import { ScriptedCluster, withModel } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { configPath } from '../model/model-reconfig.ts';
import { adminOf, change, join, joining, propose, withSpare } from '../testing/membership-steps.ts';

test('ZOOKEEPER-3829: in a rolling restart changed configuration files override the database', () => {
  // A snapshot contains the leader's whole state, including its configuration.
  const ensemble = new ScriptedCluster({ ...withModel, snapshotSizeFactor: -1 }).start();
  const client = ensemble.client(1);
  const moved = ensemble.leader;
  const shiftOf = ({ id }: EnsembleMember): number => (id === moved.id ? 10 : 0);
  const lines = ensemble.members.map(
    (member) => `server.${member.id}=${memberLine(member.id, 'participant', shiftOf(member))}`,
  );
  const text = `${lines.join('\n')}\nversion=0`;
  // The member with new ports restarts first, and joins members that still have the old files.
  for (const member of [moved, ...ensemble.others(moved)]) {
    ensemble.write(client, `before-${member.id}-`, 3);
    ensemble.crash([member]);
    ensemble.untilServing(ensemble.others(member).filter(({ isUp }) => isUp));
    ensemble.advance(1000);
    ensemble.untilConnected(client);
    ensemble.write(client, `without-${member.id}-`, 3);
    member.files.write(member.disk, `${lines.join('\n')}\n`);
    ensemble.start(member);
    ensemble.advance(1000);
    ensemble.untilConnected(client);
    assert.equal(membersInTree(member), text);
  }
  // All members reach it at its new ports, as leader and as follower.
  for (const leader of [ensemble.leader, ...ensemble.followers]) {
    ensemble.crash([leader]);
    ensemble.untilServing(ensemble.others(leader));
    ensemble.start(leader);
    for (const member of ensemble.members) assert.equal(membersInTree(member), text);
  }
  ensemble.finish();
});

test('ZOOKEEPER-4708: a leader with unchanged host and ports keeps leading when others change', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3, spares: 1 }).start();
  const leader = ensemble.leader;
  const { epoch } = leader;
  const joined = join(ensemble, 'observer');
  change(ensemble, joining(joined, 'participant'));
  ensemble.untilServing();
  // The leader's own line, unchanged.
  change(ensemble, joining(leader, 'participant'));
  ensemble.untilServing();
  assert.deepEqual([ensemble.leader.id, ensemble.leader.epoch], [leader.id, epoch]);
  // Changes the ports of the leader. Another member must lead, because the others would look for
  // this one at the old ports.
  change(ensemble, joining(leader, 'participant', 10));
  ensemble.untilServing();
  assert.ok(ensemble.leader.epoch > epoch);
  ensemble.finish();
});

test('no snapshot begins while the znode of the configuration is older than the history', () => {
  const ensemble = new ScriptedCluster({ ...withSpare, voters: 3, spares: 1 }).start();
  const leader = ensemble.leader;
  const [follower] = ensemble.followers;
  const others = ensemble.belonging.filter((member) => member !== follower);
  const admin = adminOf(ensemble, leader);
  // The commit must not arrive with the proposal.
  for (const member of others) member.diskDelayMs = 500;
  propose(ensemble, admin, joining(leader, 'participant'));
  // Until the proposal arrives.
  ensemble.until(() => follower.replica?.member?.view.lastSeen !== null, 60_000);
  ensemble.crash(others);
  for (const member of others) member.diskDelayMs = 0;
  applyByRestart(ensemble, follower);
  assert.equal(follower.replica?.beginSnapshot(), false);
  ensemble.start(...others).untilServing();
  assert.equal(follower.replica?.beginSnapshot(), true);
  ensemble.finish();
});

for (const by of ['its recovery', 'its election']) {
  test(`a new leader sends a snapshot with the reconfiguration that ${by} has applied`, () => {
    const ensemble = new ScriptedCluster({
      ...withSpare,
      snapshotSizeFactor: -1,
      commitLogCount: 2,
    }).start();
    const leader = ensemble.leader;
    const [follower, behind] = ensemble.followers;
    const admin = adminOf(ensemble, leader);
    ensemble.crash([behind]);
    ensemble.write(admin, 'missed', 10);
    leader.diskDelayMs = 500;
    propose(ensemble, admin, joining(leader, 'participant', 10));
    // Until the proposal arrives.
    ensemble.until(() => follower.replica?.member?.view.lastSeen !== null, 60_000);
    ensemble.crash([leader]);
    if (by === 'its recovery') applyByRestart(ensemble, follower);
    ensemble.start(behind);
    const { disk, snapshotDirectory } = behind;
    const snapshots = listSnapshots(disk, snapshotDirectory);
    const bytes = Buffer.from(disk.durableContent(snapshots.at(-1)?.path ?? '') ?? []);
    assert.ok(bytes.includes('/missed9'));
    assert.ok(bytes.includes(memberLine(leader.id, 'participant', 10)));
    leader.diskDelayMs = 0;
    ensemble.start(leader).finish();
  });
}

/** Restarts a member without a leader, because only a recovery applies proposals without one. */
function applyByRestart(ensemble: ScriptedCluster, member: EnsembleMember): void {
  ensemble.until(() => member.replica?.member?.proposal !== null, 60_000);
  ensemble.crash([member]);
  ensemble.world.start(member);
  ensemble.until(() => member.replica?.member?.isConfigBehind === true, 60_000);
}

/** Returns the configuration in a member's `/zookeeper/config`. */
function membersInTree({ replica }: EnsembleMember): string {
  const tree = replica?.state.tree;
  const data = tree?.znodes.copyData(tree.znodes.findString(configPath)) ?? new Uint8Array(0);
  return Buffer.from(data).toString();
}
