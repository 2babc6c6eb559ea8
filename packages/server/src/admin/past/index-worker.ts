/** The program of the thread that indexes logs for one round. It names those it has tried. */
import { parentPort, workerData } from 'node:worker_threads';
import { ArchiveError } from '@meerkat/archive';
import { DiskError } from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';
import { PastFiles, type PastFolders } from './past-files.ts';

/** The data that the thread starts with. */
export interface IndexRound extends PastFolders {
  /** The names of closed logs. */
  readonly names: readonly string[];
}

const round = workerData as IndexRound;
const { source, indexes } = new PastFiles(round);
const endMs = performance.now() + adminLimits.indexRoundMs;
const tried: string[] = [];
for (const log of (await source.logs()).toReversed()) {
  if (!round.names.includes(log.name)) continue;
  tried.push(log.name);
  // A failure is left to the query that needs the log.
  await indexes.build(log).catch((error: unknown) => {
    if (!(error instanceof ArchiveError || error instanceof DiskError)) throw error;
  });
  if (performance.now() >= endMs) break;
}
parentPort?.postMessage(tried);
