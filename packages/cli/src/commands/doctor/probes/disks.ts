import { randomBytes, randomUUID } from 'node:crypto';
import { closeSync, fdatasyncSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  follows,
  LogFileReader,
  listLogs,
  listSnapshots,
  logsFrom,
  type ReplicaConfig,
  versionDirectory,
} from '@meerkat/engine';
import type { Zxid } from '@meerkat/protocol';
import { NodeDisk } from '@meerkat/server';
import { probeLimits } from './limits.ts';

/** Returns the sorted times of synced appends in a directory, ms; null when its disk is full. */
export function probeSyncs(directory: string): number[] | null {
  const path = join(directory, `doctor-${randomUUID()}`);
  const block = randomBytes(probeLimits.syncBytes);
  const endMs = performance.now() + probeLimits.syncsMsMax;
  const timesMs: number[] = [];
  let file: number | undefined;
  try {
    file = openSync(path, 'ax');
    // Without a name, the file also disappears when the doctor is killed.
    rmSync(path);
    do {
      const startMs = performance.now();
      writeFileSync(file, block);
      fdatasyncSync(file);
      timesMs.push(performance.now() - startMs);
    } while (timesMs.length < probeLimits.syncCount && performance.now() < endMs);
    return timesMs.sort((a, b) => a - b);
  } catch (error) {
    if (['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) return null;
    throw error;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/**
 * Waits until the logs lead from `fromZxid` to an applied transaction; returns whether they do.
 * A member applies what a quorum has logged, so its own disk may be behind by up to `syncLimit`.
 */
export async function probeLogged(
  config: ReplicaConfig,
  fromZxid: Zxid,
  zxid: number,
): Promise<boolean> {
  const endMs = performance.now() + (config.ensemble?.syncLimitTicks ?? 0) * config.tickTimeMs;
  while (endOfLogs(join(config.dataLogDir, versionDirectory), fromZxid) < zxid) {
    if (performance.now() >= endMs) return false;
    await delay(probeLimits.logIntervalMs);
  }
  return true;
}

/** Returns the last transaction that the logs reach from `fromZxid` without a gap. */
function endOfLogs(directory: string, fromZxid: Zxid): Zxid {
  const disk = new NodeDisk();
  let lastZxid = fromZxid;
  for (const { path } of logsFrom(listLogs(disk, directory), fromZxid)) {
    const reader = new LogFileReader(disk, path);
    try {
      while (reader.next()) if (follows(lastZxid, reader.zxid)) lastZxid = reader.zxid;
    } finally {
      reader.close();
    }
  }
  return lastZxid;
}

/** A file system with data files. */
export interface Room {
  readonly directory: string;
  readonly freeBytes: number;
  /** The logs and snapshots that were begun there in the last day, without regard to purges. */
  readonly bytesPerHour: number;
}

/** Measures the file systems of `dataLogDir` and `dataDir`. */
export function probeRoom({ dataDir, dataLogDir }: ReplicaConfig, nowMs: number): Room[] {
  const disk = new NodeDisk();
  const logs = growthPerHour(listLogs(disk, join(dataLogDir, versionDirectory)), nowMs);
  const snapshots = growthPerHour(listSnapshots(disk, join(dataDir, versionDirectory)), nowMs);
  const room = (directory: string, bytesPerHour: number) => ({
    directory,
    freeBytes: disk.freeBytes(directory),
    bytesPerHour,
  });
  if (statSync(dataDir).dev === statSync(dataLogDir).dev)
    return [room(dataLogDir, logs + snapshots)];
  return [room(dataLogDir, logs), room(dataDir, snapshots)];
}

const hourMs = 3_600_000;

/** A file was begun after the last change of its predecessor. Sparse padding takes no space. */
function growthPerHour(files: readonly { path: string }[], nowMs: number): number {
  const stats = files.flatMap(({ path }) => statSync(path, { throwIfNoEntry: false }) ?? []);
  const first = stats.findLastIndex(({ mtimeMs }, i) => i === 0 || mtimeMs < nowMs - 24 * hourMs);
  const bytes = stats.slice(first + 1).reduce((sum, { blocks }) => sum + blocks * 512, 0);
  const hours = (nowMs - (stats[first]?.mtimeMs ?? nowMs)) / hourMs;
  return bytes / Math.min(24, Math.max(1, hours));
}
