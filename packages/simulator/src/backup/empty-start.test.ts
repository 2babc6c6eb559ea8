import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import {
  type ArchivedMember,
  Archiver,
  CheckedStore,
  ForkError,
  Line,
  Spool,
} from '@meerkat/archive';
import { asZxid, epochOf } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import { filesOf } from '../ensemble/data-files.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, type Operation, remove } from '../model/operations.ts';
import { scriptedBackup } from '../testing/scripted-backup.ts';
import { archivedMember } from './archived-member.ts';
import { MemoryStore, simulatedCodec } from './memory-store.ts';

/** Returns a member of an earlier release. With a history id, none of these proofs is needed. */
function withoutId(member: EnsembleMember): ArchivedMember {
  const files = archivedMember(member, true);
  const history = { id: null, formerId: null };
  return { ...files, ask: async () => ({ ...(await files.ask()), history }) };
}

/** Three members, and a backup of some operations in epoch 1: in its logs, or its full backup. */
async function setUp(operations: readonly Operation[], storedIn: 'log' | 'snapshot' = 'log') {
  const skipped = { history: 'An empty start begins another history.' };
  const cluster = new ScriptedCluster({ skipped }).start();
  const { line, network, openRepository } = await scriptedBackup();
  const write = (...writes: Operation[]) => {
    const client = cluster.open(cluster.leader);
    for (const each of writes) assert.equal(client.call(...each).err, 0);
    cluster.advance(20);
  };
  const archive = (member = cluster.leader) => {
    const ports = { member: withoutId(member), clock: cluster.clock, openRepository };
    return new Archiver(ports).archiveNow();
  };
  const restart = (wipedIds: number[]) => {
    for (const member of cluster.members) member.crash('kill');
    for (const member of wipedIds.map((id) => cluster.member(id))) {
      member.wipe();
      member.disk.place(`${member.config.dataDir}/initialize`, new Uint8Array(0));
    }
    cluster.start();
  };
  const takeSnapshots = () => {
    for (const { replica } of cluster.members) replica?.member?.context.storage.snapshots.begin();
    cluster.advance(100);
  };
  write(...operations);
  if (storedIn === 'snapshot') takeSnapshots();
  await archive();
  return { cluster, line, network, openRepository, write, archive, restart, takeSnapshots };
}

for (const [state, writes, hasSnapshot] of [
  ['no transaction', [], true],
  ['new znodes', [create('/a'), create('/b')], true],
  ['new znodes that only its log has', [create('/a')], false],
  ['znodes that it has deleted again', [create('/b'), remove('/b')], true],
] as const) {
  test(`an ensemble that has started empty is a fork, with ${state}`, async () => {
    const { cluster, line, write, archive, restart, takeSnapshots } = await setUp([create('/a')]);
    restart([1, 2, 3]);
    restart([]);
    if (writes.length > 0) write(...writes);
    if (hasSnapshot) takeSnapshots();
    const [chain] = await line.chains();
    assert.ok(chain && cluster.leader.lastProcessedZxid > (await chain.end()).zxid);
    assert.equal(epochOf((await chain.end()).zxid), 1);
    // Without a transaction, a follower is still behind the backup.
    for (const member of writes.length > 0 ? cluster.members : [cluster.leader]) {
      await assert.rejects(archive(member), (error) => {
        assert.ok(error instanceof ForkError);
        assert.match(error.message, /has started with an empty tree.*recovery/);
        assert.doesNotMatch(error.message, /--new-timeline/);
        return true;
      });
    }
    assert.equal((await line.chains()).length, 1);
  });
}

test('an empty start has another history id, even if the old tree has had no znode', async () => {
  const { cluster, line, openRepository, write, restart } = await setUp([]);
  const archive = () => {
    const member = archivedMember(cluster.leader, true);
    return new Archiver({ member, clock: cluster.clock, openRepository }).archiveNow();
  };
  await archive();
  assert.match((await line.historyId()) ?? '', /^[0-9a-f]{32}$/);
  restart([1, 2, 3]);
  restart([]);
  write(create('/b'));
  await assert.rejects(archive(), /another history.*its id is.*restore it(?!.*--new-timeline)/);
});

test('an empty start is a fork also if only the full backup has the old znodes', async () => {
  const { write, archive, restart, takeSnapshots } = await setUp([create('/a')], 'snapshot');
  restart([1, 2, 3]);
  restart([]);
  write(create('/b'));
  takeSnapshots();
  await assert.rejects(archive(), ForkError);
});

/** Makes the next full backup fuzzy: it begins and ends that many zxids away from its snapshot. */
function blurNextBackup(t: TestContext, before: number, after: number): void {
  const addFuzzy: Line['addFullBackup'] = function (this: Line, facts, snapshot) {
    mock.restore();
    const [zxid, coveredZxid] = [asZxid(facts.zxid - before), asZxid(facts.zxid + after)];
    return this.addFullBackup({ ...facts, zxid, coveredZxid, digest: null }, snapshot);
  };
  const { mock } = t.mock.method(Line.prototype, 'addFullBackup', addFuzzy);
}

test('an empty start is a fork also if only a fuzzy full backup has the old znodes', async (t) => {
  blurNextBackup(t, 0, 1);
  const { write, archive, restart } = await setUp([create('/a')], 'snapshot');
  restart([1, 2, 3]);
  restart([]);
  write(create('/b'));
  await assert.rejects(archive(), ForkError);
});

test('a first znode that was created while the full backup was written is no fork', async (t) => {
  blurNextBackup(t, 1, 0);
  const { cluster, line } = await setUp([create('/a')], 'snapshot');
  const [chain] = await line.chains();
  assert.equal((await chain?.end())?.zxid, cluster.leader.lastProcessedZxid);
});

test('an empty start does not enter the backup through the spool', async () => {
  const { cluster, network, openRepository, write, restart, takeSnapshots } = await setUp(
    [create('/a')],
    'snapshot',
  );
  const spooled = new MemoryStore();
  const space = { bytesMax: 1e6, usedBytes: () => spooled.sizeBytes, freeBytes: () => Infinity };
  const archiver = new Archiver({
    member: withoutId(cluster.leader),
    clock: cluster.clock,
    openRepository,
    spool: new Spool(new CheckedStore(spooled, simulatedCodec(new SeededRandom(1))), space),
  });
  await archiver.runRound();
  network.isDown = true;
  restart([1, 2, 3]);
  restart([]);
  write(create('/b'));
  takeSnapshots();
  assert.ok((await archiver.runRound()).spoolBytes > 0);
  network.isDown = false;
  await assert.rejects(archiver.runRound(), ForkError);
});

test('the log of an empty start is no fork after a snapshot from the leader has replaced it', async () => {
  const emptied = await setUp([create('/a')]);
  emptied.restart([1, 2, 3]);
  emptied.restart([]);
  emptied.write(create('/b'));
  const log = filesOf(emptied.cluster.leader).get('log.200000001') ?? assert.fail();

  const { cluster, line, write, archive, restart, takeSnapshots } = await setUp([create('/a')]);
  restart([]);
  write(create('/c'), create('/d'));
  takeSnapshots();
  restart([1]);
  write(create('/e'));
  takeSnapshots();
  const member = cluster.member(1);
  member.disk.place(`${member.config.dataLogDir}/version-2/log.200000001`, log);
  await archive(member);
  assert.equal((await line.chains()).length, 2);
});

for (const [state, operations] of [
  ['has znodes', [create('/a')]],
  ['is empty again', [create('/a'), remove('/a')]],
  ['has never had a znode', []],
] as const) {
  test(`a wiped member with the snapshot of a leader whose tree ${state} is no fork`, async () => {
    const { cluster, line, write, archive, restart, takeSnapshots } = await setUp(operations);
    write();
    takeSnapshots();
    restart([1]);
    write(create('/new'));
    takeSnapshots();
    await archive(cluster.member(1));
    assert.equal((await line.chains()).length, 2);
  });
}
