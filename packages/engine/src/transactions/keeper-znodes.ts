import { utf8 } from '@meerkat/protocol';

/**
 * The znodes from which ClickHouse learns what a server offers. With `keeperExtensions`, a member
 * answers them itself, and they cannot be created. The rest of `/keeper` belongs to the users.
 */
export type KeeperZnode = (typeof names)[number];

/** Returns the znode at the path `bytes[start, end)`; null for all other paths. */
export function keeperZnodeAt(bytes: Uint8Array, start: number, end: number): KeeperZnode | null {
  for (const { name, path } of znodes) {
    if (path.length !== end - start) continue;
    let at = 0;
    while (at < path.length && path[at] === bytes[start + at]) at++;
    if (at === path.length) return name;
  }
  return null;
}

const names = ['feature_flags', 'api_version', 'max_request_size'] as const;
const znodes = names.map((name) => ({ name, path: utf8(`/keeper/${name}`) }));
