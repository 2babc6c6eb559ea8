/**
 * Each write holds only for the znode that the user has seen: its identity, its ACL and, if the
 * write replaces or exposes that, its value. The server decides this together with the write.
 */
import type { Znode, ZnodeStat } from '@meerkat/api';

/** The fields of a stat that a write depends on. */
export type Seen = Pick<ZnodeStat, 'czxid' | 'aversion'> & { readonly version?: number };

/** The headers of a write. For a new znode, `seen` describes its parent. */
export function expecting({ czxid, aversion, version }: Seen): Record<string, string> {
  const value = version === undefined ? '' : `, version=${version}`;
  return { 'meerkat-expect': `czxid=${czxid}, aversion=${aversion}${value}` };
}

/** What a write depends on that neither replaces nor exposes the value of `znode`. */
export function withoutValue({ stat: { czxid, aversion } }: Znode): Seen {
  return { czxid, aversion };
}

/** The gravest difference between what was seen and a stat; undefined if there is none. */
export function differenceOf(seen: Seen, stat: Seen): 'identity' | 'acl' | 'value' | undefined {
  if (seen.czxid !== stat.czxid) return 'identity';
  if (seen.aversion !== stat.aversion) return 'acl';
  return seen.version === undefined || seen.version === stat.version ? undefined : 'value';
}
