import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { shellWord } from '@meerkat/protocol';

/** Says where the transactions are that this member no longer has. */
export async function storeHint(dataDir: string): Promise<string> {
  const store = await joinedStore(dataDir).catch(() => undefined);
  return typeof store === 'string'
    ? `Older changes are in the backup: run the command with --store ${shellWord(store)}.`
    : 'Older changes are only in a backup. If there is one, name its store with --store.';
}

/** The archiver of a member keeps the address in `backup.id`. */
async function joinedStore(dataDir: string): Promise<unknown> {
  const text = await readFile(join(dataDir, 'backup.id'), 'utf8');
  return (JSON.parse(text) as { store?: unknown }).store;
}

/** Says how to reach the transactions that this member does not show to the visitor. */
export const hiddenHint: string =
  'This member shows earlier changes only to a superuser, since it does not know that they were public. On its machine, run the command with --source and its zoo.cfg.';
