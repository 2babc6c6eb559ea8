import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Player } from '../playback/player.ts';
import type { Program } from '../programs/program.ts';
import type { Action } from '../recording/actions.ts';
import { limits } from '../recording/limits.ts';
import { zxidText } from '../recording/names.ts';
import { leaderOf } from '../recording/world-state.ts';
import {
  memberOf,
  messagesSince,
  newRunner,
  openServing,
  perform,
  serving,
  write,
} from '../testing/players.ts';
import { LocalRunner } from './local-runner.ts';

const rolesOf = ({ moment }: Player) => moment.members.map(({ role }) => role);
const zxidsOf = ({ moment }: Player) =>
  moment.members.map(({ appliedZxid }) => zxidText(appliedZxid));

test('after the leader is killed, votes have reasons, another member leads, and the session lives', async () => {
  const player = await openServing(5, { member: 5 });
  const [before] = player.moment.clients;
  assert.equal(before?.memberId, 5);
  await perform(
    player,
    { type: 'cut', a: 'zk5', b: 'zk4' },
    write(),
    200,
    { type: 'kill', node: 'zk5' },
    10,
  );
  assert.deepEqual(new Set(rolesOf(player)), new Set(['looking']));
  await player.advance(8000);
  const votes = messagesSince(player, 1200).map(
    ({ from, vote }) => `${from} ${vote?.leaderId} ${vote?.reason}`,
  );
  for (const vote of ['zk4 4 self', 'zk4 3 zxid', 'zk1 3 id'])
    assert.ok(votes.includes(vote), vote);
  assert.equal(leaderOf(player.moment)?.id, 3);
  assert.deepEqual(player.moment.clients, [
    { ...before, memberId: player.moment.clients[0]?.memberId },
  ]);
  assert.deepEqual(
    player.moment.sessions.map(({ id }) => id),
    [before?.sessionId],
  );
});

test('a member of an earlier epoch votes for the later epoch', async () => {
  const player = await openServing(3);
  await perform(
    player,
    { type: 'kill', node: 'zk3' },
    1000,
    { type: 'kill', node: 'zk2' },
    { type: 'start', node: 'zk3' },
    1000,
  );
  assert.ok(
    messagesSince(player, 2000).some(
      ({ from, vote }) => from === 'zk3' && vote?.reason === 'epoch',
    ),
  );
  assert.equal(leaderOf(player.moment)?.id, 1);
  assert.deepEqual(zxidsOf(player), ['1.1', '1.1', '1.1']);
});

test('two of five members commit nothing, and all have the same history after the partition', async () => {
  const player = await openServing(5, { member: 5, isPinned: true });
  await perform(
    player,
    { type: 'partition', a: ['zk4', 'zk5'], b: ['zk1', 'zk2', 'zk3'] },
    write(),
    500,
  );
  const logOf = (id: number) =>
    player.recording.logOf(memberOf(player, id), 3).map(({ zxid }) => zxidText(zxid));
  assert.equal(player.moment.links.length, 12);
  assert.deepEqual([logOf(5), logOf(1)], [['1.1', '1.2'], ['1.1']]);
  assert.deepEqual(new Set(zxidsOf(player)), new Set(['1.1']));
  await player.advance(3500);
  assert.deepEqual(rolesOf(player), ['following', 'following', 'leading', 'looking', 'looking']);
  assert.equal(player.moment.outputs.get('app')?.[0]?.stream, 'error');
  await perform(player, { type: 'heal' }, 2000);
  assert.equal(player.moment.trees.get(5)?.has('/a'), false);
  await perform(player, write(), 500);
  assert.deepEqual(new Set(zxidsOf(player)), new Set(['2.1']));
  assert.deepEqual(logOf(5), ['1.1', '2.1']);
});

for (const [count, sync] of [
  [5, 'DIFF'],
  [5000, 'SNAP'],
] as const) {
  test(`a member that has missed ${count} writes passes the four phases with a ${sync}`, async () => {
    const player = await openServing(3);
    await perform(
      player,
      { type: 'kill', node: 'zk2' },
      write(count),
      2000,
      { type: 'start', node: 'zk2' },
      500,
    );
    const { recording, moment } = player;
    const states = recording
      .eventsOf('member')
      .filter(({ timeMs, member }) => timeMs >= 3000 && member.id === 2);
    assert.deepEqual(
      [...new Set(states.map(({ member }) => member.phase))],
      ['election', 'discovery', 'synchronization', 'broadcast'],
    );
    const received = messagesSince(player, 3000).filter(
      ({ to, channel }) => to === 'zk2' && channel === 'sync',
    );
    assert.deepEqual([received[1]?.type, received.at(-1)?.type], [sync, 'UPTODATE']);
    assert.equal(memberOf(player, 2).sync, sync);
    assert.equal(moment.trees.get(2)?.get('/a')?.data, String(count));
    const [own, leaders] = [2, 3].map((id) => new Map(moment.trees.get(id)));
    // Each member writes this znode itself, with its own time.
    for (const tree of [own, leaders]) tree?.delete('/zookeeper/config');
    assert.deepEqual(own, leaders);
    const proposals = messagesSince(player, 1000).filter(
      ({ to, type }) => to === 'zk1' && type === 'PROPOSAL',
    );
    assert.equal(
      proposals.reduce((sum, message) => sum + message.count, 0),
      count,
    );
    assert.ok(recording.events.length < count + 1000);
  });
}

test('a slow link delays one follower, but not the write', async () => {
  const player = await openServing(3);
  await perform(player, { type: 'slow', a: 'zk2', b: 'zk3', delayMs: 500 }, write(), 200);
  assert.deepEqual(zxidsOf(player), ['1.2', '1.1', '1.2']);
  assert.deepEqual(player.moment.links[0], { from: 'zk2', to: 'zk3', isCut: false, delayMs: 500 });
  await perform(player, { type: 'restore', a: 'zk3', b: 'zk2' }, 500);
  assert.deepEqual([zxidsOf(player), player.moment.links], [['1.2', '1.2', '1.2'], []]);
});

test('proposals on a slow link are lost when the leader is killed', async () => {
  const player = await openServing(3);
  await perform(player, { type: 'slow', a: 'zk2', b: 'zk3', delayMs: 500 }, write(3), 300);
  await perform(player, { type: 'kill', node: 'zk3' }, 1000);
  assert.equal(leaderOf(player.moment)?.id, 1);
  const votes = messagesSince(player, 1300).filter(({ from, vote }) => from === 'zk2' && vote);
  assert.equal(votes[0]?.vote?.zxid, 0x1_0000_0001);
});

test('a paused leader is replaced, and follows after it resumes', async () => {
  const player = await openServing(3);
  await perform(player, { type: 'pause', node: 'zk3' }, 4000);
  assert.equal(leaderOf(player.moment)?.id, 2);
  await perform(player, { type: 'resume', node: 'zk3' }, 4000);
  const lane = player.recording.lanes.get(3)?.map(({ state }) => state);
  assert.deepEqual(
    [lane?.slice(0, 3), lane?.at(-1)],
    [['looking', 'leading', 'paused'], 'following'],
  );
});

test('a member with a full disk stops at the next write, and returns when the disk has room', async () => {
  const player = await openServing(3);
  await perform(
    player,
    { type: 'fillDisk', node: 'zk2' },
    write(),
    200,
    { type: 'start', node: 'zk2' },
    500,
  );
  assert.deepEqual([memberOf(player, 2).status, memberOf(player, 2).isDiskFull], ['down', true]);
  await perform(player, { type: 'freeDisk', node: 'zk2' }, { type: 'start', node: 'zk2' }, 500);
  assert.deepEqual(zxidsOf(player), ['1.2', '1.2', '1.2']);
});

test('an acknowledged write survives a power cut of all members', async () => {
  const player = await openServing(3);
  const all = (type: 'powerCut' | 'start') => ['zk1', 'zk2', 'zk3'].map((node) => ({ type, node }));
  await perform(player, write(), 200, ...all('powerCut'), 100, ...all('start'), 1000);
  assert.equal(leaderOf(player.moment)?.epoch, 2);
  assert.equal(player.moment.trees.get(1)?.get('/a')?.data, '1');
});

test('voters and observers join and leave, within the limits of an ensemble', async () => {
  const player = await openServing(3);
  const add = (isObserver: boolean): Action => ({ type: 'addMember', isObserver });
  const remove = (node: string): Action => ({ type: 'removeMember', node });
  await perform(player, add(false), add(false), 1500);
  assert.deepEqual(leaderOf(player.moment)?.voters, [1, 2, 3, 4, 5]);
  await perform(player, remove('zk3'), remove('zk5'), remove('zk1'), 4000);
  assert.deepEqual(
    player.moment.members.map(({ id }) => id),
    [1, 2, 4],
  );
  await perform(player, ...Array.from({ length: 5 }, () => add(true)), 2000, write(), 200);
  assert.deepEqual(leaderOf(player.moment)?.voters, [1, 2, 4]);
  const informed = messagesSince(player, 8500).filter(({ type }) => type === 'INFORM');
  assert.deepEqual(informed.map(({ to }) => to).sort(), ['zk3', 'zk5', 'zk6', 'zk7']);
});

test('a member that is added without a quorum joins when the quorum is back', async () => {
  const player = await Player.open(newRunner(), { seed: 1, voters: 3, down: [1, 2] });
  await perform(player, { type: 'addMember', isObserver: false }, 2000);
  assert.equal(leaderOf(player.moment), undefined);
  await perform(player, { type: 'start', node: 'zk1' }, 4000);
  assert.deepEqual(leaderOf(player.moment)?.voters, [1, 2, 3, 4]);
});

test('the session of a killed client ends at the recorded time, with its ephemeral znode', async () => {
  const owner: Program = async ({ zk }) => void (await zk.create('/e', '', { mode: 'ephemeral' }));
  const player = await openServing(3, { program: 'owner' }, { owner });
  await perform(player, { type: 'kill', node: 'app' }, 1000);
  const { id, expiresMs } = player.moment.sessions[0] ?? assert.fail();
  assert.equal(player.moment.trees.get(1)?.get('/e')?.ephemeralOwner, id);
  await player.advance(6000);
  const expiries = player.recording.eventsOf('sessionExpired');
  assert.deepEqual(
    expiries.map(({ client }) => client),
    ['app'],
  );
  assert.ok(Math.abs(Number(expiries[0]?.timeMs) - Number(expiresMs)) <= 250);
  assert.equal(player.moment.trees.get(1)?.has('/e'), false);
});

test('a client whose link returns before the timeout keeps its session', async () => {
  const player = await openServing(3, { isPinned: true });
  const { clients } = player.moment;
  await perform(player, { type: 'cut', a: 'app', b: 'zk1' }, 5000);
  assert.equal(player.moment.clients[0]?.connection, 'disconnected');
  await perform(player, { type: 'heal' }, 500);
  assert.deepEqual(player.moment.clients, clients);
});

test('a paused client gets its input after it resumes', async () => {
  const echo: Program = async (context) => {
    for (;;) context.print(await context.readLine());
  };
  const player = await openServing(3, { program: 'echo' }, { echo });
  const input = (line: string): Action => ({ type: 'input', node: 'app', line });
  await perform(player, { type: 'pause', node: 'app' }, input('a'), input('b'), 100);
  assert.equal(player.moment.outputs.size, 0);
  await player.act({ type: 'resume', node: 'app' });
  assert.deepEqual(
    player.moment.outputs.get('app')?.map(({ text }) => text),
    ['a', 'b'],
  );
});

test('actions that do not apply have no effect', async () => {
  const player = await openServing(3);
  const { length } = player.recording.events;
  const actions: Action[] = [
    { type: 'start', node: 'zk1' },
    { type: 'kill', node: 'zk9' },
    { type: 'fillDisk', node: 'app' },
    { type: 'cut', a: 'zk1', b: 'other' },
    { type: 'addClient', node: 'host1', program: 'idle' },
    { type: 'addClient', node: 'app', program: 'idle' },
    { type: 'addClient', node: 'other', program: 'constructor' },
  ];
  await perform(player, ...actions);
  assert.equal(player.recording.events.length, length + actions.length);
});

for (const [limit, bound] of [
  ['events', { eventsMax: 400 }],
  ['memory', { worldBytesMax: 10_000 }],
  ['duration', { durationMsMax: 2000 }],
] as const) {
  test(`a world ends at its limit of ${limit}, and continues from an earlier moment`, async () => {
    const player = await Player.open(
      new LocalRunner({ idle: async () => {} }, { ...limits, ...bound }),
      serving(3),
    );
    await perform(player, write(500), 10_000, { type: 'heal' });
    assert.equal(player.recording.limit, limit);
    assert.equal(player.recording.events.at(-1)?.kind, 'limit');
    assert.ok(player.moment.timeMs <= 2000);
    await player.seek(999);
    await player.continueFromHere();
    assert.equal(player.recording.limit, null);
  });
}
