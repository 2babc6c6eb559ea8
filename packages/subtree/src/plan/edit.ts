import type { Acl } from '@meerkat/protocol';
import type { Content, LiveZnode } from '../tree/live-tree.ts';
import { isMasked, isWider, withCommonReaders } from './readers.ts';

/** A change of one znode. It has the state on both sides, so it can be checked and inverted. */
export type Edit = { readonly path: string } & (
  | { readonly type: 'create' | 'delete'; readonly content: Content }
  | ({ readonly type: 'set' } & Replacement<Uint8Array | null>)
  | ({
      readonly type: 'setAcl';
      /** Whether it comes before the data of its znode. Absent if their order does not matter. */
      readonly isEarly?: boolean;
    } & Replacement<readonly Acl[]>)
);

interface Replacement<Value> {
  readonly from: Value;
  readonly to: Value;
  /** The states to which the two values belong. Journals of earlier releases lack them. */
  readonly states?: readonly [from: State, to: State];
}

/** A value and its ACL. The zxids and the version identify them where they cannot be read. */
export type State = Pick<Content, 'data' | 'acl'> &
  Partial<Record<keyof Pick<LiveZnode, 'czxid' | 'mzxid' | 'aversion'>, number | undefined>>;

/**
 * Returns the edits that turn one state of a znode into another; undefined is a missing znode. An
 * existing znode is never deleted and created again, which would reset its numbers.
 */
export function editsBetween(
  path: string,
  from: (Content & State) | undefined,
  to: (Content & State) | undefined,
): Edit[] {
  if (from === undefined)
    return to === undefined ? [] : [{ type: 'create', path, content: contentOf(to) }];
  if (to === undefined) return [{ type: 'delete', path, content: contentOf(from) }];
  const hasData = !isSameData(path, from.data, to.data);
  const hasAcl = !isSameAcl(from.acl, to.acl);
  if (!hasData && !hasAcl) return [];
  const states = [stateOf(from), stateOf(to)] as const;
  const edits: Edit[] = hasData
    ? [{ type: 'set', path, from: from.data, to: to.data, states }]
    : [];
  if (!hasAcl) return edits;
  const setAcl = { type: 'setAcl', path, from: from.acl, to: to.acl, states } as const;
  const [losesReaders, gainsReaders] = [isWider(from.acl, to.acl), isWider(to.acl, from.acl)];
  if (!hasData || !(losesReaders || gainsReaders)) return [...edits, setAcl];
  if (losesReaders !== gainsReaders) return [...edits, { ...setAcl, isEarly: losesReaders }];
  // A multi cannot set an ACL, so the value changes while only the readers of both can see it.
  const common = withCommonReaders(from.acl, to.acl);
  return [
    ...edits,
    { ...setAcl, to: common, isEarly: true },
    { ...setAcl, from: common, isEarly: false },
  ];
}

/** Whether an edit sets an ACL that holds only while the value of its znode is written. */
export function isTemporaryAcl(edit: Edit): boolean {
  return edit.type === 'setAcl' && !isSameAcl(edit.to, edit.states?.[1].acl ?? edit.to);
}

/** Returns the edit that takes an edit back. */
export function invertEdit(edit: Edit): Edit {
  if (edit.type === 'set') return { ...edit, ...inverse(edit) };
  if (edit.type !== 'setAcl')
    return { ...edit, type: edit.type === 'create' ? 'delete' : 'create' };
  return {
    ...edit,
    ...inverse(edit),
    ...(edit.isEarly !== undefined && { isEarly: !edit.isEarly }),
  };
}

/**
 * Orders edits for writing: ACLs that hide a new value, creates with parents first, new data,
 * deletes with children first. The other ACLs come last, because they can take rights away.
 */
export function compareEdits(a: Edit, b: Edit): number {
  if (rankOf(a) !== rankOf(b)) return rankOf(a) - rankOf(b);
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

function inverse<Value>({ from, to, states }: Replacement<Value>): Replacement<Value> {
  return { from: to, to: from, ...(states && { states: [states[1], states[0]] }) };
}

function contentOf({ data, acl, kind, ttlMs }: Content): Content {
  return { data, acl, kind, ttlMs };
}

function stateOf({ data, acl, czxid, mzxid, aversion }: State): State {
  return { data, acl, czxid, mzxid, aversion };
}

function rankOf(edit: Edit): number {
  return edit.type === 'setAcl' && edit.isEarly ? 0 : ranks[edit.type];
}

const ranks = { create: 1, set: 2, delete: 3, setAcl: 4 } as const;
