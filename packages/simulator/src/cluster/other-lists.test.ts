/** Changes of the `server.N` lines by more than one voter, through restarts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { setBlocked } from '../faults/fault.ts';
import { electionPort, quorumPort } from '../members/ensemble-member.ts';
import { votersText } from '../members/ensemble-settings.ts';
import { create, exists } from '../model/operations.ts';
import { autocreate, decide, served, waitText } from '../testing/wrong-disks.ts';

/** Writes at every leader after each step of an operator. */
class Change {
  readonly cluster: ScriptedCluster;
  readonly #acknowledged: string[] = [];
  #steps = '';

  /** Starts the members of the old list. */
  constructor(old: readonly number[], leader: number, initLimitTicks = 10) {
    const ensemble = () => ({ electionHoldMs: 2000, initLimitTicks });
    const options = { voters: 7, tickTimeMs: 200, resetMs: 1, config: autocreate, ensemble };
    this.cluster = new ScriptedCluster(options);
    for (const id of old) this.#start(id, old);
    this.settle();
    if (this.cluster.leader.id !== leader) this.cluster.leader.replica?.member?.stepDown(leader);
    this.settle();
    assert.equal(this.cluster.leader.id, leader);
  }

  stop(...ids: readonly number[]): void {
    this.#steps += ` stop ${ids.join()};`;
    for (const id of ids) if (this.cluster.member(id).isUp) this.cluster.member(id).crash('kill');
    this.settle();
  }

  /** Starts a member with a list, and stops it first if it runs. */
  restart(id: number, list: readonly number[], weights = ''): void {
    if (this.cluster.member(id).isUp) this.stop(id);
    this.#start(id, list, weights);
    this.settle();
  }

  /** Cuts these members off from all others. */
  cutOff(ids: readonly number[]): void {
    const hosts = (isInside: boolean): string[] =>
      this.cluster.members.flatMap(({ id, host }) => (ids.includes(id) === isInside ? host : []));
    this.#steps += ` cut off ${ids.join()};`;
    setBlocked(this.cluster, hosts(true), hosts(false), true);
  }

  /** Lets the members elect, and writes. */
  settle(): void {
    const { cluster } = this;
    cluster.advanceTicks(25);
    const leaders = cluster.members.filter(({ isUp, role }) => isUp && role === 'leading');
    assert.ok(leaders.length <= 1, `${leaders.length} members lead after${this.#steps}`);
    for (const leader of leaders) {
      const path = `/${this.#acknowledged.length}`;
      assert.equal(cluster.open(leader).call(...create(path)).err, ErrorCode.ok);
      this.#acknowledged.push(path);
    }
  }

  assertServed(ids: readonly number[]): void {
    for (const id of ids) {
      const member = this.cluster.member(id);
      assert.ok(member.isServing, `${id} serves after${this.#steps}`);
      const client = this.cluster.open(member);
      const lost = this.#acknowledged.filter((path) => client.call(...exists(path)).err !== 0);
      assert.deepEqual(lost, [], `lost after${this.#steps}`);
    }
  }

  #start(id: number, list: readonly number[], weights = ''): void {
    const member = this.cluster.member(id);
    this.cluster.giveLines(member, `${votersText(list)}\n${weights}`);
    this.#steps += ` start ${id};`;
    member.start();
  }
}

function ordersOf(ids: readonly number[]): number[][] {
  if (ids.length === 0) return [[]];
  return ids.flatMap((id) => ordersOf(ids.filter((i) => i !== id)).map((rest) => [id, ...rest]));
}

const [three, five, replaced] = [
  [1, 2, 3],
  [1, 2, 3, 4, 5],
  [1, 2, 4],
];

for (const [what, old, next, dead] of [
  ['a running voter is replaced', three, replaced, []],
  ['a dead voter is replaced', three, replaced, [3]],
  ['five voters become three', five, three, []],
  ['two dead voters of five are removed', five, three, [4, 5]],
] as const) {
  test(`one member leads and no write is lost while ${what}, in any order`, () => {
    for (const leader of old.filter((id) => id % 2 === 1)) {
      for (const order of ordersOf(next)) {
        const change = new Change(old, leader);
        change.stop(...dead);
        for (const id of order) change.restart(id, next);
        change.stop(...old.filter((id) => !next.includes(id)));
        change.assertServed(next);
      }
    }
  });
}

test('one member leads and no write is lost while three voters become five', () => {
  for (const leader of three) {
    for (const order of ordersOf(three)) {
      for (const at of [0, 1, 3]) {
        const change = new Change(three, leader);
        for (const id of order.toSpliced(at, 0, 5, 4)) change.restart(id, five);
        change.assertServed(five);
      }
    }
  }
});

/** Members 1 and 4 have the new list, and lack the last writes of members 2 and 3. */
function halfReplaced(): Change {
  const change = new Change(three, 3);
  for (const id of [4, 1]) change.restart(id, replaced);
  return change;
}

test('a voter that fails between a DIFF and its epoch still knows the old list', () => {
  const change = new Change(three, 3);
  const member = change.cluster.member(1);
  change.stop(1);
  change.restart(3, three);
  const epochText = `"epoch":${change.cluster.leader.epoch}`;
  member.diskFault = ({ path, bytes = new Uint8Array() }) =>
    path.includes('historyId') && textOf(bytes).includes(epochText) ? 'EIO' : null;
  change.restart(1, three);
  assert.match(change.cluster.ended.join(), /^1: exit 1: .*historyId/);
  member.diskFault = () => null;
  change.cutOff([1, 4]);
  for (const id of [4, 1]) change.restart(id, replaced);
  assert.deepEqual([member.role, change.cluster.member(4).role], ['looking', 'looking']);
});

test('a quorum waits for the writes of the old list, although their voter returns with the new one', () => {
  const change = halfReplaced();
  const { cluster } = change;
  // It cannot take part in the election, and joins a leader that has waited for it.
  cluster.fabric.setSlow('host2', 'host1', 50);
  change.restart(2, replaced);
  change.stop(3);
  change.assertServed(replaced);
});

test('a quorum goes on waiting for the old list if their voter shows the new one and fails', () => {
  const change = halfReplaced();
  const { cluster } = change;
  change.stop(2, 3);
  // Its votes arrive, but it can neither lead nor follow.
  cluster.fabric.obstacles = {
    onDial: (from, to, port) =>
      port === quorumPort && [from, to].includes('host2') ? 'ECONNREFUSED' : 'open',
    onListen: () => null,
    passes: () => true,
  };
  change.restart(2, replaced);
  change.stop(2);
  assert.deepEqual(served(cluster, '/'), []);
  cluster.fabric.obstacles = null;
  change.restart(2, replaced);
  change.assertServed(replaced);
});

test('a leader waits for the writes of a list that only its follower has heard', () => {
  const change = new Change(five, 5);
  change.restart(1, three);
  const { fabric } = change.cluster;
  fabric.obstacles = {
    onDial: () => 'open',
    onListen: () => null,
    passes: (from, to, port) => port !== electionPort || from !== 'host3' || to !== 'host2',
  };
  change.restart(2, three);
  assert.equal(change.cluster.leader.id, 5);
  fabric.obstacles = null;
  change.restart(3, three);
  change.stop(4, 5);
  change.assertServed(three);
});

test('a member that waits for another list names its voters, and accept-loss ends the wait', () => {
  const change = halfReplaced();
  const { cluster } = change;
  assert.match(waitText(cluster, 1), /^servers 2, 3 can have acknowledged writes.*accept-loss/);
  change.stop(2, 3);
  assert.match(waitText(cluster, 1), /waits for .*server 2.*accept-loss/);
  assert.deepEqual(served(cluster, '/'), []);
  cluster.giveUp(cluster.member(1).lastProcessedZxid + 1);
  decide(cluster, 1, 'accept');
  change.settle();
  assert.deepEqual(served(cluster, '/0'), [1, 4]);
});

for (const [what, old, next, apart] of [
  ['a voter is replaced', three, replaced, [1, 4]],
  ['five voters become three', five, three, [1, 2]],
  ['three voters become five', three, five, [1, 4, 5]],
  ['three voters become one', three, [1], [1]],
] as const) {
  test(`a quorum of the new list does not elect in a partition while ${what}`, () => {
    const change = new Change(old, 3);
    change.cutOff(apart);
    for (const id of apart) change.restart(id, next);
    assert.equal(change.cluster.leader.id, 3);
    change.cluster.fabric.heal();
    change.stop(...apart);
    for (const id of old.filter((each) => apart.some((other) => other === each)))
      change.restart(id, old);
    change.assertServed(old);
  });
}

test('two halves of four voters do not elect with two different lists', () => {
  const change = new Change([1, 2, 3, 4], 4);
  change.cutOff([1, 2]);
  for (const id of [1, 2]) change.restart(id, three);
  for (const id of [3, 4]) change.restart(id, [2, 3, 4]);
  assert.deepEqual(served(change.cluster, '/'), []);
});

test('a leader with a new list does not serve before a quorum of the old list has stored it', () => {
  const change = new Change(five, 5);
  const { cluster } = change;
  change.stop(...five);
  // It promises the epoch, and fails before it enters it.
  cluster.member(1).diskFault = ({ path, bytes }) =>
    path.endsWith('historyId') && textOf(bytes ?? new Uint8Array()).includes('"voters":[1,2,3]')
      ? 'EIO'
      : null;
  for (const id of three) change.restart(id, three);
  assert.match(cluster.ended.join(), /^1: .*EIO/);
  cluster.member(1).diskFault = () => null;
  change.cutOff([2, 3]);
  for (const id of [1, 4, 5]) change.restart(id, five);
  change.assertServed([1, 4, 5]);
});

test('a mistaken list that has had no leader is taken back without a wait', () => {
  const change = new Change(three, 3);
  change.restart(1, [1, 2, 3, 4, 5, 6, 7]);
  change.stop(3);
  change.restart(1, three);
  change.assertServed([1, 2]);
});

test('a member that has missed two changes of the lines does not make the others wait', () => {
  const change = new Change(three, 3);
  change.stop(3);
  for (const id of [4, 1, 2]) change.restart(id, replaced);
  for (const id of [1, 4]) change.restart(id, [1, 4]);
  change.stop(1, 2, 4);
  for (const id of [3, 4, 1]) change.restart(id, [1, 3, 4]);
  change.assertServed([1, 3, 4]);
});

test('lines that keep no quorum of the old ones wait, and say how to go on', () => {
  const change = new Change(three, 3);
  change.stop(...three);
  change.restart(1, [1]);
  assert.match(waitText(change.cluster, 1), /put the old ones back.*accept-loss/);
  decide(change.cluster, 1, 'accept');
  change.settle();
  change.assertServed([1]);
});

test('voters agree on a candidate that has a weight in only one of their lists', () => {
  const change = new Change(five, 4);
  const weights = 'group.1=1:2:3:4:5\nweight.1=2\nweight.2=2\nweight.5=0';
  for (const id of [1, 2]) change.restart(id, five, weights);
  change.stop(3);
  change.stop(4);
  change.assertServed([1, 2, 5]);
});

test('a candidate that is a quorum only of its own list gives up when no voter joins it', () => {
  const change = new Change(three, 2, 300);
  change.restart(3, three, 'group.1=1:2:3\nweight.3=5');
  change.cluster.fabric.obstacles = {
    onDial: (_, to, port) => (port === quorumPort && to === 'host3' ? 'ECONNREFUSED' : 'open'),
    onListen: () => null,
    passes: () => true,
  };
  change.stop(2);
  assert.equal(change.cluster.member(3).replica?.member?.context.joinTimeout.hasFailedToLead, true);
  change.cluster.fabric.obstacles = null;
  change.settle();
  change.assertServed([1, 3]);
});
