import { parentOf } from '@meerkat/protocol';
import type { KeyChange } from '../values/diff-values.ts';
import type { Curtain } from './curtain.ts';
import { compareEdits, type Edit, isSameAcl, isSameData, type Numbers } from './edit.ts';
import type { LiveZnode, Present } from './live-tree.ts';

/** Edits that fit the present state of a running ensemble. */
export interface EditPlan {
  /** In the order of `compareEdits`. */
  readonly edits: readonly Edit[];
  /** The edits that do not fit. They are not among `edits`. */
  readonly conflicts: readonly EditConflict[];
  /** The existing znodes among those of edits, their parents, and `minimums`. */
  readonly present: ReadonlyMap<string, LiveZnode>;
  /** The numbers that znodes must reach. */
  readonly minimums: ReadonlyMap<string, Numbers>;
  /** The edits of interrupted runs. The ACL versions of their creates may still be too low. */
  readonly earlierEdits?: readonly Edit[];
  readonly curtain: Curtain | null;
  readonly notes: readonly PlanNote[];
}

/** A znode that prevents an edit. */
export interface EditConflict {
  readonly path: string;
  /** The rest of a sentence that starts with the path. */
  readonly reason: string;
}

/** A fact about a znode that an operator should know before applying a plan. */
export type PlanNote = { readonly path: string } & (
  | { readonly type: 'ephemeral' | 'extra' | 'otherAcl' | 'unseenDeletion' }
  | { readonly type: 'merged'; readonly keys: readonly KeyChange[] }
);

/** Compares edits with the present: drops those that are done, and separates the conflicts. */
export async function fitEdits(
  wanted: readonly Edit[],
  present: Present,
): Promise<Pick<EditPlan, 'edits' | 'conflicts' | 'present'> & { reasons: Map<Edit, string> }> {
  await present.read(
    wanted.flatMap((edit) => ('content' in edit ? [edit.path, parentOf(edit.path)] : [edit.path])),
  );
  const { znodes } = present;
  const childCounts = new Map<string, number>();
  for (const [path, znode] of znodes)
    if (!znode.isEphemeral) childCounts.set(path, znode.childCount);
  const edits: Edit[] = [];
  const reasons = new Map<Edit, string>();
  for (const edit of wanted.toSorted(compareEdits)) {
    const znode = znodes.get(edit.path);
    if (isDone(edit, znode)) continue;
    const reason = stateConflict(edit, znode) ?? updateChildCounts(edit, childCounts);
    if (reason === null) edits.push(edit);
    else reasons.set(edit, reason);
  }
  const conflicts = [...reasons].map(([{ path }, reason]) => ({ path, reason }));
  return { edits, conflicts, reasons, present: znodes };
}

function isDone(edit: Edit, znode: LiveZnode | undefined): boolean {
  if (znode === undefined) return edit.type === 'delete';
  if (znode.isEphemeral || edit.type === 'delete') return false;
  if (edit.type === 'setAcl') return isSameAcl(znode.acl, edit.to);
  if (znode.data === undefined) return false;
  if (edit.type === 'set') return isSameData(edit.path, znode.data, edit.to);
  return (
    isSameData(edit.path, znode.data, edit.content.data) && isSameAcl(znode.acl, edit.content.acl)
  );
}

function stateConflict(edit: Edit, znode: LiveZnode | undefined): string | null {
  if (znode === undefined) return edit.type === 'create' ? null : 'was deleted since';
  if (znode.isEphemeral) return 'is an ephemeral znode now';
  if (edit.type === 'create') return 'exists again';
  if (edit.type === 'setAcl') return isSameAcl(znode.acl, edit.from) ? null : 'has another ACL now';
  if (znode.data === undefined) return 'needs the permission READ';
  const expected = edit.type === 'set' ? edit.from : edit.content.data;
  return isSameData(edit.path, znode.data, expected) ? null : 'has changed since';
}

/**
 * Applies an edit to the numbers of children, or returns why it is impossible.
 *
 * @param childCounts has the znodes that may have children
 */
function updateChildCounts({ type, path }: Edit, childCounts: Map<string, number>): string | null {
  if (type !== 'create' && type !== 'delete') return null;
  const siblings = childCounts.get(parentOf(path));
  if (siblings === undefined) return 'has a missing or ephemeral parent';
  if (type === 'create') childCounts.set(path, 0);
  else if (childCounts.get(path) !== 0) return 'has children that stay';
  childCounts.set(parentOf(path), siblings + (type === 'create' ? 1 : -1));
  return null;
}
