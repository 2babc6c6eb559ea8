import { spawnSync } from 'node:child_process';
import { type StatsFs, statfsSync } from 'node:fs';
import { serverLimits } from '../base/limits.ts';

/** The part of `statfs` that describes the space. Node.js 26.0 lacks `frsize`. */
type Blocks = Pick<StatsFs, 'bsize' | 'blocks' | 'bfree' | 'bavail'> & { readonly frsize?: number };

/**
 * Returns the space of a file system, without the blocks that are reserved for root.
 *
 * @param statfs replaced by tests
 * @throws the system's error
 */
export function diskSpaceOf(
  path: string,
  statfs: (path: string) => Blocks = statfsSync,
): { readonly sizeBytes: number; readonly freeBytes: number } {
  const { frsize = 0, bsize, blocks, bfree, bavail } = statfs(path);
  const blockBytes = frsize > 0 ? frsize : blockBytesOf(path, bsize);
  return { sizeBytes: (blocks - bfree + bavail) * blockBytes, freeBytes: bavail * blockBytes };
}

/**
 * On Linux, `bsize` is the best size for a transfer, and on virtiofs that is 256 blocks. So `stat`
 * is asked about a large one, once for each directory.
 */
function blockBytesOf(path: string, bsize: number): number {
  if (process.platform !== 'linux' || bsize <= usualBlockBytes) return bsize;
  let bytes = askedBytes.get(path);
  if (bytes === undefined) {
    const options = { encoding: 'utf8', timeout: serverLimits.blockSizeTimeoutMs } as const;
    bytes = Number(spawnSync('stat', ['-f', '-c', '%S', '--', path], options).stdout);
    askedBytes.set(path, bytes);
  }
  return bytes > 0 ? bytes : bsize;
}

const usualBlockBytes = 4096;
/** The answers of `stat`, by directory; not positive if it has failed. */
const askedBytes = new Map<string, number>();
