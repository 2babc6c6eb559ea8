/** Decides whether servers may prune a store although nobody has chosen a period. */
import { ArchiveError } from '../base/archive-error.ts';
import { backupLimits } from '../base/limits.ts';
import { type PruneRecord, pruneRecordShape } from './documents.ts';
import { DrillJournal } from './drill-journal.ts';
import { planPrune } from './prune.ts';
import type { Repository } from './repository.ts';
import { returnDamage, StoreError } from './store-errors.ts';

/**
 * Whether the default period applies to a store. The first server that asks decides for all, so
 * call it before each turn in the `DrillJournal`. A damaged record allows no prune.
 *
 * @param defaultKeepMs null if the operator has chosen a period. If that setting is lost later,
 *   the default must not take its place.
 * @throws StoreError
 */
export async function allowsDefaultPrune(
  repository: Repository,
  defaultKeepMs: number | null,
  nowMs: number,
): Promise<boolean> {
  const { objects } = repository;
  if (!(await hasRecord(repository))) {
    const byDefault =
      defaultKeepMs !== null &&
      (await isKeptByServers(repository, defaultKeepMs, nowMs).catch(falseUnlessStoreFails));
    await objects.putDocument(recordKey, { format: 1, byDefault } satisfies PruneRecord);
  }
  const record = await objects.document(recordKey, pruneRecordShape).catch(returnDamage);
  return !(record instanceof Error) && record.byDefault;
}

const recordKey = 'pruning.json';

async function hasRecord({ objects }: Repository): Promise<boolean> {
  for await (const key of objects.store.list(recordKey)) return key === recordKey;
  return false;
}

/** Whether a store is new, or servers that write no record have pruned it to the period. */
async function isKeptByServers(
  repository: Repository,
  keepMs: number,
  nowMs: number,
): Promise<boolean> {
  const { newStoreMs } = backupLimits;
  const createdMs = (await repository.lines())[0]?.origin.createdMs ?? nowMs;
  if (Math.abs(nowMs - createdMs) < newStoreMs) return true;
  const turnMs = await new DrillJournal(repository.objects).lastTurnMs();
  if (turnMs === null) return false;
  // The prune of the last turn may have failed, or ended a while after it began.
  const sinceMs = turnMs - keepMs - newStoreMs;
  const { oldest, steps } = await planPrune(repository, sinceMs);
  const [manifests = []] = steps;
  return oldest === null ? createdMs > sinceMs : manifests.length === 0;
}

/** A damaged store still has to get its restore test, which reports the damage. */
function falseUnlessStoreFails(error: unknown): false {
  if (error instanceof ArchiveError && !(error instanceof StoreError)) return false;
  throw error;
}
