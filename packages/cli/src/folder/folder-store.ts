import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { InitFolder } from './init-folder.ts';
import { readSettings, valuesOf } from './settings-file.ts';

/**
 * Returns the store in the zoo.cfg files of an ensemble folder, with its key if that is on this
 * machine. Returns undefined if they name none.
 *
 * @throws Error if they name several
 */
export async function storeOfFolder(
  path: string,
): Promise<{ readonly store: string; readonly keyFile?: string } | undefined> {
  const folder = new InitFolder(path);
  const found = (await folder.readManifest()).members.flatMap(({ id }) => {
    const file = folder.member(id, 'zoo.cfg');
    const values = valuesOf(existsSync(file) ? readSettings(file) : []);
    const [store, key] = [values.get('backup.store'), values.get('backup.keyFile')];
    const keyFile = key && resolve(folder.member(id), key);
    return store ? [{ store, ...(keyFile && existsSync(keyFile) && { keyFile }) }] : [];
  });
  const stores = [...new Set(found.map(({ store }) => store))];
  if (stores.length <= 1) return found[0];
  throw new Error(
    `Cannot tell which store is meant: the members in ${path} have ${stores.join(' and ')}. Name one of them.`,
  );
}
