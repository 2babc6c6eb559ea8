/** Records the data directories from which a store is written, so that a restore knows a copy. */

import { utf8 } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { CheckedStore } from './checked-store.ts';
import { type Writer, writerShape } from './documents.ts';
import { returnDamage } from './store-errors.ts';

/**
 * Adds a data directory, unless the store has it with the same `callCheckMs`. Returns false if that
 * fails: the record serves only restores, and must not stop a backup.
 */
export async function recordWriter(
  objects: CheckedStore,
  { host, path }: Pick<Writer, 'host' | 'path'>,
  callCheckMs?: number,
): Promise<boolean> {
  const writer: Writer = { format: 1, host, path, ...(callCheckMs && { callCheckMs }) };
  const key = `${folder}${objects.sha256(utf8(JSON.stringify(writer)))}.json`;
  try {
    await objects.putDocument(key, writer);
    return true;
  } catch (error) {
    if (error instanceof ArchiveError) return false;
    throw error;
  }
}

/** Returns the data directories; null for each whose record is damaged. */
export async function listWriters(objects: CheckedStore): Promise<(Writer | null)[]> {
  const writers: (Writer | null)[] = [];
  for await (const key of objects.store.list(folder)) {
    const writer = await objects.document(key, writerShape).catch(returnDamage);
    writers.push(writer instanceof Error ? null : writer);
  }
  return writers;
}

const folder = 'writers/';
