import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, JuteWriter, OpCode, type Zxid } from '@meerkat/protocol';
import { defaultEnsembleConfig } from '../../base/ensemble-config.ts';
import { defaultEnsembleLimits } from '../../base/limits.ts';
import { defaultReplicaConfig } from '../../base/replica-config.ts';
import { parseQuorumConfig } from '../../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../../quorum/quorum-verifier.ts';
import { QuorumView } from '../../quorum/quorum-view.ts';
import { SessionTable } from '../../sessions/session-table.ts';
import { LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import { PacketType } from '../wire/packet-types.ts';
import type { ReceivedPacket } from '../wire/quorum-packet.ts';
import { LearnerRequests } from './learner-requests.ts';
import { QuorumRounds } from './quorum-rounds.ts';

const members = [1, 2, 3, 4, 5].map((id) => `server.${id}=h${id}:2888:3888:participant;2181`);
const view = new QuorumView(quorumVerifierOf(parseQuorumConfig(members.join('\n')), null));

/** The leader's side of learners' requests, with a given number of uncommitted bytes. */
class World {
  readonly recent = { outstandingBytes: 0, outstandingCount: 0, newestZxid: 0 as Zxid };
  readonly outbox = new JuteWriter(64);
  readonly link = {
    sid: 2,
    type: 'participant',
    stage: LearnerStage.serving,
    outbox: this.outbox,
    answerSyncs(count) {
      LearnerHandler.prototype.answerSyncs.call(this, count);
    },
  } as LearnerHandler;
  prepared = 0;
  /** The requests that failed at once, by error code. */
  readonly failed: ErrorCode[] = [];
  readonly requests: LearnerRequests;

  constructor() {
    const context = {
      recent: this.recent,
      counters: { revalidations: 0 },
      timeouts: { reportedSessionMs: 4000 },
      clock: { monotonicMs: () => 0, wallMs: () => 0 },
      config: defaultReplicaConfig,
      ensemble: { ...defaultEnsembleConfig, myId: 1 },
      view,
      state: {
        sessions: new SessionTable(2000),
        onWriteRefused: () => {},
      },
    };
    const pipeline = {
      prepareForwarded: () => this.prepared++,
      prepare: (
        _request: unknown,
        _reader: unknown,
        _wallMs: number,
        error: ErrorCode = ErrorCode.ok,
      ) => this.failed.push(error),
    };
    this.requests = new LearnerRequests(context, pipeline, new QuorumRounds(), {
      logMove() {},
      confirmQuorum() {},
    });
  }

  take(type: OpCode, isCut = false): string | null {
    const writer = new JuteWriter(64);
    writer.writeLong(0, 5);
    writer.writeInt(1);
    writer.writeInt(type);
    writer.writeInt(-1);
    const packet: ReceivedPacket = {
      type: PacketType.request,
      zxid: -1 as Zxid,
      bytes: writer.toBytes(),
      dataStart: 0,
      dataEnd: 16,
      authStart: 16,
      end: 20,
      isCut,
    };
    return this.requests.handleRequest(this.link, packet);
  }

  /** Number of SYNC packets written. */
  get answers(): number {
    return this.outbox.length / 20;
  }
}

test('a learner is disconnected only when it sends far more than may wait for a quorum', () => {
  const world = new World();
  // Below this limit the requests of the learner's clients fail one by one.
  world.recent.outstandingBytes = defaultEnsembleLimits.uncommittedBytesMax / 2;
  assert.equal(world.take(OpCode.setData), null);
  assert.equal(world.prepared, 1);
  world.recent.outstandingBytes++;
  assert.match(world.take(OpCode.setData) ?? '', /it sends requests while 268435457 bytes are not/);
  assert.equal(world.prepared, 1);
});

test('a forwarded write that is too long fails, and the learner stays connected', () => {
  const world = new World();
  assert.equal(world.take(OpCode.setData, true), null);
  assert.deepEqual([world.prepared, world.failed], [0, [ErrorCode.marshallingError]]);
  // A session can always be closed.
  assert.equal(world.take(OpCode.closeSession, true), null);
  assert.equal(world.prepared, 1);
});

test('any number of syncs waits for a round', () => {
  const world = new World();
  const count = 200_000;
  for (let i = 0; i < count; i++) assert.equal(world.take(OpCode.sync), null);
  assert.equal(world.answers, 0);
  // A later acknowledgement of a quorum confirms all of them.
  world.requests.beforeCommit(7 as Zxid);
  assert.equal(world.answers, count);
  assert.equal(world.take(OpCode.sync), null);
});

test('a sync waits for the commits of earlier proposals, even when its round is confirmed', () => {
  const world = new World();
  Object.assign(world.recent, { outstandingCount: 1, newestZxid: 9 });
  assert.equal(world.take(OpCode.sync), null);
  world.requests.beforeCommit(9 as Zxid);
  assert.equal(world.answers, 0);
  world.requests.beforeCommit(10 as Zxid);
  assert.equal(world.answers, 1);
});

test('a disconnected learner gets no answers and does not delay those of others', () => {
  const world = new World();
  world.take(OpCode.sync);
  Object.assign(world.link, { stage: LearnerStage.closed });
  world.requests.beforeCommit(7 as Zxid);
  assert.equal(world.answers, 0);
});
