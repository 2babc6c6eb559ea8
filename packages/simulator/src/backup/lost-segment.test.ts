import assert from 'node:assert/strict';
import test from 'node:test';
import { lostEndOf, storedAuthors, verifyLine } from '@meerkat/archive';
import { asZxid, utf8 } from '@meerkat/protocol';
import { boundsOf, ScriptedMember, scriptedBackup } from '../testing/scripted-backup.ts';

/** A backup with the segments 1 and 2. */
async function setUp(packing: 'gzip' | 'none' = 'gzip') {
  const backup = await scriptedBackup({ packing });
  const member = new ScriptedMember();
  const archiver = backup.archiverOf(member);
  for (const zxid of [1, 2]) {
    member.log(zxid);
    await archiver.runRound();
  }
  const loseLast = () => {
    const keys = [...backup.store.objects.keys()].filter((key) => key.includes('/logs/'));
    backup.store.objects.delete(keys.sort().at(-1) ?? '');
  };
  return { ...backup, member, archiver, loseLast };
}

function noteOf(zxid: number): string {
  return `${JSON.stringify({ zxid: `0x${zxid}`, session: '0x1', address: null, ids: [] })}\n`;
}

for (const packing of ['gzip', 'none'] as const) {
  test(`an idle archiver reports a lost last segment, and stores it again (packing: ${packing})`, async () => {
    const { archiver, line, loseLast } = await setUp(packing);
    loseLast();
    const { problem, storedZxid } = await archiver.runRound();
    assert.match(problem ?? '', /has lost its last segment, and now ends at 0x1/);
    assert.equal(storedZxid, 1);
    await archiver.runRound();
    assert.deepEqual(await boundsOf(line), [[0, 2]]);
  });
}

test('an archiver notices that another one has replaced its last segment by a longer one', async () => {
  const { member, archiver, archiverOf, line, loseLast } = await setUp();
  loseLast();
  await archiverOf(member.log(3)).archiveNow();
  member.log(4);
  for (const _ of [1, 2]) await archiver.runRound();
  await verifyLine(line);
  assert.deepEqual(await boundsOf(line), [[0, 4]]);
});

test('a listing that lags is not taken for a lost segment', async (t) => {
  const { member, archiver, store, line } = await setUp();
  const list = store.list.bind(store);
  const { mock } = t.mock.method(store, 'list', async function* (prefix: string, after?: string) {
    for await (const key of list(prefix, after)) if (!key.endsWith('2.gz')) yield key;
  });
  member.log(3);
  assert.equal((await archiver.runRound()).problem, null);
  mock.restore();
  assert.deepEqual(await boundsOf(line), [[0, 3]]);
});

test('the notes about authors show a lost last segment, and wait for their transactions', async () => {
  const { member, archiver, line, loseLast } = await setUp();
  member.files.set('authors.0', utf8(noteOf(2) + noteOf(3)));
  await archiver.runRound();
  assert.deepEqual(await storedAuthors(line).readAuthors(asZxid(0)), [utf8(noteOf(2))]);
  assert.equal(await lostEndOf(line), null);
  loseLast();
  assert.equal(await lostEndOf(line), 'its logs end at 0x1, but once went on to 0x2');
});

test('a note that an earlier release has stored before its transaction is no lost end', async () => {
  const { line } = await setUp();
  await line.objects.put('000001/authors/1/0000000000000000.0000000060.gz', utf8(noteOf(3)));
  assert.equal(await lostEndOf(line), null);
});

test('the result of a drill shows a lost last segment', async () => {
  const { line, loseLast } = await setUp();
  const zxid = asZxid(2);
  await line.addFullBackup(
    { zxid, coveredZxid: zxid, digest: null, drilled: true, createdMs: 0 },
    [],
  );
  loseLast();
  assert.match((await lostEndOf(line)) ?? '', /once went on to 0x2/);
});
