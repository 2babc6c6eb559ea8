import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig, OfflineDatabase, type Ports, snapshotChunks } from '@meerkat/engine';
import { asZxid, utf8, type Zxid } from '@meerkat/protocol';
import { memoryFile } from '../base/memory-file.ts';
import { loadTarget } from '../restore/load-target.ts';
import { digestOf, rebuildTree } from '../restore/rebuild-tree.ts';
import { javaFiles } from '../testing/java-files.ts';
import type { Source } from './source.ts';
import { subtreeAt } from './subtree.ts';

/** Every kind of transaction, up to 0x3f. */
const logsAlone = javaFiles('rolled', 'snapshot.0');
const zxids = Array.from({ length: 0x3e }, (_, index) => asZxid(index + 1));

function newDatabase(): OfflineDatabase {
  const ports = { clock: { monotonicMs: () => 0, wallMs: () => 0 }, random: { below: () => 0 } };
  const config = { ...defaultReplicaConfig, extendedTypesEnabled: true };
  return new OfflineDatabase(ports as unknown as Ports, config);
}

async function stateAt(zxid: number): Promise<OfflineDatabase> {
  const database = newDatabase();
  await rebuildTree(logsAlone, asZxid(zxid), database);
  return database;
}

/** Returns the logs with a snapshot of `content` that begins at `zxid`, and records `endZxid`. */
async function withSnapshot(content: OfflineDatabase, zxid: Zxid, endZxid = zxid): Promise<Source> {
  const digest = (await stateAt(endZxid)).source.digest();
  content.source.digest = () => digest;
  const bytes = Buffer.concat([...snapshotChunks(content.source, false)]);
  const name = `snapshot.${zxid.toString(16)}`;
  const file = { name, path: name, zxid, timeMs: 0, open: async () => memoryFile(bytes) };
  return { ...logsAlone, snapshots: async () => [file] };
}

function withFirstSnapshot(source: Source): Source {
  const snapshots = async () => [...(await logsAlone.snapshots()), ...(await source.snapshots())];
  return { ...source, snapshots };
}

async function assertStateAt(source: Source, zxid: Zxid): Promise<void> {
  const expected = await subtreeAt(logsAlone, '/round-0', zxid);
  assert.deepEqual((await subtreeAt(source, '/round-0', zxid)).list(), expected.list());
  const database = newDatabase();
  await rebuildTree(source, zxid, database);
  assert.equal(digestOf(database.tree), digestOf((await stateAt(zxid)).tree));
}

test('the state at the end of a snapshot has nothing of the transaction that Java was applying', async () => {
  for (const zxid of zxids) {
    for (const startZxid of [zxid, asZxid(Math.max(1, zxid - 3))]) {
      const source = await withSnapshot(await stateAt(zxid + 1), startZxid, zxid);
      await assertStateAt(withFirstSnapshot(source), zxid);
    }
  }
});

test('a snapshot that only lacks a znode of the next deletion is not the state before it', async () => {
  const pathsAt = async (zxid: number) =>
    (await subtreeAt(logsAlone, '/', asZxid(zxid))).list().map(({ path }) => path);
  let deletionCount = 0;
  for (const zxid of zxids) {
    const kept = await pathsAt(zxid + 1);
    const deleted = (await pathsAt(zxid)).findLast((path) => !kept.includes(path));
    if (deleted === undefined) continue;
    deletionCount++;
    const content = await stateAt(zxid);
    const path = utf8(deleted);
    content.tree.deleteNode(path, 0, path.length, 0);
    const source = await withSnapshot(content, zxid);
    await assert.rejects(subtreeAt(source, deleted, zxid), /may contain later changes/);
    await assertStateAt(withFirstSnapshot(source), zxid);
  }
  assert.ok(deletionCount >= 4);
});

test('a snapshot without a part of the next transaction needs no older one', async () => {
  for (const zxid of zxids) {
    await assertStateAt(await withSnapshot(await stateAt(zxid), zxid), zxid);
    // It lacks the znodes that the last transaction has created.
    const before = asZxid(zxid - 1);
    await assertStateAt(await withSnapshot(await stateAt(before), before, zxid), zxid);
  }
});

test('a single snapshot with a part of the next transaction is fuzzy', async () => {
  const zxid = asZxid(4);
  const source = { ...(await withSnapshot(await stateAt(5), zxid)), logs: async () => [] };
  const load = (fuzzyIsFine: boolean) =>
    loadTarget(source, { kind: 'latest' }, newDatabase(), fuzzyIsFine);
  await assert.rejects(load(false), /pass --fuzzy-is-fine/);
  const target = await load(true);
  assert.deepEqual([target.zxid, target.digest], [5, 'fuzzy']);
});
