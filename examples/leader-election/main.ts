import { connect, NoNodeError, runWithSession, type ZooKeeper } from 'meerkat/client';
import { LeaderLatch, type Lease } from 'meerkat/client/recipes';
import { expect, withZooKeeper } from '../support/zookeeper.ts';

/*
 * Three candidates run a job that only one process may run at a time. Each leads for a while and
 * ends; then the next one leads.
 */

const runsOfEach = 3;

interface Run {
  readonly by: string;
  readonly token: bigint;
}

/** The job. Its result is written only if this process still leads. */
async function run(zk: ZooKeeper, path: string, by: string, leadership: Lease): Promise<Run> {
  await zk.multi([leadership.check, { op: 'setData', path, data: `run by ${by}` }]);
  return { by, token: leadership.token };
}

/**
 * A process that waits until it leads, even through outages, runs the job a few times, and ends.
 */
async function candidate(
  connectString: string,
  root: string,
  id: string,
  runs: Run[],
): Promise<Lease | undefined> {
  return runWithSession(connectString, async (zk) => {
    const latch = new LeaderLatch(zk, `${root}/election`, { id });
    const leadership = await latch.whenLeader();
    console.log(`${id} leads, token ${leadership.token}`);
    for (let count = 0; count < runsOfEach; count++) {
      runs.push(await run(zk, `${root}/last-run`, id, leadership));
      console.log(`  ${id} ran the job`);
    }
    return leadership;
  });
}

await withZooKeeper(async (connectString, root) => {
  await using zk = await connect(connectString);
  await zk.create(root);
  await zk.create(`${root}/last-run`);
  const runs: Run[] = [];
  const names = ['ada', 'bob', 'cem'];
  const terms = await Promise.all(names.map((id) => candidate(connectString, root, id, runs)));

  const order = runs.map(({ by }) => by).join(' ');
  expect(runs.length === names.length * runsOfEach, 'every candidate has led');
  expect(new Set(order.match(/(\w+)( \1)*/g)).size === names.length, 'one led at a time');
  expect(
    runs.every(({ token }, index) => index === 0 || token >= (runs[index - 1]?.token ?? 0n)),
    'each leader has a greater token',
  );

  // A former leader that has not noticed its loss: the check fails the transaction.
  const [stale] = terms;
  if (stale === undefined) return;
  const refusal = await run(zk, `${root}/last-run`, 'ada', stale).catch((error: unknown) => error);
  console.log(`a write after the end of the leadership: ${(refusal as Error).name}`);
  expect(refusal instanceof NoNodeError, 'the write of a former leader is rejected');
  expect(stale.lost.aborted, 'a former leader is notified');
  console.log(`the job ran ${runs.length} times, in one process at a time`);
});
