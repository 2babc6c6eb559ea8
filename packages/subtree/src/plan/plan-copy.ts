import type { Visit } from '@meerkat/client/walk';
import { ErrorCode, isInSubtree, joinPaths, PathMap, parentOf } from '@meerkat/protocol';
import { abilitiesOf } from '../tree/abilities.ts';
import { type LiveTree, type LiveZnode, persistent, walkLiveTree } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';
import { type EditConflict, type EditPlan, type PlanNote, plainPlan } from './edit-plan.ts';
import { existsConflict, type PlacedZnode, Placement } from './placement.ts';
import { deleteEdit, missingConflict, unreadableConflict } from './plan-deletion.ts';

/**
 * Yields the plans that copy a subtree of any size to a new path, without its ephemerals. The
 * parents of sequential znodes keep their counters if the leader can raise them.
 */
export async function* planCopy(
  tree: LiveTree,
  from: string,
  to: string,
): AsyncGenerator<EditPlan, void, undefined> {
  if (await exists(await Present.synced(tree), to)) return yield refusalOf(existsConflict(to));
  const copy = new Copy(tree, from, to);
  // The ancestors of a visit. Null is one that is left out.
  const branch: (LiveZnode | null)[] = [];
  for await (const visits of walkLiveTree(tree, from, true, { skipped: [to] })) {
    for (const visit of visits) {
      if (copy.placement.isFull) yield await copy.take();
      const { path, names, depth, hasMoreNames } = visit;
      const parent = branch[depth - 1];
      const isLeftOut = parent === null || (parent !== undefined && isNewItem(visit, parent));
      const znode = isLeftOut ? null : copy.accept(visit);
      branch[depth] = znode;
      if (znode === null) continue;
      const isQueue = hasMoreNames || names.some((name) => sequenceNumber.test(name));
      const keepsCounter = isQueue && (await abilitiesOf(tree, to)).raises !== 'none';
      if (isQueue && !keepsCounter) copy.notes.push({ type: 'lowCounter', path });
      const minimum = keepsCounter
        ? { ...noNumbers, createCounter: znode.createCounter }
        : undefined;
      copy.place(path, znode, { minimum });
    }
  }
  yield await copy.take();
}

/**
 * Whether a sequential znode was created after its parent was read. The counter of the parent's
 * copy would give its number out again.
 */
function isNewItem({ name, znode }: Visit<LiveZnode>, parent: LiveZnode): boolean {
  if (znode === 'unreadable' || znode.czxid <= parent.pzxid) return false;
  return Number(sequenceNumber.exec(name)?.[0]) >= parent.createCounter;
}

/**
 * Yields the one plan that moves a subtree in one transaction. The new znodes continue the versions
 * and counters of the old ones. It reads no more than such a transaction can hold.
 */
export async function* planMove(
  tree: LiveTree,
  from: string,
  to: string,
): AsyncGenerator<EditPlan, void, undefined> {
  const refusal = (reason: string) =>
    refusalOf({ path: from, reason, code: ErrorCode.badArguments });
  if (isInSubtree(to, from)) return yield refusal('cannot be moved into itself');
  if (tree.chroot === '' && isInSubtree(from, '/zookeeper'))
    return yield refusal('belongs to the server');
  const above = await Present.synced(tree);
  if (await exists(above, to)) return yield refusalOf(existsConflict(to));
  await above.tryToRead([parentOf(from)], false);
  const copy = new Copy(tree, from, to);
  const moved: (readonly [string, LiveZnode])[] = [];
  let bytes = 0;
  for await (const visits of walkLiveTree(tree, from, true)) {
    for (const visit of visits) {
      const { path } = visit;
      const znode = copy.accept(visit);
      // Each znode takes at least a create and a delete, with its path and its data.
      bytes += operationsBytesMin + path.length + (znode?.dataBytes ?? 0);
      if (bytes > tree.requestBytesMax) return yield refusal(tooLargeReason);
      if (znode === null) continue;
      copy.place(path, znode, { ...znode.lifetime, minimum: { ...znode, aversion: 0 } });
      moved.push([path, znode]);
    }
  }
  const { partWritesMax: _, ...plan } = await copy.take();
  const ephemerals = plan.notes.map(({ path }): EditConflict => {
    return { path, reason: 'is ephemeral, and belongs to its session', name: 'ephemeral' };
  });
  yield {
    ...plan,
    edits: [...plan.edits, ...moved.reverse().map(([path, znode]) => deleteEdit(path, znode))],
    present: new PathMap([...above.znodes, ...plan.present]),
    conflicts: [...plan.conflicts, ...ephemerals],
    notes: [],
    isAtomic: true,
  };
}

async function exists(present: Present, path: string): Promise<boolean> {
  await present.tryToRead([path], false);
  return present.znodes.has(path);
}

function refusalOf(conflict: EditConflict): EditPlan {
  return { ...plainPlan, edits: [], present: new Map(), conflicts: [conflict] };
}

/** Why a subtree cannot be moved, as the rest of a sentence. */
export const tooLargeReason =
  'is too large for one transaction: stop its writers, copy it, and delete it';

const sequenceNumber = /\d{10}$/;
const operationsBytesMin = 100;
const noNumbers = { version: 0, aversion: 0, createCounter: 0 };

/** Collects the next plan of a copy. The plan holds the sources too, so its digest covers them. */
class Copy {
  readonly placement: Placement;
  notes: PlanNote[] = [];
  readonly #from: string;
  readonly #to: string;
  #conflicts: EditConflict[] = [];
  #sources = new PathMap<LiveZnode>();
  #isFound = false;

  constructor(tree: LiveTree, from: string, to: string) {
    this.placement = new Placement(tree, { mustBeNew: true });
    this.#from = from;
    this.#to = to;
  }

  /** Returns the znode of a visit if it can be copied. Otherwise the plan tells why not. */
  accept({ path, znode }: Visit<LiveZnode>): LiveZnode | null {
    this.#isFound = true;
    if (znode === 'unreadable' || znode.data === undefined)
      this.#conflicts.push(unreadableConflict(path));
    else if (znode.isEphemeral) this.notes.push({ type: 'ephemeral', path });
    else return znode;
    return null;
  }

  place(path: string, znode: LiveZnode, more: Partial<PlacedZnode>): void {
    const relative = this.#from === '/' ? path : path.slice(this.#from.length) || '/';
    this.#sources.set(path, znode);
    this.placement.add({
      path: joinPaths(this.#to, relative),
      data: znode.data ?? null,
      acl: znode.acl,
      isLeaf: znode.childCount === 0,
      ...persistent,
      ...more,
    });
  }

  async take(): Promise<EditPlan> {
    const plan = await this.placement.take();
    const [notes, present] = [this.notes, this.#sources];
    const conflicts = this.#isFound ? this.#conflicts : [missingConflict(this.#from)];
    this.#sources = new PathMap();
    [this.notes, this.#conflicts] = [[], []];
    for (const [path, znode] of plan.present) if (!present.has(path)) present.set(path, znode);
    return { ...plan, present, notes, conflicts: [...conflicts, ...plan.conflicts] };
  }
}
