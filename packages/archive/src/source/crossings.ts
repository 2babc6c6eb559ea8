import { LogFileReader, type LogSource, timeIn } from '@meerkat/engine';
import { DamagedFileError } from '../base/archive-error.ts';
import { memoryFile } from '../base/memory-file.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import type { Stamp } from '../base/point.ts';
import { openAhead } from './read-records.ts';
import type { Source, SourceLog } from './source.ts';

/** The places at which a history passes a time. There are several if a clock has gone back. */
export interface Crossings {
  /** The zxid of the first transaction after the time; Infinity if there is none. */
  first: number;
  /** The last transaction up to the time, if it follows `first`. */
  last: Stamp | null;
  /** How far the times go back across that time; 0 if they do not. */
  stepMs: number;
}

/**
 * Looks at the times of all transactions, since any of them can be out of order. A log is not read
 * if its index or its name tells enough. Damage hides times, and is left to the reader of a state.
 */
export async function findCrossings(source: Source, timeMs: number): Promise<Crossings> {
  const found: Crossings = { first: Infinity, last: null, stepMs: 0 };
  let highestMs = -Infinity;
  let lastZxid = -1;
  const logs = withoutEarlierDays(await source.logs(), timeMs).map(emptyIfDamaged);
  for await (const { log, file, onRecord } of openAhead(logs, source.readAhead)) {
    const times = source.indexes?.timesOf(log, file);
    const hasCrossed = found.first !== Infinity;
    if (times && (hasCrossed ? times.earliestMs > timeMs : times.latestMs <= timeMs)) {
      highestMs = Math.max(highestMs, times.latestMs);
      continue;
    }
    const reader = new LogFileReader(file, log.path);
    try {
      while (reader.next()) {
        if (isPauseDue()) await pause();
        onRecord();
        const { zxid } = reader;
        if (zxid <= lastZxid) continue;
        lastZxid = zxid;
        const ownMs = timeIn(reader.bytes, reader.start);
        highestMs = Math.max(highestMs, ownMs);
        if (ownMs > timeMs) found.first = Math.min(found.first, zxid);
        else if (highestMs > timeMs) {
          found.last = { zxid, timeMs: ownMs };
          found.stepMs = Math.max(found.stepMs, highestMs - ownMs);
        }
      }
    } finally {
      reader.close();
    }
  }
  return found;
}

/**
 * Leaves out the segments of a store that begin on earlier days, but for the last one. A clock that
 * was ahead only within one of them is not seen, and then the later of the two points is found.
 */
function withoutEarlierDays(logs: readonly SourceLog[], timeMs: number): readonly SourceLog[] {
  const count = logs.findIndex(({ beginsBeforeMs = Infinity }) => !(beginsBeforeMs <= timeMs));
  return logs.slice(count < 0 ? -1 : Math.max(0, count - 1));
}

function emptyIfDamaged(log: SourceLog): SourceLog {
  const open = (): Promise<LogSource> =>
    log.open().catch((error: unknown) => {
      if (!(error instanceof DamagedFileError)) throw error;
      return memoryFile(new Uint8Array());
    });
  return { ...log, open };
}
