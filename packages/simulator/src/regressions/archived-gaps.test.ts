import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import {
  Archiver,
  checkElection,
  type Election,
  ForkError,
  gapsBetween,
  isGap,
  LogSearch,
  lineSource,
  memberSource,
  rebuildTree,
  replayRecords,
  resolvePoint,
  segmentReader,
  selectSubtree,
  subtreeAt,
} from '@meerkat/archive';
import type { ReplicaConfig } from '@meerkat/engine';
import {
  asZxid,
  CreateFlag,
  makeZxid,
  OpCode,
  openAclUnsafe,
  writeChangeTag,
} from '@meerkat/protocol';
import { archivedMember } from '../backup/archived-member.ts';
import { stageInMemory, stoppedMember } from '../backup/restore-operator.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import {
  create,
  ephemeral,
  multi,
  type Operation,
  raise,
  remove,
  setAcl,
  setData,
} from '../model/operations.ts';
import { ScriptedMember, scriptedBackup } from '../testing/scripted-backup.ts';

const firstZxid = makeZxid(2, 1);

/**
 * A backup of epoch 1 up to `lastZxid`. Then `lost` is written, and `first` in epoch 2. The log of
 * `sick` lacks `lost` without a trace; `sound` is the same member with its whole log.
 */
async function setUp(lost: Operation, first: Operation, config: Partial<ReplicaConfig> = {}) {
  const cluster = new ScriptedCluster({ config }).start();
  const backup = await scriptedBackup();
  let client = cluster.open(cluster.leader);
  const write = (...writes: Operation[]) => {
    for (const each of writes) client.call(...each);
    cluster.advance(20);
    return asZxid(cluster.leader.lastProcessedZxid);
  };
  const archiverOf = (member: ReturnType<typeof archivedMember>) =>
    new Archiver({ member, clock: cluster.clock, openRepository: backup.openRepository });
  const box = create('/box', { type: OpCode.createContainer, flags: CreateFlag.container });
  const lastZxid = write(create('/a'), create('/b'), ephemeral('/e'), box);
  await archiverOf(archivedMember(cluster.leader, true)).archiveNow();
  write(lost);
  for (const member of cluster.members) member.crash('kill');
  const { leader } = cluster.start();
  client = cluster.open(leader, { session: client.session ?? null });
  assert.equal(write(first), firstZxid);
  const withoutEndAfter = (zxid: number) =>
    archivedMember(leader, false, {
      contentOf: (path) => without(leader.disk.contentOf(path), zxid),
    });
  const takeSnapshot = () => {
    leader.replica?.member?.context.storage.snapshots.begin();
    cluster.advance(100);
  };
  const sick = withoutEndAfter(lastZxid);
  const sound = archivedMember(leader, false);
  return {
    ...backup,
    cluster,
    lastZxid,
    sick,
    sound,
    withoutEndAfter,
    archiverOf,
    write,
    takeSnapshot,
  };
}

/** Removes the records of epoch 1 after a zxid, if the file is a log. */
function without(file: Uint8Array, afterZxid: number): Uint8Array {
  const reader = segmentReader(file);
  while (reader.next() && reader.zxid <= afterZxid);
  const start = reader.offset;
  if (reader.zxid <= afterZxid || reader.zxid >= firstZxid) return file;
  while (reader.next() && reader.zxid < firstZxid);
  const { offset: end } = reader;
  return file
    .slice()
    .copyWithin(start, end)
    .fill(0, file.length - (end - start));
}

for (const [kind, first] of [
  ['a create', create('/c')],
  ['an ephemeral', ephemeral('/c')],
  ['a child of a container', create('/box/c')],
  ['a setData', setData('/b', null)],
  ['a setACL', setAcl('/e', openAclUnsafe)],
  ['a delete', remove('/b')],
  ['a multi', multi([create('/b/c'), setData('/b/c', 'y'), remove('/e')])],
  [
    'a multi that raises the numbers of its own znode',
    multi([create('/c'), raise(setData('/c', 'y'), 7), raise(create('/c/d'), 9)]),
  ],
  ['a failed multi', multi([create('/c'), remove('/none'), create('/d')])],
  ['the end of a session', [OpCode.closeSession, () => {}]],
  ['a setData that overwrites the lost one', setData('/a', 'newer')],
] satisfies [string, Operation][]) {
  test(`digests tell whether an epoch is complete if the next one begins with ${kind}`, async () => {
    const { sick, sound, lastZxid } = await setUp(setData('/a', 'new'), first);
    assert.equal(await checkElection(memberSource(sick), { lastZxid, firstZxid }), 'gap');
    const whole = { lastZxid: lastZxid + 1, firstZxid };
    assert.equal(await checkElection(memberSource(sound), whole), 'proved');
  });
}

test('an undo that raises the numbers of an old znode may begin an epoch', async () => {
  const [type, writeRaises] = multi([raise(setData('/b', 'y'), 7), raise(create('/b/c'), 9)]);
  const undo: Operation = [
    type,
    (writer) => {
      writeRaises(writer);
      writeChangeTag(writer, { firstZxid: 0, kind: 'undo', message: '' });
    },
  ];
  const { sick, sound, lastZxid } = await setUp(setData('/a', 'new'), undo, { skipAcl: true });
  assert.equal(await checkElection(memberSource(sick), { lastZxid, firstZxid }), 'gap');
  const whole = { lastZxid: lastZxid + 1, firstZxid };
  assert.equal(await checkElection(memberSource(sound), whole), 'proved');
});

test('the multi of an application that overwrites a lost write proves nothing', async () => {
  const { sick, lastZxid } = await setUp(setData('/a', 'new'), multi([setData('/a', 'newer')]));
  assert.equal(await checkElection(memberSource(sick), { lastZxid, firstZxid }), 'unverified');
});

test('failed requests have no digest, so the transactions around them decide', async () => {
  const { sick, sound, withoutEndAfter, lastZxid, write } = await setUp(
    remove('/none'),
    remove('/none'),
  );
  const whole = { lastZxid: lastZxid + 1, firstZxid };
  assert.equal(await checkElection(memberSource(sound), whole), 'unverified');
  write(create('/c'));
  assert.equal(await checkElection(memberSource(sound), whole), 'proved');
  assert.equal(await checkElection(memberSource(sick), { lastZxid, firstZxid }), 'proved');
  const earlier = memberSource(withoutEndAfter(lastZxid - 1));
  assert.equal(await checkElection(earlier, { lastZxid: lastZxid - 1, firstZxid }), 'gap');
});

test('an archiver does not cross a hidden gap, and begins a range at the next snapshot', async () => {
  const { sick, line, lastZxid, archiverOf, write, takeSnapshot } = await setUp(
    create('/lost'),
    create('/c'),
  );
  const archiver = archiverOf(sick);
  for (let round = 0; round < 6; round++) {
    const { state, storedZxid } = await archiver.runRound();
    assert.deepEqual([state === 'archiving', storedZxid], [false, lastZxid]);
  }
  takeSnapshot();
  const endZxid = write(create('/d'));
  await archiver.runRound();
  assert.deepEqual(gapsBetween(await line.ranges()), [
    { afterZxid: lastZxid, beforeZxid: firstZxid },
  ]);
  const tree = await subtreeAt(await lineSource(line, stageInMemory), '/lost', endZxid);
  assert.equal(tree.size, 1);
});

test('the archiver of another member stores the transactions that one log lacks', async () => {
  const { sick, sound, line, archiverOf } = await setUp(create('/lost'), create('/c'));
  await archiverOf(sick).runRound();
  await archiverOf(sound).archiveNow();
  assert.equal((await line.chains()).length, 1);
  const tree = await subtreeAt(await lineSource(line, stageInMemory), '/lost', firstZxid);
  assert.equal(tree.size, 1);
});

test('an archiver that loses the race for a segment continues behind that of the winner', async () => {
  const chainWith = async (member: ScriptedMember) => {
    const backup = await scriptedBackup();
    await backup.archiverOf(member).archiveNow();
    const [chain] = await backup.line.chains();
    assert.ok(chain !== undefined);
    return { ...backup, chain };
  };
  const { chain, archiverOf } = await chainWith(new ScriptedMember());
  const shorter = await (await chainWith(new ScriptedMember().log(1, 2))).chain.segments(0).next();
  assert.ok(shorter.done !== true);
  await archiverOf(new ScriptedMember().log(1, 2, 3)).archiveNow();
  assert.equal(await chain.append(shorter.value), false);
  assert.equal((await chain.end()).zxid, 3);
});

test('readers refuse the states in and after a hidden gap, and give those before it', async () => {
  const { sick, cluster, lastZxid } = await setUp(setData('/a', 'new'), create('/c'));
  const source = memberSource(sick);
  const lacking = /lacks transactions between 0x100000005 and 0x200000001/;
  await assert.rejects(subtreeAt(source, '/a', firstZxid), lacking);
  await assert.rejects(subtreeAt(source, '/a', makeZxid(2, 0)), lacking);
  await assert.rejects(resolvePoint(source, { kind: 'zxid', zxid: makeZxid(2, 0) }), lacking);
  const database = stoppedMember(cluster, 1).newDatabase();
  await assert.rejects(rebuildTree(source, makeZxid(2, 0), database), lacking);
  assert.equal((await subtreeAt(source, '/a', lastZxid)).get('/a')?.version, 0);
});

test('the history has a gap at an election only if transactions are missing', async () => {
  const { sick, sound, line, lastZxid, archiverOf } = await setUp(create('/lost'), create('/c'));
  await archiverOf(sound).archiveNow();
  for (const [source, expected] of [
    [memberSource(sick), [{ afterZxid: lastZxid, beforeZxid: firstZxid }]],
    [memberSource(sound), []],
    [await lineSource(line, stageInMemory), []],
  ] as const) {
    const gaps = [];
    const search = await LogSearch.open({ ...source, onUnverified: () => assert.fail() });
    for await (const result of search.find({
      paths: selectSubtree('/'),
      afterZxid: lastZxid - 1,
    })) {
      if (isGap(result)) gaps.push(result);
    }
    assert.deepEqual(gaps, expected);
  }
});

test('a lost first log is noticed by the tree of a snapshot without a digest', async () => {
  const { withoutEndAfter } = await setUp(create('/lost'), create('/c'));
  const source = memberSource(withoutEndAfter(0));
  await assert.rejects(subtreeAt(source, '/c', firstZxid), /lacks transactions between 0x\w*0 and/);
});

test('a backup of a member that joined a new ensemble late proves its elections', async () => {
  const { cluster, lastZxid } = await setUp(create('/a/b'), create('/c'));
  const { leader, clock } = cluster;
  // ZooKeeper's leader sends such a member the empty tree, without a digest.
  const pathOf = (name: string): string => `${leader.snapshotDirectory}/${name}`;
  leader.disk.rename(pathOf('snapshot.0'), pathOf('snapshot.100000000'));
  const { line, openRepository } = await scriptedBackup();
  await new Archiver({ member: archivedMember(leader, false), clock, openRepository }).archiveNow();
  const source = await lineSource(line, stageInMemory);
  assert.equal(await checkElection(source, { lastZxid: lastZxid + 1, firstZxid }), 'proved');
  assert.equal((await subtreeAt(source, '/a', lastZxid)).size, 1);
});

test('a full backup from the start of an epoch is no gap between the stored transactions', async () => {
  const cluster = new ScriptedCluster().start();
  const { line, openRepository } = await scriptedBackup();
  const archive = (member: EnsembleMember) =>
    new Archiver({
      member: archivedMember(member, true),
      clock: cluster.clock,
      openRepository,
    }).archiveNow();
  cluster.open(cluster.leader).call(...create('/a'));
  const lastZxid = asZxid(cluster.leader.lastProcessedZxid);
  await archive(cluster.leader);
  cluster.crash(cluster.members, 'kill');
  const { leader } = cluster.start();
  const [follower] = cluster.followers;
  // It gets the leader's tree before the first transaction of the epoch.
  cluster.wipe(follower);
  cluster
    .start()
    .open(leader)
    .call(...create('/a/b'));
  const throughZxid = asZxid(leader.lastProcessedZxid);
  for (const member of [leader, follower]) await archive(member);

  const source = await lineSource(line, stageInMemory);
  const between = (await source.snapshots()).filter(
    ({ zxid }) => zxid > lastZxid && zxid < firstZxid,
  );
  assert.notDeepEqual(between, [], 'the store has such a backup');
  const { elections } = await replayRecords(
    source,
    { afterZxid: asZxid(0), throughZxid },
    () => {},
  );
  assert.deepEqual(elections.at(-1), { lastZxid, firstZxid });
  assert.equal((await subtreeAt(source, '/a', lastZxid)).size, 1);
  assert.equal((await subtreeAt(source, '/a', throughZxid)).size, 2);
});

/** Runs `act` while the tree of a member has a digest that its log does not lead to. */
function withWrongDigest(t: TestContext, member: EnsembleMember, act: () => void): void {
  const digest = member.replica?.state.tree.digest ?? assert.fail();
  const { lo } = digest;
  const { mock } = t.mock.getter(digest, 'lo', () => lo ^ 1);
  act();
  mock.restore();
}

test('the snapshot of a server that has started from a log with a gap is not used', async (t) => {
  const { sound, line, archiverOf, cluster, write, takeSnapshot } = await setUp(
    create('/lost'),
    create('/c'),
  );
  withWrongDigest(t, cluster.leader, takeSnapshot);
  const zxid = write(create('/d'));
  await assert.rejects(subtreeAt(memberSource(sound), '/a', zxid), /not the tree of the ensemble/);
  await archiverOf(sound).archiveNow();
  assert.ok((await line.fullBackups()).every((backup) => backup.zxid < firstZxid));
});

test('neither is such a snapshot that ends with failed requests', async (t) => {
  const { sound, cluster, write, takeSnapshot } = await setUp(create('/lost'), create('/c'));
  write(create('/c'), create('/c'));
  withWrongDigest(t, cluster.leader, takeSnapshot);
  const zxid = write(create('/d'));
  await assert.rejects(subtreeAt(memberSource(sound), '/a', zxid), /not the tree of the ensemble/);
});

test('without digests, an election is unverified, and a full backup follows it', async () => {
  const { sick, line, lastZxid, archiverOf, takeSnapshot } = await setUp(
    create('/lost'),
    create('/c'),
    { digestEnabled: false },
  );
  async function read(): Promise<[number, Election | undefined]> {
    const elections: Election[] = [];
    const onUnverified = (election: Election) => elections.push(election);
    const source = { ...(await lineSource(line, stageInMemory)), onUnverified };
    return [(await subtreeAt(source, '/lost', firstZxid)).size, elections.at(-1)];
  }
  const archiver = archiverOf(sick);
  for (const _ of [1, 2]) await archiver.runRound();
  assert.deepEqual(await read(), [0, { lastZxid, firstZxid }]);
  takeSnapshot();
  await archiver.runRound();
  assert.deepEqual(await read(), [1, undefined]);
});

test('an archiver reports an election at which the store lacks its transactions', async () => {
  const { sick, sound, archiverOf } = await setUp(create('/lost'), create('/c'), {
    digestEnabled: false,
  });
  await archiverOf(sick).archiveNow();
  await assert.rejects(archiverOf(sound).runRound(), (error) => {
    assert.ok(error instanceof ForkError);
    assert.match(error.message, /from 0x100000005 to 0x200000001, but this member has 0x100000006/);
    return true;
  });
});

test('a log that has lost the last stored transaction is no fork, and another one continues', async () => {
  const { sound, withoutEndAfter, lastZxid, archiverOf } = await setUp(
    setData('/a', 'new'),
    create('/c'),
  );
  const sick = archiverOf(withoutEndAfter(lastZxid - 1));
  for (let round = 0; round < 6; round++) {
    assert.equal((await sick.runRound()).storedZxid, lastZxid);
  }
  const archiver = archiverOf(sound);
  await archiver.archiveNow();
  assert.equal((await archiver.runRound()).storedZxid, firstZxid);
});
