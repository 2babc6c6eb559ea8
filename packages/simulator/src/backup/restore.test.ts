import assert from 'node:assert/strict';
import test from 'node:test';
import {
  Archiver,
  drill,
  gapsBetween,
  joinRestore,
  lineSource,
  planRestore,
  Repository,
  RestoredLine,
  type RestoreRequest,
  type Source,
} from '@meerkat/archive';
import {
  defaultReplicaConfig,
  formatRules,
  type ReplicaConfig,
  type Rule,
  rulesPath,
  rulesRoot,
  snapshotChunks,
} from '@meerkat/engine';
import { asZxid, CreateFlag, OpCode, openAclUnsafe, Secret } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import { filesOf, replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { statOf } from '../model/model-tree.ts';
import { acl, auth, create, type Operation, remove, setAcl, setData } from '../model/operations.ts';
import { credentials, digestId } from '../model/random-requests.ts';
import { archivedMember } from './archived-member.ts';
import { beginFirstLine, MemoryStore, simulatedCodec } from './memory-store.ts';
import { install, stageInMemory, stoppedMember, withClock } from './restore-operator.ts';
import { restoredTree } from './restored-tree-checker.ts';

/** Three members with a store. `plan` restores the end of the backup on member 1. */
async function setUp(operations: Operation[], config: Partial<ReplicaConfig> = {}) {
  const cluster = new ScriptedCluster({ config }).start();
  const client = cluster.open(cluster.leader);
  if (config.digestAuth) client.call(...auth('digest', credentials), -4);
  const store = new MemoryStore();
  const repository = await Repository.create(store, simulatedCodec(new SeededRandom(1)), {
    packing: 'none',
    onlyFrom: null,
  });
  const line = await beginFirstLine(repository);
  const write = (...writes: Operation[]) => {
    for (const each of writes) assert.equal(client.call(...each).err, 0);
    cluster.advance(20);
    return asZxid(cluster.leader.lastProcessedZxid);
  };
  const member = archivedMember(cluster.leader, true);
  const archiver = new Archiver({
    member,
    clock: cluster.clock,
    openRepository: async () => repository,
  });
  const zxid = write(...operations);
  await archiver.archiveNow();
  const plan = async (request: Partial<RestoreRequest> = {}, id = 1) => {
    const source = await lineSource(line, stageInMemory);
    return planRestore(stoppedMember(cluster, id), {
      source,
      point: { kind: 'latest' },
      newMembers: true,
      ...request,
    });
  };
  const tree = async (request?: Partial<RestoreRequest>) =>
    restoredTree((await plan(request)).snapshot());
  const runDrill = (files: Source | null = null) =>
    drill(repository, {
      ports: stoppedMember(cluster, 1).ports,
      stage: stageInMemory,
      member: files,
      save: true,
    });
  return { cluster, store, repository, line, archiver, zxid, write, plan, tree, runDrill };
}

test('numbers rise above those on the old disk, and unchanged znodes keep theirs', async () => {
  const { write, tree } = await setUp([create('/changed'), create('/same')]);
  write(setData('/changed', 'a'), setData('/changed', 'b'), setAcl('/changed', openAclUnsafe));
  write(remove('/changed'), create('/changed'));
  const restored = await tree();
  const numbers = (path: string) => [restored.get(path)?.version, restored.get(path)?.aversion];
  assert.deepEqual(
    [numbers('/changed'), numbers('/same')],
    [
      [3, 2],
      [0, 0],
    ],
  );
  assert.equal((await tree({ exact: true })).get('/changed')?.version, 0);
});

test('the cversion of a parent does not go back when its deleted children return', async () => {
  const children = ['a', 'b', 'c', 'd', 'e'].map((name) => `/p/${name}`);
  const { write, tree } = await setUp(['/p', ...children].map((path) => create(path)));
  write(...children.map((path) => remove(path)));
  assert.equal(statOf(await tree(), '/p').cversion, 11);
});

test('without the end of the history all numbers rise, except the counter of an unused container', async () => {
  const container = create('/c', { type: OpCode.createContainer, flags: CreateFlag.container });
  const { cluster, archiver, write, tree } = await setUp([create('/a'), container]);
  cluster.member(1).crash('kill');
  write(create('/b'));
  await archiver.archiveNow();
  const restored = await tree();
  assert.deepEqual(
    [restored.get('/a')?.version, restored.get('/a')?.created, restored.get('/c')?.created],
    [1_000_000, 1_000_000, 0],
  );
});

test('a further member refuses a snapshot that repeats a number or an epoch of its own', async () => {
  const { cluster, repository, write, plan } = await setUp([create('/a')]);
  cluster.member(1).crash('kill');
  write(setData('/a', 'unknown to member 1'));
  const join = async (firstId: number, id: number) => {
    const line = await RestoredLine.begin(repository, await plan({}, firstId), 0);
    return joinRestore(stoppedMember(cluster, id), await line.snapshot(stageInMemory), line.facts);
  };
  await assert.rejects(join(1, 2), /changes of \/a that the first one lacks/);
  assert.equal((await join(2, 1)).epoch, 100);
  cluster.member(1).beginIn(199);
  await assert.rejects(join(2, 1), /knows epoch 199.*--epoch 300/);
  await assert.rejects(plan({ epoch: 199 }), /knows epoch 199/);
});

const withSuperuser = {
  digestAuth: { ...defaultReplicaConfig.digestAuth, superDigest: new Secret(digestId) },
};
const block = (name: string): Rule => ({ kind: 'block', client: `x509:CN=${name}` });
const setRules = (...names: string[]) => setData(rulesPath, formatRules(names.map(block)));
const firstRules = [create(rulesRoot), create(rulesPath, { data: formatRules([block('a')]) })];

test('a restore has the last rules and those of its point, and a clone only the latter', async () => {
  const { cluster, archiver, zxid, write, plan } = await setUp(firstRules, withSuperuser);
  cluster.member(1).crash('kill');
  write(setRules('a', 'lifted'), setRules('b'), remove(rulesPath));
  await archiver.archiveNow();
  const point = { kind: 'zxid', zxid } as const;
  for (const exact of [false, true]) {
    const { access } = await plan({ point, exact });
    assert.deepEqual(
      [access?.keptRules, access?.returnedRules, access?.isComplete],
      [[block('b')], [block('a')], false],
    );
  }
  assert.deepEqual((await plan({ point, clone: true })).access?.keptRules, []);
});

test('a further member refuses a snapshot that lacks its rule, unless that was removed later', async () => {
  const { cluster, repository, write, plan } = await setUp(firstRules, withSuperuser);
  write(setRules('a', 'lifted'));
  cluster.member(1).crash('kill');
  write(setRules('a', 'b'));
  const join = async (firstId: number, id: number) => {
    const line = await RestoredLine.begin(repository, await plan({}, firstId), 0);
    return joinRestore(stoppedMember(cluster, id), await line.snapshot(stageInMemory), line.facts);
  };
  await assert.rejects(join(1, 2), /has rules that the first one lacks/);
  for (const id of [1, 3]) assert.equal((await join(2, id)).epoch, 100);
});

test('older rules under a higher zxid, as of an earlier attempt, do not count', async () => {
  const { cluster, repository, archiver, zxid, write, plan } = await setUp(
    firstRules,
    withSuperuser,
  );
  write(setRules('a', 'lifted'));
  cluster.member(1).crash('kill');
  write(setRules('a', 'b'));
  await archiver.archiveNow();
  const point = { kind: 'zxid', zxid } as const;
  const [source] = stoppedMember(cluster, 1).histories() as [Source];
  const first = await plan({ source, point });
  assert.deepEqual(first.access?.keptRules, [block('lifted')]);
  await RestoredLine.begin(repository, first, 0);
  const otherSources = await Promise.all(
    (await repository.lines()).slice(1).map((line) => lineSource(line, stageInMemory)),
  );
  assert.deepEqual((await plan({ point, otherSources }, 2)).access?.keptRules, [block('b')]);
  assert.deepEqual((await plan({ otherSources }, 2)).access?.keptRules, []);
});

test('the last rules are those with the highest zxid, also after the clock was set back', async () => {
  const { cluster, archiver, zxid, write, plan } = await setUp(firstRules, withSuperuser);
  write(setRules('a', 'lifted'));
  cluster.leader.jumpWallClock(-3_600_000);
  write(setRules('a', 'b'));
  await archiver.archiveNow();
  const { access } = await plan({ point: { kind: 'zxid', zxid }, ignoreClock: true });
  assert.deepEqual(access?.keptRules, [block('b')]);
});

test('a further member refuses a snapshot that lacks its rule from after a step of the clock', async () => {
  const { cluster, repository, write, plan } = await setUp(firstRules, withSuperuser);
  cluster.member(1).crash('kill');
  cluster.leader.jumpWallClock(-3_600_000);
  write(setRules('a', 'b'));
  const line = await RestoredLine.begin(repository, await plan(), 0);
  const snapshot = await line.snapshot(stageInMemory);
  const join = joinRestore(stoppedMember(cluster, 2), snapshot, line.facts);
  await assert.rejects(join, /has rules that the first one lacks/);
});

test('an ensemble with rules gets no entry of the ACL of / back, and no later one', async () => {
  const entry = (address: string) => ({ perms: 31, id: { scheme: 'ip', id: address } });
  const [kept, removed, added] = [entry('10.0.0.1'), entry('10.0.0.2'), entry('10.0.0.3')];
  for (const hasRules of [true, false]) {
    const first = [...(hasRules ? firstRules : []), setAcl('/', [kept, removed])];
    const { write, tree } = await setUp(first, withSuperuser);
    const aclOf = async (request?: Partial<RestoreRequest>) => (await tree(request)).get('/')?.acl;
    const whole = await aclOf();
    write(setAcl('/', [kept, added]));
    assert.equal(whole?.length, 2);
    assert.deepEqual(await aclOf(), hasRules ? whole.slice(0, 1) : whole);
    assert.deepEqual(await aclOf({ clone: true }), whole);
  }
});

test('a clock behind the last transaction is refused', async () => {
  const { cluster, write, plan } = await setUp([]);
  cluster.leader.jumpWallClock(3_600_000);
  write(create('/a'));
  await assert.rejects(plan(), /session ids could repeat/);
  await plan({ ignoreClock: true });
});

test('TTL znodes are counted or renewed, and never taken for ephemerals', async () => {
  const withTtl = create('/t', { type: OpCode.createTTL, flags: 5, ttlMs: 100_000 });
  const { cluster, plan } = await setUp([withTtl]);
  assert.equal((await plan()).expiringCount, 0);
  cluster.advance(50_000);
  assert.equal((await plan()).expiringCount, 1);
  assert.equal((await plan({ renewTtl: true })).expiringCount, 0);
  cluster.member(1).config = { ...cluster.member(1).config, extendedTypesEnabled: false };
  await assert.rejects(plan(), /extendedTypesEnabled=true/);
});

test('open ACLs do not extend to the configuration', async () => {
  const { tree } = await setUp([create('/secret', { acl: acl('ip', '10.9.9.9') })]);
  const restored = await tree({ openAcl: true });
  assert.deepEqual(restored.get('/secret')?.acl, openAclUnsafe);
  assert.deepEqual(restored.get('/zookeeper/config')?.acl, acl('world', 'anyone', 1));
});

test('a damaged log after the target stops a restore unless it skips ahead', async () => {
  const { store, archiver, zxid, write, plan } = await setUp([create('/a'), create('/b')]);
  for (const value of ['damaged', 'last']) {
    write(setData('/a', value));
    await archiver.archiveNow();
  }
  [...store.objects.values()].find((bytes) => Buffer.from(bytes).includes('damaged'))?.fill(7, 30);
  const point = { kind: 'zxid', zxid: asZxid(zxid - 1) } as const;
  await assert.rejects(plan({ point }), /log\.0.*--skip-ahead/s);
  assert.equal((await plan({ point, skipAhead: 5 })).target.digest, 'equal');
});

test('a power failure at any step leaves the old history, the new one, or a member that does not start', async () => {
  const config = { dataLogDir: '/logs' };
  const { cluster: old, write, plan } = await setUp([create('/a')], config);
  const oldZxid = write(create('/b'));
  const [restored, files] = [await plan(), filesOf(old.member(1))];
  const outcomes = new Set<unknown>();
  for (let steps = 0, isComplete = false; !isComplete; steps++) {
    const cluster = new ScriptedCluster({ config, seed: steps + 1 });
    const member = cluster.member(1);
    const recoveredZxid = () => {
      member.crash('power');
      const zxid = member.start() ? member.lastProcessedZxid : null;
      member.crash('kill');
      return zxid;
    };
    replaceFiles(member, files);
    member.disk.fault = ({ number }) => (number >= steps ? 'EIO' : null);
    isComplete = await install(cluster, 1, restored).then(
      () => true,
      () => false,
    );
    const outcome = recoveredZxid();
    outcomes.add(outcome);
    const stopped = stoppedMember(cluster, 1);
    if (stopped.interruptedEpoch() === 100) await withClock(cluster, stopped.finish(100));
    else if (outcome === oldZxid) await install(cluster, 1, restored);
    assert.equal(recoveredZxid(), 0x64_0000_0000);
    assert.deepEqual(member.disk.list(member.logDirectory), ['chain', 'historyId']);
    const again = stoppedMember(cluster, 1);
    const back = { source: again.histories()[1] as Source, ignoreClock: true };
    assert.equal(
      (await planRestore(again, { ...back, point: { kind: 'latest' } })).target.zxid,
      oldZxid,
    );
  }
  assert.deepEqual([...outcomes], [oldZxid, null, 0x64_0000_0000]);
});

test('a restored member stops voting as soon as it meets a living ensemble', async () => {
  const { cluster, write, plan } = await setUp([]);
  cluster.member(1).crash('kill');
  await install(cluster, 1, await plan());
  cluster.member(1).start();
  cluster.advance(cluster.tickTimeMs);
  assert.match(cluster.notices.join('\n'), /^1: .*was restored into epoch 100/m);
  write(create('/kept'));
  // Like Java members, the others have no list of foreign voters in the next election.
  for (const member of cluster.members.slice(1)) {
    member.crash('kill');
    replaceFiles(
      member,
      new Map([...filesOf(member)].filter(([name]) => name !== 'foreignVoters')),
    );
    member.start();
  }
  cluster.until(() => cluster.member(2).isServing);
  assert.equal(cluster.open(cluster.member(2)).call(...remove('/kept')).err, 0);
});

test('a drill starts from the result of the one before it', async () => {
  const { archiver, zxid, write, runDrill } = await setUp([
    create('/lock', { flags: CreateFlag.ephemeral }),
  ]);
  assert.deepEqual([(await runDrill()).isSaved, (await runDrill()).isSaved], [true, false]);
  write(setData('/lock', 'b'));
  await archiver.archiveNow();
  const { snapshotZxid, transactionCount, comparedWith } = await runDrill();
  assert.deepEqual([snapshotZxid, transactionCount, comparedWith], [zxid, 1, 'digests']);
});

for (const digestEnabled of [true, false]) {
  test(`a drill notices a full backup of another tree, by ${digestEnabled ? 'digests' : "a member's files"}`, async () => {
    const { cluster, line, archiver, write, runDrill } = await setUp([create('/a')], {
      digestEnabled,
    });
    const member = stoppedMember(cluster, 1);
    const files = digestEnabled ? null : member.histories()[0];
    if (!digestEnabled) await assert.rejects(runDrill(), /no digests.*--member/);
    assert.ok((await runDrill(files)).isSaved);
    const zxid = write(create('/b'));
    const empty = member.newDatabase();
    empty.settleAt(zxid);
    const facts = { zxid, coveredZxid: zxid, digest: null, drilled: false, createdMs: 0 };
    await line.addFullBackup(facts, snapshotChunks(empty.source, false));
    write(create('/c'));
    await archiver.archiveNow();
    await assert.rejects(runDrill(files), /differs from .* at 0x100000004/);
  });
}

test('only the first drill after a gap reports it as new, and every plan names it', async () => {
  const { cluster, line, zxid: afterZxid, write, plan, runDrill } = await setUp([]);
  const zxid = write(create('/a'), create('/b'));
  cluster.leader.replica?.member?.context.storage.snapshots.begin();
  cluster.advance(100);
  const snapshot = filesOf(cluster.leader).get(`snapshot.${zxid.toString(16)}`) as Uint8Array;
  const facts = { zxid, coveredZxid: zxid, digest: null, drilled: false, createdMs: 0 };
  await line.beginRange(2, await line.addFullBackup(facts, [snapshot]));
  for (const isNew of [true, false]) {
    assert.deepEqual((await runDrill()).gaps, [{ afterZxid, beforeZxid: zxid, isNew }]);
  }
  const gaps = gapsBetween(await line.ranges());
  assert.deepEqual((await plan({ gaps })).gap, { afterZxid, beforeZxid: zxid });
  assert.equal((await plan({ gaps, point: { kind: 'zxid', zxid: afterZxid } })).gap, null);
});

test('a standalone server does not pass for an ensemble whose members are not recorded', async () => {
  const { cluster, plan } = await setUp([create('/a')]);
  cluster.member(1).config = { ...cluster.member(1).config, ensemble: null };
  await assert.rejects(plan({ newMembers: false, recordedMembers: [] }), /other members.*--clone/);
});

test('damage fails a drill until a new line has begun, and is then only reported', async () => {
  const { store, repository, line, archiver, runDrill } = await setUp([create('/a')]);
  const { key } = (await line.fullBackups())[0] ?? assert.fail();
  assert.deepEqual((await runDrill()).earlierDamage, []);
  store.objects.set(key, Uint8Array.of(0));
  await assert.rejects(runDrill(), /Cannot use/);
  await repository.beginLine({ ...line.origin, reason: 'fork' });
  await archiver.archiveNow();
  assert.deepEqual((await runDrill()).earlierDamage, [key]);
});

test('a drill fails when the newest range has lost its full backup', async () => {
  const { line, zxid, runDrill } = await setUp([create('/a')]);
  await line.objects.putDocument(line.rangeKey(2), { baseZxid: zxid + 5 });
  await assert.rejects(runDrill(), /its full backup is missing/);
});

test('a drill fails when the newest range has lost the logs that complete its full backup', async () => {
  const { store, line, write, archiver, runDrill } = await setUp([create('/a')]);
  const [first = assert.fail()] = await line.fullBackups();
  const coveredZxid = write(create('/b'));
  await archiver.archiveNow();
  await line.addFullBackup({ ...first, coveredZxid }, []);
  const keys = [...store.objects.keys()];
  store.objects.delete(`${first.key}.json`);
  store.objects.delete(keys.findLast((key) => key.includes('/logs/')) ?? assert.fail());
  await assert.rejects(runDrill(), /the logs of range 1 end within its full backup/);
});

test('a drill fails when the newest range has lost its start', async () => {
  const { line, runDrill } = await setUp([create('/a')]);
  await line.objects.put(
    `${line.prefix}logs/000002/1970-01-01/log.0000000200000001`,
    Uint8Array.of(),
  );
  await assert.rejects(runDrill(), /ranges\/000002\.json is missing/);
});
