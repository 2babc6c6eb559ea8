import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defaultReplicaConfig,
  LogFileReader,
  OfflineDatabase,
  type Ports,
  snapshotChunks,
} from '@meerkat/engine';
import { asZxid, parentOf, utf8, type Zxid } from '@meerkat/protocol';
import { memoryFile } from '../base/memory-file.ts';
import { loadTarget } from '../restore/load-target.ts';
import { digestOf, rebuildTree } from '../restore/rebuild-tree.ts';
import { javaFiles } from '../testing/java-files.ts';
import { levelsAt } from './levels.ts';
import type { Source, SourceLog } from './source.ts';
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

/** Cuts the logs of a source after a zxid. */
async function endingAt(source: Source, zxid: Zxid): Promise<Source> {
  const logs: SourceLog[] = [];
  for (const log of (await source.logs()).filter((each) => each.zxid <= zxid)) {
    const file = await log.open();
    const reader = new LogFileReader(file, log.path);
    while (reader.next() && reader.zxid <= zxid);
    const bytes = file.readRange(log.path, 0, reader.offset);
    logs.push({ ...log, open: async () => memoryFile(bytes) });
  }
  return { ...source, logs: async () => logs };
}

test('a part of a transaction that the logs lack is refused, or avoided by an older snapshot', async () => {
  let refusedCount = 0;
  for (const zxid of zxids) {
    const content = await stateAt(zxid + 1);
    if (digestOf(content.tree) === digestOf((await stateAt(zxid)).tree)) continue;
    const startZxid = asZxid(Math.max(1, zxid - 3));
    const source = await endingAt(await withSnapshot(content, startZxid, zxid), zxid);
    await assertStateAt(withFirstSnapshot(source), zxid);
    await subtreeAt(source, '/', zxid).then(
      // The replay has overwritten the part.
      () => assertStateAt(source, zxid),
      (error: Error) => {
        assert.match(error.message, /may contain later changes/);
        refusedCount++;
      },
    );
  }
  assert.ok(refusedCount >= 20, `${refusedCount}`);
});

test('a sound snapshot at the end of the logs needs no older one', async () => {
  for (const zxid of zxids) {
    const before = asZxid(zxid - 1);
    for (const [content, start] of [
      [zxid, zxid],
      [before, before],
    ] as const) {
      const source = await withSnapshot(await stateAt(content), start, zxid);
      await assertStateAt(await endingAt(source, zxid), zxid);
    }
  }
});

test('levels have the znodes and children of the subtree, also over a fuzzy snapshot', async () => {
  for (const zxid of zxids) {
    const source = await withSnapshot(await stateAt(zxid), asZxid(Math.max(1, zxid - 5)), zxid);
    for (const root of ['/', '/round-0']) {
      const znodes = (await subtreeAt(source, root, zxid)).list();
      const expected = znodes.map((znode) => {
        const children = znodes.filter(({ path }) => path !== '/' && parentOf(path) === znode.path);
        return {
          znode,
          names: children.map(({ path }) => `${path.split('/').at(-1)}/`).join(''),
          ephemerals: Uint8Array.from(children, ({ kind }) => Number(kind === 'ephemeral')),
          parents: Uint8Array.from(children, ({ path, createCounter }) =>
            Number(createCounter > 0 || path === '/zookeeper'),
          ),
        };
      });
      assert.deepEqual(await levelsAt(source, root, zxid, 100_000), expected);
    }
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
