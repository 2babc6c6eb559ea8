import { defaultThresholds, type Thresholds } from '@meerkat/engine';
import { SeededRandom } from '@meerkat/world';

/**
 * Draws the sizes of the engine's windows, parts, slices, queues and caches. Clients must not
 * notice them, so no checker knows them.
 */
export function drawThresholds(random: SeededRandom): Thresholds {
  const drawn = { ...defaultThresholds };
  if (random.percent(25)) return drawn;
  drawInto(drawn, ranges, random);
  // A generator of their own, so that these do not shift the other draws of a seed.
  const seed = Object.keys(ranges).reduce((sum, name) => sum + drawn[name as Name], 0);
  drawInto(drawn, furtherRanges, new SeededRandom(seed));
  return drawn;
}

function drawInto(drawn: Record<Name, number>, some: Partial<Ranges>, random: SeededRandom): void {
  for (const [name, [least, most]] of Object.entries(some)) {
    // Values near the least one are the most frequent.
    const value = least + random.below(1 + random.below(most - least + 1));
    if (random.percent(70)) drawn[name as Name] = value;
  }
}

type Name = keyof Thresholds;
type Ranges = Record<Name, readonly [least: number, most: number]>;

const furtherRanges = {
  keeperSliceUnits: [1, 6],
  keeperShortRequestBytes: [4, 100],
  stuckMsMax: [1000, 5000],
  stuckStepMsMax: [50, 250],
  largeOutboxBytesMax: [0, 16_384],
} as const;

/** Values that ordinary runs exceed. The type demands a range for each new threshold. */
const ranges: Omit<Ranges, keyof typeof furtherRanges> = {
  longListChildrenMin: [1, 8],
  longListPartNames: [1, 6],
  childPageBytes: [1, 40],
  longListBlockNames: [1, 6],
  longListsMax: [1, 3],
  longListKeptMs: [0, 20_000],
  turnMs: [1, 3],
  turnUnits: [1, 50],
  longTurnUnits: [1, 20],
  shortReplyBytes: [20, 200],
  longReadDeferredMax: [0, 8],
  // With fewer, thirty pending requests can need more round trips than their deadline allows.
  passedReadsMax: [2, 5],
  watchPartBytes: [1, 100],
  backlogKeptBytesMax: [0, 200],
  backlogBytesMax: [100, 5000],
  deferredKeptBytesMax: [0, 4096],
  spareOutboxesMax: [0, 3],
  spareOutboxBytesMax: [512, 4096],
  spareChangeRecordsMax: [0, 8],
  closedConnectionsPerTurn: [1, 3],
  closedWatchesPerTurn: [1, 10],
  watchesKeptMax: [0, 32],
  watchPathsKeptBytesMax: [0, 200_000],
  expiriesPerBeatMin: [1, 2],
  expiriesPerBeatMax: [1, 4],
  containersSeenPerBeat: [1, 4],
  containersDeletedPerBeat: [1, 2],
  aclComparisonsMax: [0, 4],
  aclSearchedEntriesMax: [0, 2],
  aclResultsMax: [1, 4],
  aclMatchedIdsMax: [1, 2],
  loadBatchZnodes: [1, 16],
  largeParentChildrenMin: [1, 8],
  logEarlyGroupBytes: [1, 2000],
  logLongGroupBytes: [0, 1000],
  logZerosBytes: [256, 4096],
  chainReplacedLogsMax: [1, 8],
  readWindowBytes: [16, 2000],
  logScalarRecords: [0, 20],
  snapshotUnsyncedBytesMax: [1, 4000],
  snapshotPartialStepBytes: [1, 200],
  packetKeptBytesMax: [0, 2000],
  recentBlockBytes: [100, 4000],
  quorumRoundsUnderWayMax: [0, 2],
  forwardedSizesKeptMax: [1, 16],
};
