import assert from 'node:assert/strict';
import test from 'node:test';
import {
  type ArchivedMember,
  Archiver,
  type MemberHistory,
  requireJoinable,
} from '@meerkat/archive';
import { listLogs } from '@meerkat/engine';
import { makeZxid } from '@meerkat/protocol';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { create } from '../model/operations.ts';
import { boundsOf, ScriptedMember, scriptedBackup } from '../testing/scripted-backup.ts';
import { archivedMember } from './archived-member.ts';

const noId = { id: null, formerId: null };
const idOf = (id: string): MemberHistory => ({ id, formerId: null });

function memberWith(history: MemberHistory): ScriptedMember {
  return Object.assign(new ScriptedMember(), { history });
}

test('a line has the id of its first member, and refuses another even with equal logs', async () => {
  const { repository, line, archiverOf } = await scriptedBackup();
  await archiverOf(memberWith(idOf('a')).log(1)).runRound();
  assert.equal(await line.historyId(), 'a');
  const other = memberWith(idOf('b')).log(1, 2);
  const refusal = /another history than store\/000001: its id is b, not a/;
  await assert.rejects(archiverOf(other).runRound(), refusal);
  await assert.rejects(archiverOf(other).archiveNow(), refusal);
  await assert.rejects(requireJoinable(other, idOf('b'), { repository, line }), refusal);
  await archiverOf(new ScriptedMember().log(1, 2, 3)).runRound();
  assert.deepEqual(await boundsOf(line), [[0, 3]]);
});

test('a line without an id gets one only from a member that has its last transaction', async () => {
  const { line, archiverOf } = await scriptedBackup();
  await archiverOf(new ScriptedMember().log(1, 2)).runRound();
  await archiverOf(memberWith(idOf('behind')).log(1)).runRound();
  await archiverOf(memberWith(idOf('purged')).snapshot(3).log(4)).runRound();
  assert.equal(await line.historyId(), null);
  await archiverOf(memberWith(idOf('a')).log(1, 2)).runRound();
  assert.equal(await line.historyId(), 'a');
});

test('another history does not enter the spool', async () => {
  const { archiverOf, network } = await scriptedBackup();
  const member = memberWith(idOf('a')).log(1);
  const archiver = archiverOf(member);
  await archiver.runRound();
  network.isDown = true;
  member.log(2).history = idOf('b');
  await assert.rejects(archiver.runRound(), /another history/);
  assert.equal(member.spooled.sizeBytes, 0);
});

test('a member that an earlier release has restored continues that line with its old id', async () => {
  const { repository, line, archiverOf } = await scriptedBackup();
  await archiverOf(memberWith(idOf('old')).log(1)).runRound();
  const [zxid, next] = [makeZxid(100, 0), makeZxid(101, 1)];
  const restored = memberWith(idOf('old')).snapshot(zxid).log(next);
  const newLine = await repository.beginLine({ ...line.origin, reason: 'restore', name: 'r100' });
  const facts = { zxid, coveredZxid: zxid, digest: null, drilled: true, createdMs: 0 };
  const snapshot = restored.files.get('snapshot.6400000000') ?? assert.fail();
  await newLine.beginRange(1, await newLine.addFullBackup(facts, [snapshot]));
  await archiverOf(restored).archiveNow();
  assert.deepEqual(await boundsOf(newLine), [[zxid, next]]);
});

test('only restored members join and continue the line of a restore', async () => {
  const { repository, line, archiverOf } = await scriptedBackup();
  await archiverOf(memberWith(idOf('old')).log(1)).runRound();
  const [zxid, next] = [makeZxid(100, 0), makeZxid(101, 1)];
  const restored = memberWith({ id: null, formerId: 'old' }).snapshot(zxid).log(next);
  await assert.rejects(archiverOf(restored).runRound(), /has left the history of store\/000001/);

  const newLine = await repository.beginLine({ ...line.origin, reason: 'restore', name: 'r100' });
  const facts = { zxid, coveredZxid: zxid, digest: null, drilled: true, createdMs: 0 };
  const snapshot = restored.files.get('snapshot.6400000000') ?? assert.fail();
  await newLine.beginRange(1, await newLine.addFullBackup(facts, [snapshot]));
  const unrestored = memberWith(idOf('old')).log(1, next);
  await assert.rejects(
    requireJoinable(unrestored, idOf('old'), { repository, line: newLine }),
    /was not restored.*r100/,
  );
  restored.history = { id: 'new', formerId: 'old' };
  await archiverOf(restored).archiveNow();
  assert.deepEqual([await newLine.historyId(), await boundsOf(newLine)], ['new', [[zxid, next]]]);
});

/** An ensemble whose leader reports the given id; by default none, like a Java server. */
function ensemble(startMs: number, history: MemberHistory = noId) {
  const cluster = new ScriptedCluster().start();
  cluster.advance(startMs);
  const { leader } = cluster;
  const client = cluster.open(leader);
  const files = archivedMember(leader, false);
  const ask = async () => ({ ...(await files.ask()), history });
  return {
    member: { ...files, ask },
    write(...paths: string[]) {
      for (const path of paths) assert.equal(client.call(...create(path)).err, 0);
      cluster.advance(20);
    },
    takeSnapshot() {
      leader.replica?.member?.context.storage.snapshots.begin();
      cluster.advance(100);
    },
    removeLogs() {
      for (const { path } of listLogs(leader.disk, leader.logDirectory)) leader.disk.remove(path);
    },
  };
}

async function backupOf(member: ArchivedMember) {
  const { repository, line, clock, openRepository } = await scriptedBackup();
  const archive = (each: ArchivedMember) =>
    new Archiver({ member: each, clock, openRepository }).archiveNow();
  await archive(member);
  const join = (each: ArchivedMember) => requireJoinable(each, noId, { repository, line });
  return { line, archive, join };
}

test('without ids, the creation of an old znode tells a gap from another history', async () => {
  const [own, other] = [ensemble(0), ensemble(500)];
  for (const each of [own, other]) each.write('/app');
  const { line, archive, join } = await backupOf(own.member);
  await assert.rejects(join(other.member), /has forked/);
  for (const each of [own, other]) {
    each.write('/b', '/c');
    each.takeSnapshot();
    each.removeLogs();
  }
  for (const attempt of [join, archive]) {
    await assert.rejects(attempt(other.member), /another history.*created \/app/);
  }
  assert.equal((await line.chains()).length, 1);
  await join(own.member);
  await archive(own.member);
  assert.equal((await line.chains()).length, 2);
});

test('without ids, the log of another history does not continue a full backup', async () => {
  const [own, other] = [ensemble(0), ensemble(0)];
  own.write('/app');
  own.takeSnapshot();
  other.write('/other', '/b');
  const { archive, join } = await backupOf(own.member);
  for (const attempt of [join, archive]) {
    await assert.rejects(attempt(other.member), /another history.*created \/app/);
  }
});

test('a copy with the id of its original is refused once it has other znodes', async () => {
  const [own, copy] = [ensemble(0, idOf('a')), ensemble(0, idOf('a'))];
  own.write('/app', '/production');
  copy.write('/app', '/staging', '/more');
  copy.takeSnapshot();
  copy.removeLogs();
  const { line, archive } = await backupOf(own.member);
  assert.equal(await line.historyId(), 'a');
  await assert.rejects(archive(copy.member), /another history.*created \/staging/);
});
