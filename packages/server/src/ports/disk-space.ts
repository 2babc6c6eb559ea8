import { type StatsFs, statfsSync } from 'node:fs';

/** The part of `statfs` that describes the space. Older versions of Node.js lack `frsize`. */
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
  // `bsize` is the best size for a transfer. On virtiofs it is 256 blocks.
  const blockBytes = frsize > 0 ? frsize : bsize;
  return { sizeBytes: (blocks - bfree + bavail) * blockBytes, freeBytes: bavail * blockBytes };
}
