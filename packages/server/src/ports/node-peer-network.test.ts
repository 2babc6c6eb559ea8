import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import test from 'node:test';
import {
  dialTimedOut,
  type NetworkAddress,
  type PeerListenerEvents,
  type PeerStreamEvents,
} from '@meerkat/engine';
import { mockNameServer } from '../testing/name-server.ts';
import { NodePeerNetwork } from './node-peer-network.ts';
import type { PeerSecurity } from './peer-security.ts';

/** The network of one process, which emits its events. */
class Process extends EventEmitter implements PeerListenerEvents, PeerStreamEvents {
  readonly network = new NodePeerNetwork();
  received = '';
  receivedBytes = 0;
  chunks = 0;
  isOrdering = false;

  /** Calls the network, which must not emit events before it returns. */
  order<T>(action: (network: NodePeerNetwork) => T): T {
    this.isOrdering = true;
    const result = action(this.network);
    this.isOrdering = false;
    return result;
  }

  onPeerListening(listener: number, port: number): void {
    this.#tell('listening', listener, port);
  }

  onPeerListenFailed(listener: number, reason: string): void {
    this.#tell('failed', listener, reason);
  }

  onPeerAccepted(_listener: number, stream: number, from: NetworkAddress): PeerStreamEvents {
    this.#tell('accepted', stream, from);
    return this;
  }

  onPeerOpened(stream: number): void {
    this.#tell('opened', stream);
  }

  onPeerBytes(stream: number, bytes: Uint8Array, start: number, end: number): void {
    this.chunks += 1;
    this.receivedBytes += end - start;
    if (this.receivedBytes < 1000)
      this.received += Buffer.from(bytes.subarray(start, end)).toString();
    this.#tell('bytes', stream);
  }

  onPeerDrained(stream: number): void {
    this.#tell('drained', stream);
  }

  onPeerClosed(stream: number, reason: string): void {
    this.#tell('closed', stream, reason);
  }

  #tell(event: string, ...what: readonly unknown[]): void {
    assert.equal(this.isOrdering, false, `${event} was emitted before the call returned`);
    this.emit(event, ...what);
  }
}

/** Returns two processes that are connected by a stream. */
async function connected(): Promise<{
  dialler: Process;
  acceptor: Process;
  out: number;
  in_: number;
  address: NetworkAddress;
}> {
  const acceptor = new Process();
  acceptor.order((network) => network.listen({ host: '127.0.0.1', port: 0 }, acceptor));
  const [, port] = (await once(acceptor, 'listening')) as [number, number];
  const address = { host: 'localhost', port };
  const dialler = new Process();
  const accepted = once(acceptor, 'accepted');
  const out = dialler.order((network) => network.dial({ host: '127.0.0.1', port }, 5000, dialler));
  await once(dialler, 'opened');
  const [in_, from] = (await accepted) as [number, NetworkAddress];
  assert.equal(from.host, '127.0.0.1');
  return { dialler, acceptor, out, in_, address };
}

test('bytes arrive in both directions, a single write as a single chunk', async () => {
  const { dialler, acceptor, out, in_ } = await connected();
  const bytes = Buffer.from('..hello..');
  const got = once(acceptor, 'bytes');
  assert.equal(
    dialler.order((network) => network.send(out, bytes, 2, 7)),
    true,
  );
  await got;
  assert.equal(acceptor.received, 'hello');
  assert.equal(acceptor.chunks, 1);
  const back = once(dialler, 'bytes');
  acceptor.order((network) => network.send(in_, bytes, 2, 4));
  await back;
  assert.equal(dialler.received, 'he');
  const closed = [once(dialler, 'closed'), once(acceptor, 'closed')];
  dialler.order((network) => network.close(out));
  await Promise.all(closed);
  acceptor.network.destroyAll();
});

test('close() sends all bytes first, and a closed stream emits no events', async () => {
  const { dialler, acceptor, out } = await connected();
  const big = new Uint8Array(8 * 1024 * 1024);
  assert.equal(
    dialler.order((network) => network.send(out, big, 0, big.length)),
    false,
  );
  assert.ok(dialler.network.unsentBytes(out) > 0);
  dialler.on('drained', () => assert.fail('a closed stream emitted an event'));
  dialler.order((network) => network.close(out));
  await once(acceptor, 'closed');
  assert.equal(acceptor.receivedBytes, big.length);
  assert.equal(dialler.network.send(out, big, 0, 1), true);
  acceptor.network.destroyAll();
});

test('onPeerDrained is called when a slow peer has read all bytes', async () => {
  const { dialler, acceptor, out, in_ } = await connected();
  acceptor.order((network) => network.setReading(in_, false));
  const big = new Uint8Array(8 * 1024 * 1024);
  dialler.order((network) => network.send(out, big, 0, big.length));
  acceptor.order((network) => network.setReading(in_, true));
  await once(dialler, 'drained');
  assert.equal(dialler.network.unsentBytes(out), 0);
  const closed = once(acceptor, 'closed');
  dialler.order((network) => network.destroy(out));
  await closed;
  acceptor.network.destroyAll();
});

test('onPeerDrained follows a hello that is unsent when the stream opens', async (t) => {
  const { dialler, acceptor, address } = await connected();
  const security: PeerSecurity = {
    accept: () => assert.fail('this network only dials'),
    dial(socket, _target, onDone) {
      // TLS counts a write as unsent until the next turn.
      socket.cork();
      socket.write('hello');
      setImmediate(() => socket.uncork());
      onDone({ socket, isTls: true, received: new Uint8Array(0), checkClaim: () => null });
    },
    close() {},
  };
  const network = new NodePeerNetwork(false, undefined, security);
  t.after(() => {
    for (const each of [network, dialler.network, acceptor.network]) each.destroyAll();
  });
  const stream = network.dial({ host: '127.0.0.1', port: address.port }, 5000, dialler);
  await once(dialler, 'opened');
  assert.equal(network.unsentBytes(stream), 5);
  await once(dialler, 'drained');
  assert.equal(network.unsentBytes(stream), 0);
});

test('a dial without an answer ends with the reason that the election knows', async (t) => {
  const { dialler, acceptor, address } = await connected();
  const network = new NodePeerNetwork(false, undefined, { accept() {}, dial() {}, close() {} });
  t.after(() => {
    for (const each of [network, dialler.network, acceptor.network]) each.destroyAll();
  });
  const stream = network.dial({ host: '127.0.0.1', port: address.port }, 1, dialler);
  assert.deepEqual(await once(dialler, 'closed'), [stream, dialTimedOut]);
});

test('failures to connect and to listen are reported with the system error code', async () => {
  const { dialler, acceptor, out, address } = await connected();
  const other = new Process();
  other.order((network) => network.listen({ host: '127.0.0.1', port: address.port }, other));
  const [, taken] = (await once(other, 'failed')) as [number, string];
  assert.equal(taken, 'EADDRINUSE');
  dialler.order((network) => network.destroy(out));
  await once(dialler, 'closed');
  acceptor.network.destroyAll();
  const dead = dialler.order((network) => {
    return network.dial({ host: '127.0.0.1', port: address.port }, 5000, dialler);
  });
  const [stream, refused] = (await once(dialler, 'closed')) as [number, string];
  assert.equal(stream, dead);
  assert.equal(refused, 'ECONNREFUSED');
  const late = dialler.order((network) =>
    network.dial({ host: '127.0.0.1', port: 9 }, 5000, dialler),
  );
  dialler.order((network) => network.destroy(late));
  const [gone] = (await once(dialler, 'closed')) as [number, string];
  assert.equal(gone, late);
});

for (const state of ['failing', 'silent'] as const) {
  test(`a member listens on the last address of its name while DNS is ${state}`, async (t) => {
    const dns = mockNameServer(t);
    const member = new Process();
    t.after(() => member.network.destroyAll());
    const listen = (): Promise<unknown> => {
      member.order((network) => network.listen({ host: `${state}.test`, port: 0 }, member));
      return Promise.race([once(member, 'listening'), once(member, 'failed')]).then(
        (all: unknown[]) => all[1],
      );
    };
    dns.state = 'failing';
    assert.equal(await listen(), 'EAI_AGAIN');
    dns.state = 'up';
    assert.equal(typeof (await listen()), 'number');
    dns.state = state;
    assert.equal(typeof (await listen()), 'number');
  });
}

test('a member that has only been accepted can be dialled by its name while DNS fails', async (t) => {
  const dns = mockNameServer(t);
  const { dialler, out, acceptor, address } = await connected();
  t.after(() => {
    for (const { network } of [dialler, acceptor]) network.destroyAll();
  });
  dialler.network.checkPeer(out, { id: 2, hosts: ['accepted.test'], memberHosts: [] });
  dns.state = 'failing';
  await Promise.resolve();
  dialler.network.dial({ host: 'accepted.test', port: address.port }, 5000, dialler);
  const events = ['opened', 'closed'].map((event) => once(dialler, event).then(() => event));
  assert.equal(await Promise.race(events), 'opened');
});
