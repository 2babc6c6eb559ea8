import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CreateFlag, ErrorCode, OpCode, toHex } from '@meerkat/protocol';
import { type ScriptedClient, type ScriptedConnection, SimulatedPeerNetwork } from '@meerkat/world';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import {
  createIfNotExists,
  flagsPath,
  list,
  listRecursive,
  removeRecursive,
  tryRemove,
} from '../model/keeper-operations.ts';
import {
  check,
  create,
  exists,
  getData,
  multi,
  readMultiResults,
  setData,
} from '../model/operations.ts';

type Client = ScriptedClient<ScriptedConnection>;

const [readFlags, allFlags] = ['c432', 'fe72'];

function running(options: ScriptedClusterOptions = {}) {
  const settings = { keeperExtensions: true, electionHoldMs: 5000, resetMs: 1, ...options };
  const cluster = new ScriptedCluster(settings);
  for (const id of options.javaIds ?? []) cluster.member(id).java = behaveLikeJava;
  const untilServing = (): void => {
    cluster.advance(10);
    cluster.until(() => cluster.members.every(({ isUp, isServing }) => !isUp || isServing));
    cluster.advance(50);
  };
  const open = (member: EnsembleMember): Client => {
    const client = cluster.open(member, { timeOut: 30_000 });
    cluster.advance(50);
    client.take();
    return client;
  };
  const restart = (member: EnsembleMember, keeperExtensions: boolean): void => {
    member.crash('kill');
    untilServing();
    Object.assign(member.config, { keeperExtensions });
    member.start();
    untilServing();
  };
  cluster.start();
  untilServing();
  return { cluster, open, restart, untilServing };
}

function flagsOf(client: Client): string {
  return toHex(client.call(...getData(flagsPath)).body.readBuffer() as Uint8Array);
}

test('the writes are announced while every voter can lead with them, also if one is down', () => {
  const { cluster, open, restart, untilServing } = running({ observers: 1, observerMasters: true });
  const flags = (...ids: number[]) => ids.map((id) => flagsOf(open(cluster.member(id))));
  assert.deepEqual(flags(1, 2, 3, 4), [allFlags, allFlags, allFlags, allFlags]);
  restart(cluster.member(1), false);
  assert.deepEqual(flags(2, 3, 4), [readFlags, readFlags, readFlags]);
  restart(cluster.member(1), true);
  assert.equal(cluster.leader.id, 3);
  cluster.leader.crash('kill');
  untilServing();
  assert.deepEqual(flags(1, 2, 4), [allFlags, allFlags, allFlags]);
});

test('an observer without the key does not keep the writes from being announced', () => {
  const { cluster, open } = running({ observers: 1, javaIds: [4] });
  assert.equal(flagsOf(open(cluster.member(1))), allFlags);
});

test('a voter that has never joined counts as one that cannot', () => {
  const cluster = new ScriptedCluster({ keeperExtensions: true }).start(1, 2);
  cluster.advance(100);
  assert.equal(flagsOf(cluster.open(cluster.leader)), readFlags);
});

test('under a leader that runs ZooKeeper, the reads work and a write fails without harm', () => {
  const { cluster, open } = running({ javaIds: [3] });
  assert.equal(cluster.leader.id, 3);
  const client = open(cluster.member(1));
  const roles = [...cluster.roles];
  assert.equal(flagsOf(client), readFlags);
  const requests = [createIfNotExists('/a'), multi([create('/a'), tryRemove('/b')]), list('/')];
  assert.deepEqual(
    [...requests, create('/a')].map((request) => client.call(...request).err),
    [ErrorCode.marshallingError, ErrorCode.marshallingError, 0, 0],
  );
  assert.deepEqual(cluster.roles, roles);
});

test('a client whose flags are outdated by a new leader gets an error, and has to connect again', () => {
  const { cluster, open, restart, untilServing } = running();
  const client = open(cluster.member(1));
  assert.equal(flagsOf(client), allFlags);
  restart(cluster.member(2), false);
  assert.equal(client.call(...createIfNotExists('/a')).err, 0);
  cluster.advance(50);
  cluster.leader.crash('kill');
  untilServing();
  assert.deepEqual([cluster.leader.id, client.isClosed], [2, false]);
  assert.equal(client.call(...removeRecursive('/a')).err, ErrorCode.marshallingError);
  cluster.advance(50);
  assert.ok(client.isClosed);
  const next = open(cluster.member(1));
  assert.deepEqual([flagsOf(next), next.call(...exists('/a')).err], [readFlags, 0]);
});

for (const fate of ['is in the next history', 'was lost with its leader']) {
  test(`a held write that ${fate} takes effect once, and gets its own reply`, () => {
    const { cluster, open, untilServing } = running();
    const [near, leader] = [cluster.member(1), cluster.leader];
    const client = open(near);
    client.call(...multi([create('/a'), create('/a/x'), create('/b'), create('/b/x')]));
    const [from, to] = fate === 'is in the next history' ? [leader, near] : [near, leader];
    cluster.fabric.setBlocked(from.host, to.host, true);
    const next = create('/n', { flags: CreateFlag.persistentSequential });
    client.send(...multi([removeRecursive('/a'), createIfNotExists('/b'), next]));
    client.send(...removeRecursive('/b'));
    client.send(...createIfNotExists('/c'));
    cluster.advance(50);
    leader.crash('kill');
    untilServing();
    const replies = client.take().flatMap((each) => (each.kind === 'reply' ? each.reply : []));
    const [first, second, third] = replies;
    assert.ok(first && second && third);
    assert.equal(Math.floor(first.zxid / 2 ** 32), from === leader ? 1 : 2);
    assert.deepEqual(readMultiResults(first), [
      { type: OpCode.removeRecursive, err: 0 },
      { type: OpCode.createIfNotExists, err: 0, path: '/b' },
      { type: OpCode.create, err: 0, path: '/n0000000002' },
    ]);
    assert.deepEqual([second.err, second.body.remaining, third.body.readString()], [0, 0, '/c']);
    const { tree } = near.replica?.state ?? assert.fail('the member runs');
    assert.equal(tree.znodes.childCount(tree.znodes.findString('/')), 3);
  });
}

test('an ephemeral createIfNotExists makes a local session global, alone and in a multi', () => {
  const { cluster, open } = running({ localSessions: true, localSessionsUpgrading: true });
  const flags = CreateFlag.ephemeral;
  const [one, two] = [open(cluster.member(1)), open(cluster.member(1))];
  assert.equal(one.call(...createIfNotExists('/a', { flags })).err, 0);
  const reply = two.call(...multi([tryRemove('/x'), createIfNotExists('/b', { flags })]));
  assert.equal(readMultiResults(reply)[1]?.path, '/b');
});

test("with linearizableReads, Keeper's reads wait for their round", () => {
  const { cluster, open } = running({ linearizableReads: true });
  const near = cluster.member(1);
  const reads = [list('/'), list('/', { withData: true }), listRecursive('/')];
  const requests = [...reads, multi(reads, OpCode.multiRead)];
  const clients = requests.map(() => open(near));
  for (const client of clients) flagsOf(client);
  cluster.fabric.setBlocked(cluster.leader.host, near.host, true);
  for (const [i, request] of requests.entries()) clients[i]?.send(...request);
  cluster.advance(50);
  for (const client of clients) assert.deepEqual(client.takeSummary(), []);
  cluster.fabric.setBlocked(cluster.leader.host, near.host, false);
  cluster.until(() => clients.every(({ received }) => received.length > 0));
  for (const client of clients) assert.deepEqual(client.takeSummary(), ['#2']);
});

test('removals that fail again and again get only small subtrees, until they pause', () => {
  const { cluster, open } = running({ preAllocSizeKb: 4096 });
  const client = open(cluster.first('following'));
  client.call(...create('/t'));
  client.call(...multi(Array.from({ length: 1000 }, (_, i) => create(`/t/${i}`))));
  for (let i = 0; i < 40; i++) client.send(...multi([removeRecursive('/t'), check('/none')]));
  cluster.until(() => client.received.length === 40);
  client.take();
  assert.equal(client.call(...removeRecursive('/t')).err, ErrorCode.notEmpty);
  cluster.advance(1000);
  assert.equal(client.call(...removeRecursive('/t')).err, ErrorCode.ok);
});

test("Keeper's reads in slices keep their connections through an election", (t) => {
  const limits = { keeperSliceUnits: 1, turnUnits: 1 };
  const { cluster, open, untilServing } = running({ limits });
  // Each slice takes a millisecond, so that the reads outlast the leader.
  const { prototype } = SimulatedPeerNetwork;
  const requestTurn = Reflect.get(prototype, 'requestTurn');
  t.mock.method(prototype, 'requestTurn', function (this: SimulatedPeerNetwork, run: () => void) {
    cluster.clock.after(1, () => requestTurn.call(this, run));
  });
  const [begun, waiting] = [open(cluster.member(1)), open(cluster.member(1))];
  const reads = multi(new Array(200).fill(exists('/a')), OpCode.multiRead);
  for (const client of [begun, waiting]) flagsOf(client);
  begun.take();
  begun.send(...reads);
  cluster.advance(5);
  waiting.send(...create('/a'));
  waiting.send(...reads);
  cluster.until(() => cluster.leader.replica?.intake.inProcess !== 0);
  assert.deepEqual(begun.received, []);
  cluster.leader.crash('kill');
  untilServing();
  cluster.advance(1000);
  const errorsOf = ({ received }: Client) => {
    const last = received.at(-1);
    assert.ok(last?.kind === 'reply');
    return new Set(readMultiResults(last.reply).map(({ err }) => err));
  };
  assert.deepEqual([begun, waiting].map(errorsOf), [new Set([ErrorCode.noNode]), new Set([0])]);
  assert.deepEqual([begun.isClosed, waiting.isClosed], [false, false]);
});

test('writes pass a multiRead of a few znodes, and wait for a longer one', () => {
  const { cluster, open } = running();
  const client = open(cluster.member(1));
  flagsOf(client);
  client.call(...create('/a'));
  const pendingBehind = (reads: Parameters<typeof multi>[0]): number => {
    cluster.fabric.setBlocked(cluster.leader.host, 'host1', true);
    const before = cluster.leader.lastProcessedZxid;
    for (let i = 0; i < 3; i++) {
      client.send(...setData('/a', `${i}`));
      client.send(...multi(reads, OpCode.multiRead));
    }
    cluster.advance(50);
    const count = cluster.leader.lastProcessedZxid - before;
    cluster.fabric.heal();
    cluster.advance(100);
    assert.deepEqual(client.takeSummary().filter((reply) => !reply.includes('!')).length, 6);
    return count;
  };
  const reads = (count: number) => Array.from({ length: count }, () => getData('/a'));
  assert.deepEqual(
    [reads(32), reads(33), [exists('/a'), list('/a')]].map(pendingBehind),
    [3, 1, 1],
  );
});
