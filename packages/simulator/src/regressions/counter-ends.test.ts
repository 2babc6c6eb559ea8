import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Archiver, checkElection, lineSource, memberSource, rebuildTree } from '@meerkat/archive';
import { createCounterMax, listLogs, listSnapshots, OfflineDatabase } from '@meerkat/engine';
import { asZxid, ErrorCode, makeZxid, openAclUnsafe, readStat } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import { archivedMember } from '../backup/archived-member.ts';
import { stageInMemory } from '../backup/restore-operator.ts';
import { EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import {
  create,
  ephemeral,
  multi,
  type Operation,
  raise,
  remove,
  sequential,
  setAcl,
  setData,
  setWatches,
} from '../model/operations.ts';
import { scriptedBackup } from '../testing/scripted-backup.ts';
import { served, start } from '../testing/wrong-disks.ts';
import { ignoreDigests, mispredict } from '../testing/wrong-trees.ts';

/** Three members with `/busy`, and one session that follows the leader. */
class Run {
  readonly cluster: ScriptedCluster;
  client: ReturnType<ScriptedCluster['open']>;

  constructor(options = {}) {
    this.cluster = new ScriptedCluster({ ...options, config: { skipAcl: true } }).start();
    this.client = this.cluster.open(this.cluster.leader, { timeOut: 40_000 });
    this.send(create('/busy'));
  }

  /** Sends requests in one turn, and waits until all members serve. */
  send(...operations: Operation[]) {
    if (this.client.isClosed) this.reconnect();
    for (const each of operations) this.client.send(...each);
    this.cluster.advance(100);
    this.cluster.untilServing();
    return this;
  }

  reconnect() {
    const { cluster, client } = this;
    this.client = cluster.open(cluster.leader, { session: client.session, timeOut: 40_000 });
  }

  fillCounter() {
    return this.send(multi([raise(create('/busy/old'), createCounterMax)]));
  }

  snapshot() {
    for (const { replica } of this.cluster.members) assert.ok(replica?.beginSnapshot());
    return this.send();
  }

  restart() {
    this.cluster.crash(this.cluster.members, 'kill');
    this.cluster.start();
    this.reconnect();
    return this;
  }

  /** Lets the leader predict as ZooKeeper and 0.5.0 do: a full counter wraps. */
  wrapCounters() {
    const { outstanding } = this.cluster.leader.replica?.state ?? assert.fail();
    const find = outstanding.find.bind(outstanding);
    outstanding.find = (...args) => {
      const record = find(...args);
      if (record?.createCounter === createCounterMax) record.createCounter++;
      return record;
    };
    return this;
  }

  mispredict() {
    mispredict(this.cluster.leader);
    return this;
  }

  get log() {
    return this.cluster.notices.join('\n');
  }

  /** Backs the leader up, and checks that a restore gives its tree. */
  async checkRestore() {
    const { leader, clock } = this.cluster;
    const { openRepository, line } = await scriptedBackup();
    await new Archiver({
      member: archivedMember(leader, true),
      clock,
      openRepository,
    }).archiveNow();
    const ports = { disk: leader.disk, clock, random: new SeededRandom(1) };
    const database = new OfflineDatabase(ports, leader.config);
    await rebuildTree(
      await lineSource(line, stageInMemory),
      asZxid(leader.lastProcessedZxid),
      database,
    );
    assert.equal(database.tree.digest.lo, leader.replica?.state.tree.digest.lo);
  }
}

const complaints = /treeDifferent|different tree|wrong digests|not trusted/;

test('creates of every kind below a full counter succeed, without an election', async () => {
  const run = new Run().fillCounter();
  run.send(create('/busy/a'), ephemeral('/busy/b'), setData('/busy', 'x'), remove('/busy/old'));
  run.send(multi([create('/busy/c'), create('/busy/d')]));
  assert.equal(run.cluster.leader.epoch, 1);
  await run.restart().send(create('/busy/e')).checkRestore();
  for (const name of 'abcde') assert.deepEqual(served(run.cluster, `/busy/${name}`), [1, 2, 3]);
  assert.doesNotMatch(run.log, complaints);
});

test('no sequence number is given twice, and the log names the full counter', () => {
  const run = new Run().send(multi([raise(create('/busy/old'), createCounterMax - 1)]));
  const { client } = run;
  assert.equal(client.call(...sequential('/busy/a')).body.readString(), '/busy/a2147483646');
  assert.equal(client.call(...sequential('/busy/b')).err, ErrorCode.nodeExists);
  assert.equal(client.call(...sequential('/busy/c')).err, ErrorCode.nodeExists);
  assert.match(run.log, /the parent of "\/busy\/b" has used up its sequence numbers/);
});

test('a client that reconnects hears of a child that was created below a full counter', () => {
  const run = new Run().fillCounter();
  const seenZxid = run.cluster.leader.lastProcessedZxid;
  run.send(create('/busy/new')).client.call(...setWatches(seenZxid, { child: ['/', '/busy'] }));
  assert.deepEqual(
    run.client.takeEvents().map(({ path }) => path),
    ['/busy'],
  );
});

test('a version continues with negative numbers', () => {
  const run = new Run().send(multi([raise(setData('/busy', ''), 2 ** 31 - 1)]));
  assert.equal(readStat(run.client.call(...setData('/busy', 'x')).body).version, -(2 ** 31));
  assert.doesNotMatch(run.restart().log, complaints);
});

test('a backup proves an election that is followed by a create below a full counter', async () => {
  const run = new Run().fillCounter();
  const lastZxid = asZxid(run.cluster.leader.lastProcessedZxid);
  const { leader } = run.restart().send(create('/busy/a')).cluster;
  const source = memberSource(archivedMember(leader, false));
  assert.equal(await checkElection(source, { lastZxid, firstZxid: makeZxid(2, 1) }), 'proved');
});

const wrapped = (run: Run, name: string) =>
  run.wrapCounters().send(create(`/busy/${name}`), create(`/${name}`));

for (const [place, steps] of Object.entries<(run: Run) => Run>({
  'at its end': (run) => wrapped(run, 'a'),
  'before a snapshot': (run) => wrapped(run, 'a').snapshot(),
  'around a snapshot': (run) => wrapped(wrapped(run, 'b').snapshot(), 'a'),
  // The wrong sum lasts while ZooKeeper has a transaction pending.
  'and on other writes after a snapshot': (run) =>
    wrapped(wrapped(run, 'b').snapshot().mispredict().send(setData('/busy', 'x')), 'a'),
  'around an election': (run) => wrapped(wrapped(run, 'b').restart(), 'a'),
})) {
  test(`a log with ZooKeeper's digests for a full counter ${place} is served and restored`, async () => {
    const run = steps(new Run().fillCounter());
    await run.checkRestore();
    assert.deepEqual(served(run.restart().cluster, '/busy/a'), [1, 2, 3]);
    assert.doesNotMatch(run.log, /treeDifferent|different tree|not trusted/);
  });
}

test('a full counter does not hide a lost log', () => {
  const run = new Run().fillCounter().snapshot();
  const { cluster } = run.send(create('/lost')).restart().send(create('/busy/a'));
  for (const member of cluster.members) member.crash('kill');
  const { disk, logDirectory, snapshotDirectory } = cluster.member(3);
  cluster.markDamaged(cluster.member(3));
  disk.remove(`${snapshotDirectory}/historyId`);
  disk.remove(listLogs(disk, logDirectory).at(-2)?.path ?? '');
  start(cluster, 1, 2, 3);
  assert.match(run.log, /^3: history not trusted: The tree differs/m);
  assert.deepEqual(served(cluster, '/lost'), [1, 2, 3]);
});

for (const [place, before] of Object.entries<(run: Run) => Run>({
  'within an epoch': (run) => run,
  'at the start of an epoch': (run) => run.restart(),
  'right after a snapshot': (run) => run.snapshot(),
})) {
  test(`wrong predictions ${place} cost elections, and no member distrusts its data`, () => {
    const run = before(new Run());
    run.cluster.expectRefusal(/treeDifferent/);
    const writes = [
      setData('/busy', 'x'),
      create('/a'),
      setAcl('/a', openAclUnsafe),
      remove('/busy'),
    ];
    for (const write of writes) run.mispredict().send(write);
    assert.equal(run.log.match(/looking treeDifferent/g)?.length, writes.length);
    assert.deepEqual(served(run.snapshot().restart().cluster, '/a'), [1, 2, 3]);
    assert.match(run.log, /wrong digests: .* The data is intact/);
    assert.doesNotMatch(run.log, /not trusted/);
  });
}

test('a restore passes the wrong prediction of a leader that goes on, as ZooKeeper does', async () => {
  const run = new Run();
  run.cluster.expectRefusal(/snapshotNeeded/);
  ignoreDigests(run.cluster.leader);
  await run.mispredict().send(create('/a')).send(create('/b')).checkRestore();
  assert.equal(run.cluster.leader.replica?.applier.digestMismatches, 1);
});

for (const [kind, list] of [
  ['log', listLogs],
  ['snapshot', listSnapshots],
] as const) {
  test(`the ${kind} of another history is refused, although its zxids fit and a counter is full`, () => {
    const [own, other] = ['/own', '/other'].map((path) => {
      const run = new Run().fillCounter().send(create(path)).snapshot();
      for (const member of run.send(create(`${path}2`)).cluster.members) member.crash('kill');
      return run.cluster;
    }) as [ScriptedCluster, ScriptedCluster];
    const { disk, logDirectory } = own.member(3);
    const { path } = list(disk, logDirectory).at(-1) ?? assert.fail();
    own.markForeign(own.member(3));
    disk.place(path, other.member(3).disk.contentOf(path));
    start(own, 1, 2, 3);
    assert.match(own.notices.join('\n'), /^3: history not trusted: The tree differs/m);
    for (const each of ['/own', '/own2']) assert.deepEqual(served(own, each), [1, 2, 3]);
  });
}

test('a seed with old counters takes them past their ends', () => {
  const simulation = new EnsembleSimulation(3, { beginsWithOldCounters: true });
  simulation.run();
  const root = simulation.history.last.tree.get('/') ?? assert.fail();
  assert.equal(root.created, createCounterMax);
  assert.ok(root.version < 0, `${root.version}`);
});
