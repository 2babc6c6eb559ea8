import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid, InvariantError, JuteError, JuteWriter } from '@meerkat/protocol';
import type { Clock, PeerNetwork, TimerListener } from '../../base/ports.ts';
import { PacketType } from '../wire/packet-types.ts';
import { writeBarePacket } from '../wire/quorum-packet.ts';
import { writeAckEpoch, writeLearnerInfo, zabVersion } from '../wire/sync-packets.ts';
import {
  type HandlerOwner,
  LearnerHandler,
  type LearnerHandlerEvents,
  LearnerStage,
} from './learner-handler.ts';

/** A network that accepts everything or nothing. */
class Network {
  sent: Uint8Array[] = [];
  unsent = 0;
  isDestroyed = false;
  busyMs = 0;
  timers: TimerListener[] = [];
  /** Each send takes a millisecond. */
  readonly clock: Clock = {
    monotonicMs: () => this.sent.length + this.busyMs,
    wallMs: () => 0,
    startTimer: (_delayMs, listener) => this.timers.push(listener),
    cancelTimer: () => this.timers.pop(),
  };
  readonly peers = {
    send: (_stream: number, bytes: Uint8Array, start: number, end: number) => {
      assert.equal(this.isDestroyed, false, 'nothing is sent on a destroyed stream');
      this.sent.push(bytes.slice(start, end));
      return true;
    },
    unsentBytes: () => this.unsent,
    destroy: () => {
      this.isDestroyed = true;
    },
  } as unknown as PeerNetwork;
}

function linkOf(
  network: Network,
  events: Partial<LearnerHandlerEvents & HandlerOwner>,
  unsentBytesMax = 1000,
  toFollowers = new JuteWriter(),
): LearnerHandler {
  const limits = {
    dataBytesMax: 1000,
    authIdsMax: 10,
    authBytesMax: 1000,
    helloBytesMax: 4096,
    streamAheadBytes: 1000,
    sliceMs: 2,
  };
  const address = { host: 'there', port: 1 };
  return new LearnerHandler(
    1,
    address,
    { peers: network.peers, clock: network.clock, packetLimits: limits },
    {
      ...events,
      buffers: { toFollowers, toObservers: new JuteWriter(), unsentBytesMax },
    } as HandlerOwner,
    events as LearnerHandlerEvents,
  );
}

const epochZxid = asZxid(2 ** 32);

/** Returns the handler of a follower that has acknowledged NEWLEADER. */
function syncedLink(network: Network, toFollowers?: JuteWriter): LearnerHandler {
  const events: Partial<LearnerHandlerEvents> = {
    epoch: 1,
    epochZxid,
    onHello: (link) => {
      link.sendEpoch(1);
      return null;
    },
    onEpochAccepted: (link) => link.sendNewLeader(epochZxid, '', asZxid(0)),
    onSynced: () => {},
  };
  const link = linkOf(network, events, 1000, toFollowers);
  const packets = new JuteWriter();
  writeLearnerInfo(packets, { ...link.info, sid: 2, protocolVersion: zabVersion });
  writeAckEpoch(packets, { lastZxid: asZxid(0), currentEpoch: 0, digest: null });
  writeBarePacket(packets, PacketType.ack, epochZxid);
  link.received(packets.bytes, 0, packets.length);
  return link;
}

test('a role can neither skip nor repeat a stage, and a closed handler stays closed', () => {
  assert.throws(() => linkOf(new Network(), {}).sendUpToDate(), InvariantError);
  const link = syncedLink(new Network());
  assert.equal(link.stage, LearnerStage.synced);
  assert.throws(() => link.sendEpoch(2), InvariantError);
  link.close();
  link.sendUpToDate();
  assert.deepEqual([link.stage, link.isForwarding], [LearnerStage.closed, false]);
});

test('a follower gets the shared packets after NEWLEADER, in order with its own', () => {
  const network = new Network();
  const shared = new JuteWriter();
  shared.writeByte(1);
  const link = syncedLink(network, shared);
  shared.writeByte(2);
  link.outbox.writeByte(3);
  shared.writeByte(4);
  link.flush();
  // NEWLEADER ends with -1 for its ids.
  assert.deepEqual([...(network.sent[0]?.subarray(-4) ?? [])], [0xff, 2, 3, 4]);
});

test('an answer without a PING confirms no later round', () => {
  const link = syncedLink(new Network());
  link.sendUpToDate();
  const pings = new JuteWriter(64);
  for (let i = 0; i < 5; i++) writeBarePacket(pings, PacketType.ping, 0);
  link.received(pings.bytes, 0, pings.length);
  assert.equal(link.contact.pings.answered, 0);
  link.contact.onAsked(1);
  link.contact.onAsked(2);
  link.received(pings.bytes, 0, pings.length);
  assert.equal(link.contact.pings.answered, 2);
});

test('a learner is asked once for an arrival, and confirms no other one', () => {
  const broken: string[] = [];
  const link = linkOf(new Network(), {
    onHello: () => null,
    onEpochAccepted: () => {},
    disconnect: (_link, reason) => broken.push(reason),
  });
  const receive = (write: (packets: JuteWriter) => void): void => {
    const packets = new JuteWriter();
    write(packets);
    link.received(packets.bytes, 0, packets.length);
  };
  receive((to) => writeLearnerInfo(to, { ...link.info, sid: 2, protocolVersion: zabVersion }));
  link.sendEpoch(1);
  receive((to) => writeAckEpoch(to, { lastZxid: asZxid(0), currentEpoch: 0, digest: null }));
  link.askToConfirm(2);
  const { length } = link.outbox;
  link.askToConfirm(2);
  assert.equal(link.outbox.length, length);
  receive((to) => writeBarePacket(to, PacketType.confirmEpoch, 2));
  assert.deepEqual([link.confirmedArrival, broken], [2, []]);
  receive((to) => writeBarePacket(to, PacketType.confirmEpoch, 3));
  assert.equal(link.confirmedArrival, 2);
  assert.deepEqual(broken, ['it confirms the epoch, but was not asked to']);
});

test('a learner reads too slowly when more than the limit waits for it', () => {
  const network = new Network();
  const link = linkOf(network, {}, 1000);
  network.unsent = 1000;
  link.outbox.writeInt(1);
  assert.equal(link.flush(), true);
  network.unsent = 1001;
  assert.equal(link.flush(), false);
});

test('the lead of a snapshot does not make a learner too slow for a small limit', () => {
  const network = new Network();
  const link = linkOf(network, {}, 100);
  const writeNext = (writer: JuteWriter) => {
    writer.writeBytes(new Uint8Array(600), 0, 600);
    network.unsent += 600;
    return true;
  };
  link.startStream({ writeNext, close: () => {} });
  assert.deepEqual([link.flush(), network.unsent], [true, 1200]);
  link.outbox.writeBytes(new Uint8Array(2000), 0, 2000);
  assert.equal(link.flush(), false, 'packets that pile up behind it still do');
});

test('packets that wait for a snapshot count towards the limit', () => {
  const network = new Network();
  const bound = 1024 * 1024 + 500;
  const link = linkOf(network, {}, bound);
  // The network is full, so the stream and everything after it wait.
  network.unsent = 1024 * 1024;
  link.startStream({ writeNext: () => assert.fail('nothing more is sent'), close: () => {} });
  link.outbox.writeBytes(new Uint8Array(500), 0, 500);
  assert.equal(link.flush(), true);
  link.outbox.writeBytes(new Uint8Array(1), 0, 1);
  assert.equal(link.flush(), false);
});

test('a learner that reads at once gets its snapshot in slices, and later packets after it', () => {
  const network = new Network();
  const link = linkOf(network, {});
  const sent = () => network.sent.flatMap((bytes) => [...bytes]);
  let pieces = 0;
  link.startStream({
    writeNext: (outbox) => {
      if (pieces === 3) return false;
      outbox.writeByte(++pieces);
      return true;
    },
    close: () => {},
  });
  link.flush();
  link.outbox.writeByte(9);
  link.flush();
  assert.deepEqual(sent(), [1, 2]);
  network.timers.pop()?.onTimer(0);
  assert.deepEqual(sent(), [1, 2, 3, 9]);
  assert.deepEqual(network.timers, []);
});

test('a learner that closes during a pause leaves no timer and no open stream', () => {
  const network = new Network();
  const link = linkOf(network, {});
  let closes = 0;
  link.startStream({ writeNext: () => true, close: () => void closes++ });
  link.flush();
  assert.equal(network.timers.length, 1);
  link.close();
  link.onDrained();
  assert.deepEqual([network.timers, closes, network.sent.length], [[], 1, 2]);
});

test('a saturated leader spends a third of its time on a snapshot', () => {
  const network = new Network();
  const link = linkOf(network, {});
  link.startStream({ writeNext: () => true, close: () => {} });
  link.flush();
  network.busyMs += 30;
  network.timers.pop()?.onTimer(0);
  assert.equal(network.sent.length, 2 + 15);
});

test('a failing stream closes the connection once, and nothing more is sent', () => {
  const network = new Network();
  const ends: string[] = [];
  const link: LearnerHandler = linkOf(network, {
    onStreamFailed: (_link, reason) => {
      ends.push(reason);
      link.close();
    },
  });
  link.startStream({
    writeNext: (outbox) => {
      outbox.writeInt(7);
      throw new JuteError('Cannot read what is damaged');
    },
    close: () => {},
  });
  assert.equal(link.flush(), true);
  assert.equal(ends.length, 1);
  assert.equal(network.sent.length, 0);
});
