import { countLines, type Place } from './unexecuted-places.ts';

/** The content of `unexecuted.json`, by the engine's top folders. `.` has the files beside them. */
export type BranchRecord = Readonly<Record<string, FolderRecord>>;

interface FolderRecord {
  /** Number of lines with code that no seed executes. */
  readonly lines: number;
  /** The code that these are, and the tests that cover it instead. */
  readonly reason: string;
}

/** Adds up places and their lines by folder. */
export function sumByFolder(
  files: ReadonlyMap<string, readonly Place[]>,
): Map<string, { places: number; lines: number }> {
  const sums = new Map<string, { places: number; lines: number }>();
  for (const [file, places] of files) {
    const folder = file.includes('/') ? file.slice(0, file.indexOf('/')) : '.';
    const sum = sums.get(folder) ?? { places: 0, lines: 0 };
    sums.set(folder, { places: sum.places + places.length, lines: sum.lines + countLines(places) });
  }
  return sums;
}

/**
 * Returns the number of unexecuted lines that a folder may have. The margin is for rare branches:
 * every change of the engine or the simulator changes which of them the seeds reach.
 */
export function linesMaxOf(record: BranchRecord, folder: string): number {
  return Math.floor((record[folder]?.lines ?? 0) * 1.1) + 10;
}
