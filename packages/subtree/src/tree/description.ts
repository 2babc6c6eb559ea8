import { PathMap, parentOf } from '@meerkat/protocol';
import { type Content, type LiveZnode, persistent, type ReadableTree } from './live-tree.ts';

/** All that a copy, a move, an export and an import keep of a znode. */
export interface Description extends Content {
  /** The next sequence number. */
  readonly createCounter: number;
  /** Whom the rules admit, as in a `ReaderZone`. Undefined if no rule keeps anybody out. */
  readonly readers?: RuleReaders;
  /** What its source has not recorded, so that the field has a substitute. */
  readonly unknown?: 'kind' | 'kindAndCounter' | undefined;
}

/** See `Description`. */
export type RuleReaders = readonly string[] | undefined;

/** Describes a znode whose value was read. */
export function describe(znode: LiveZnode, readers: RuleReaders): Description {
  const { data = null, acl, lifetime, createCounter } = znode;
  const { kind, ttlMs } = lifetime ?? persistent;
  return { data, acl, kind, ttlMs, createCounter, readers, unknown: lifetime ? undefined : 'kind' };
}

/** Returns a function with the readers that the rules admit at each path of a subtree. */
export async function readRuleReaders(
  tree: ReadableTree,
  root: string,
): Promise<(path: string) => RuleReaders> {
  const zones = (await tree.readerZones?.(root)) ?? [];
  if (zones.length <= 1) return () => zones[0]?.readers;
  const byPath = new PathMap(zones.map(({ path, readers }) => [path, readers]));
  return (path) => {
    let zone = path;
    while (zone.length > root.length && !byPath.has(zone)) zone = parentOf(zone);
    return byPath.get(zone);
  };
}
