import { defaultEnsembleConfig, type EnsembleConfig, type SnapshotConfig } from '@meerkat/engine';
import type { SeededRandom } from '@meerkat/world';

/** Settings that no checker has to know: every guarantee holds with each of their values. */
export interface DrawnTuning {
  readonly ensemble: Partial<EnsembleConfig>;
  readonly snapshot: Partial<SnapshotConfig>;
}

/** Changes the defaults in a third of the ensembles. */
export function drawTuning(random: SeededRandom, tickTimeMs: number): DrawnTuning {
  if (!random.percent(33)) return { ensemble: {}, snapshot: {} };
  return {
    snapshot: { serializeLastProcessedZxid: random.percent(50) },
    ensemble: {
      connectLimitTicks: random.percent(50) ? 0 : 3 + random.below(7),
      epochWaitMs: random.percent(50) ? -1 : tickTimeMs + random.below(4 * tickTimeMs),
      redialDelayMs: 10 + random.below(200),
      listenOnAllIps: random.percent(50),
      snapSyncsMax: 1 + random.below(3),
      diffSyncsMax: 1 + random.below(3),
      observerReconnectDelayMs: random.below(tickTimeMs / 2),
      observerElectionDelayMs: random.below(400),
      election: {
        ...defaultEnsembleConfig.election,
        connectTimeoutMs: 2000 + random.below(3000),
        helloTimeoutMs: 5000 + random.below(5000),
        finalizeWaitMs: 50 + random.below(250),
        notificationIntervalMinMs: 100 + random.below(200),
        notificationIntervalMaxMs: 1000 + random.below(59_000),
      },
      leaderTimeoutMs: random.percent(20)
        ? 0
        : 200 + random.below(random.percent(50) ? tickTimeMs : 5 * tickTimeMs),
    },
  };
}
