/** Checks the statements in the results of steps that their conditions do not imply. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { zxidText } from '../recording/names.ts';
import type { Watch } from '../recording/states.ts';
import { course } from './course/course.ts';
import { type Outcome, openLesson, solveTo } from './testing/open-lesson.ts';

describe('the results of lessons', () => {
  it('a child changes cversion and pzxid, but neither version nor mzxid', async () => {
    const step = await open(2);
    const before = (await step(4)).trees.get(3)?.get('/stock');
    const tree = (await step(5)).trees.get(3);
    const pzxid = tree?.get('/stock/returns')?.czxid;
    assert.deepEqual(tree?.get('/stock'), { ...before, cversion: 1, numChildren: 1, pzxid });
  });

  it('only the first change sends a watch event', async () => {
    const step = await open(3);
    assert.deepEqual(typesIn(await step(2), 'watch'), ['NodeDataChanged']);
    assert.deepEqual(typesIn(await step(3), 'watch'), []);
    assert.deepEqual(typesIn(await step(4), 'watch'), []);
  });

  it('the elections after the death of the leader are decided by zxid, myid and epoch', async () => {
    const step = await open(6);
    const reason = ({ messages }: Outcome, voter: string, leaderId: number) =>
      messages.find(({ from, vote }) => from === voter && vote?.leaderId === leaderId)?.vote
        ?.reason;
    const first = await step(3);
    assert.equal(reason(first, 'zk4', 3), 'zxid');
    assert.equal(reason(first, 'zk2', 3), 'id');
    const { members } = await step(5);
    assert.equal(members[4]?.durableZxid, members[3]?.durableZxid);
    assert.equal(reason(await step(6), 'zk5', 4), 'epoch');
  });

  it('write 1.3 is on two disks before its commit, and answered before zk2 has it', async () => {
    const step = await open(7);
    assert.deepEqual(zxidsIn(await step(3)), ['1.3 1.2', '1.2 1.2', '1.3 1.2']);
    assert.deepEqual(zxidsIn(await step(4)), ['1.3 1.2', '1.2 1.2', '1.3 1.3']);
    assert.deepEqual(zxidsIn(await step(5)), ['1.3 1.3', '1.2 1.2', '1.3 1.3']);
    assert.equal((await step(6)).members[0]?.role, 'leading');
  });

  it('a member is 5 and then 5,000 writes behind, and ends with an equal tree', async () => {
    const step = await open(8);
    const lag = ({ members }: Outcome) =>
      Number(members[2]?.appliedZxid) - Number(members[0]?.appliedZxid);
    assert.equal(lag(await step(1)), 5);
    assert.equal(lag(await step(5)), 5000);
    const { trees } = await step(6);
    assert.equal(trees.get(1)?.get('/x')?.version, 5005);
    for (const path of ['/', '/x'])
      assert.deepEqual(trees.get(1)?.get(path), trees.get(3)?.get(path));
  });

  it('the minority stores a write, never confirms it, and discards it', async () => {
    const step = await open(9);
    assert.deepEqual(zxidsIn(await step(3)).slice(2), ['1.4 1.4', '1.5 1.4', '1.5 1.4']);
    const { messages } = await step(4);
    assert.ok(!messages.some(({ to, operation }) => to === 'alice' && operation === 'setData'));
    const lights = [...(await step(6)).trees.values()].map((tree) => tree.get('/light'));
    assert.deepEqual(
      lights.map((light) => [light?.data, light?.version]),
      Array(5).fill(['green', 1]),
    );
  });

  it('a write takes 6 messages, 12 with two more voters, and 8 with two observers', async () => {
    const step = await open(10);
    assert.equal(typesIn(await step(1), 'broadcast').length, 6);
    assert.equal(typesIn(await step(3), 'broadcast').length, 12);
    assert.equal(typesIn(await step(6), 'broadcast').length, 8);
  });

  it('the end of a holder wakes one client, and a paused holder still claims the lock', async () => {
    const step = await open(11);
    const queue = await step(2);
    const isOnLockNode = ({ path }: Watch) => path !== '/lock';
    const ownerOf = ({ path }: Watch) => queue.trees.get(3)?.get(path)?.data;
    assert.deepEqual(
      queue.clients.slice(1).map(({ watches }) => watches.filter(isOnLockNode).map(ownerOf)),
      [
        ['bob', 'alice'],
        ['carol', 'bob'],
      ],
    );
    const events = (await step(3)).messages.filter(({ channel }) => channel === 'watch');
    assert.deepEqual(
      events.map(({ to, type }) => `${to} ${type}`),
      ['bob NodeDeleted'],
    );
    const { clients } = await step(4);
    assert.deepEqual(
      clients.slice(1).map(({ report }) => report?.code),
      ['holding', 'holding'],
    );
  });
});

async function open(lessonNumber: number): Promise<(stepNumber: number) => Promise<Outcome>> {
  const steps = await openLesson(await (course[lessonNumber - 1] ?? assert.fail()).load());
  return (stepNumber) => solveTo(steps, stepNumber);
}

function typesIn({ messages }: Outcome, channel: string): string[] {
  return messages.filter((message) => message.channel === channel).map(({ type }) => type);
}

/** The last zxid on the disk and in the tree of each member. */
function zxidsIn({ members }: Outcome): string[] {
  return members.map((member) => `${zxidText(member.durableZxid)} ${zxidText(member.appliedZxid)}`);
}
