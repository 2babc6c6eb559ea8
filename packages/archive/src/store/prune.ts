import { authorSpanOf } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import type { FullBackup } from './documents.ts';
import { DrillJournal } from './drill-journal.ts';
import { zxidOfKey } from './layout.ts';
import { type Line, manifestKey } from './line.ts';
import { originKey, type Repository } from './repository.ts';
import { returnDamage } from './store-errors.ts';
import { listAuthorPieces } from './stored-authors.ts';

/** The objects that are older than the retention period. */
export interface PrunePlan {
  /** The oldest full backup that stays; null if too few are drilled to remove anything. */
  readonly oldest: { readonly line: Line; readonly backup: FullBackup } | null;
  /**
   * Groups of keys, to be removed one group after the other. Manifests go first, so that an
   * interrupted prune leaves no full backup without its logs.
   */
  readonly steps: readonly (readonly string[])[];
}

/** The number of drilled full backups that are always kept. */
export const drilledBackupsMin = 2;

/**
 * Plans the removal of all objects that no restore to a time from `sinceMs` on needs. After each
 * step, every range that is still listed can be restored.
 */
export async function planPrune(repository: Repository, sinceMs: number): Promise<PrunePlan> {
  const lines = await repository.lines();
  const usable: { line: Line; backup: FullBackup }[] = [];
  // The members on both sides of a restore may serve, and each side continues its own line.
  const rivals = (await Promise.all(lines.map((line) => line.rivals()))).flat();
  const recent = new Set<Line>();
  for (const line of lines) {
    // The remedy for damage is a new line, and the old one has to expire.
    const ranges = await (line === lines.at(-1)
      ? line.ranges()
      : line.ranges().catch(returnDamage));
    if (ranges instanceof Error) continue;
    const endMs = ranges.at(-1)?.throughTimeMs ?? -Infinity;
    if (rivals.includes(line.number) && endMs > sinceMs) recent.add(line);
    for (const { fullBackups } of ranges) {
      usable.push(...fullBackups.map((backup) => ({ line, backup })));
    }
  }
  const drilled = usable.filter(({ backup }) => backup.drilled).at(-drilledBackupsMin);
  // A restore to the start of the period needs the last full backup before it.
  const isNeeded = (index: number) => (usable[index + 1]?.backup.createdMs ?? Infinity) > sinceMs;
  const oldest = drilled && usable.find((entry, index) => entry === drilled || isNeeded(index));
  if (oldest === undefined) return { oldest: null, steps: [] };
  const keys: string[] = [];
  const coversPeriod = oldest.backup.createdMs <= sinceMs;
  const oldLines = lines.filter(
    (line) => coversPeriod && line.number < oldest.line.number && !recent.has(line),
  );
  for (const { prefix } of oldLines) {
    for await (const key of repository.objects.store.list(prefix)) keys.push(key);
  }
  for await (const key of keysBefore(oldest.line, oldest.backup)) keys.push(key);
  assertKept(
    usable.slice(usable.indexOf(oldest)).map(({ backup }) => backup),
    new Set(keys),
  );
  keys.push(...(await new DrillJournal(repository.objects).oldKeys()));
  const origins = oldLines.map(({ number }) => originKey(number));
  const manifests = keys.filter(isManifest);
  const others = keys.filter((key) => !isManifest(key) && !origins.includes(key));
  return { oldest, steps: [manifests, others, origins] };
}

/** Checks the plan from the side of the backups that stay, before anything is removed. */
function assertKept(kept: readonly FullBackup[], removed: ReadonlySet<string>): void {
  const drilledCount = kept.filter(({ drilled }) => drilled).length;
  assert(drilledCount >= drilledBackupsMin, 'a prune keeps enough drilled backups', drilledCount);
  for (const backup of kept) {
    assert(!removed.has(backup.key), 'a kept backup keeps its snapshot', backup.zxid);
    assert(!removed.has(manifestKey(backup)), 'a kept backup keeps its manifest', backup.zxid);
  }
}

async function* keysBefore(line: Line, oldest: FullBackup): AsyncGenerator<string> {
  const { zxid } = oldest;
  // Includes the snapshots whose manifests were never written.
  for await (const key of line.objects.store.list(`${line.prefix}snapshots/`)) {
    if ((zxidOfKey(key) ?? Infinity) < zxid) yield key;
  }
  // Without writes, every drill saves a snapshot with the same zxid.
  for (const backup of await line.fullBackups()) {
    if (backup.zxid === zxid && backup.createdMs < oldest.createdMs)
      yield* [manifestKey(backup), backup.key];
  }
  const chains = (await line.chains()).filter(({ baseZxid }) => baseZxid <= zxid);
  for (const chain of chains) {
    const isNeeded = chain === chains.at(-1);
    let previousKey: string | undefined;
    for await (const { key, firstZxid } of chain.list()) {
      if (!isNeeded) yield key;
      else if (firstZxid > zxid + 1) break;
      else if (previousKey !== undefined) yield previousKey;
      previousKey = key;
    }
  }
  for await (const { key, spanZxid } of listAuthorPieces(line)) {
    if (spanZxid < authorSpanOf(zxid)) yield key;
  }
}

function isManifest(key: string): boolean {
  return key.includes('/snapshots/') && key.endsWith('.json');
}
