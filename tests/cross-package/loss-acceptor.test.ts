import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs } from '@meerkat/engine';
import { filesOf, recordOf, replaceFiles } from '#packages/simulator/src/ensemble/data-files.ts';
import { behaveLikeJava } from '#packages/simulator/src/members/java-member.ts';
import {
  autocreate,
  decide,
  served,
  start,
  write,
} from '#packages/simulator/src/testing/wrong-disks.ts';
import { AcceptingCluster } from '../support/accepting-cluster.ts';

/* `acceptLossAutomatically` in virtual time. process/throw-away.test.ts has real servers. */

/** All voters have `/before`, and the writers also `/later`. All are down. */
function stopped(voters: number, writers: readonly number[] = []): AcceptingCluster {
  const cluster = new AcceptingCluster({ voters, config: autocreate, resetMs: 10 }).start();
  write(cluster, '/before');
  cluster.kill(...cluster.members.map(({ id }) => id).filter((id) => !writers.includes(id)));
  if (writers.length > 0) write(cluster, '/later');
  cluster.kill(...writers);
  return cluster;
}

/** The number of forks in the history of a member, without its beginning. */
function forksOf(cluster: AcceptingCluster, id: number): number {
  return (recordOf(cluster.member(id))?.marks.length ?? 0) - 1;
}

test('only the voter with the newest data accepts, whatever its id', async () => {
  const cluster = stopped(5, [1, 3, 4, 5]);
  cluster.member(3).wipe();
  cluster.startWithKey(2, 3, 1);
  await cluster.run(2000);
  assert.deepEqual(cluster.decisions, ['1 accepts']);
  assert.deepEqual(served(cluster, '/later'), [1, 2, 3]);
});

test('a copy of another member wins if it is newer than the intact voter', async () => {
  const cluster = stopped(3, [1, 2]);
  replaceFiles(cluster.member(2), filesOf(cluster.member(1)));
  cluster.startWithKey(2, 3);
  await cluster.run(2000);
  assert.deepEqual(cluster.decisions, ['2 accepts']);
  assert.deepEqual(served(cluster, '/later'), [2, 3]);
});

test('the newest data wins also on a member without the key', async () => {
  const cluster = stopped(5, [1, 3, 4, 5]);
  cluster.member(3).wipe();
  cluster.member(1).start();
  cluster.startWithKey(2, 3);
  await cluster.run(2000);
  assert.deepEqual(cluster.decisions, ['2 accepts']);
  assert.deepEqual(served(cluster, '/later'), [1, 2, 3]);
});

test('of damaged voters the one with the newest files accepts, but an undamaged one comes first', async () => {
  for (const damaged of [
    [1, 2, 3],
    [1, 2],
  ]) {
    const cluster = stopped(3);
    start(cluster, 1, 2, 3);
    write(cluster, '/second');
    cluster.kill(3);
    write(cluster, '/third');
    cluster.kill(1, 2);
    for (const id of damaged) {
      const { disk, logDirectory } = cluster.member(id);
      cluster.markDamaged(cluster.member(id));
      disk.remove(listLogs(disk, logDirectory)[0]?.path ?? '');
      // With the chain, this would be a gap, which is left to an operator.
      disk.remove(`${logDirectory}/chain`);
    }
    cluster.startWithKey(1, 2, 3);
    await cluster.run(2000);
    const isThirdDamaged = damaged.includes(3);
    assert.deepEqual(cluster.decisions, [isThirdDamaged ? '2 accepts' : '3 accepts']);
    assert.deepEqual(served(cluster, isThirdDamaged ? '/third' : '/before'), [1, 2, 3]);
  }
});

test('files that need a salvage wait for an operator, and then rank as damaged', async () => {
  const cluster = stopped(3, [1, 2]);
  const { disk, logDirectory } = cluster.member(1);
  cluster.markDamaged(cluster.member(1));
  disk.corrupt(listLogs(disk, logDirectory)[0]?.path ?? '', 0, 1);
  cluster.member(2).wipe();
  cluster.startWithKey(1, 2);
  await cluster.run(3000);
  assert.deepEqual(cluster.decisions, []);
  cluster.kill(2);
  decide(cluster, 1, 'accept');
  cluster.kill(1);
  cluster.startWithKey(1, 3);
  await cluster.run(3000);
  assert.deepEqual(cluster.decisions, ['3 accepts']);
});

test('ordinary elections, and an empty voter beside an intact quorum, accept no loss', async () => {
  const cluster = stopped(3);
  cluster.member(1).wipe();
  cluster.startWithKey(1, 2, 3);
  for (let round = 0; round < 3; round++) {
    await cluster.run(3000);
    const { id } = cluster.leader;
    cluster.kill(id);
    await cluster.run(3000);
    cluster.startWithKey(id);
  }
  cluster.leader.pause(15_000);
  await cluster.run(20_000);
  assert.deepEqual(served(cluster, '/before'), [1, 2, 3]);
  assert.deepEqual([cluster.decisions, forksOf(cluster, 1)], [[], 0]);
});

test('no loss is accepted without a quorum, also if a paused voter seems to complete it', async () => {
  const cluster = stopped(5, [3, 4, 5]);
  for (const id of [2, 3]) cluster.member(id).wipe();
  cluster.startWithKey(1, 2);
  await cluster.run(5000);
  cluster.startWithKey(3);
  await cluster.run(500);
  cluster.member(3).pause(60_000);
  await cluster.run(10_000);
  cluster.kill(3);
  cluster.startWithKey(4, 5);
  await cluster.run(3000);
  assert.deepEqual(served(cluster, '/later'), [1, 2, 4, 5]);
  assert.deepEqual([cluster.decisions, forksOf(cluster, 1)], [[], 0]);
});

test('a voter that starts a moment late is waited for', async () => {
  const cluster = stopped(3, [2, 3]);
  cluster.member(2).wipe();
  cluster.startWithKey(1, 2);
  await cluster.run(900);
  cluster.startWithKey(3);
  await cluster.run(3000);
  assert.deepEqual([cluster.decisions, served(cluster, '/later')], [[], [1, 2, 3]]);
});

for (const delayMs of [0, 2, 3, 4]) {
  test(`an acceptance whose quorum ends ${delayMs} ms later forks no later election`, async () => {
    const cluster = stopped(3, [2, 3]);
    cluster.member(2).wipe();
    cluster.onDecision = (line) => {
      if (line === '1 accepts') cluster.clock.after(delayMs, () => cluster.kill(2));
    };
    cluster.startWithKey(1, 2);
    await cluster.run(2000);
    assert.deepEqual(cluster.decisions, ['1 accepts', '1 withdraws']);
    cluster.startWithKey(3);
    await cluster.run(3000);
    assert.deepEqual([served(cluster, '/later'), forksOf(cluster, 1)], [[1, 3], 0]);
  });
}

test('a voter whose data the engine refuses leaves the acceptance to the next one', async () => {
  // Member 2 has followed as ZooKeeper on a new disk, so its files lack the id that it has had.
  const cluster = stopped(3);
  cluster.member(2).wipe();
  cluster.member(2).java = behaveLikeJava;
  start(cluster, 1, 3);
  start(cluster, 2);
  cluster.kill(1);
  write(cluster, '/newer');
  cluster.kill(2, 3);
  cluster.member(2).java = null;
  cluster.startWithKey(1, 2);
  await cluster.run(8000);
  assert.deepEqual(cluster.decisions, ['2 accepts', '2 withdraws', '1 accepts']);
  assert.deepEqual(served(cluster, '/before'), [1, 2]);
});

for (const seed of [1, 2, 8]) {
  test(`voters with different lists agree on one acceptance before syncLimit, seed ${seed}`, async () => {
    const cluster = new AcceptingCluster({
      voters: 4,
      config: autocreate,
      seed,
      latencyMs: [1, 3],
      resetMs: 10,
    });
    const list = (id: number, ...ids: number[]): void => {
      const lines = ids.map((each) => `server.${each}=host${each}:2888:3888`);
      cluster.giveLines(cluster.member(id), lines.join('\n'));
    };
    for (const id of [1, 2, 3]) list(id, 1, 2, 3);
    cluster.startWithKey(1, 2, 3);
    write(cluster, '/before');
    cluster.kill(3);
    list(4, 1, 2, 4);
    cluster.startWithKey(4);
    await cluster.run(5000);
    cluster.kill(1);
    await cluster.run(2000);
    cluster.member(1).wipe();
    list(1, 1, 2, 4);
    cluster.startWithKey(1);
    await cluster.run(4000);
    assert.deepEqual(cluster.decisions, ['2 accepts']);
    assert.deepEqual(served(cluster, '/before'), [1, 2, 4]);
  });
}
