import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultEnsembleConfig } from '../../base/ensemble-config.ts';
import { parseQuorumConfig, type QuorumConfig } from '../../quorum/quorum-config.ts';
import { PowerCut, SmallFiles } from '../testing/small-files.ts';
import { Membership, type MembershipFiles, readConfigText } from './membership.ts';

const dynamicFile = '/conf/zoo.cfg.dynamic';

function textOf(ids: readonly number[]): string {
  return ids.map((id) => `server.${id}=host${id}:2888:3888:participant`).join('\n');
}

function configOf(ids: readonly number[], version: number): QuorumConfig {
  return parseQuorumConfig(`${textOf(ids)}\nversion=${version.toString(16)}`);
}

function membershipOf(
  disk: SmallFiles,
  options: {
    isChangeable?: boolean;
    proposed?: QuorumConfig;
    dynamicFile?: string | null;
    files?: MembershipFiles;
  } = {},
): Membership {
  const ensemble = {
    ...defaultEnsembleConfig,
    myId: 1,
    members: configOf([1, 2, 3], 0x10),
    proposedMembers: options.proposed ?? null,
    dynamicFile: options.dynamicFile === undefined ? dynamicFile : options.dynamicFile,
  };
  return new Membership(ensemble, disk.disk, options.isChangeable ?? true, options.files);
}

test('a proposed configuration counts at once, and is in a file for the next start', () => {
  const disk = new SmallFiles();
  const membership = membershipOf(disk);
  membership.propose(configOf([1, 2, 3, 4, 5], 0x20));
  assert.equal(membership.isChanging, true);
  assert.deepEqual(
    [...disk.files],
    [[`${dynamicFile}.next`, `${textOf([1, 2, 3, 4, 5])}\nversion=20`]],
  );
  const tracker = membership.view.newTracker();
  for (const id of [1, 2]) tracker.addAck(id);
  assert.equal(tracker.hasAllQuorums(), false);
  tracker.addAck(4);
  assert.equal(tracker.hasAllQuorums(), true);
});

test("a leader's list with 0.0.0.0 in its own line does not replace the host of that leader", () => {
  const listOf = (id: number, version: number): QuorumConfig =>
    parseQuorumConfig(`${textOf([1, 2, 3]).replace(`host${id}`, '0.0.0.0')}\nversion=${version}`);
  const membership = membershipOf(new SmallFiles());
  for (const step of ['propose', 'activate'] as const) {
    membership[step](listOf(3, 20));
    const { view } = membership;
    const address = { host: 'host3', quorumPort: 2888, electionPort: 3888 };
    assert.deepEqual([view.addressesOf(3), view.member(3)?.addresses], [[address], [address]]);
    assert.deepEqual(view.expectedServer(3).hosts, ['host3']);
  }
  // The own line says where to listen, and no certificate can have that host.
  membership.activate(listOf(1, 30));
  assert.equal(membership.view.member(1)?.addresses[0]?.host, '0.0.0.0');
  assert.deepEqual(membership.view.expectedServer(1).hosts, []);
});

test('the file of a configuration in force has the version in its name only', () => {
  const disk = new SmallFiles();
  const membership = membershipOf(disk, {
    files: {
      change: (action) => action(disk.disk),
      select: () => disk.done.push('select'),
      putBeforeLog() {},
    },
  });
  const config = configOf([1, 2], 0x100000003);
  membership.propose(config);
  const change = membership.activate(config);
  assert.equal(change?.isDifferent, true);
  assert.equal(membership.isChanging, false);
  // The proposed configuration stays until the next start finds the one in force.
  assert.deepEqual(disk.done.slice(-2), ['select', `remove ${dynamicFile}.next`]);
  assert.deepEqual([...disk.files], [[`${dynamicFile}.100000003`, textOf([1, 2])]]);
});

test('a new version of the same members changes only the file', () => {
  const disk = new SmallFiles();
  const change = membershipOf(disk).activate(configOf([1, 2, 3], 0x30));
  assert.equal(change?.isDifferent, false);
  assert.deepEqual([...disk.files.keys()], [`${dynamicFile}.30`]);
});

test('after a crash at any point the next start knows the old configuration, the new one or both', () => {
  for (let orders = 0; orders < 4; orders++) {
    const disk = new SmallFiles();
    const membership = membershipOf(disk);
    const config = configOf([1, 2, 3, 4, 5], 0x20);
    disk.ordersLeft = orders;
    try {
      membership.propose(config);
      membership.activate(config);
    } catch (error) {
      assert.ok(error instanceof PowerCut);
    }
    const next = disk.files.get(`${dynamicFile}.next`);
    const inForce = disk.files.get(`${dynamicFile}.20`);
    assert.deepEqual(
      [next !== undefined, inForce !== undefined],
      [
        [false, false],
        [true, false],
        [true, true],
        [false, true],
      ][orders],
    );
    // If both files exist, the proposed configuration is in force already and counts once.
    if (next === undefined) continue;
    const proposed = readConfigText(next);
    assert.ok(proposed !== null);
    const after = membershipOf(disk, { proposed });
    assert.equal(after.isChanging, true);
    assert.equal(after.lastSeen.version, 0x20);
  }
});

test('a restore discards the proposed configuration, also where there is none', () => {
  for (const isProposed of [true, false]) {
    const disk = new SmallFiles();
    const membership = membershipOf(disk);
    if (isProposed) membership.propose(configOf([1, 2, 3, 4], 0x20));
    membership.discardProposed();
    assert.deepEqual([membership.isChanging, disk.files.size], [false, 0]);
  }
});

test('an older configuration changes nothing, proposed or in force', () => {
  const disk = new SmallFiles();
  const membership = membershipOf(disk);
  assert.equal(membership.activate(configOf([1], 0x0f)), null);
  assert.equal(membership.activate(configOf([1], 0x10)), null);
  membership.propose(configOf([1], 0x10));
  assert.equal(membershipOf(disk, { proposed: configOf([1], 0x0f) }).isChanging, false);
  assert.deepEqual([...disk.files], []);
});

test('a newer proposal stays after an earlier configuration comes into force', () => {
  const disk = new SmallFiles();
  const membership = membershipOf(disk);
  membership.propose(configOf([1, 2, 3, 4], 0x30));
  membership.activate(configOf([1, 2], 0x20));
  assert.equal(membership.isChanging, true);
  assert.equal(membership.current.version, 0x20);
  assert.deepEqual([...disk.files.keys()].sort(), [`${dynamicFile}.20`, `${dynamicFile}.next`]);
});

test('without reconfigEnabled the configuration of the file stays in force', () => {
  const disk = new SmallFiles();
  const membership = membershipOf(disk, {
    isChangeable: false,
    proposed: configOf([1], 0x30),
  });
  membership.propose(configOf([1], 0x40));
  assert.equal(membership.activate(configOf([1], 0x50)), null);
  assert.equal(membership.lastSeen.version, 0x10);
  assert.deepEqual([...disk.files], []);
});

test('without a dynamic file nothing is written', () => {
  const disk = new SmallFiles();
  const membership = membershipOf(disk, { dynamicFile: null });
  membership.propose(configOf([1, 2], 0x20));
  membership.activate(configOf([1, 2], 0x20));
  assert.equal(membership.current.version, 0x20);
  assert.deepEqual([...disk.files], []);
});

test('a removed member is told that it has no entry', () => {
  const membership = membershipOf(new SmallFiles());
  assert.equal(membership.self?.id, 1);
  membership.activate(configOf([2, 3], 0x20));
  assert.equal(membership.self, null);
});

test('invalid text is no configuration', () => {
  for (const text of ['server.x=a:1:2', 'server.1=nothing', 'server.1=a:1:2\nversion=zz']) {
    assert.equal(readConfigText(text), null, text);
  }
});

test('different members with one version are refused, and the process continues', () => {
  const membership = membershipOf(new SmallFiles());
  membership.activate(configOf([1, 2], 0x20));
  assert.equal(membership.activate(configOf([1, 2, 3], 0x20)), null);
});
