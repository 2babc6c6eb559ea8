import { readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { authorSpanOf, historyDirectory, listLogs } from '@meerkat/engine';
import { epochOf, type Zxid } from '@meerkat/protocol';
import { errorCodeOf } from '../ports/disk-error.ts';

/**
 * Deletes the authors and indexes of the transactions before the oldest log.
 *
 * @param logDirectory `<dataLogDir>/version-2`
 * @throws the system's error
 */
export async function purgeHistory(logDirectory: string): Promise<void> {
  const directory = join(dirname(logDirectory), historyDirectory);
  const logNames = await listNames(logDirectory);
  const [oldest] = listLogs({ list: () => logNames }, logDirectory);
  if (oldest === undefined) return;
  for (const name of await listNames(directory)) {
    if (isBefore(name, oldest.zxid)) await rm(join(directory, name), { force: true });
  }
}

function isBefore(name: string, zxid: Zxid): boolean {
  const [, kind, digits = ''] = /^(\w+)\.([0-9a-f]+)$/.exec(name) ?? [];
  const number = Number.parseInt(digits, 16);
  if (kind === 'authors') return number < authorSpanOf(zxid);
  if (kind === 'leader') return number < epochOf(zxid);
  return kind === 'index' && number < zxid;
}

async function listNames(directory: string): Promise<string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT') return [];
    throw error;
  }
}
