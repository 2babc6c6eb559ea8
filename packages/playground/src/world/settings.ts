import {
  type EnsembleSettings,
  plainLimits,
  plainRoles,
  plainStorage,
} from '@meerkat/simulator/browser';
import type { Scenario } from '../recording/actions.ts';

/** The settings of the ensemble of a scenario: those of production, with shorter waits. */
export function settingsOf(scenario: Scenario): EnsembleSettings {
  return {
    ...plainRoles,
    ...plainStorage,
    ...plainLimits,
    voters: scenario.voters,
    observers: scenario.observers ?? 0,
    // Enables reconfiguration.
    spares: 1,
    firstId: 1,
    // A partition is noticed after five ticks.
    tickTimeMs: scenario.tickTimeMs ?? 500,
    latencyMs: scenario.latencyMs ?? [10, 10],
    systemBytesMax: 1024 * 1024,
    // A sync takes ten times as long. Sums of this value are exact.
    diskLatencyMs: 0.25,
    snapCount: 10_000,
    commitLogCount: 500,
    snapshotSizeFactor: scenario.snapshotSizeFactor ?? -1,
    evenSendSnapshots: false,
    preAllocSizeKb: 0,
    epochTransactionsMax: 0xffff0000,
    logGroupBytesMax: 64 * 1024,
    closeSessionTxnEnabled: true,
    containerCheckMs: 10_000,
    maxNeverUsedMs: 0,
    // Only random simulations use these.
    clients: 0,
    stormMs: 0,
    faultGapMs: 0,
    thinkMs: 0,
  };
}
