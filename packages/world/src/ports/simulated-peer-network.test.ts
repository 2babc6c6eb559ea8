import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerStreamEvents } from '@meerkat/engine';
import { ManualClock } from './manual-clock.ts';
import { ProcessClock } from './process-clock.ts';
import { SeededRandom } from './seeded-random.ts';
import { PeerFabric } from './simulated-peer-network.ts';

test('each direction of a stream resumes at its own next retransmission', () => {
  const { clock, seen, setDown, dial, send } = twoHosts();
  dial();
  clock.advance(1000);
  setDown(true);
  send('a', 1);
  clock.advance(3000);
  send('b', 2);
  clock.advance(500);
  setDown(false);
  send('a', 3);
  clock.advance(10_000);
  // 200 + 400 ms for b, and 200 + 400 + 800 + 1600 + 3200 ms for a.
  assert.deepEqual(seen, ['open at 0', '2 at 4600', '1 at 7200', '3 at 7200']);
});

test('a dial is repeated after one, three and seven seconds', () => {
  const { clock, seen, setDown, dial } = twoHosts();
  setDown(true);
  dial();
  clock.advance(3500);
  setDown(false);
  clock.advance(10_000);
  assert.deepEqual(seen, ['open at 7000']);
});

function twoHosts() {
  const clock = new ManualClock();
  const options = { latencyMs: [0, 0], systemBytesMax: 1000, backsOff: true } as const;
  const fabric = new PeerFabric(clock, new SeededRandom(1), options);
  const networkOf = (host: string) => fabric.networkOf(host, new ProcessClock(clock));
  const hosts = { a: networkOf('a'), b: networkOf('b') };
  const streams = { a: 0, b: 0 };
  const beganMs = clock.monotonicMs();
  const seen: string[] = [];
  const events: PeerStreamEvents = {
    onPeerOpened: () => seen.push(`open at ${clock.monotonicMs() - beganMs}`),
    onPeerBytes: (_stream, bytes, start) =>
      seen.push(`${bytes[start]} at ${clock.monotonicMs() - beganMs}`),
    onPeerDrained: () => {},
    onPeerClosed: () => seen.push('closed'),
  };
  const address = { host: 'b', port: 1 };
  hosts.b.listen(address, {
    onPeerListening: () => {},
    onPeerListenFailed: () => assert.fail('the port is free'),
    onPeerAccepted: (_listener, stream) => {
      streams.b = stream;
      return events;
    },
  });
  return {
    clock,
    seen,
    setDown: (isDown: boolean) => {
      fabric.setBlocked('a', 'b', isDown);
      fabric.setBlocked('b', 'a', isDown);
    },
    dial: () => {
      streams.a = hosts.a.dial(address, 20_000, events);
    },
    send: (from: 'a' | 'b', byte: number) =>
      hosts[from].send(streams[from], Uint8Array.of(byte), 0, 1),
  };
}
