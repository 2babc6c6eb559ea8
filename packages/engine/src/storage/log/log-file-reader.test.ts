import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter } from '@meerkat/protocol';
import { adler32Seed, scalarAdler32 } from '../../base/checksums.ts';
import { simdFor } from '../../simd/simd-checksums.ts';
import { LogFileReader } from './log-file-reader.ts';
import { fileVersion, logMagic, recordEnd } from './log-format.ts';

const recordCount = 4000;
/** This record is longer than the memory of the WebAssembly module. */
const longRecord = 2000;

/** Returns a log that is longer than the reader's window, and the offsets of its records. */
function longLog(): { bytes: Uint8Array; offsets: number[] } {
  assert.notEqual(simdFor(2 ** 30), null);
  const writer = new JuteWriter();
  writer.writeLong(logMagic, fileVersion);
  writer.writeLong(0, 0);
  const offsets: number[] = [];
  for (let i = 0; i < recordCount; i++) {
    const body = new Uint8Array(i === longRecord ? 70_000 : 50 + (i % 500)).fill(i, 32);
    offsets.push(writer.length);
    writer.writeLong(0, scalarAdler32(body, 0, body.length, adler32Seed) | 0);
    writer.writeBuffer(body);
    writer.writeByte(recordEnd);
  }
  return { bytes: writer.toBytes(), offsets };
}

function readAll(bytes: Uint8Array): LogFileReader {
  let position = 0;
  const read = (target: Uint8Array, offset: number, length: number): number => {
    const part = bytes.subarray(position, position + length);
    target.set(part, offset);
    position += part.length;
    return part.length;
  };
  const disk = {
    sizeBytes: () => bytes.length,
    openForReading: () => ({ read, close() {} }),
    readRange: () => assert.fail(),
  };
  const reader = new LogFileReader(disk, 'log.1');
  while (reader.next());
  return reader;
}

test('a long log is read to its end', () => {
  const reader = readAll(longLog().bytes);
  assert.deepEqual([reader.record, reader.ending], [recordCount, 'clean']);
});

test('reading a long log stops at the record with a damaged checksum, length, body or end', () => {
  const { bytes, offsets } = longLog();
  for (const record of [999, 1000, 1001, longRecord, longRecord + 1, 3500, recordCount - 1]) {
    const start = offsets[record] as number;
    const end = offsets[record + 1] ?? bytes.length;
    for (const at of [start, start + 5, start + 8, start + 11, start + 50, end - 1]) {
      const damaged = bytes.slice();
      damaged[at] = ~(bytes[at] as number);
      const reader = readAll(damaged);
      assert.equal(reader.record, record, `byte ${at - start}`);
      assert.notEqual(reader.ending, 'clean');
    }
  }
});
