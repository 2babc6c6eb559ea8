/** Finds the chain of a server's logs, also after an operator has moved them. */
import { type Disk, DiskError } from '../../base/ports.ts';
import type { DataDirectories } from '../files/data-directories.ts';
import { listLogs, versionDirectory } from '../files/file-names.ts';
import { type Chain, chainEnd } from './chain.ts';
import { type ChainContent, readChainFile } from './chain-file.ts';

/** The evidence of the files `chain`. */
export interface FoundChain {
  readonly chain: Chain | null;
  /** The separate `dataLogDir` of the last start, if the present one lacks its chain and logs. */
  readonly formerDirectory: string | null;
  /** Whether the chain of a separate `dataLogDir` is newer than the file in `dataDir`. */
  readonly isChainAhead: boolean;
  /** Whether a file in the two directories names a transaction, or a directory of logs. */
  readonly hadLogs: boolean;
}

/** @throws StorageError `formatUnknown` */
export function findChain(disk: Disk, { snapshots, logs }: DataDirectories): FoundChain {
  const ofData = readChainFile(disk, snapshots);
  const ofLogs = logs === snapshots ? ofData : readChainFile(disk, logs);
  const directory = ofData?.directory ?? null;
  const isLeft = ofLogs !== null && ofLogs.moves < (ofData?.moves ?? 0);
  const own = isLeft ? null : (ofLogs?.chain ?? null);
  // An operator who moves the logs may leave their chain behind.
  const former = own !== null || directory === null ? ofData : chainLeftIn(disk, directory);
  const chain = own ?? former?.chain ?? ofLogs?.chain ?? null;
  const newestZxid = chain?.logs.at(-1)?.firstZxid;
  const hasNewest = listLogs(disk, logs).some(({ zxid }) => zxid === (newestZxid ?? zxid));
  const isOutdated = isLeft && !former?.chain;
  return {
    chain,
    formerDirectory: own === null && (isOutdated || !hasNewest) ? directory : null,
    isChainAhead: ofData !== null && ofLogs !== null && ofLogs.moves > ofData.moves,
    hadLogs: [ofData, ofLogs].some((each) => each && (!each.chain || chainEnd(each.chain) > 0)),
  };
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
