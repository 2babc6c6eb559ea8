import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { JuteWriter } from '@meerkat/protocol';
import { SimdChecksums } from '../../simd/simd-checksums.ts';
import { recordEnd } from './log-format.ts';
import { writeRecordChecksums } from './record-checksums.ts';

const simd = new SimdChecksums();

/** Compares both ways with zlib, which ends its stream with the Adler-32 of the content. */
function checkGroup(lengths: readonly number[]): void {
  const bodies = lengths.map((length) => Buffer.alloc(length, `\xff\xfe${length}`, 'latin1'));
  const sumOfZlib = (body: Buffer) => deflateSync(body, { level: 0 }).subarray(-4).readInt32BE();
  const expected = groupOf(bodies, sumOfZlib).written();
  for (const module of [simd, null]) {
    const group = groupOf(bodies, () => 0);
    writeRecordChecksums(group, 1, group.length, module);
    assert.deepEqual(group.written(), expected);
  }
}

function groupOf(bodies: readonly Buffer[], checksumOf: (body: Buffer) => number): JuteWriter {
  const writer = new JuteWriter();
  writer.writeByte(7);
  for (const body of bodies) {
    writer.writeLong(0, checksumOf(body));
    writer.writeBuffer(body);
    writer.writeByte(recordEnd);
  }
  return writer;
}

test('records of all short lengths get the checksums of zlib', () => {
  checkGroup(Array.from({ length: 500 }, (_, i) => i + 1));
});

test('the end of a window may fall on any byte of a record', () => {
  for (let length = 65_490; length <= 65_540; length++) checkGroup([length, 5, 5]);
});

test('a record that is longer than a window gets its checksum between short ones', () => {
  checkGroup([100, 300_000, 100]);
});
