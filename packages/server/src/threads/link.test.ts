import assert from 'node:assert/strict';
import test from 'node:test';
import { Worker } from 'node:worker_threads';
import { serverLimits } from '../base/limits.ts';
import { Link } from './link.ts';
import { Kind } from './records.ts';
import { Ring } from './ring.ts';

const total = Number(process.env.RING_RECORDS ?? 20_000);

test('records and long messages return from another thread in order, through full rings', async (t) => {
  const [outgoing, incoming] = [Ring.allocate(16_384), Ring.allocate(16_384)];
  const worker = new Worker(new URL('./testing/echo-worker.ts', import.meta.url), {
    workerData: [outgoing, incoming],
  });
  t.after(() => worker.terminate());
  const payloadOf = (number: number): Buffer => Buffer.alloc(number % 131, `${number},`);
  const last = 'é€'.repeat(10_000);
  let [sent, received] = [0, 0];
  const message = await new Promise((onMessage, reject) => {
    const sendNext = (): void => {
      if (sent < total) link.send(Kind.bytes, sent, payloadOf(sent));
      if (sent++ === total) link.post(last);
    };
    const link = new Link<string, string>({
      outgoing,
      incoming,
      receiver: {
        onMessage,
        onRecord(_kind, stream, bytes, end) {
          assert.equal(stream, received++);
          assert.ok(payloadOf(stream).equals(bytes.subarray(0, end)));
          sendNext();
        },
      },
      sliceMs: 0,
      wake: () => worker.postMessage(null),
      afterBatch: queueMicrotask,
    });
    worker.on('message', () => link.onWake()).on('error', reject);
    while (sent < 1000) sendNext();
  });
  assert.deepEqual([received, message], [total, last]);
});

test('a slice that a pause has used up still reads many records, but not all', () => {
  const [forth, back] = [Ring.allocate(16_384), Ring.allocate(16_384)];
  let received = 0;
  const linkOver = (outgoing: SharedArrayBuffer, incoming: SharedArrayBuffer) =>
    new Link({
      outgoing,
      incoming,
      receiver: { onRecord: () => void received++, onMessage: () => {} },
      sliceMs: 0,
      wake: () => {},
      afterBatch: (publish) => publish(),
    });
  const [writer, reader] = [linkOver(forth, back), linkOver(back, forth)];
  for (let count = 0; count < 1000; count++) writer.send(Kind.credit, 1);
  reader.onWake();
  for (const link of [writer, reader]) link.close();
  assert.equal(received, serverLimits.ioSliceRecordsMin);
});
