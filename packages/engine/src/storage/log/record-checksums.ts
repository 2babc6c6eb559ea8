import { assert, type JuteWriter } from '@meerkat/protocol';
import { adler32 } from '../../base/checksums.ts';
import { type SimdChecksums, simdFor } from '../../simd/simd-checksums.ts';
import { recordHeadBytes } from './log-format.ts';

/**
 * Fills in the low halves of the checksums of all log records in `bytes[start, end)`. One call of
 * WebAssembly handles hundreds of records.
 */
export function writeRecordChecksums(
  { bytes, view }: JuteWriter,
  start: number,
  end: number,
  simd: SimdChecksums | null = simdFor(end - start),
): void {
  let at = start;
  while (at < end) {
    const next = simd?.sumRecords(bytes, at, end) ?? at;
    at = next > at ? next : writeChecksum(bytes, view, at);
  }
  assert(at === end, 'a group ends with a record', at, end);
}

/** Returns the end of the record. */
function writeChecksum(bytes: Uint8Array, view: DataView, start: number): number {
  const bodyStart = start + recordHeadBytes;
  const bodyEnd = bodyStart + view.getInt32(start + 8);
  view.setUint32(start + 4, adler32(bytes, bodyStart, bodyEnd));
  return bodyEnd + 1;
}
