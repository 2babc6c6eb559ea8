import assert from 'node:assert/strict';
import test from 'node:test';
import {
  ElectionLinks,
  electorDefaults,
  encodeInitialMessage,
  encodeNotification,
  type NetworkAddress,
  type PeerListenerEvents,
  PeerState,
  type PeerStreamEvents,
  parseQuorumConfig,
  QuorumView,
  quorumVerifierOf,
} from '@meerkat/engine';
import {
  ManualClock,
  PeerFabric,
  ProcessClock,
  SeededRandom,
  type SimulatedPeerNetwork,
} from '@meerkat/world';

const view = new QuorumView(
  quorumVerifierOf(
    parseQuorumConfig(
      'server.1=host1:1:3888\nserver.2=host2:1:3888\nserver.3=nowhere:1:3888|host3:1:3888\nserver.4=host4:1:3888',
    ),
  ),
);

/** The links of servers on a simulated network, and hosts that send arbitrary bytes. */
class World {
  readonly clock = new ManualClock();
  readonly fabric: PeerFabric = new PeerFabric(this.clock, new SeededRandom(1), {
    latencyMs: [1, 5],
    systemBytesMax: 100_000,
  });
  /** `server: message`, in order. */
  readonly heard: string[] = [];
  readonly notices: string[] = [];

  server(myId: number): { links: ElectionLinks; network: SimulatedPeerNetwork } {
    const clock = new ProcessClock(this.clock);
    const network = this.fabric.networkOf(`host${myId}`, clock);
    const options = { ...electorDefaults, myId, multiAddressEnabled: true };
    const links = new ElectionLinks(
      options,
      view,
      { clock, peers: network },
      {
        onMessage: (sid, bytes, start, end) => {
          this.heard.push(
            `${myId} from ${sid}: ${Buffer.from(bytes.subarray(start, end)).toString()}`,
          );
        },
        onLinkUp: (sid) => this.heard.push(`${myId} up ${sid}`),
        onLinkLost: (sid) => this.heard.push(`${myId} lost ${sid}`),
        onUnreachable: () => undefined,
        onNotice: (notice) => this.notices.push(`${myId}: ${notice.kind}`),
      },
    );
    network.listen(
      { host: network.host, port: 3888 },
      {
        onPeerListening: () => {},
        onPeerListenFailed: () => assert.fail(),
        onPeerAccepted: (_listener, stream, from) => {
          links.accept(stream, from);
          return links;
        },
      },
    );
    return { links, network };
  }

  /** A host that opens a stream to server `sid`, sends bytes, and records the response. */
  intruder(sid: number, ...greeting: readonly Uint8Array[]): Intruder {
    const network = this.fabric.networkOf('intruder', new ProcessClock(this.clock));
    const intruder = new Intruder(network, { host: `host${sid}`, port: 3888 }, greeting);
    this.clock.advance(100);
    return intruder;
  }

  settle(): void {
    this.clock.advance(500);
  }

  take(): string[] {
    return this.heard.splice(0);
  }
}

/** A host that is not a server. */
class Intruder implements PeerStreamEvents, PeerListenerEvents {
  readonly network: SimulatedPeerNetwork;
  readonly stream: number;
  readonly #greeting: readonly Uint8Array[];
  isClosed = false;
  dialledBack = 0;
  heard = '';

  constructor(network: SimulatedPeerNetwork, to: NetworkAddress, greeting: readonly Uint8Array[]) {
    this.network = network;
    this.#greeting = greeting;
    network.listen({ host: 'intruder', port: 1 }, this);
    this.stream = network.dial(to, 1000, this);
  }

  onPeerOpened(stream: number): void {
    for (const bytes of this.#greeting) this.network.send(stream, bytes, 0, bytes.length);
  }

  onPeerBytes(_stream: number, bytes: Uint8Array, start: number, end: number): void {
    this.heard += Buffer.from(bytes.subarray(start, end)).toString('latin1');
  }

  onPeerClosed(stream: number): void {
    if (stream === this.stream) this.isClosed = true;
  }

  onPeerAccepted(): PeerStreamEvents {
    this.dialledBack += 1;
    return this;
  }

  onPeerDrained(): void {}
  onPeerListening(): void {}
  onPeerListenFailed(): void {}
}

function frame(text: string): Uint8Array {
  const bytes = Buffer.alloc(4 + text.length);
  bytes.writeInt32BE(text.length);
  bytes.write(text, 4);
  return bytes;
}

function hello(sid: number): Uint8Array {
  return encodeInitialMessage(sid, [{ host: 'intruder', port: 1 }], false);
}

test('of two servers the one with the larger id keeps the stream that it dialled', () => {
  for (const dialler of [1, 2]) {
    const world = new World();
    const one = world.server(1);
    const two = world.server(2);
    (dialler === 1 ? one : two).links.connect(dialler === 1 ? 2 : 1);
    world.settle();
    assert.deepEqual(world.take().sort(), ['1 up 2', '2 up 1']);
    assert.equal(world.fabric.streamCount, 1);
    one.links.send(2, frame('a'));
    two.links.send(1, frame('b'));
    world.settle();
    assert.deepEqual(world.take().sort(), ['1 from 2: b', '2 from 1: a']);
  }
});

test('both dial at once, and one link is left', () => {
  const world = new World();
  const one = world.server(1);
  const two = world.server(2);
  one.links.send(2, frame('a'));
  two.links.send(1, frame('b'));
  world.settle();
  assert.equal(world.fabric.streamCount, 1);
  assert.ok(world.heard.includes('1 from 2: b') && world.heard.includes('2 from 1: a'));
});

test('the newest message waits, and the last is sent again when the link is a new one', () => {
  const world = new World();
  const one = world.server(1);
  one.links.send(2, frame('old'));
  one.links.send(2, frame('new'));
  assert.equal(one.links.hasEmptyQueue(), false);
  world.settle();
  const two = world.server(2);
  world.clock.advance(3000);
  assert.deepEqual(world.take().sort(), ['1 up 2', '2 from 1: new', '2 up 1']);
  assert.equal(one.links.hasEmptyQueue(), true);
  world.fabric.cutAny();
  world.clock.advance(2000);
  assert.deepEqual(world.take().sort(), ['1 lost 2', '2 lost 1']);
  two.links.connect(1);
  world.settle();
  assert.deepEqual(world.take().sort(), ['1 up 2', '2 from 1: new', '2 up 1']);
  one.links.clearMessages();
  world.fabric.cutAny();
  world.clock.advance(2000);
  two.links.connect(1);
  world.settle();
  assert.ok(!world.take().includes('2 from 1: new'));
});

test('a message reaches a server a second after it is back, however long it was away', () => {
  for (const awayMs of [5000, 70_000, 600_000]) {
    const world = new World();
    world.server(1).links.send(2, frame('late'));
    world.clock.advance(awayMs);
    world.server(2);
    world.clock.advance(1100);
    assert.ok(world.take().includes('2 from 1: late'), `after ${awayMs} ms`);
  }
});

test('a server has several addresses, and the next is tried when one does not answer', () => {
  const world = new World();
  world.server(3);
  const one = world.server(1);
  one.links.send(3, frame('hello'));
  world.settle();
  assert.ok(world.take().includes('3 from 1: hello'));
});

test('the next address is tried at once when another server has answered at the first', () => {
  const world = new World();
  world.fabric.misdirect('nowhere', 'host1');
  const one = world.server(1);
  world.server(3);
  world.server(4).links.send(3, frame('hello'));
  world.settle();
  assert.ok(!world.take().includes('3 from 4: hello'));
  const vote = { leader: 1, zxid: 0, electionEpoch: 1, peerEpoch: 0, version: 2, configText: '' };
  one.links.send(4, encodeNotification({ ...vote, state: PeerState.looking, senderId: 1 }));
  world.clock.advance(50);
  assert.deepEqual(world.notices, ['4: other id']);
  assert.ok(world.take().includes('3 from 4: hello'));
});

test('garbage, half a message and a message too long close the stream and are logged', () => {
  const world = new World();
  world.server(1);
  const garbage = world.intruder(1, Buffer.from('GET / HTTP/1.1\r\n\r\n'));
  assert.ok(garbage.isClosed);
  assert.deepEqual(world.notices.splice(0), ['1: refused stream']);
  const half = world.intruder(1, hello(2).subarray(0, 15));
  assert.ok(!half.isClosed);
  world.clock.advance(electorDefaults.helloTimeoutMs);
  world.settle();
  assert.ok(half.isClosed);
  assert.deepEqual(world.notices.splice(0), ['1: refused stream']);
  for (const length of [0, -1, 512 * 1024 + 1]) {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(length);
    const intruder = world.intruder(1, hello(2), frame('fine'), bytes, frame('never'));
    assert.ok(intruder.isClosed);
    assert.deepEqual(world.take(), ['1 up 2', '1 from 2: fine', '1 lost 2']);
    assert.deepEqual(world.notices.splice(0), ['1: refused stream']);
  }
});

test('a peer with the id of this server is detected and ignored', () => {
  const world = new World();
  world.server(2);
  const twin = world.intruder(2, hello(2), frame('me'));
  assert.ok(twin.isClosed);
  assert.deepEqual(world.notices, ['2: own id']);
  assert.deepEqual(world.take(), []);
});

test('an intruder with the id of a member does not break the link with that member', () => {
  const world = new World();
  const one = world.server(1);
  const two = world.server(2);
  two.links.connect(1);
  world.settle();
  world.take();
  const impostor = world.intruder(2, hello(1), frame('lies'));
  world.settle();
  assert.ok(impostor.isClosed);
  assert.equal(impostor.dialledBack, 0);
  one.links.send(2, frame('truth'));
  world.settle();
  assert.deepEqual(
    world.take().filter((line) => line.includes('from')),
    ['2 from 1: truth'],
  );
});

test('servers outside the configuration are dialled back at their address, or accepted when their id is larger', () => {
  const world = new World();
  const two = world.server(2);
  const smaller = world.intruder(2, hello(0));
  world.settle();
  assert.equal(smaller.dialledBack, 1);
  assert.match(smaller.heard, /host2:3888/);
  smaller.network.crash();
  world.intruder(2, hello(9), frame('joining'));
  assert.ok(world.take().includes('2 from 9: joining'));
  two.links.send(9, frame('welcome'));
  world.settle();
  assert.equal(two.links.linkedServers().includes(9), true);
});

test('an observer without an id gets a negative one and is answered on its own stream', () => {
  const world = new World();
  const one = world.server(1);
  const noId = Buffer.from('7fffffffffffffff', 'hex');
  const observer = world.intruder(1, noId, frame('who leads?'));
  assert.deepEqual(world.take(), ['1 up -1', '1 from -1: who leads?']);
  one.links.send(-1, frame('3'));
  world.settle();
  assert.match(observer.heard, /3$/);
});

test('the number of unknown connections is limited', () => {
  const world = new World();
  world.server(1);
  const silent = Array.from({ length: 150 }, () => world.intruder(1));
  assert.equal(silent.filter(({ isClosed }) => isClosed).length, 50);
  const named = Array.from({ length: 150 }, (_, i) => world.intruder(1, hello(1000 + i)));
  assert.equal(named.filter(({ isClosed }) => isClosed).length, 50);
});

for (const [looking, other] of [
  [1, 2],
  [2, 1],
] as const) {
  test(`server ${looking} dials a silent voter whose link has closed, although no message waits`, () => {
    const world = new World();
    const { links } = world.server(looking);
    const { links: stopped, network } = world.server(other);
    links.send(other, frame('vote'));
    world.settle();
    stopped.close();
    world.settle();
    network.crash();
    world.server(other);
    assert.equal(links.linkedServers().includes(other), false);
    world.take();
    links.replaceSilent();
    world.settle();
    assert.ok(world.take().includes(`${other} from ${looking}: vote`));
  });
}
