import { existsSync } from 'node:fs';
import { adminUrlKey, type Environment, readClientFile, serverKey } from '../target/client-file.ts';
import type { InitFolder } from './init-folder.ts';
import { superuser } from './manifest.ts';

/**
 * Returns a variable with addresses of which the folder has none. Commands such as `user list`
 * follow that variable, so they may show another ensemble than that of the folder.
 */
export function foreignVariable(folder: InitFolder, environment: Environment): string | undefined {
  const file = folder.user(superuser, 'client.properties');
  const isForeign = ([variable, key, port]: (typeof variables)[number]): boolean => {
    const named = addressesIn(environment[variable], port);
    if (named.length === 0 || !existsSync(file)) return false;
    const own = addressesIn(readClientFile(file).get(key), port);
    return own.length > 0 && !named.some((address) => own.includes(address));
  };
  return variables.find(isForeign)?.[0];
}

/** Each with its key in the file, and its default port. */
const variables = [
  ['MEERKAT_SERVER', serverKey, 2181],
  ['MEERKAT_ADMIN_URL', adminUrlKey, 8080],
] as const;

/** Returns each `host:port`, without a scheme or a path. */
function addressesIn(list: string | undefined, port: number): string[] {
  return (list ?? '').split(',').flatMap((item) => {
    const address = item.toLowerCase().replace(/^\s*(\w+:\/\/)?|\/.*|\s+$/g, '');
    if (address === '') return [];
    return /:\d+$/.test(address) ? address : `${address}:${port}`;
  });
}
