import assert from 'node:assert/strict';
import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { test } from 'node:test';
import { RecordPerFrame } from './record-per-frame.ts';

/** Like a TLS socket: a write ends later, and the writes that wait become one record. */
class Socket extends Writable {
  readonly records: string[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.records.push(chunk.toString('latin1'));
    setImmediate(done);
  }

  override _writev(writes: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(writes.map(({ chunk }) => chunk)), '', done);
  }
}

const frame = '\0\0\0\x02ab';

async function recordsOf(...sent: string[]): Promise<string[]> {
  const socket = new Socket();
  const records = new RecordPerFrame(socket);
  for (const text of sent) records.send(Buffer.from(text));
  await finished(socket.end());
  return socket.records;
}

test('a record never has bytes of two frames, wherever the sent bytes are cut', async () => {
  assert.deepEqual(await recordsOf(frame.repeat(3), frame), [frame, frame, frame, frame]);
  for (let cut = 1; cut < frame.length; cut++) {
    const [head, tail] = [frame.slice(0, cut), frame.slice(cut)];
    assert.deepEqual(await recordsOf(frame + head, tail + frame), [frame, head, tail, frame]);
  }
});

test('the answer to a four-letter word is not cut', async () => {
  assert.deepEqual(await recordsOf('Mode: leader\n'), ['Mode: leader\n']);
});

test('writes are joined again once the client has sent two frames in one record', async () => {
  const socket = new Socket();
  const records = new RecordPerFrame(socket);
  // The C client sends the length and the body separately.
  for (const text of [frame, frame.slice(0, 4), frame.slice(4), frame + frame]) {
    assert.equal(records.isActive, true);
    records.onRecord(Buffer.from(text), text.length);
  }
  assert.equal(records.isActive, false);
  for (const text of ['a', 'b', 'c']) socket.write(text);
  await finished(socket.end());
  assert.deepEqual(socket.records, ['a', 'bc']);
});
