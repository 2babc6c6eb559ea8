import assert from 'node:assert/strict';
import test from 'node:test';
import { gunzipSync } from 'node:zlib';
import {
  type Line,
  lineSource,
  planPrune,
  readRecords,
  resolvePoint,
  verifyLine,
} from '@meerkat/archive';
import { asZxid, makeZxid, utf8 } from '@meerkat/protocol';
import { boundsOf, ScriptedMember, scriptedBackup } from '../testing/scripted-backup.ts';

const epoch = makeZxid(1, 0);

/** A backup with one segment for each transaction. The clock of the leader runs backwards. */
async function backupOf(zxids: readonly number[], packing: 'gzip' | 'none' = 'gzip') {
  const backup = await scriptedBackup({ packing });
  const member = new ScriptedMember();
  member.files.set('authors.0', utf8('note\n'));
  for (const [index, zxid] of zxids.entries()) {
    member.timeMs = (100 - index) * 86_400_000;
    await backup.archiverOf(member.log(zxid)).archiveNow();
  }
  const logKeys = [...backup.store.objects.keys()].filter((key) => key.includes('/logs/'));
  return { ...backup, member, logKeys };
}

async function zxidsAfter(line: Line, zxid: number): Promise<number[]> {
  const zxids: number[] = [];
  const source = await lineSource(line, () => assert.fail());
  await readRecords(source, { afterZxid: asZxid(zxid) }, (record) => zxids.push(record.zxid));
  return zxids;
}

function addDrilled(line: Line, at: number, createdMs: number) {
  const zxid = asZxid(at);
  return line.addFullBackup(
    { zxid, coveredZxid: zxid, digest: null, drilled: true, createdMs },
    [],
  );
}

for (const packing of ['gzip', 'none'] as const) {
  test(`a changed byte in an object is reported with its key (packing: ${packing})`, async () => {
    const { store, openRepository } = await backupOf([1], packing);
    const verify = async () =>
      Promise.all((await (await openRepository()).lines()).map(verifyLine));
    for (const [key, bytes] of store.objects) {
      for (let at = 0; at < bytes.length; at += key.includes('/logs/') ? 1 : 7) {
        store.objects.set(key, bytes.with(at, (bytes[at] ?? 0) ^ 1));
        await assert.rejects(verify(), { key }, `${key} at ${at}`);
      }
      store.objects.set(key, bytes);
    }
    await verify();
  });
}

test('gunzip makes a log file of a segment', async () => {
  const {
    store,
    member,
    logKeys: [key = ''],
  } = await backupOf([1]);
  assert.equal(key, '000001/logs/000001/1970-04-11/log.0000000000000001.gz');
  assert.deepEqual(
    new Uint8Array(gunzipSync(store.objects.get(key) ?? '')),
    member.files.get('log.1'),
  );
});

test('a missing segment is noticed even at the end of an epoch', async () => {
  const { store, line, logKeys } = await backupOf([1, 2, epoch + 1]);
  assert.deepEqual(await zxidsAfter(line, 0), [1, 2, epoch + 1]);
  store.objects.delete(logKeys[1] ?? '');
  const reason = /it continues 0x2, but the objects before it end at 0x1/;
  await assert.rejects(verifyLine(line), reason);
  await assert.rejects(zxidsAfter(line, 0), reason);
});

test('a source does not read across a gap that ends with a new epoch', async () => {
  const { line, member, archiverOf } = await backupOf([1]);
  await archiverOf(member.snapshot(epoch).log(epoch + 1)).archiveNow();
  await assert.rejects(zxidsAfter(line, 0), /lacks the transactions after 0x1/);
  assert.deepEqual(await zxidsAfter(line, epoch), [epoch + 1]);
});

test('a full backup at the start of an epoch is no gap in an unbroken chain', async () => {
  const { line } = await backupOf([1, epoch + 1, epoch + 2]);
  const facts = { zxid: epoch, coveredZxid: asZxid(epoch + 2), digest: null, drilled: false };
  await line.addFullBackup({ ...facts, createdMs: 0 }, []);
  assert.deepEqual(await zxidsAfter(line, 0), [1, epoch + 1, epoch + 2]);
  const source = await lineSource(line, () => assert.fail());
  assert.equal((await resolvePoint(source, { kind: 'zxid', zxid: epoch })).zxid, 1);
});

test('a prune keeps two drilled full backups, and the last one before the period', async () => {
  const { repository, line } = await backupOf([1, 2, 3, 4]);
  const oldestZxid = async (sinceMs: number) =>
    (await planPrune(repository, sinceMs)).oldest?.backup.zxid;
  await addDrilled(line, 1, 100);
  assert.deepEqual(await planPrune(repository, 999), { oldest: null, steps: [] });
  for (const zxid of [2, 3, 4]) await addDrilled(line, zxid, 100 * zxid);
  assert.deepEqual(await Promise.all([50, 150, 250, 999].map(oldestZxid)), [0, 1, 2, 3]);
});

test('every listed range can be read at each step of a prune, and the archiver continues', async () => {
  const { repository, store, line: old, member, archiverOf } = await backupOf([1, 2]);
  const line = await repository.beginLine({ ...old.origin, reason: 'fork' });
  await archiverOf(member).archiveNow();
  member.snapshot(5);
  for (const zxid of [6, 7, 8]) await archiverOf(member.log(zxid)).archiveNow();
  for (const createdMs of [100, 200, 300]) await addDrilled(line, 8, createdMs);
  for (const key of (await planPrune(repository, 999)).steps.flat()) {
    await store.remove(key);
    await Promise.all((await repository.lines()).map(verifyLine));
  }
  const countOf = (part: string) =>
    [...store.objects.keys()].filter((key) => key.startsWith(part)).length;
  assert.deepEqual(['000001/', '000002/logs/', '000002/snapshots/'].map(countOf), [0, 1, 4]);
  await archiverOf(member.log(9)).runRound();
  assert.deepEqual(await boundsOf(line), [[8, 9]]);
});

test('a damaged line is pruned when the next one covers the period, and not before', async () => {
  const { repository, store, line: old, member, archiverOf, clock, logKeys } = await backupOf([1]);
  const [key = ''] = logKeys;
  store.objects.set(key, utf8('damage'));
  const line = await repository.beginLine({ ...old.origin, reason: 'fork' });
  clock.advance(100);
  await archiverOf(member).archiveNow();
  for (const createdMs of [200, 300]) await addDrilled(line, 1, createdMs);
  assert.deepEqual((await planPrune(repository, 50)).steps.flat(), []);
  assert.ok((await planPrune(repository, 150)).steps.flat().includes(key));
});
