import {
  backupLimits,
  drilledBackupsMin,
  type ObjectStore,
  type PrunePlan,
  planPrune,
} from '@meerkat/archive';
import { formatZxid, shellWord } from '@meerkat/protocol';
import { applyAdvice, changeFields, closingLine } from '../../base/change.ts';
import { printJson, printLine } from '../../base/run-operation.ts';
import { timeText } from '../../base/time-text.ts';
import type { ListOptions } from '../../past/backup/list-backups.ts';
import { openRepository } from '../../past/open-repository.ts';
import { storeCommand } from '../../past/store-commands.ts';

/** The options of `backup prune`. */
export interface PruneOptions extends ListOptions {
  /** In ms. */
  readonly keep: number;
  readonly apply?: boolean;
  readonly dryRun?: boolean;
}

/**
 * Shows or removes the objects from before the retention period.
 *
 * @param isNamed whether the command line names the store, as `--apply` needs
 */
export async function pruneBackups(options: PruneOptions, isNamed: boolean): Promise<void> {
  const { apply = false } = options;
  const repository = await openRepository(options.store, options.keyFile);
  const { oldest, steps } = await planPrune(repository, Date.now() - options.keep);
  if (apply) await applyPrune(repository.objects.store, steps);
  const keys = steps.flat();
  if (options.json) {
    const fields = changeFields(!apply, keys.length > 0);
    return printJson({ applied: apply, oldestKept: oldest?.backup.key ?? null, keys, ...fields });
  }
  if (oldest === null) {
    const drill = storeCommand(['backup', 'drill'], { store: options.store }, options.keyFile);
    printLine(
      `nothing is removed until ${drilledBackupsMin} full backups have passed a restore test. Run \`${drill}\` every night.`,
    );
  } else {
    const { zxid, createdMs } = oldest.backup;
    printLine(
      `${apply ? 'removed' : 'plan: remove'} ${keys.length} objects from before the full backup ` +
        `${formatZxid(zxid)} of timeline ${oldest.line.number}, ${timeText(createdMs)}`,
    );
  }
  if (!apply && keys.length > 0)
    printLine(applyAdvice(options, isNamed ? '' : storeWords(options)));
  const last = closingLine(!apply, keys.length > 0);
  if (last !== null) printLine(last);
}

function storeWords({ store, keyFile }: ListOptions): string {
  return `--store ${shellWord(store)} ${keyFile ? `--key-file ${shellWord(keyFile)} ` : ''}`;
}

/** Removes the objects of a plan. */
export async function applyPrune(store: ObjectStore, steps: PrunePlan['steps']): Promise<void> {
  const { fetchesMax } = backupLimits;
  for (const keys of steps) {
    for (let index = 0; index < keys.length; index += fetchesMax) {
      await Promise.all(keys.slice(index, index + fetchesMax).map((key) => store.remove(key)));
    }
  }
}
