import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultEnsembleLimits } from '@meerkat/engine';
import { JuteWriter } from '@meerkat/protocol';
import {
  ackEpoch,
  HostileEnsemble,
  hello,
  longs,
  packet,
  tickTimeMs,
  zxidOf,
} from '../testing/hostile-ensemble.ts';
import { assertDisconnected, ensembleOf, servingAs1 } from '../testing/hostile-peers.ts';

const Type = { request: 1, ack: 3, ping: 5, revalidate: 6 } as const;

function until(ensemble: HostileEnsemble, isSo: () => boolean): void {
  for (let ms = 0; ms < 10_000 && !isSo(); ms++) ensemble.run(1);
  assert.equal(isSo(), true, ensemble.lines.join('\n'));
}

test('a follower that came back to an idle leader stays', () => {
  const ensemble = ensembleOf();
  ensemble.write('a');
  ensemble.write('b');
  const follower = ensemble.member(1);
  follower.crash('power');
  ensemble.run(1000);
  follower.start();
  ensemble.untilServing(3);
  ensemble.takeLines();
  ensemble.ticks(30);
  assert.deepEqual(ensemble.takeLines(), []);
});

test('a peer that sends garbage is disconnected', () => {
  const ensemble = ensembleOf();
  const garbage = [
    Buffer.from('GET / HTTP/1.1\r\nHost: zoo\r\n\r\n'),
    Buffer.from('stat\nstat\nstat\nstat\nstat\n'),
    Buffer.alloc(64),
    Buffer.alloc(64, 0xff),
    Buffer.concat([hello(1).subarray(0, 16), Buffer.alloc(64, 0x7f)]),
  ];
  for (const bytes of garbage) {
    const peer = ensemble.peer('intruder');
    peer.dial('host3', bytes);
    assertDisconnected(
      ensemble,
      peer,
      /^3: learner lost of -1: a learner from intruder is disconnected/,
    );
  }
});

test('a peer that sends nothing, or half a packet, is disconnected in time', () => {
  for (const length of [0, 1, 15, 20, hello(1).length - 1]) {
    const ensemble = ensembleOf();
    const peer = ensemble.peer('intruder');
    peer.dial('host3', hello(1).subarray(0, length));
    ensemble.ticks(8);
    assert.equal(peer.isClosed, false);
    ensemble.ticks(5);
    assertDisconnected(ensemble, peer, /it has sent nothing within its time limit/);
  }
});

test('a peer with an endless first packet is disconnected before it needs much memory', () => {
  const ensemble = ensembleOf();
  const peer = ensemble.peer('intruder');
  const endless = packet(11, 0, new Uint8Array(1_000_000));
  peer.dial('host3', endless.subarray(0, 3000));
  assert.equal(peer.isClosed, false);
  peer.send(endless.subarray(3000, 6000));
  assertDisconnected(ensemble, peer, /it sent a packet of more than \d+ bytes too early/);
  const slow = ensemble.peer('intruder');
  slow.dial('host3', endless.subarray(0, 16));
  for (let i = 0; i < 12; i++) {
    ensemble.ticks(1);
    slow.send(Uint8Array.of(1));
  }
  assertDisconnected(ensemble, slow, /it has sent nothing within its time limit/);
});

test('a first packet of the wrong type or protocol is refused', () => {
  const ensemble = ensembleOf();
  const cases: readonly (readonly [Uint8Array, RegExp])[] = [
    [packet(Type.request, -1, longs(0, 0)), /instead of FOLLOWERINFO or OBSERVERINFO/],
    [packet(Type.ack, zxidOf(1, 0)), /instead of FOLLOWERINFO/],
    [packet(99, 0), /type 99 instead of FOLLOWERINFO/],
    [packet(11, 0), /older than that of ZooKeeper 3.4/],
    [packet(11, 0, longs(1)), /older than that of ZooKeeper 3.4/],
    [hello(1, { version: 0xffff }), /protocol version 65535/],
    [hello(1, { version: -1 }), /protocol version -1/],
  ];
  for (const [bytes, why] of cases) {
    const peer = ensemble.peer('intruder');
    peer.dial('host3', bytes);
    assertDisconnected(ensemble, peer, why);
  }
});

test('a server with the id of the leader is told which of the two must change', () => {
  const ensemble = ensembleOf();
  const peer = ensemble.peer('intruder');
  peer.dial('host3', hello(3));
  assertDisconnected(
    ensemble,
    peer,
    /it has the id of this server, 3. Give the server on intruder another/,
  );
});

test('a server with a duplicate id does not replace the active one', () => {
  const ensemble = ensembleOf();
  for (let i = 0; i < 3; i++) {
    const peer = ensemble.peer('intruder');
    peer.dial('host3', hello(1, { acceptedEpoch: 1 + i }));
    assertDisconnected(
      ensemble,
      peer,
      /server 1 is connected from host1 already. Give that server or the one on intruder another id/,
    );
  }
  // Once it is silent for a tick, it may be the same one on another machine.
  ensemble.member(1).crash('power');
  ensemble.fabric.setBlocked('host1', 'host3', true);
  ensemble.ticks(2);
  const successor = ensemble.peer('elsewhere');
  successor.dial('host3', hello(1), ackEpoch(0, 0), packet(Type.ack, zxidOf(1, 0)));
  assert.equal(successor.isClosed, false, ensemble.lines.join('\n'));
});

test('an unknown server may follow, and does not count for a quorum', () => {
  const ensemble = ensembleOf([2, 3]);
  const peer = ensemble.peer('intruder');
  peer.dial('host3', hello(77));
  assert.deepEqual(peer.packets(), ['17 0x100000000']);
  peer.send(ackEpoch(0, 0), packet(Type.ack, zxidOf(1, 0)));
  assert.equal(peer.isClosed, false);
  ensemble.member(2).crash('power');
  ensemble.run(100);
  const before = ensemble.leader.lastProcessedZxid;
  ensemble.write('a');
  peer.send(packet(Type.ack, zxidOf(1, 1)));
  ensemble.run(100);
  assert.equal(ensemble.leader.lastProcessedZxid, before);
});

test('a learner that has promised a later epoch cannot join an earlier one', () => {
  const ensemble = ensembleOf([2, 3]);
  for (const isObserver of [false, true]) {
    const peer = ensemble.peer('intruder');
    peer.dial('host3', hello(77, { acceptedEpoch: 5, isObserver }));
    assert.deepEqual(peer.packets(), ['17 0x100000000']);
    peer.send(ackEpoch(0, 0));
    assertDisconnected(ensemble, peer, /it has accepted epoch 5 and cannot join epoch 1/);
  }
});

test('a server of another ensemble, with a later configuration or a far epoch, changes nothing', () => {
  const ensemble = ensembleOf();
  const other = ensemble.peer('intruder');
  other.dial('host3', hello(9, { configVersion: zxidOf(50, 3) }));
  assertDisconnected(ensemble, other, /a newer configuration, version 3200000003/);
  const future = ensemble.peer('intruder');
  future.dial('host3', hello(9, { acceptedEpoch: 2 ** 21 - 2 }));
  assertDisconnected(ensemble, future, /its accepted epoch 2097150 is out of range/);
  // The accepted epoch of an unknown server does not change the epoch. The server cannot join.
  const intruder = ensemble.peer('intruder');
  intruder.dial('host3', hello(9, { acceptedEpoch: 1000 }));
  assert.deepEqual(intruder.packets(), ['17 0x100000000']);
  ensemble.ticks(12);
  assertDisconnected(ensemble, intruder, /has sent nothing within its time limit/);
});

test('a voter with a far higher epoch does not determine the new epoch during discovery', () => {
  const ensemble = new HostileEnsemble({ real: [2, 3] });
  const peer = ensemble.peer('host1');
  const far = defaultEnsembleLimits.epochsAheadMax + 2;
  for (let i = 0; i < 20; i++) {
    peer.dialLater({ host: 'host3', port: 2888 });
    ensemble.run(20);
    if (peer.stream.isOpen) peer.send(hello(1, { acceptedEpoch: far }));
  }
  ensemble.untilServing(2);
  assert.equal(ensemble.leader.epoch, 1);
});

test('a later accepted epoch claimed for a voter that is not looking does not end the epoch', () => {
  for (const real of [
    [1, 2, 3],
    [2, 3],
  ]) {
    const ensemble = ensembleOf(real);
    for (let i = 1; i <= 50; i++) {
      const peer = ensemble.peer('host1');
      peer.dial('host3', hello(1, { acceptedEpoch: 1 + i }));
      assert.equal(peer.isClosed, true);
      ensemble.run(100);
      assert.equal(ensemble.takeLines().length, 1);
    }
    ensemble.ticks(12);
    assert.equal(ensemble.leader.epoch, 1);
    assert.deepEqual(ensemble.roles, []);
  }
});

test('a later accepted epoch claimed for a rejoining voter does not end the epoch', () => {
  const ensemble = ensembleOf();
  const voter = ensemble.member(1);
  const peer = ensemble.peer('intruder');
  for (let i = 0; i < 5; i++) {
    voter.crash('power');
    ensemble.run(100);
    voter.start();
    // Repeats until the voter has joined.
    for (let ms = 0; ms < 60_000 && !voter.isServing; ms += 20) {
      peer.dialLater({ host: 'host3', port: 2888 });
      ensemble.run(20);
      if (peer.stream.isOpen) peer.send(hello(1, { acceptedEpoch: 900 }));
    }
    assert.equal(voter.isServing, true);
  }
  assert.equal(ensemble.leader.epoch, 1);
  assert.deepEqual([...new Set(ensemble.roles)], ['1 following']);
});

test('a voter that has accepted a later epoch rejoins through a new epoch', () => {
  const ensemble = ensembleOf();
  ensemble.write('a');
  const voter = ensemble.member(1);
  voter.crash('power');
  voter.disk.place(`${voter.config.dataDir}/version-2/acceptedEpoch`, Buffer.from('7'));
  voter.start();
  ensemble.untilServing(3);
  assert.equal(ensemble.leader.epoch, 8);
  const claims = ensemble
    .takeLines()
    .filter((line) => /to have accepted epoch 7, later than/.test(line));
  assert.equal(claims.length, 2);
});

test('a refused learner does not disturb the quorum that is connecting', () => {
  const ensemble = new HostileEnsemble({ real: [2, 3] });
  until(ensemble, () => /^3: listening for learners/m.test(ensemble.lines.join('\n')));
  // Its replies are slow. While it is synchronised, other peers claim its id or the leader's.
  ensemble.fabric.setSlow('host2', 'host3', 300);
  until(ensemble, () => /follower 2 at/.test(ensemble.lines.join('\n')));
  for (const sid of [2, 3]) ensemble.peer('intruder').dial('host3', hello(sid));
  assert.equal(ensemble.member(3).isServing, false);
  ensemble.untilServing(2);
  ensemble.write('a');
  ensemble.run(400);
  assert.equal(ensemble.leader.lastProcessedZxid, zxidOf(1, 1));
});

test('a non-voter accepts an epoch only after a quorum has', () => {
  const ensemble = new HostileEnsemble({ real: [2, 3] });
  until(ensemble, () => /^3: listening for learners/m.test(ensemble.lines.join('\n')));
  ensemble.fabric.setSlow('host2', 'host3', 300);
  const observer = ensemble.peer('intruder');
  observer.dial('host3', hello(9, { isObserver: true }));
  until(ensemble, () => ensemble.member(2).replica?.member?.context.epochs.acceptedEpoch === 1);
  // The promise is on its way: it might never arrive.
  ensemble.run(100);
  assert.deepEqual(observer.packets(), []);
  ensemble.run(400);
  assert.deepEqual(observer.packets(), ['17 0x100000000']);
});

test('a packet other than the expected ACKEPOCH or ACK of NEWLEADER is refused', () => {
  const cases: readonly (readonly [readonly Uint8Array[], RegExp])[] = [
    [[packet(Type.ack, 0)], /instead of ACKEPOCH/],
    [[packet(18, 0)], /instead of ACKEPOCH with an epoch/],
    [[packet(18, 0, new Uint8Array(3))], /instead of ACKEPOCH with an epoch/],
    [[hello(1)], /type 11 instead of ACKEPOCH/],
    [[ackEpoch(0, 0), packet(Type.request, -1, longs(0, 0))], /instead of an ACK of NEWLEADER/],
    [[ackEpoch(0, 0), packet(Type.ack, zxidOf(2, 0))], /instead of an ACK of NEWLEADER/],
    [[ackEpoch(0, 0), packet(Type.ack, zxidOf(1, 1))], /instead of an ACK of NEWLEADER/],
  ];
  for (const [messages, why] of cases) {
    const ensemble = ensembleOf([2, 3]);
    const peer = ensemble.peer('host1');
    peer.dial('host3', hello(1), ...messages);
    const lines = ensemble.takeLines().filter((line) => !/syncing|stream ended/.test(line));
    ensemble.lines.push(...lines);
    assertDisconnected(ensemble, peer, why);
  }
});

test('a peer that acknowledges an unknown proposal is disconnected, and nothing is committed', () => {
  const ensemble = ensembleOf([2, 3]);
  const peer = servingAs1(ensemble);
  ensemble.write('a');
  const { lastProcessedZxid } = ensemble.leader;
  peer.send(packet(Type.ack, lastProcessedZxid));
  assert.equal(peer.isClosed, false);
  peer.send(packet(Type.ack, lastProcessedZxid + 1));
  assertDisconnected(ensemble, peer, /acknowledges 0x100000002, which was never proposed/);
});

test('a REQUEST that is malformed fails or disconnects its learner, and the next ones are served', () => {
  const head = (type: number): Uint8Array => {
    const writer = new JuteWriter(16);
    writer.writeLong(0, 0);
    writer.writeInt(7);
    writer.writeInt(type);
    return writer.toBytes();
  };
  // Each write becomes a failed transaction. Learners never forward other operations.
  const writes = [1, 2, 5, 7, 13, 14, 15, 16, 19, 20, 21, -10];
  const bodies = [
    new Uint8Array(0),
    new Uint8Array(3),
    Buffer.alloc(40, 0xff),
    Buffer.alloc(40, 0x7f),
    Buffer.alloc(40),
  ];
  const ensemble = ensembleOf([2, 3]);
  const peer = servingAs1(ensemble);
  for (const type of writes) {
    for (const body of bodies) {
      const before = ensemble.leader.lastProcessedZxid;
      peer.send(packet(Type.request, -1, Buffer.concat([head(type), body])));
      assert.equal(ensemble.leader.lastProcessedZxid, before + 1, `type ${type}`);
      peer.send(packet(Type.ack, before + 1));
    }
  }
  assert.equal(peer.isClosed, false);
  assert.deepEqual(ensemble.takeLines(), []);
  for (const type of [0, 3, 4, 8, 11, 12, 100, 101, 106, -1, 2 ** 31 - 1]) {
    const other = type === 0 ? peer : servingAs1(ensemble);
    other.send(packet(Type.request, -1, head(type)));
    assertDisconnected(
      ensemble,
      other,
      new RegExp(`forwarded a request with operation code ${type}$`),
    );
  }
});

test('a session whose id would denote another kind of znode is not created', () => {
  const ensemble = ensembleOf([2, 3]);
  const peer = servingAs1(ensemble);
  const writer = new JuteWriter(32);
  writer.writeLong(-1, -1);
  writer.writeInt(0);
  writer.writeInt(-10);
  writer.writeInt(30_000);
  peer.send(packet(Type.request, -1, writer.toBytes()));
  assertDisconnected(ensemble, peer, /session whose id marks an extended type/);
});

test('a packet that is too short or has invalid ids disconnects its learner', () => {
  const cases: readonly (readonly [Uint8Array, RegExp])[] = [
    [packet(Type.request, -1), /instead of a whole REQUEST/],
    [packet(Type.request, -1, new Uint8Array(15)), /instead of a whole REQUEST/],
    [packet(Type.revalidate, -1), /instead of a whole REVALIDATE/],
    [packet(Type.revalidate, -1, new Uint8Array(11)), /instead of a whole REVALIDATE/],
    [packet(Type.ping, -1, new Uint8Array(1)), /instead of a whole PING/],
    [packet(Type.ping, -1, new Uint8Array(25)), /instead of a whole PING/],
    [
      Buffer.concat([packet(Type.ping, -1).subarray(0, 16), Buffer.alloc(4, 0x7f)]),
      /it sent a malformed packet/,
    ],
  ];
  for (const [bytes, why] of cases) {
    const ensemble = ensembleOf([2, 3]);
    const peer = servingAs1(ensemble);
    peer.send(bytes);
    assertDisconnected(ensemble, peer, why);
  }
});

test('pings and revalidations of unknown sessions are answered and change nothing', () => {
  const ensemble = ensembleOf([2, 3]);
  const peer = servingAs1(ensemble);
  // The received bytes included a snapshot.
  peer.stream.heard.length = 0;
  const flood: Uint8Array[] = [];
  for (let i = 0; i < 5000; i++) {
    const question = new JuteWriter(12);
    question.writeLong(i, i);
    question.writeInt(i % 2 === 0 ? -1 : 2 ** 31 - 1);
    flood.push(packet(Type.revalidate, -1, question.toBytes()));
    flood.push(packet(Type.ping, -1, question.toBytes()));
  }
  peer.send(Buffer.concat(flood));
  ensemble.run(100);
  assert.equal(peer.isClosed, false);
  assert.equal(peer.packets().filter((each) => each === '6 -1').length, 5000);
  assert.equal([...(ensemble.leader.replica?.state.sessions.all() ?? [])].length, 0);
});

test('a thousand silent streams do not displace other learners', () => {
  const ensemble = ensembleOf();
  const crowd = ensemble.peer('intruder');
  for (let i = 0; i < 1200; i++) crowd.dialLater({ host: 'host3', port: 2888 });
  ensemble.run(200);
  const open = crowd.streams.filter(({ isClosed }) => !isClosed).length;
  assert.equal(open, defaultEnsembleLimits.namelessLearnersMax);
  ensemble.member(1).crash('kill');
  ensemble.run(100);
  ensemble.member(1).start();
  ensemble.untilServing(3);
  assert.equal(ensemble.leader.id, 3);
  assert.deepEqual(ensemble.roles, ['1 following']);
  ensemble.write('a');
  ensemble.ticks(12);
  assert.equal(crowd.streams.filter(({ isClosed }) => !isClosed).length, 0);
});

test('streams that close in the middle of a packet and reconnect leak nothing', () => {
  const ensemble = ensembleOf([2, 3]);
  const whole = Buffer.concat([
    hello(1),
    ackEpoch(0, 0),
    packet(Type.ack, zxidOf(1, 0)),
    packet(Type.ping, 0, new Uint8Array(12)),
  ]);
  for (let length = 0; length <= whole.length; length += 3) {
    const peer = ensemble.peer('host1');
    peer.dial('host3', whole.subarray(0, length));
    peer.network.close(peer.stream.id);
    ensemble.run(50);
  }
  ensemble.run(tickTimeMs);
  assert.equal(ensemble.leader.replica?.member?.learners.length, 1);
  assert.deepEqual(ensemble.roles, []);
});
