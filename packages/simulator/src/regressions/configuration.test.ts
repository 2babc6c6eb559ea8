import assert from 'node:assert/strict';
import test from 'node:test';
import { listSnapshots } from '@meerkat/engine';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { configPath } from '../model/model-reconfig.ts';
import { ScriptedEnsemble } from './scripted-ensemble.ts';
import { joining, ScriptedMembership } from './scripted-membership.ts';

test('ZOOKEEPER-3829: in a rolling restart changed configuration files override the database', () => {
  // A snapshot contains the leader's whole state, including its configuration.
  const ensemble = new ScriptedEnsemble({ snapshotSizeFactor: -1 }).begin();
  const client = ensemble.client(1);
  const moved = ensemble.theLeader();
  const shiftOf = ({ id }: EnsembleMember): number => (id === moved.id ? 10 : 0);
  const lines = ensemble.members.map(
    (member) => `server.${member.id}=${memberLine(member.id, 'participant', shiftOf(member))}`,
  );
  const text = `${lines.join('\n')}\nversion=0`;
  // The member with new ports restarts first, and joins members that still have the old files.
  for (const member of [moved, ...ensemble.theOthers(moved)]) {
    ensemble.write(client, `before-${member.id}-`, 3);
    ensemble.crash(member, 'power');
    ensemble.untilServing(ensemble.theOthers(member).filter(({ isUp }) => isUp));
    ensemble.runFor(1000);
    ensemble.untilConnected(client);
    ensemble.write(client, `without-${member.id}-`, 3);
    member.files.write(member.disk, `${lines.join('\n')}\n`);
    ensemble.begin([member]);
    ensemble.runFor(1000);
    ensemble.untilConnected(client);
    assert.equal(membersInTree(member), text);
  }
  // All members reach it at its new ports, as leader and as follower.
  for (const leader of [ensemble.theLeader(), ...ensemble.theFollowers()]) {
    ensemble.crash(leader, 'power');
    ensemble.untilServing(ensemble.theOthers(leader));
    ensemble.begin([leader]);
    for (const member of ensemble.members) assert.equal(membersInTree(member), text);
  }
  ensemble.finish();
});

test('ZOOKEEPER-4708: a leader with unchanged host and ports keeps leading when others change', () => {
  const ensemble = new ScriptedMembership({ voters: 3, spares: 1 }).begin();
  const leader = ensemble.theLeader();
  const { epoch } = leader;
  const joined = ensemble.join('observer');
  ensemble.change(joining(joined, 'participant'));
  ensemble.untilServing();
  // The leader's own line, unchanged.
  ensemble.change(joining(leader, 'participant'));
  ensemble.untilServing();
  assert.deepEqual([ensemble.theLeader().id, ensemble.theLeader().epoch], [leader.id, epoch]);
  // Changes the ports of the leader. Another member must lead, because the others would look for
  // this one at the old ports.
  ensemble.change(joining(leader, 'participant', 10));
  ensemble.untilServing();
  assert.ok(ensemble.theLeader().epoch > epoch);
  ensemble.finish();
});

test('no snapshot begins while the znode of the configuration is older than the history', () => {
  const ensemble = new ScriptedMembership({ voters: 3, spares: 1 }).begin();
  const leader = ensemble.theLeader();
  const [follower] = ensemble.theFollowers();
  const until = (what: string, isSo: () => boolean): number =>
    ensemble.runUntil(isSo, 60_000, what, () => `member ${follower.id}`);
  const others = ensemble.belonging.filter((member) => member !== follower);
  const admin = ensemble.adminAt(leader);
  // The commit must not arrive with the proposal.
  for (const member of others) member.diskDelayMs = 500;
  ensemble.propose(admin, joining(leader, 'participant'));
  until('the proposal arrives', () => follower.replica?.member?.view.lastSeen !== null);
  ensemble.crashAll(others);
  for (const member of others) member.diskDelayMs = 0;
  until('the proposal is applied', () => follower.replica?.member?.proposal !== null);
  assert.equal(follower.replica?.beginSnapshot(), false);
  ensemble.begin(others).untilServing();
  assert.equal(follower.replica?.beginSnapshot(), true);
  ensemble.finish();
});

test('a new leader sends a snapshot with the reconfiguration that it has applied', () => {
  const ensemble = new ScriptedMembership({ snapshotSizeFactor: -1, commitLogCount: 2 }).begin();
  const leader = ensemble.theLeader();
  const [follower, behind] = ensemble.theFollowers();
  const admin = ensemble.adminAt(leader);
  const until = (what: string, isSo: () => boolean): number =>
    ensemble.runUntil(isSo, 60_000, what, () => `member ${follower.id}`);
  ensemble.crashAll([behind]);
  ensemble.write(admin, 'missed', 10);
  leader.diskDelayMs = 500;
  ensemble.propose(admin, joining(leader, 'participant', 10));
  until('the proposal arrives', () => follower.replica?.member?.view.lastSeen !== null);
  ensemble.crashAll([leader]);
  until('the proposal is applied', () => follower.replica?.member?.isConfigBehind === true);
  ensemble.begin([behind]);
  const { disk, snapshotDirectory } = behind;
  const snapshots = listSnapshots(disk, snapshotDirectory);
  const bytes = Buffer.from(disk.durableContent(snapshots.at(-1)?.path ?? '') ?? []);
  assert.ok(bytes.includes('/missed9'));
  assert.ok(bytes.includes(memberLine(leader.id, 'participant', 10)));
  leader.diskDelayMs = 0;
  ensemble.begin([leader]).finish();
});

/** Returns the configuration in a member's `/zookeeper/config`. */
function membersInTree({ replica }: EnsembleMember): string {
  const tree = replica?.state.tree;
  const data = tree?.znodes.copyData(tree.znodes.findString(configPath)) ?? new Uint8Array(0);
  return Buffer.from(data).toString();
}
