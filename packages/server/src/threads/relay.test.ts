import assert from 'node:assert/strict';
import test from 'node:test';
import type { ClientStream } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import { Relay } from './relay.ts';
import { RemoteStream } from './remote-stream.ts';
import { Recorder } from './testing/recorder.ts';

/** A remote stream and its relay without a ring between them, and a socket that records calls. */
function setUp() {
  const none: Uint8Array = new Uint8Array(0);
  const remote: RemoteStream = new RemoteStream(1, {
    send: (kind, _id, bytes = none) => relay.onRecord(kind, bytes, bytes.length),
  });
  const send = (kind: number, _id: number, bytes = none): void =>
    remote.onRecord(kind, bytes, bytes.length);
  const relay = new Relay(1, { send, post: () => {} }, () => {});
  const calls: string[] = [];
  const socket: ClientStream = {
    secure: false,
    identities: [],
    unsentBytes: 0,
    isFull: false,
    start: () => {},
    send: (bytes) => calls.push(String(bytes)) > 0,
    setReading: (reading) => calls.push(reading ? 'resume' : 'pause'),
    close: () => calls.push('close'),
    destroy: () => calls.push('destroy'),
  };
  return { remote, relay, socket, calls, events: new Recorder(remote) };
}

test('the socket of a paused stream is read for one window, also in single bytes', async () => {
  const { ioWindowBytes, ioRecordBytesMin } = serverLimits;
  for (const length of [1, 1024]) {
    const { remote, relay, socket, calls, events } = setUp();
    relay.start(socket);
    remote.setReading(false);
    const reads = ioWindowBytes / Math.max(length, ioRecordBytesMin);
    for (let count = 0; count < reads; count++) relay.onBytes(new Uint8Array(length), length);
    assert.deepEqual([calls, events.length], [['pause'], 0]);
    remote.setReading(true);
    await events.until(() => events.length === reads * length);
    assert.equal(calls.at(-1), 'resume');
  }
});

test('records that arrive before the socket take effect in order', () => {
  const { remote, relay, socket, calls } = setUp();
  const bytes = Buffer.from('early');
  remote.send(bytes);
  bytes.fill(0);
  remote.close();
  relay.start(socket);
  assert.deepEqual(calls, ['early', 'close']);
});
