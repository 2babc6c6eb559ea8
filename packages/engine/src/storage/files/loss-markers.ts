/**
 * The files in `dataDir` with which `meerkat accept-loss` tells a server, running or not,
 * what its operator has decided. The server removes them when it has taken the decision.
 */
import { shellWord, sideFormat, utf8 } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';
import { parseFields } from './history-id.ts';
import { readSideFile, requireKnownFormat } from './side-files.ts';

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

/** The loss that `meerkat accept-loss` has shown to its operator. */
export interface ShownLoss {
  /** The kinds of the errors that refuse the files. */
  readonly faults: readonly string[];
  /** As in `AcceptedTree`. */
  readonly lastZxid: number;
  readonly gaps: readonly (readonly [after: number, before: number])[];
  /** Tells a repeated command from the one before. */
  readonly decidedMs: number;
  /** Whether no member led then, so that each later write has a later epoch. */
  readonly wasLeaderless: boolean;
}

/**
 * A decision `accept`. `automatic` is that of `acceptLossAutomatically`, and `any` the empty file
 * of 0.8.0 and earlier releases.
 */
export type Acceptance = ShownLoss | 'automatic' | 'any';

/** Writes the file of a decision `accept`. @throws DiskError */
export function writeAcceptance(
  disk: Pick<Disk, 'replaceSmallFile'>,
  dataDir: string,
  of: ShownLoss | 'automatic',
): void {
  const text = of === 'automatic' ? of : JSON.stringify({ format: sideFormat, ...of });
  disk.replaceSmallFile(lossMarkerPath(dataDir, 'accept'), utf8(`${text}\n`));
}

/**
 * Returns null without such a decision. A damaged file shows a loss that no files have.
 *
 * @throws StorageError `formatUnknown`
 */
export function readAcceptance(disk: Disk, dataDir: string): Acceptance | null {
  if (!isLossDecided(disk, dataDir, 'accept')) return null;
  const path = lossMarkerPath(dataDir, 'accept');
  const text = readSideFile(disk, path)?.trim() ?? null;
  if (text === null || text === 'automatic') return text;
  if (text === '') return 'any';
  const { format, faults, lastZxid, gaps, decidedMs, wasLeaderless } = parseFields(text) ?? {};
  requireKnownFormat(path, format);
  const listIn = <Item>(value: unknown): Item[] => (Array.isArray(value) ? (value as Item[]) : []);
  const numbers = { lastZxid: Number(lastZxid), decidedMs: Number(decidedMs) || 0 };
  return { faults: listIn(faults), gaps: listIn(gaps), ...numbers, wasLeaderless: !!wasLeaderless };
}

/** Removes the files of all decisions. */
export function removeLossMarkers(disk: Disk, dataDir: string): void {
  for (const decision of ['accept', 'discard'] as const) {
    if (isLossDecided(disk, dataDir, decision)) disk.remove(lossMarkerPath(dataDir, decision));
  }
}
