/**
 * The small files that an election changes in place: the epochs, and the updates of `historyId`.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { historyFileBytesMax, historyText, readHistoryRecord } from '@meerkat/engine';
import { utf8 } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { recordOf } from '../ensemble/data-files.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { served, write } from '../testing/wrong-disks.ts';

const pathOf = (member: EnsembleMember, name = 'historyId') =>
  `${member.snapshotDirectory}/${name}`;
const fileOf = (member: EnsembleMember) => textOf(member.disk.contentOf(pathOf(member)));
const read = (text: string) => readHistoryRecord({ readSmallFile: () => utf8(text) }, '');

function started(): ScriptedCluster {
  const cluster = new ScriptedCluster({ resetMs: 5, electionHoldMs: 2000 }).start();
  write(cluster, '/before');
  cluster.advance(100);
  return cluster;
}

function nextEpoch(cluster: ScriptedCluster): void {
  const { epoch, replica } = cluster.leader;
  replica?.member?.stepDown(null);
  cluster.until(() => cluster.members.every((each) => each.isServing && each.epoch > epoch));
  cluster.advance(20);
}

test('any part of an update leaves the record before it, and the next update counts', () => {
  const cluster = started();
  const before = fileOf(cluster.member(1));
  nextEpoch(cluster);
  const after = fileOf(cluster.member(1));
  assert.ok(after.startsWith(before));
  const [update = ''] = /^\n.*\n.*\n/.exec(after.slice(before.length)) ?? [];
  assert.equal(read(before + update)?.epoch, 2);
  for (let length = 0; length < update.length - 1; length++) {
    for (const rest of ['', '\0'.repeat(update.length - length)]) {
      const torn = before + update.slice(0, length) + rest;
      assert.deepEqual(read(torn), read(before));
      assert.deepEqual(read(torn + update), read(before + update));
    }
  }
});

test('the file stays within its limit, and has no updates after an orderly stop', () => {
  const cluster = started();
  const member = cluster.member(1);
  const sizes = Array.from({ length: 60 }, () => {
    nextEpoch(cluster);
    assert.equal(recordOf(member)?.epoch, member.epoch);
    return fileOf(member).length;
  });
  assert.ok(Math.max(...sizes) <= historyFileBytesMax);
  assert.ok(sizes.some((size, at) => size < (sizes[at - 1] ?? 0)));
  cluster.world.stop(member);
  cluster.until(() => !member.isUp);
  const record = recordOf(member);
  assert.ok(record !== null);
  assert.equal(fileOf(member), historyText(record));
});

test('the file of 0.4.0 opens whole, and gets the list of the next leader', () => {
  const cluster = started();
  cluster.crash(cluster.members, 'power');
  for (const member of cluster.members) {
    const record = recordOf(member);
    assert.ok(record !== null);
    const old = `${historyText(record).split('\n').slice(0, 4).join('\n')}\n`;
    assert.deepEqual(read(old), { ...record, lists: [], hasChain: false });
    member.disk.place(pathOf(member), utf8(old));
  }
  cluster.start().advance(100);
  assert.deepEqual(served(cluster, '/before'), [1, 2, 3]);
  assert.deepEqual(
    recordOf(cluster.member(1))?.lists.map(({ voters }) => voters),
    [[1, 2, 3]],
  );
});

test('a start syncs the epoch that a killed process has written, before the member votes', () => {
  const cluster = started();
  const member = cluster.member(1);
  const path = pathOf(member, 'acceptedEpoch');
  const durable = () => textOf(member.disk.durableContent(path) ?? new Uint8Array(0));
  member.syncMs = 500;
  cluster.leader.replica?.member?.stepDown(2);
  cluster.until(() => textOf(member.disk.contentOf(path)) === '2');
  cluster.crash([member], 'kill');
  assert.equal(durable(), '1');
  cluster.world.start(member);
  cluster.until(() => member.replica?.member?.leaderId !== null);
  assert.equal(durable(), '2');
});

test('a start syncs the name that a killed process has given to an epoch, also without a database', () => {
  const cluster = started();
  const member = cluster.member(1);
  const path = pathOf(member, 'acceptedEpoch');
  cluster.wipe(member);
  cluster.isolate(member);
  cluster.world.start(member);
  cluster.advance(100);
  member.syncMs = 500;
  // An epoch with another digit is replaced by a rename.
  member.disk.replaceSmallFilesLater([[{ path, bytes: utf8('10') }]], () => {});
  cluster.until(() => textOf(member.disk.contentOf(path)) === '10');
  cluster.crash([member], 'kill');
  cluster.world.start(member);
  cluster.advance(3000);
  assert.equal(textOf(member.disk.durableContent(path) ?? new Uint8Array(0)), '10');
});
