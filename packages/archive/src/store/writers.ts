/** Records the data directories from which a store is written, so that a restore knows a copy. */
import { utf8 } from '@meerkat/protocol';
import type { CheckedStore } from './checked-store.ts';
import { type Writer, writerShape } from './documents.ts';
import { returnDamage } from './store-errors.ts';

/** Adds a data directory, unless the store has it with the same `callCheckMs`. */
export async function recordWriter(
  objects: CheckedStore,
  { host, path }: Pick<Writer, 'host' | 'path'>,
  callCheckMs?: number,
): Promise<void> {
  const writer: Writer = { format: 1, host, path, ...(callCheckMs && { callCheckMs }) };
  await objects.putDocument(
    `${folder}${objects.sha256(utf8(JSON.stringify(writer)))}.json`,
    writer,
  );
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
