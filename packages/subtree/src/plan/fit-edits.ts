import { PathMap, PathSet, parentOf, type Zxid } from '@meerkat/protocol';
import type { LiveZnode, ReadableTree } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';
import {
  compareEdits,
  type Edit,
  invertEdit,
  isSameAcl,
  isSameData,
  isTemporaryAcl,
} from './edit.ts';
import { type EditPlan, exposure } from './edit-plan.ts';

/** Returns a further reason against the edit of an existing znode. */
export type Veto = (edit: Edit, znode: LiveZnode) => string | null;

/** The edits that fit the present, and the reasons against the others. */
export interface Fitted extends Pick<EditPlan, 'edits' | 'conflicts' | 'present'> {
  readonly reasons: ReadonlyMap<Edit, string>;
}

/** Fits the edits of a repair piece by piece, each after those that have fitted before. */
export class RepairFit {
  #present: Present;
  #planned: Planned = nothingPlanned();

  private constructor(present: Present) {
    this.#present = present;
  }

  /** Returns a fit whose reads show all writes that were committed before this call. */
  static async synced(tree: ReadableTree): Promise<RepairFit> {
    return new RepairFit(await Present.synced(tree));
  }

  /** The znodes of the next piece, as they are read. */
  get present(): Present {
    return this.#present;
  }

  /** See `fitEdits`. */
  add(wanted: readonly Edit[], veto?: Veto): Promise<Fitted> {
    return fitEdits(wanted, this.#present, veto, this.#planned);
  }

  /** Forgets all znodes but those that later pieces have in common with the earlier ones. */
  keepOnly(branch: readonly string[]): void {
    const only = <Value>(map: PathMap<Value>): PathMap<Value> =>
      new PathMap(
        branch.filter((path) => map.has(path)).map((path) => [path, map.get(path) as Value]),
      );
    const { childCounts, edited } = this.#planned;
    this.#planned = { childCounts: only(childCounts), edited: only(edited) };
    this.#present = this.#present.only(branch);
  }
}

/** What the edits so far make of the znodes. */
interface Planned {
  /** Has the znodes that may have children. */
  readonly childCounts: PathMap<number>;
  /** The znodes with another value or ACL. */
  readonly edited: PathMap<LiveZnode>;
}

function nothingPlanned(): Planned {
  return { childCounts: new PathMap(), edited: new PathMap() };
}

/** Compares edits with the present: drops those that are done, and separates the conflicts. */
export async function fitEdits(
  wanted: readonly Edit[],
  present: Present,
  veto: Veto = () => null,
  { childCounts, edited }: Planned = nothingPlanned(),
): Promise<Fitted> {
  await present.read(
    wanted.flatMap((edit) => ('content' in edit ? [edit.path, parentOf(edit.path)] : [edit.path])),
  );
  const { znodes } = present;
  for (const [path, znode] of znodes)
    if (!znode.isEphemeral && !childCounts.has(path)) childCounts.set(path, znode.childCount);
  const fitting: Edit[] = [];
  const reasons = new Map<Edit, string>();
  for (const edit of wanted.toSorted(compareEdits)) {
    const live = znodes.get(edit.path);
    const znode = edited.get(edit.path) ?? live;
    if (isDone(edit, znode)) continue;
    const reason =
      stateConflict(edit, znode) ??
      (live && veto(edit, live)) ??
      (znode && exposure(edit, znode)) ??
      updateChildCounts(edit, childCounts);
    if (reason !== null) reasons.set(edit, reason + temporaryAclText(edit, live));
    else fitting.push(edit);
    if (reason !== null || znode === undefined) continue;
    // No zxid and no version stands for a value that is not written yet.
    if (edit.type === 'set')
      edited.set(edit.path, { ...znode, data: edit.to, mzxid: unwritten as Zxid });
    if (edit.type === 'setAcl')
      edited.set(edit.path, { ...znode, acl: edit.to, aversion: unwritten });
  }
  const conflicts = [...reasons]
    .filter(([edit]) => !isTemporaryAcl(edit))
    .map(([{ path }, reason]) => ({ path, reason }));
  return { edits: withoutHalfEdits(fitting, reasons, edited), conflicts, reasons, present: znodes };
}

/** Returns the end of a reason if the edit would have replaced a temporary ACL; else ''. */
function temporaryAclText(edit: Edit, live: LiveZnode | undefined): string {
  const isLeft =
    edit.type === 'setAcl' &&
    isTemporaryAcl(invertEdit(edit)) &&
    isSameAcl(live?.acl ?? [], edit.from);
  return isLeft ? '. It keeps a temporary ACL with fewer readers until you set another' : '';
}

/** Leaves the znodes alone that would keep a temporary ACL, and adds their edits to `reasons`. */
function withoutHalfEdits(
  edits: Edit[],
  reasons: Map<Edit, string>,
  edited: Planned['edited'],
): Edit[] {
  const temporary = new PathSet(edits.filter(isTemporaryAcl).map(({ path }) => path));
  const stopped = new PathMap<string>();
  for (const [{ path }, reason] of reasons) if (temporary.has(path)) stopped.set(path, reason);
  for (const path of stopped.keys()) edited.delete(path);
  return edits.filter((edit) => {
    const reason = stopped.get(edit.path);
    if (reason !== undefined) reasons.set(edit, reason);
    return reason === undefined;
  });
}

function isDone(edit: Edit, znode: LiveZnode | undefined): boolean {
  if (znode === undefined) return edit.type === 'delete';
  if (znode.isEphemeral || edit.type === 'delete') return false;
  if (edit.type === 'setAcl')
    return [edit.to, edit.states?.[1].acl ?? edit.to].some((acl) => isSameAcl(znode.acl, acl));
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
  if (!isSameData(edit.path, znode.data, expected)) return 'has changed since';
  return edit.type === 'set' || isSameAcl(znode.acl, edit.content.acl)
    ? null
    : 'has another ACL now';
}

/** Applies an edit to the numbers of children, or returns why it is impossible. */
function updateChildCounts({ type, path }: Edit, childCounts: PathMap<number>): string | null {
  if (type !== 'create' && type !== 'delete') return null;
  const siblings = childCounts.get(parentOf(path));
  if (siblings === undefined) return 'has a missing or ephemeral parent';
  if (type === 'create') childCounts.set(path, 0);
  else if (childCounts.get(path) !== 0) return 'has children that stay';
  childCounts.set(parentOf(path), siblings + (type === 'create' ? 1 : -1));
  return null;
}

const unwritten = Number.NaN;
