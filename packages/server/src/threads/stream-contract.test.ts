import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { buffer, text } from 'node:stream/consumers';
import test, { after, type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@meerkat/world';
import { NegotiatingStream } from '../listener/negotiating-stream.ts';
import { IoThread } from './io-thread.ts';
import { MovingStream } from './testing/moving-stream.ts';
import { Recorder } from './testing/recorder.ts';
import {
  localStream,
  socketPair,
  type TestProgram,
  testProgram,
  tlsIdentities,
  useRelayedTls,
} from './testing/transports.ts';

/* The contract of `ClientStream`, for all its kinds. */

const thread = new IoThread<TestProgram>({
  program: testProgram,
  settings: null,
  clock: new ManualClock(),
  onReport: () => {},
});
after(() => thread.close());

/** One frame that is longer than a ring. */
const long = randomBytes(1_500_001).fill(0x7f, 0, 4);

for (const place of process.platform === 'win32'
  ? ['local']
  : ['local', 'relayed', 'remote', 'lent', 'moving']) {
  for (const transport of ['plain', 'TLS'] as const) {
    const canMove = place === 'lent' || place === 'moving';
    if (canMove && transport === 'TLS') continue;
    if (place === 'relayed' && transport === 'plain') continue;
    const kind = `${place} ${transport} stream`;

    /** Opens a connection whose first byte has arrived. */
    const open = async (t: TestContext) => {
      await thread.started;
      if (place === 'relayed') useRelayedTls(t);
      const [client, accepted] = await socketPair(t, transport);
      const moving = canMove ? new MovingStream(accepted, thread) : null;
      const fixed = () =>
        place === 'remote' ? thread.adopt(accepted, transport) : localStream(accepted, transport);
      const stream = moving === null ? fixed() : new NegotiatingStream(moving);
      t.after(() => stream.destroy());
      const events = new Recorder(stream);
      moving?.move();
      if (place === 'moving') t.after(moving?.keepMoving());
      client.write('!');
      await events.until(() => events.length === 1);
      return { client, stream, events };
    };

    test(`a ${kind} knows its peer at the first byte`, async (t) => {
      const { stream } = await open(t);
      const expected = transport === 'TLS' ? [true, tlsIdentities] : [false, []];
      assert.deepEqual([stream.secure, stream.identities], expected);
    });

    test(`a ${kind} delivers all bytes in order, and none while it is paused`, async (t) => {
      const { client, stream, events } = await open(t);
      let isPaused = false;
      events.afterBytes = () => {
        assert.ok(!isPaused);
        isPaused = true;
        stream.setReading(false);
        setImmediate(() => {
          stream.setReading(true);
          isPaused = false;
        });
      };
      client.end(long).resume();
      await events.untilClosed();
      assert.ok(Buffer.concat(events.parts.slice(1)).equals(long));
    });

    test(`a ${kind} sends everything before it closes, and keeps no bytes that it releases`, async (t) => {
      const { client, stream, events } = await open(t);
      for (let at = 0; at < long.length; at = 3 * at + 1) {
        const part = Buffer.from(long.subarray(at, 3 * at + 1));
        if (stream.send(part)) part.fill(0);
      }
      stream.close();
      assert.ok(!events.isClosed);
      assert.ok((await buffer(client)).equals(long));
      await events.untilClosed();
    });

    test(`the long replies of one ${kind} never reach the client of another`, async (t) => {
      const all = [await open(t), await open(t), await open(t)];
      const replies = all.map(() => randomBytes(3_000_000).fill(0x7f, 0, 4));
      const received = all.map(({ client }) => buffer(client));
      for (let at = 0; at < 3_000_000; at += 500_000) {
        for (const [index, { stream }] of all.entries())
          stream.send((replies[index] as Buffer).subarray(at, at + 500_000));
        await nextTurn();
      }
      for (const { stream } of all) stream.close();
      for (const [index, bytes] of (await Promise.all(received)).entries())
        assert.ok(bytes.equals(replies[index] as Buffer));
    });

    test(`a ${kind} is full while its client does not read, and delays no other`, async (t) => {
      const { client, stream, events } = await open(t);
      // The buffers of the kernel take some megabytes first.
      for (let rounds = 0; stream.unsentBytes < 2 * long.length; rounds++) {
        assert.ok(rounds < 100);
        stream.send(long);
        await open(t);
      }
      assert.ok(stream.isFull);
      client.resume();
      await events.until(() => !stream.isFull && stream.unsentBytes === 0);
    });

    test(`a ${kind} answers a client that closes its half after the request`, async (t) => {
      const { client, stream, events } = await open(t);
      events.afterBytes = () => setImmediate(() => stream.send(Buffer.from('imok')));
      assert.equal(await text(client.end('ruok')), 'imok');
      await events.untilClosed();
    });

    test(`a ${kind} that is destroyed with unsent bytes closes once, and stays full`, async (t) => {
      const { client, stream, events } = await open(t);
      const closed = new Promise((resolve) => client.once('close', resolve));
      for (let count = 0; count < 5; count++) stream.send(long);
      stream.setReading(false);
      stream.close();
      stream.destroy();
      assert.ok(!events.isClosed);
      await events.untilClosed();
      stream.send(long);
      stream.destroy();
      assert.ok(stream.isFull);
      client.resume();
      await closed;
    });
  }
}
