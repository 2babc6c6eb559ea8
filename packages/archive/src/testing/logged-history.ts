import { adler32 } from '@meerkat/engine';
import { asZxid, JuteWriter, OpCode, utf8 } from '@meerkat/protocol';
import { memoryFile } from '../base/memory-file.ts';
import type { Source, SourceLog } from '../source/source.ts';

/** A transaction without changes. Its time defaults to 0. */
export type Entry = number | readonly [zxid: number, timeMs: number];

/** Returns a log. `damage` can change its bytes. */
export function logOf(entries: readonly Entry[], damage?: (bytes: Uint8Array) => void): SourceLog {
  const stamps = entries.map((entry) =>
    typeof entry === 'number' ? ([entry, 0] as const) : entry,
  );
  const writer = new JuteWriter(256);
  writer.writeBytes(utf8('ZKLG'.padEnd(16, '\0')), 0, 16);
  for (const [zxid, timeMs] of stamps) {
    const body = Buffer.alloc(36);
    body.writeBigInt64BE(BigInt(zxid), 12);
    body.writeBigInt64BE(BigInt(timeMs), 20);
    body.writeInt32BE(OpCode.error, 28);
    writer.writeLong(0, adler32(body, 0, body.length) | 0);
    writer.writeBuffer(body);
    writer.writeByte(0x42);
  }
  const bytes = writer.bytes.subarray(0, writer.length);
  damage?.(bytes);
  return fileOf('log', stamps[0]?.[0] ?? 0, bytes);
}

/** Returns a source whose snapshots have only names. */
export function sourceOf(
  logs: readonly SourceLog[],
  snapshotZxids: readonly number[] = [],
): Source {
  const snapshots = snapshotZxids.map((zxid) => ({ ...fileOf('snapshot', zxid), timeMs: 0 }));
  return { name: 'data', readAhead: 2, logs: async () => logs, snapshots: async () => snapshots };
}

function fileOf(kind: string, zxid: number, bytes: Uint8Array = new Uint8Array()): SourceLog {
  const name = `${kind}.${zxid.toString(16)}`;
  return { name, path: name, zxid: asZxid(zxid), open: async () => memoryFile(bytes) };
}
