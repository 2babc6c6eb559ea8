/** Finds the chain that describes the files of a server, and imports the files that have none. */
import { type Disk, DiskError } from '../base/ports.ts';
import { type Chain, chainAt, chainEnd, closedEnd, withEnd } from './chain/chain.ts';
import { type ChainContent, readChainFile } from './chain/chain-file.ts';
import type { DataDirectories } from './files/data-directories.ts';
import { type DataFile, listLogs, versionDirectory } from './files/file-names.ts';
import { LogFileReader } from './log/log-file-reader.ts';
import type { RecoveryReport } from './recover.ts';

/** The evidence of the files `chain`. */
export interface FoundChain {
  /** Null if there is none, or it lacks a log: after a crash, or after another program has run. */
  readonly chain: Chain | null;
  /**
   * The end of the last closed log, if the chain lacks only later logs. No program appends to an
   * old log, so those up to this zxid have nothing after it, unless a cut was interrupted.
   */
  readonly closedZxid?: number | undefined;
  /** The separate `dataLogDir` of the last start, if the present one lacks its chain and logs. */
  readonly formerDirectory: string | null;
}

/** @throws StorageError `formatUnknown` */
export function findChain(disk: Disk, directories: DataDirectories): FoundChain {
  const { snapshots, logs } = directories;
  const ofData = readChainFile(disk, snapshots);
  const ofLogs = logs === snapshots ? ofData : readChainFile(disk, logs);
  const directory = ofData?.directory ?? null;
  const isLeft = ofLogs !== null && ofLogs.moves < (ofData?.moves ?? 0);
  const own = isLeft ? null : (ofLogs?.chain ?? null);
  // An operator who moves the logs may leave their chain behind.
  const former = own !== null || directory === null ? ofData : chainLeftIn(disk, directory);
  const chain = own ?? former?.chain ?? ofLogs?.chain ?? null;
  const files = listLogs(disk, logs);
  const unrecorded = chain && files.find((file) => isUnrecorded(disk, chain, file));
  if (chain && unrecorded) {
    const closedZxid = unrecorded.zxid > chainEnd(chain) ? closedEnd(chain) : undefined;
    return { chain: null, closedZxid, formerDirectory: null };
  }
  const newestZxid = chain?.logs.at(-1)?.firstZxid;
  const hasNewest = files.some(({ zxid }) => newestZxid === undefined || zxid === newestZxid);
  const isOutdated = isLeft && !former?.chain;
  return { chain, formerDirectory: own === null && (isOutdated || !hasNewest) ? directory : null };
}

/** Whether the chain of a separate `dataLogDir` is newer than the file in `dataDir`. */
export function isChainAhead(disk: Disk, { snapshots, logs }: DataDirectories): boolean {
  const [ofData, ofLogs] = [readChainFile(disk, snapshots), readChainFile(disk, logs)];
  return ofData !== null && ofLogs !== null && ofLogs.moves > ofData.moves;
}

/** The server no longer depends on that directory, so it may be unreadable. */
function chainLeftIn(disk: Disk, dataLogDir: string): ChainContent | null {
  try {
    return readChainFile(disk, `${dataLogDir}/${versionDirectory}`);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return null;
  }
}

/** A crash can leave a log without a transaction, which says nothing. */
function isUnrecorded(disk: Disk, chain: Chain, { zxid, path }: DataFile): boolean {
  if (zxid <= chain.startZxid || chain.logs.some(({ firstZxid }) => firstZxid === zxid))
    return false;
  const reader = new LogFileReader(disk, path);
  try {
    return reader.next();
  } finally {
    reader.close();
  }
}

/**
 * Returns the chain of files that a recovery has proved. No log is open, because none is appended
 * to. Unless the recorded chain leads from the snapshot to the end, a new one begins at the
 * snapshot, with the logs as they are.
 */
export function recoveredChain(report: RecoveryReport): Chain {
  const recorded = recordedChain(report);
  if (recorded !== null) return recorded;
  const startZxid = report.snapshot?.zxid ?? 0;
  const read = report.replay?.logs ?? [];
  const logs = read.filter((log) => log.lastZxid > startZxid);
  return {
    ...chainAt(startZxid),
    logs: logs.map(({ firstZxid, lastZxid }) => ({ firstZxid, lastZxid })),
  };
}

/** Returns the recorded chain, closed, if it leads from the snapshot to the end; else null. */
function recordedChain({ chain, snapshot, replay, lastZxid }: RecoveryReport): Chain | null {
  if (chain === null || chain.startZxid > (snapshot?.zxid ?? 0)) return null;
  const last = replay?.logs.find(({ firstZxid }) => firstZxid === chain.logs.at(-1)?.firstZxid);
  const closed = last && last.lastZxid >= chainEnd(chain) ? withEnd(chain, last.lastZxid) : chain;
  return !closed.isOpen && chainEnd(closed) === lastZxid ? closed : null;
}
