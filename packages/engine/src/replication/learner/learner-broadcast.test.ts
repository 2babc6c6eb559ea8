import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter, OpCode, type Zxid } from '@meerkat/protocol';
import { defaultEnsembleConfig } from '../../base/ensemble-config.ts';
import { defaultEnsembleLimits } from '../../base/limits.ts';
import { defaultReplicaConfig } from '../../base/replica-config.ts';
import { MemberCounters } from '../state/member-counters.ts';
import { RecentTransactions } from '../state/recent-transactions.ts';
import { PacketType } from '../wire/packet-types.ts';
import type { ReceivedPacket } from '../wire/quorum-packet.ts';
import { LearnerBroadcast } from './learner-broadcast.ts';

/** A learner whose log accepts everything. */
class World {
  readonly recent = new RecentTransactions(100, 1024 * 1024);
  readonly left: string[] = [];
  readonly outbox = new JuteWriter(64);
  readonly link = { outbox: this.outbox, runsMeerkat: false };
  readonly broadcast: LearnerBroadcast;
  /** Number of uncommitted bytes in addition to those in `recent`. */
  outstandingBytes = 0;
  isOver = false;
  /** The next leader of each configuration that was put in force. */
  readonly activated: number[] = [];

  constructor() {
    const { recent } = this;
    const isOver = (): boolean => this.isOver;
    const outstanding = (): number => this.outstandingBytes;
    const log = { beginRecord: () => 0, endRecord: () => {}, writer: new JuteWriter(1024) };
    const context = {
      config: defaultReplicaConfig,
      ensemble: defaultEnsembleConfig,
      counters: new MemberCounters(),
      durableZxid: 9 as Zxid,
      clients: { heldRoute: null, countAge: () => {} },
      applier: { differing: { zxid: 0 } },
      storage: { log, areFilesBehind: false, detachFiles: () => false, onCommitted: () => {} },
      recent: new Proxy(recent, {
        get: (target, key) => {
          if (key === 'outstandingBytes') return target.outstandingBytes + outstanding();
          const value: unknown = Reflect.get(target, key, target);
          return typeof value === 'function' ? (value.bind(target) as unknown) : value;
        },
      }),
    };
    const route = { applyCommitted: () => {} };
    const membership = {
      propose: () => true,
      store: () => {},
      activate: (_text: string, leader: number) => this.activated.push(leader) > 0,
    };
    this.broadcast = new LearnerBroadcast(context, this.link, route, membership, {
      get isOver() {
        return isOver();
      },
      observerMaster: null,
      afterFiles: (action) => action(),
      onDigestDifferent: () => {},
      refuse: ({ type }) => this.left.push(`type ${type}`),
      disconnect: ({ code }) => this.left.push(code),
    });
  }

  propose(zxid: number): void {
    this.broadcast.propose(proposal(zxid));
  }
}

/** A proposal of an error transaction, or of a reconfiguration. */
function proposal(zxid: number, config?: string): ReceivedPacket {
  const writer = new JuteWriter(64);
  writer.writeLong(0, 0);
  writer.writeInt(0);
  writer.writeLongFromDouble(zxid);
  writer.writeLongFromDouble(0);
  if (config === undefined) {
    writer.writeInt(OpCode.error);
    writer.writeInt(-101);
  } else {
    writer.writeInt(OpCode.reconfig);
    writer.writeString('/zookeeper/config');
    writer.writeString(config);
    writer.writeInt(-1);
  }
  const bytes = writer.toBytes();
  const dataEnd = bytes.length;
  return {
    type: PacketType.proposal,
    zxid: zxid as Zxid,
    bytes,
    dataStart: 0,
    dataEnd,
    authStart: dataEnd,
    end: dataEnd,
    isCut: false,
  };
}

test('a learner disconnects when a leader has more uncommitted proposals than the limit', () => {
  const world = new World();
  world.outstandingBytes = defaultEnsembleLimits.uncommittedBytesMax;
  world.propose(1);
  assert.deepEqual(world.left, []);
  assert.equal(world.recent.outstandingCount, 1);
  world.propose(2);
  assert.deepEqual(world.left, ['commitsMissing']);
  assert.equal(world.recent.outstandingCount, 1);
});

test('durable proposals are acknowledged one by one, and once', () => {
  const world = new World();
  for (let zxid = 1; zxid <= 4; zxid++) world.propose(zxid);
  world.broadcast.commit(1 as Zxid);
  world.broadcast.beginAcknowledging();
  world.broadcast.acknowledge(3 as Zxid);
  world.broadcast.acknowledge(3 as Zxid);
  assert.equal(world.outbox.length / 20, 2);
  world.broadcast.acknowledge(9 as Zxid);
  assert.equal(world.outbox.length / 20, 3);
  assert.throws(() => world.broadcast.acknowledge(10 as Zxid), /a durable proposal/);
});

test('a leader that runs Meerkat gets one ACK for all proposals that are durable', () => {
  const world = new World();
  for (let zxid = 1; zxid <= 4; zxid++) world.propose(zxid);
  world.link.runsMeerkat = true;
  world.broadcast.beginAcknowledging();
  world.broadcast.acknowledge(3 as Zxid);
  world.broadcast.acknowledge(3 as Zxid);
  assert.deepEqual([world.outbox.length, world.outbox.view.getInt32(8)], [20, 3]);
});

test('a learner disconnects after a gap, a repetition or a commit in the wrong order', () => {
  const world = new World();
  world.propose(1);
  world.propose(3);
  world.propose(1);
  world.broadcast.commit(2 as Zxid);
  assert.deepEqual(world.left, ['proposalsMissing', 'proposalsMissing', 'commitUnexpected']);
});

test('a learner whose role has ended puts no configuration in force', () => {
  const world = new World();
  world.broadcast.propose(proposal(1, 'server.2=b:2888:3888'));
  const writer = new JuteWriter(8);
  writer.writeLong(0, 2);
  const packet = {
    ...proposal(1),
    type: PacketType.commitAndActivate,
    bytes: writer.toBytes(),
    dataEnd: 8,
  };
  world.isOver = true;
  world.broadcast.activate(packet);
  assert.deepEqual([world.activated, world.recent.outstandingCount], [[], 1]);
  world.isOver = false;
  world.broadcast.activate(packet);
  assert.deepEqual([world.activated, world.recent.outstandingCount], [[2], 0]);
});
