import type { SeededRandom } from '@meerkat/world';

/** The storage settings of members, drawn from a seed. */
export interface DrawnStorage {
  /** Whether logs are in a directory of their own, `dataLogDir`. */
  readonly separateLogs: boolean;
  /**
   * Bytes of a snapshot that are written in one turn: with few, the tree changes while it is
   * walked.
   */
  readonly snapshotSliceBytes: number;
  /** A log file that is larger than this is followed by a new one, KB; -1 is no limit. */
  readonly logFileKb: number;
  /** The epoch in which all members start: zxids grow with it, up to 2^53. */
  readonly firstEpoch: number;
  /** The wall time at the start, ms since 1970. */
  readonly firstWallMs: number;
  /**
   * How much longer each disk operation for a snapshot takes than one for a log, ms: the tree
   * changes while the disk works.
   */
  readonly snapshotDelayMs: number;
  /** Whether a slow disk affects only the logs, if they have their own directory. */
  readonly onlyLogsGetSlow: boolean;
  /** Whether members compare digests of their trees, `digestEnabled`. */
  readonly digests: boolean;
  /** Whether an empty disk is a new database that votes, `db.autocreate`. */
  readonly dbAutocreate: boolean;
}

/** One directory, snapshots written in one turn, logs that end only with a snapshot. */
export const plainStorage: DrawnStorage = {
  separateLogs: false,
  snapshotSliceBytes: 256 * 1024,
  logFileKb: -1,
  firstEpoch: 0,
  firstWallMs: 1_600_000_000_000,
  snapshotDelayMs: 0,
  onlyLogsGetSlow: false,
  digests: true,
  dbAutocreate: false,
};

/**
 * Draws the settings from a separate random sequence, so that additions here do not change the rest
 * of a seed.
 */
export function drawStorage(random: SeededRandom): DrawnStorage {
  const drawn = {
    separateLogs: random.percent(50),
    snapshotSliceBytes: random.percent(60) ? 50 + random.below(1000) : 256 * 1024,
    logFileKb: random.percent(40) ? 1 + random.below(20) : -1,
    firstEpoch: random.percent(40) ? (firstEpochs[random.below(firstEpochs.length)] ?? 0) : 0,
  };
  return {
    ...drawn,
    // However small the slices are, a snapshot is written in about a second.
    snapshotDelayMs: random.percent(60) ? Math.min(100, drawn.snapshotSliceBytes / 8) : 0,
    onlyLogsGetSlow: random.percent(50),
    digests: random.percent(80),
    firstWallMs: random.percent(30)
      ? (wallEdgesMs[random.below(wallEdgesMs.length)] ?? 0) - random.below(60_000)
      : plainStorage.firstWallMs,
    dbAutocreate: random.percent(60),
  };
}

/**
 * The limits of one byte, two bytes and safe integers. The last leaves room for the epochs of a
 * run.
 */
const firstEpochs: readonly number[] = [120, 250, 32_760, 65_530, 2 ** 20 - 5, 2 ** 21 - 1000];

/** Where the low half of a time changes its sign or wraps, and the 43 bits in a znode's row end. */
const wallEdgesMs: readonly number[] = [400.5 * 2 ** 32, 400 * 2 ** 32, 2 ** 43, 2 ** 43];
