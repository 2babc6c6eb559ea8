import { apiLimits, type ChildrenPage, isSet, type ZnodeQuery } from '@meerkat/api';
import { firstNames } from './first-names.ts';

/** Selects a page from the sorted names of the children of `path`. */
export function pageOf(
  path: string,
  names: readonly string[],
  { prefix = '', after = '', offset = 0, limit = defaultLimit, stat }: ZnodeQuery,
): Pick<ChildrenPage, 'children' | 'total' | 'offset' | 'next'> {
  const first = firstIndex(names, (name) => name >= prefix);
  const end = firstIndex(names, (name) => name > prefix && !name.startsWith(prefix));
  const following = firstIndex(names, (name) => name > after);
  const from = Math.min(end, Math.max(first, following) + offset);
  const to = Math.min(end, from + (isSet(stat) ? Math.min(limit, apiLimits.statsPageMax) : limit));
  const children = firstNames(names.slice(from, to), isSet(stat) ? path.length : 0);
  const next = from + children.length < end ? (children.at(-1) ?? null) : null;
  return { children, total: end - first, offset: from - first, next };
}

const defaultLimit = 1000;

/** Finds the position from which on `holds` is true, by bisection. */
function firstIndex(names: readonly string[], holds: (name: string) => boolean): number {
  let low = 0;
  let high = names.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(names[middle] as string)) high = middle;
    else low = middle + 1;
  }
  return low;
}
