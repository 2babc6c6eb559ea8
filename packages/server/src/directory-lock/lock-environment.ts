import { createHash } from 'node:crypto';
import { readFileSync, statfsSync } from 'node:fs';
import { hostname } from 'node:os';
import { serverLimits } from '../base/limits.ts';

/** Properties of the machine and the file system on which a lock depends. */
export interface LockEnvironment {
  /** Identifies the running kernel. It differs between machines and changes with each boot. */
  readonly kernel: string;
  /** Whether the file system may be that of another machine. Only Linux tells its type. */
  readonly isShared: boolean;
  /** Whether sockets can have names outside the file system, as on Linux. */
  readonly hasAbstractNames: boolean;
  /** Whether flock(2) excludes all servers of this kernel, as on a local file system of Linux. */
  readonly hasFlock?: boolean;
  /** Whether sockets can be files, as everywhere except on Windows. */
  readonly hasSockets: boolean;
  /** Time limit for a server to answer whether it has the lock, ms. */
  readonly replyTimeoutMs: number;
  /** Interval at which a server touches its claim, ms. */
  readonly heartbeatMs: number;
  /** Time without a touch after which a claim is stale, ms. */
  readonly staleMs: number;
}

/**
 * File systems that only one machine can mount at a time, by their numbers in statfs(2): ext2 to
 * ext4, XFS, Btrfs, ZFS, F2FS, Bcachefs, tmpfs, ramfs, overlayfs.
 */
const localFileSystems: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0xf2f52010, 0xca451a4e, 0x01021994, 0x858458f6,
  0x794c7630,
]);

/** Returns the environment of a directory on this machine. */
export function lockEnvironmentOf(directory: string): LockEnvironment {
  const isLocal = process.platform === 'linux' && localFileSystems.has(statfsSync(directory).type);
  return {
    kernel: createHash('sha256').update(bootId()).digest('hex').slice(0, 16),
    isShared: !isLocal,
    hasFlock: isLocal,
    hasAbstractNames: process.platform === 'linux',
    hasSockets: process.platform !== 'win32',
    replyTimeoutMs: serverLimits.lockReplyTimeoutMs,
    heartbeatMs: serverLimits.lockHeartbeatMs,
    staleMs: serverLimits.lockStaleMs,
  };
}

/** The boot id of Linux, the same in all containers. Other systems use the host name instead. */
function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim();
  } catch {
    return hostname();
  }
}
