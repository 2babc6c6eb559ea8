import { type EnsembleSettings, quietSettings } from '@meerkat/simulator/browser';
import type { Scenario } from '../recording/actions.ts';

/** The settings of the ensemble of a scenario: those of production, with shorter waits. */
export function settingsOf(scenario: Scenario): EnsembleSettings {
  return {
    ...quietSettings,
    voters: scenario.voters,
    observers: scenario.observers ?? 0,
    // Enables reconfiguration.
    spares: 1,
    // A partition is noticed after five ticks.
    tickTimeMs: scenario.tickTimeMs ?? 500,
    latencyMs: scenario.latencyMs ?? [10, 10],
    systemBytesMax: 1024 * 1024,
    // A sync takes ten times as long. Sums of this value are exact.
    diskLatencyMs: 0.25,
    snapCount: 10_000,
    snapshotSizeFactor: scenario.snapshotSizeFactor ?? -1,
    preAllocSizeKb: 0,
    containerCheckMs: 10_000,
    // The lessons show ZooKeeper's elections, which wait for `syncLimit` and close all connections.
    electionHoldMs: 0,
    rare: { ensemble: { leaderTimeoutMs: 0 } },
  };
}
