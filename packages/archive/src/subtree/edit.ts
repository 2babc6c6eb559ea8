import type { Acl } from '@meerkat/protocol';
import type { PastZnode } from '../base/znode.ts';

/** A change of one znode. It has the state on both sides, so it can be checked and inverted. */
export type Edit = { readonly path: string } & (
  | { readonly type: 'create' | 'delete'; readonly content: Content }
  | { readonly type: 'set'; readonly from: Uint8Array | null; readonly to: Uint8Array | null }
  | { readonly type: 'setAcl'; readonly from: readonly Acl[]; readonly to: readonly Acl[] }
);

/** The arguments that create a znode. */
export type Content = Pick<PastZnode, 'data' | 'acl' | 'kind' | 'ttlMs'>;

/** The numbers of a znode that must not be given out twice. */
export type Numbers = Pick<PastZnode, 'version' | 'aversion' | 'createCounter'>;

/**
 * Returns the edits that turn one state of a znode into another; undefined is a missing znode. An
 * existing znode is never deleted and created again, which would reset its numbers.
 */
export function editsBetween(
  path: string,
  from: Content | undefined,
  to: Content | undefined,
): Edit[] {
  if (from === undefined)
    return to === undefined ? [] : [{ type: 'create', path, content: contentOf(to) }];
  if (to === undefined) return [{ type: 'delete', path, content: contentOf(from) }];
  const edits: Edit[] = [];
  if (!isSameData(path, from.data, to.data))
    edits.push({ type: 'set', path, from: from.data, to: to.data });
  if (!isSameAcl(from.acl, to.acl))
    edits.push({ type: 'setAcl', path, from: from.acl, to: to.acl });
  return edits;
}

/** Returns the edit that takes an edit back. */
export function invertEdit(edit: Edit): Edit {
  if (edit.type === 'set') return { ...edit, from: edit.to, to: edit.from };
  if (edit.type === 'setAcl') return { ...edit, from: edit.to, to: edit.from };
  return { ...edit, type: edit.type === 'create' ? 'delete' : 'create' };
}

/**
 * Orders edits for writing: creates with parents first, new data, deletes with children first. ACLs
 * come last, because they can take rights away.
 */
export function compareEdits(a: Edit, b: Edit): number {
  if (a.type !== b.type) return order.indexOf(a.type) - order.indexOf(b.type);
  if (a.path === b.path) return 0;
  const byPath = a.path < b.path ? -1 : 1;
  return a.type === 'delete' ? -byPath : byPath;
}

/** Compares data. The usage of a quota always counts as equal, because servers maintain it. */
export function isSameData(path: string, a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (path.startsWith('/zookeeper/quota/') && path.endsWith('/zookeeper_stats')) return true;
  return a === null || b === null
    ? a === b
    : a.length === b.length && a.every((byte, i) => byte === b[i]);
}

/** Compares an ACL that a client has read, whose hashes may be masked, with another one. */
export function isSameAcl(seen: readonly Acl[], other: readonly Acl[]): boolean {
  return (
    seen.length === other.length &&
    seen.every((entry, i) => {
      const { perms, id } = other[i] as Acl;
      const isSameId = isMasked(entry)
        ? id.id.startsWith(entry.id.id.slice(0, -1))
        : id.id === entry.id.id;
      return isSameId && perms === entry.perms && id.scheme === entry.id.scheme;
    })
  );
}

/** Whether a server has hidden the hash in an ACL entry. */
export function isMasked({ id }: Acl): boolean {
  return id.scheme === 'digest' && id.id.endsWith(':x');
}

function contentOf({ data, acl, kind, ttlMs }: Content): Content {
  return { data, acl, kind, ttlMs };
}

const order: readonly Edit['type'][] = ['create', 'set', 'delete', 'setAcl'];
