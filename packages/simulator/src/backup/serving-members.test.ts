import assert from 'node:assert/strict';
import test from 'node:test';
import {
  ArchiveError,
  type Archiver,
  findOwnLine,
  type MemberHistory,
  planPrune,
  requireJoinable,
} from '@meerkat/archive';
import { makeZxid } from '@meerkat/protocol';
import { boundsOf, ScriptedMember, scriptedBackup } from '../testing/scripted-backup.ts';

const [start, next] = [makeZxid(100, 0), makeZxid(101, 1)];
const dayMs = 86_400_000;

function memberWith(id: string | null, formerId: string | null = null): ScriptedMember {
  const history: MemberHistory = { id, formerId };
  return Object.assign(new ScriptedMember(), { history });
}

/** Runs enough rounds to leave a line, and returns the last problem. */
async function settle(archiver: Archiver): Promise<string | null> {
  for (let rounds = 0; rounds < 8; rounds++) await archiver.runRound();
  return (await archiver.runRound()).problem;
}

/** A backup of two transactions. */
async function backedUp(id: string | null) {
  const backup = await scriptedBackup();
  const original = memberWith(id).log(1, 2);
  await backup.archiverOf(original).runRound();
  const allBounds = async () => Promise.all((await backup.repository.lines()).map(boundsOf));
  return { ...backup, original, allBounds };
}

/** Like `backedUp`, followed by a restore. The restored member has not started yet. */
async function restoredBackup(id: string | null = 'old', replacesRunning = false) {
  const backup = await backedUp(id);
  const origin = {
    ...backup.line.origin,
    reason: 'restore',
    name: 'r100',
    replacesRunning,
  } as const;
  const restore = await backup.repository.beginLine(origin);
  const restored = memberWith(id && 'new', id)
    .snapshot(start)
    .log(next);
  const facts = { zxid: start, coveredZxid: start, digest: null, drilled: true, createdMs: 0 };
  const snapshot = restored.files.get('snapshot.6400000000') ?? assert.fail();
  await restore.beginRange(1, await restore.addFullBackup(facts, [snapshot]));
  return { ...backup, restore, restored, facts, snapshot };
}

for (const id of ['old', null]) {
  const kind = id === null ? 'without ids' : 'with ids';

  test(`members that serve after an unused restore become the latest state (${kind})`, async () => {
    const { original, archiverOf, allBounds, repository } = await restoredBackup(id);
    original.log(1, 2, 3);
    const archivers = [archiverOf(original), archiverOf(original)];
    assert.deepEqual(await Promise.all(archivers.map(settle)), [null, null]);
    assert.deepEqual(await allBounds(), [[[0, 3]], [[start, start]], [[0, 3]]]);
    assert.equal(await (await repository.currentLine())?.historyId(), id);
  });

  test(`restored members that serve first keep the latest state (${kind})`, async () => {
    const { original, restored, archiverOf, allBounds } = await restoredBackup(id);
    assert.equal(await settle(archiverOf(restored)), null);
    const problem = await settle(archiverOf(original.log(1, 2, 3)));
    assert.match(problem ?? '', /go to store\/000001.*other one, in store\/000002.*--new-timeline/);
    await assert.rejects(archiverOf(original).archiveNow(), /Two ensembles use the store/);
    assert.deepEqual(await allBounds(), [[[0, 3]], [[start, next]]]);
  });

  test(`restored members that serve second continue the line of their restore (${kind})`, async () => {
    const { original, restored, archiverOf, allBounds, repository } = await restoredBackup(id);
    assert.equal((await archiverOf(original).archiveNow()).number, 3);
    assert.match((await settle(archiverOf(restored))) ?? '', /go to store\/000002.*store\/000003/);
    assert.equal(await settle(archiverOf(original)), null);
    assert.deepEqual(await allBounds(), [[[0, 2]], [[start, next]], [[0, 2]]]);
    assert.deepEqual(await (await repository.currentLine())?.rivals(), [2]);
  });

  test(`restored members do not take a line that the originals have just begun (${kind})`, async () => {
    const { original, restored, archiverOf, allBounds } = await restoredBackup(id);
    await archiverOf(original).runRound();
    await settle(archiverOf(restored));
    assert.deepEqual(await allBounds(), [[[0, 2]], [[start, next]], []]);
  });

  test(`originals keep their line when elections reach the epoch of a restore (${kind})`, async () => {
    const { original, archiverOf, allBounds } = await restoredBackup(id);
    await archiverOf(original.snapshot(2)).archiveNow();
    assert.equal(await settle(archiverOf(original.log(next).snapshot(next))), null);
    original.files.delete('snapshot.2');
    assert.equal(await settle(archiverOf(original.log(next + 1))), null);
    assert.deepEqual((await allBounds()).slice(1), [[[start, start]], [[2, next + 1]]]);
  });

  test(`originals go on and can join after the restored side has begun a line (${kind})`, async () => {
    const { original, restored, archiverOf, allBounds, repository, line } =
      await restoredBackup(id);
    await settle(archiverOf(restored));
    const newest = await repository.beginLine({ ...line.origin, reason: 'fork' });
    assert.equal(await settle(archiverOf(restored)), null);
    assert.match((await settle(archiverOf(original.log(3)))) ?? '', /000001.*store\/000003/);
    assert.deepEqual(await allBounds(), [[[0, 3]], [[start, next]], [[start, next]]]);
    const { history } = original;
    const own = await findOwnLine(original, { history }, repository, newest);
    assert.equal(own.number, 1);
    await requireJoinable(original, history, { repository, line: own });
  });

  test(`originals leave the newest line to successors that were named beside them (${kind})`, async () => {
    const { original, restored, archiverOf, allBounds, restore } = await restoredBackup(id, true);
    assert.match((await settle(archiverOf(original.log(3)))) ?? '', /Two ensembles/);
    assert.equal(await settle(archiverOf(restored)), null);
    assert.deepEqual(await allBounds(), [[[0, 3]], [[start, next]]]);
    assert.deepEqual(await restore.rivals(), [1]);
  });

  test(`an ordinary restore has no rival, even with an old disk nearby (${kind})`, async () => {
    const { restored, archiverOf, restore } = await restoredBackup(id);
    assert.equal(await settle(archiverOf(restored)), null);
    await settle(archiverOf(memberWith(id).log(1)));
    assert.deepEqual(await restore.rivals(), []);
  });
}

test('an archiver that starts before its member serves still finds its line', async () => {
  const { original, archiverOf, allBounds } = await restoredBackup();
  let isServing = false;
  const ask = original.ask.bind(original);
  original.ask = () => (isServing ? ask() : Promise.reject(new ArchiveError('It is stopped.')));
  const archiver = archiverOf(original);
  assert.equal(await settle(archiver), 'It is stopped.');
  assert.equal((await allBounds()).length, 2);
  isServing = true;
  assert.equal(await settle(archiver), null);
  assert.equal((await allBounds()).length, 3);
});

test('a member that begins to serve within a round is not refused', async () => {
  const { original, archiverOf } = await restoredBackup();
  const ask = original.ask.bind(original);
  original.ask = () => {
    original.ask = ask;
    return Promise.reject(new ArchiveError('It is stopped.'));
  };
  assert.equal(await settle(archiverOf(original)), null);
});

test('an empty start or an old disk does not displace a restore', async () => {
  const { archiverOf, allBounds } = await restoredBackup();
  const empty = archiverOf(memberWith('empty').log(1, 2, 3));
  assert.match((await settle(empty)) ?? '', /behind the backup/);
  assert.match((await settle(archiverOf(memberWith('old').log(1)))) ?? '', /behind the backup/);
  assert.deepEqual(await allBounds(), [[[0, 2]], [[start, start]]]);
});

test('a prune keeps an earlier line as long as it gets transactions', async () => {
  const { original, restored, archiverOf, repository, restore, facts, snapshot } =
    await restoredBackup();
  await settle(archiverOf(restored));
  await restore.addFullBackup({ ...facts, createdMs: 1 }, [snapshot]);
  const removesIt = async () =>
    (await planPrune(repository, dayMs)).steps.flat().includes('000001/backup.json');
  assert.ok(await removesIt());
  original.timeMs = 2 * dayMs;
  await settle(archiverOf(original.log(3)));
  assert.ok(!(await removesIt()));
});

test('a damaged end begins one new line, but only for a member with all of the old one', async () => {
  const { original, archiverOf, store, repository } = await backedUp('old');
  await archiverOf(original.log(3)).runRound();
  const damageLogs = () => {
    for (const key of store.objects.keys())
      if (key.includes('/logs/')) store.objects.set(key, Uint8Array.of(0));
  };
  damageLogs();
  for (const member of [memberWith('old').log(1), memberWith(null).log(1, 2, 3, 4)])
    assert.match((await settle(archiverOf(member))) ?? '', /Cannot use/);
  await assert.rejects(settle(archiverOf(memberWith('other').log(1, 2, 3))), /another history/);
  assert.equal((await repository.lines()).length, 1);

  assert.equal(await settle(archiverOf(original.log(4))), null);
  assert.deepEqual(await boundsOf((await repository.lines())[1] ?? assert.fail()), [[0, 4]]);
  damageLogs();
  assert.match((await settle(archiverOf(original))) ?? '', /Cannot use/);
  assert.equal((await repository.lines()).length, 2);
});

test('an object that is unreadable for a few rounds begins no line', async () => {
  const { original, archiverOf, store, repository } = await backedUp('old');
  const [key, bytes] =
    [...store.objects].find(([name]) => name.includes('/logs/')) ?? assert.fail();
  const archiver = archiverOf(original);
  store.objects.set(key, Uint8Array.of(0));
  for (let rounds = 0; rounds < 3; rounds++) await archiver.runRound();
  store.objects.set(key, bytes);
  assert.equal(await settle(archiver), null);
  assert.equal((await repository.lines()).length, 1);
});
