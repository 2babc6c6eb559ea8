import assert from 'node:assert/strict';
import test from 'node:test';
import { ErrorCode, JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import { defaultEnsembleConfig } from '../../base/ensemble-config.ts';
import { defaultReplicaConfig } from '../../base/replica-config.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { TouchedSessions } from '../../connections/touched-sessions.ts';
import { SessionTable } from '../../sessions/session-table.ts';
import { PacketReader } from '../wire/packet-reader.ts';
import { type ReceivedPacket, readPacketIds } from '../wire/quorum-packet.ts';
import { ForwardedWrites } from './forwarded-writes.ts';

/** A client connection with the fields that are used here. */
function clientOf(id: number): ClientConnection {
  const session = { idHi: id, idLo: -id, newestPendingSequence: 0 };
  return {
    id,
    session,
    pendingWrites: 0,
    newestPendingSequence: 0,
    sessionTimeoutMs: 30_000,
  } as unknown as ClientConnection;
}

/** Records the calls to the applier and the answers. */
class World {
  readonly outbox = new JuteWriter(64);
  /**
   * In order: `xid` for an answer to a client, `-` for another member's transaction, `end` for the
   * end of a session.
   */
  readonly seen: string[] = [];
  readonly route: ForwardedWrites;

  constructor() {
    const sessions = new SessionTable(2000);
    const context = {
      applier: {
        apply: (_bytes: Uint8Array, _start: number, _end: number, answer: JuteWriter | null) => {
          if (answer === null) this.seen.push('-');
          return ErrorCode.ok;
        },
      },
      clients: {
        touchedSessions: new TouchedSessions(sessions),
        replies: {
          onWriteApplied: ({ id }: ClientConnection, xid: number) => this.seen.push(`${id}#${xid}`),
          onSessionEnding: (hi: number) => this.seen.push(`end ${hi}`),
          onMoveConfirmed: ({ id }: ClientConnection) => this.seen.push(`${id} confirmed`),
          revalidated: ({ id }: ClientConnection, session: object | null) =>
            this.seen.push(`${id} ${session === null ? 'gone' : 'lives'}`),
        },
      },
      state: { sessions },
      config: defaultReplicaConfig,
      limits: defaultEnsembleConfig.limits,
    };
    this.route = new ForwardedWrites({ outbox: this.outbox, runsMeerkat: false }, context);
  }

  ask(client: ClientConnection | null, xid: number, type: OpCode, body: Uint8Array = path): void {
    this.route.prepare(
      {
        connection: client,
        sessionHi: client?.session?.idHi ?? 0,
        sessionLo: client?.session?.idLo ?? 0,
        authIds: [{ scheme: 'ip', id: '::1' }],
        xid,
        type,
        receivedMs: 0,
        largeBytes: 0,
        owner: null,
      },
      new JuteReader(body),
      0,
    );
  }

  commit(session: number, xid: number, type: OpCode = OpCode.delete): void {
    const writer = new JuteWriter(64);
    writer.writeLong(session, -session);
    writer.writeInt(xid);
    writer.writeLongFromDouble(1);
    writer.writeLongFromDouble(1);
    writer.writeInt(type);
    this.route.applyCommitted(writer.bytes, 0, writer.length, null);
  }
}

const path = ((): Uint8Array => {
  const writer = new JuteWriter(16);
  writer.writeString('/a');
  return writer.toBytes();
})();

test('a request is forwarded with its session, xid, type, record and identities', () => {
  const world = new World();
  world.ask(clientOf(7), 5, OpCode.delete);
  const got: string[] = [];
  const reader = new PacketReader(
    { dataBytesMax: 1000, authIdsMax: 10, authBytesMax: 1000 },
    {
      onPacket: (packet: ReceivedPacket) => {
        const data = Buffer.from(packet.bytes.subarray(packet.dataStart, packet.dataEnd));
        const [id] = readPacketIds(packet);
        got.push(`${packet.type} ${packet.zxid} ${data.toString('hex')} ${id?.scheme} ${id?.id}`);
      },
      onRaw: () => 0,
      isRaw: false,
      isPaused: false,
    },
  );
  reader.push(world.outbox.bytes, 0, world.outbox.length);
  assert.deepEqual(got, ['1 -1 00000007fffffff90000000500000002000000022f61 ip ::1']);
});

test('an answer belongs to the oldest request, and only if session and xid match', () => {
  const world = new World();
  const [a, b] = [clientOf(1), clientOf(2)];
  world.ask(a, 5, OpCode.delete);
  world.ask(b, 5, OpCode.delete);
  world.ask(a, 6, OpCode.delete);
  world.commit(9, 5);
  world.commit(2, 6);
  world.commit(1, 5);
  world.commit(2, 5);
  world.commit(9, 6);
  world.commit(1, 6);
  assert.deepEqual(world.seen, ['-', '-', '1#5', '2#5', '-', '1#6']);
  assert.equal(world.route.pendingBytes, 0);
  assert.equal(a.pendingWrites + b.pendingWrites, 0);
});

test('the requests of a closed connection do not delay later ones', () => {
  const world = new World();
  const [gone, other] = [clientOf(1), clientOf(2)];
  world.ask(gone, 5, OpCode.delete);
  world.ask(other, 8, OpCode.delete);
  world.commit(1, 5);
  world.commit(2, 8);
  // Answers to closed connections are dropped later; the order matters here.
  assert.deepEqual(world.seen, ['1#5', '2#8']);
  assert.equal(world.route.pending.count, 0);
});

test('a sync is answered in order with the writes', () => {
  const world = new World();
  const client = clientOf(1);
  world.ask(client, 1, OpCode.sync);
  world.ask(client, 2, OpCode.delete);
  world.ask(client, 3, OpCode.sync);
  assert.equal(world.route.answerSync(), true);
  world.commit(1, 2);
  assert.equal(world.route.answerSync(), true);
  assert.deepEqual(world.seen, ['1#1', '1#2', '1#3']);
});

test('an answer to a sync that was not asked for is refused', () => {
  const world = new World();
  assert.equal(world.route.answerSync(), false);
  world.ask(clientOf(1), 2, OpCode.delete);
  assert.equal(world.route.answerSync(), false);
});

test('a session that ends elsewhere is closed here before its transaction is applied', () => {
  const world = new World();
  world.commit(4, 0, OpCode.closeSession);
  assert.deepEqual(world.seen, ['end 4', '-']);
});

test('the answer to a revalidation goes to the connection that asked, once', () => {
  const world = new World();
  const [a, b] = [clientOf(1), clientOf(2)];
  world.route.revalidate(a, 1, 0);
  world.route.revalidate(b, 2, 0);
  world.route.onRevalidated({ sessionHi: 2, sessionLo: 0, result: 'expired' });
  for (const sessionHi of [3, 1, 1]) {
    world.route.onRevalidated({ sessionHi, sessionLo: 0, result: 'lives' });
  }
  assert.deepEqual(world.seen, ['2 gone', '1 lives']);
});

test('each revalidation of a session is confirmed at most once, and before its answer', () => {
  const world = new World();
  for (const id of [1, 2, 3]) world.route.revalidate(clientOf(id), 1, 0);
  const results = ['confirmed', 'confirmed', 'lives', 'confirmed', 'confirmed', 'lives'] as const;
  for (const result of results) world.route.onRevalidated({ sessionHi: 1, sessionLo: 0, result });
  assert.deepEqual(world.seen, ['1 confirmed', '2 confirmed', '1 lives', '3 confirmed', '2 lives']);
});

test('thousands of requests leave no memory in use', () => {
  const world = new World();
  const client = clientOf(1);
  for (let round = 0; round < 5; round++) {
    for (let xid = 0; xid < 3000; xid++) world.ask(client, xid, OpCode.delete);
    for (let xid = 0; xid < 3000; xid++) world.commit(1, xid);
    assert.equal(world.route.pendingBytes, 0);
    assert.equal(world.route.pending.count, 0);
  }
  assert.equal(world.seen.length, 15_000);
});
