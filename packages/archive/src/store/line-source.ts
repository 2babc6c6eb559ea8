import type { LogSource } from '@meerkat/engine';
import { asZxid, counterOf } from '@meerkat/protocol';
import { backupLimits } from '../base/limits.ts';
import { memoryFile } from '../base/memory-file.ts';
import type { Source, SourceLog, SourceSnapshot } from '../source/source.ts';
import { dayEndOf } from './layout.ts';
import type { Line, Range } from './line.ts';
import type { Chunks } from './ports.ts';

/** Keeps an uncompressed snapshot where it can be read synchronously, as in a temporary file. */
export type Stage = (snapshot: Chunks) => Promise<StagedFile>;

/** A long-running process closes the file when it has read it. */
export interface StagedFile extends LogSource {
  close?(): void;
}

/** Returns the restorable ranges of a line as a source. It does not see later additions. */
export async function lineSource(line: Line, stage: Stage): Promise<Source> {
  const { address } = line.objects.store;
  const ranges = await line.ranges();
  const snapshots = ranges
    .flatMap(({ fullBackups }) => fullBackups)
    .map((backup): SourceSnapshot => {
      const { key, zxid, coveredZxid, createdMs: timeMs } = backup;
      let staged: Promise<LogSource> | undefined;
      const open = () => (staged ??= stage(line.readSnapshot(backup)));
      return { ...fileOf(address, key), zxid, coveredZxid, timeMs, open };
    });
  const logs: SourceLog[] = [];
  for (const range of ranges) for await (const log of logsOf(address, range)) logs.push(log);
  return {
    name: line.address,
    readAhead: backupLimits.fetchesMax,
    historyId: () => line.historyId(),
    snapshots: async () => snapshots,
    logs: async () => logs,
  };
}

async function* logsOf(address: string, range: Range): AsyncGenerator<SourceLog> {
  let lastKey: string | null = null;
  for await (const { key, firstZxid: zxid } of range.chain.list()) {
    if (zxid > range.throughZxid) return;
    const previousKey = lastKey;
    const open = () => openSegment(range, key, previousKey);
    // A prune may have removed the segments before the first one.
    const oldestZxid = asZxid(Math.min(range.fullBackups[0]?.zxid ?? 0, zxid - 1));
    const previousZxid = previousKey === null ? oldestZxid : range.chain.baseZxid;
    yield { ...fileOf(address, key), zxid, previousZxid, beginsBeforeMs: dayEndOf(key), open };
    lastKey = key;
  }
}

/** Readers notice a missing segment by its zxids, unless a new epoch begins after it. */
async function openSegment(
  range: Range,
  key: string,
  previousKey: string | null,
): Promise<LogSource> {
  const { chain, fullBackups } = range;
  const segment = await chain.read(key);
  const oldestZxid = fullBackups[0]?.zxid ?? chain.baseZxid;
  if (counterOf(segment.firstZxid) === 1 && segment.previousZxid > oldestZxid) {
    const zxid = previousKey === null ? oldestZxid : (await chain.read(previousKey)).end.zxid;
    if (zxid < segment.previousZxid) throw chain.brokenLink(key, segment, zxid);
  }
  return memoryFile(segment.bytes);
}

function fileOf(address: string, key: string): { path: string; name: string } {
  return { path: `${address}/${key}`, name: key.replace(/^.*\/|\.gz$/g, '') };
}
