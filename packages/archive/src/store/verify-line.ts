import type { Line } from './line.ts';

/**
 * Reads every object of a line, and checks that no segment is missing between two others.
 *
 * @throws DamagedObjectError for the first object that is damaged
 */
export async function verifyLine(line: Line): Promise<void> {
  const { objects, prefix } = line;
  for (const backup of await line.fullBackups()) await readToEnd(line.readSnapshot(backup));
  for (const { chain, fullBackups } of await line.ranges()) {
    await readToEnd(chain.segments(Math.min(...fullBackups.map(({ zxid }) => zxid))));
  }
  const authorKeys: string[] = [];
  for await (const key of objects.store.list(prefix)) {
    if (key.startsWith(`${prefix}authors/`)) authorKeys.push(key);
    else if (key.endsWith('.json')) await objects.document(key, {});
  }
  await readToEnd(objects.getAll(authorKeys));
}

async function readToEnd(items: AsyncIterator<unknown>): Promise<void> {
  while (!(await items.next()).done);
}
