/**
 * The files in `dataDir` with which `meerkat accept-loss` tells a server, running or not,
 * what its operator has decided. The server removes them when it has taken the decision.
 */
import { shellWord, utf8 } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';

/**
 * `accept`: the data of this server is the history, whatever it lacks. `discard`: this member gives
 * up its data, and takes that of the ensemble.
 */
export type LossDecision = 'accept' | 'discard';

/**
 * Returns the command that writes a file, for a message.
 *
 * @param config that of the server to run it for; null for another one
 */
export function lossCommand(decision: LossDecision, config: ReplicaConfig | null): string {
  const path = config?.configPath;
  const argument = path === undefined ? '<zoo.cfg>' : shellWord(path);
  return `\`meerkat ${decision === 'discard' ? 'member discard-data' : 'accept-loss'} ${argument}\``;
}

/** Returns the remedies for a disk with another history, the mild one first. */
export function discardAdvice(config: ReplicaConfig | null): string {
  return `Check the disk. Only if its data is not needed, run ${lossCommand('discard', config)}`;
}

/** Returns the file of a decision. */
export function lossMarkerPath(dataDir: string, decision: LossDecision): string {
  return `${dataDir}/${decision === 'accept' ? 'accept-loss' : 'discard-data'}`;
}

/** Whether the file of a decision exists. */
export function isLossDecided(disk: Disk, dataDir: string, decision: LossDecision): boolean {
  return disk.sizeBytes(lossMarkerPath(dataDir, decision)) >= 0;
}

/** The content of the file of `acceptLossAutomatically`. That of an operator is empty. */
const automatic = utf8('automatic\n');

/** Accepts a loss without an operator. @throws DiskError */
export function decideAutomatically(disk: Disk, dataDir: string): void {
  disk.replaceSmallFile(lossMarkerPath(dataDir, 'accept'), automatic);
}

/** The author of a decision `accept`. */
export type Acceptance = 'operator' | 'automatic';

/** Returns null without such a decision. */
export function readAcceptance(disk: Disk, dataDir: string): Acceptance | null {
  const sizeBytes = disk.sizeBytes(lossMarkerPath(dataDir, 'accept'));
  if (sizeBytes < 0) return null;
  return sizeBytes === automatic.length ? 'automatic' : 'operator';
}

/** Removes the files of all decisions. */
export function removeLossMarkers(disk: Disk, dataDir: string): void {
  for (const decision of ['accept', 'discard'] as const) {
    if (isLossDecided(disk, dataDir, decision)) disk.remove(lossMarkerPath(dataDir, decision));
  }
}
