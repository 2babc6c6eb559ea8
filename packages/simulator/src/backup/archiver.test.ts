import assert from 'node:assert/strict';
import test from 'node:test';
import { type Archiver, ForkError, storedAuthors } from '@meerkat/archive';
import { asZxid, makeZxid, utf8 } from '@meerkat/protocol';
import { boundsOf, ScriptedMember, scriptedBackup } from '../testing/scripted-backup.ts';

const epoch = makeZxid(1, 0);

/** A backup of the transactions 1 and 2. */
async function begun() {
  const backup = await scriptedBackup();
  const member = new ScriptedMember().log(1, 2);
  const archiver = backup.archiverOf(member);
  await archiver.runRound();
  return { ...backup, member, archiver };
}

async function statesOf(archiver: Archiver, count: number): Promise<string> {
  const states = [];
  while (states.length < count) states.push((await archiver.runRound()).state);
  return states.join(' ');
}

test('a proposal is not stored, and the chain does not notice when it is cut', async () => {
  const { member, archiver, line } = await begun();
  member.log(1, 2, 3, 4).zxid = 3;
  assert.equal((await archiver.runRound()).storedZxid, 3);
  member.log(1, 2, 3, epoch + 1);
  await archiver.runRound();
  assert.deepEqual(await boundsOf(line), [[0, epoch + 1]]);
});

test('without writes there are no new objects, and the backup does not age', async () => {
  const { archiver, store, clock } = await begun();
  const { size } = store.objects;
  clock.advance(3_600_000);
  assert.equal((await archiver.runRound()).completeMs, 3_600_000);
  assert.equal(store.objects.size, size);
});

test('a follower without writes in its epoch is not behind the snapshot of a late member', async () => {
  const { archiverOf } = await scriptedBackup();
  const [late, follower] = [new ScriptedMember().snapshot(epoch), new ScriptedMember()];
  late.zxid = epoch;
  assert.equal((await archiverOf(late).runRound()).storedZxid, epoch);
  follower.epoch = 1;
  const archiver = archiverOf(follower);
  assert.equal(await statesOf(archiver, 2), 'archiving archiving');
  follower.epoch = 0;
  assert.match((await archiver.runRound()).problem ?? '', /behind the backup/);
  follower.log(epoch + 1);
  assert.equal((await archiver.runRound()).storedZxid, epoch + 1);
});

test('the backup ages beside a member that has started over', async () => {
  const { member, archiver, clock } = await begun();
  member.log(1);
  clock.advance(1000);
  await archiver.runRound();
  const { problem, completeMs } = await archiver.runRound();
  assert.match(problem ?? '', /behind the backup.*restore it(?!.*--new-timeline)/);
  assert.equal(completeMs, 0);
});

for (const [role, expected] of [
  ['follower', 'standby archiving'],
  ['leader', 'standby standby archiving'],
] as const) {
  test(`a ${role} continues within three intervals of the last segment of another member`, async () => {
    const { member, archiver, archiverOf, line } = await begun();
    const other = new ScriptedMember().log(1, 2);
    other.isLeader = role === 'leader';
    const successor = archiverOf(other);
    await successor.runRound();
    member.log(3);
    await archiver.runRound();
    other.log(3, 4);
    assert.equal(await statesOf(successor, expected.split(' ').length), expected);
    assert.deepEqual(await boundsOf(line), [[0, 4]]);
  });
}

test('discarded proposals before a snapshot from the leader are not stored', async () => {
  const { member, archiver, line } = await begun();
  member
    .log(3, 4)
    .snapshot(epoch)
    .log(epoch + 1);
  assert.equal(await statesOf(archiver, 4), 'waiting waiting waiting archiving');
  assert.deepEqual(await boundsOf(line), [
    [0, 2],
    [epoch, epoch + 1],
  ]);
});

test('a snapshot at the start of an epoch is no gap if the member says so', async () => {
  const { member, archiver, line } = await begun();
  member
    .log(3)
    .snapshot(epoch)
    .log(epoch + 1).unbrokenFrom = 0;
  await archiver.runRound();
  assert.deepEqual(await boundsOf(line), [[0, epoch + 1]]);
});

test('a deleted log at the end of an epoch is a gap if the chain of the member has it', async () => {
  for (const [lastZxid, storedZxid] of [
    [3, epoch + 1],
    [5, 2],
  ] as const) {
    const { member, archiver } = await begun();
    member.log(3).log(epoch + 1).unbrokenFrom = 0;
    const logs = [
      [1, 2],
      [3, 3],
      [4, lastZxid],
      [epoch + 1, epoch + 1],
    ] as const;
    member.chain = {
      startZxid: 0,
      logs: logs.flatMap(([firstZxid, lastZxid]) =>
        firstZxid > lastZxid ? [] : { firstZxid, lastZxid },
      ),
      isOpen: true,
    };
    assert.equal((await archiver.runRound()).storedZxid, storedZxid);
  }
});

test('a damaged end of a log is not taken for the end of its epoch', async () => {
  const { member, archiver } = await begun();
  member
    .log(3, 4)
    .log(epoch + 1)
    .files.get('log.3')
    ?.fill(7, -5);
  assert.equal((await archiver.runRound()).storedZxid, 2);
});

test('zeros in the middle of a log are not taken for the end of its epoch', async () => {
  const { member, archiver } = await begun();
  const [headerBytes, recordBytes] = [16, 45];
  member.log(3, 4, 5).log(epoch + 1);
  member.files.get('log.3')?.fill(0, headerBytes + recordBytes, headerBytes + 2 * recordBytes);
  assert.equal((await archiver.runRound()).storedZxid, 2);
});

test('a history with another last transaction, or without it, is a fork', async () => {
  const { member, archiver } = await begun();
  member.log(1, epoch + 1);
  await assert.rejects(archiver.runRound(), ForkError);
  member.timeMs = 1;
  member.log(1, 2, 3);
  await assert.rejects(archiver.runRound(), /has forked.* 0x2 .*has lost writes/);
});

test('the first full backup is the newest snapshot that is complete and committed', async () => {
  const { archiverOf, line } = await scriptedBackup();
  const member = new ScriptedMember().snapshot(1, 2).snapshot(2, 5).log(1, 2, 3, 4);
  member.files.set('snapshot.3', utf8('ZKSN'));
  await archiverOf(member).runRound();
  assert.deepEqual(await boundsOf(line), [[2, 4]]);
});

test('a snapshot that does not record its end counts from the present zxid on', async () => {
  const { archiverOf, line } = await scriptedBackup();
  const member = new ScriptedMember().snapshot(1, null).log(1, 2);
  const archiver = archiverOf(member);
  member.zxid = 3;
  await archiver.runRound();
  assert.deepEqual(await boundsOf(line), []);
  member.log(3, 4);
  await archiver.runRound();
  assert.deepEqual(await boundsOf(line), [[3, 4]]);
});

test('the spool bridges purged logs, also across a restart of the archiver', async () => {
  const { member, archiver, archiverOf, network, line } = await begun();
  network.isDown = true;
  member.log(3, 4);
  assert.equal(await statesOf(archiver, 1), 'spooling');
  const restarted = archiverOf(member);
  member.log(5);
  await restarted.runRound();
  member.files.clear();
  member.snapshot(5).log(5, 6);
  network.isDown = false;
  assert.equal((await restarted.runRound()).spoolBytes, 0);
  assert.deepEqual(await boundsOf(line), [[0, 6]]);
});

test('an archiver that starts during an outage spools from its last status', async () => {
  const { member, archiver, archiverOf, network, line } = await begun();
  const stored = await archiver.runRound();
  network.isDown = true;
  // The status has to outlast an archiver that could not spool.
  member.log(3, 4).freeBytes = 0;
  const full = await archiverOf(member, stored).runRound();
  member.freeBytes = Infinity;
  const restarted = archiverOf(member, full);
  assert.ok((await restarted.runRound()).spoolBytes > 0);
  member.files.clear();
  member.snapshot(4).log(4, 5);
  network.isDown = false;
  assert.equal((await restarted.runRound()).spoolBytes, 0);
  assert.deepEqual(await boundsOf(line), [[0, 5]]);
});

test('a spool that has begun at the last status adds no other history to the store', async () => {
  const { member, archiver, archiverOf, network, line } = await begun();
  const restarted = archiverOf(member, await archiver.runRound());
  network.isDown = true;
  member.timeMs = 1;
  member.log(1, 2, 3);
  await restarted.runRound();
  network.isDown = false;
  await assert.rejects(restarted.runRound(), ForkError);
  assert.deepEqual(await boundsOf(line), [[0, 2]]);
});

test('a spool leaves the last free space to the member, whose logs still close the gap', async () => {
  const { member, archiver, network, line } = await begun();
  network.isDown = true;
  member.log(3).freeBytes = 1e6;
  const { spoolBytes, isSpoolFull } = await archiver.runRound();
  assert.deepEqual([spoolBytes, isSpoolFull], [0, true]);
  network.isDown = false;
  await archiver.runRound();
  assert.deepEqual(await boundsOf(line), [[0, 3]]);
});

test('an archiver moves to the line of a restore only when that has its snapshot', async () => {
  const { member, archiver, repository, line } = await begun();
  const restored = await repository.beginLine({ ...line.origin, reason: 'restore' });
  member.log(3);
  await archiver.runRound();
  const facts = { zxid: epoch, coveredZxid: epoch, digest: null, drilled: true, createdMs: 0 };
  await restored.beginRange(1, await restored.addFullBackup(facts, []));
  member.files.clear();
  member.snapshot(epoch).log(2 * epoch + 1);
  await archiver.runRound();
  assert.deepEqual(
    [await boundsOf(line), await boundsOf(restored)],
    [[[0, 3]], [[epoch, 2 * epoch + 1]]],
  );
});

test('only the named member archives in a store that overwrites', async () => {
  const { archiverOf } = await scriptedBackup({ onlyFrom: '2' });
  const member = new ScriptedMember().log(1);
  assert.equal(await statesOf(archiverOf(member), 3), 'standby standby standby');
  await assert.rejects(archiverOf(member).archiveNow(), /--only-from/);
  member.id = '2';
  assert.equal(await statesOf(archiverOf(member), 1), 'archiving');
});

test('each complete line about an author is stored once, also across a restart', async () => {
  const { member, archiver, archiverOf, line } = await begun();
  member.files.set('authors.0', utf8('one\ntw'));
  await archiver.runRound();
  member.files.set('authors.0', utf8('one\ntwo\nthr'));
  await statesOf(archiverOf(member), 2);
  assert.deepEqual(await storedAuthors(line).readAuthors(asZxid(0)), [
    utf8('one\n'),
    utf8('two\n'),
  ]);
});

test('logs that stay behind their member are reported in the second round', async () => {
  const { member, archiver } = await begun();
  member.zxid = 3;
  assert.equal(await statesOf(archiver, 2), 'archiving waiting');
  member.log(3).zxid = 4;
  assert.equal(await statesOf(archiver, 1), 'archiving');
});

test('a member that may not archive does not fill a spool that it could never drain', async () => {
  const { archiverOf, network } = await scriptedBackup({ onlyFrom: '1' });
  await archiverOf(new ScriptedMember().log(1)).runRound();
  const other = new ScriptedMember().log(1, 2);
  other.id = '2';
  const archiver = archiverOf(other);
  await archiver.runRound();
  network.isDown = true;
  const status = await archiver.runRound();
  assert.equal(status.spoolBytes, 0);
  // After a restart it cannot know that, and empties the spool later.
  const restarted = archiverOf(other, status);
  await restarted.runRound();
  network.isDown = false;
  assert.equal((await restarted.runRound()).spoolBytes, 0);
});
