import { readIdentity } from '@meerkat/archive/member-files';
import { shellWord } from '@meerkat/protocol';

/** Says where the transactions are that this member no longer has. */
export function storeHint(dataDir: string): string {
  try {
    const identity = readIdentity(dataDir);
    if (identity !== null) {
      const key = identity.keyFile === null ? '' : ', and its key in MEERKAT_KEY_FILE';
      return `Older changes are in the backup: run the command with --source ${shellWord(identity.store)}${key}.`;
    }
  } catch {
    // An unreadable backup.id is the archiver's to report, and must not prevent an undo.
  }
  return 'Older changes are only in a backup. If there is one, name its store with --source.';
}

/** Says how to reach the transactions that this member does not show to the visitor. */
export const hiddenHint: string =
  'This member shows earlier changes only to a superuser, since it does not know that they were public. On its machine, run the command with --source and its zoo.cfg.';
