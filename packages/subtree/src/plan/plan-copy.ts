import type { Visit } from '@meerkat/client/walk';
import { ErrorCode, isInSubtree, joinPaths, PathMap, parentOf } from '@meerkat/protocol';
import { describe, type RuleReaders, readRuleReaders } from '../tree/description.ts';
import { type LiveTree, type LiveZnode, walkLiveTree } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';
import { SourceWalk } from '../tree/source-walk.ts';
import { type EditConflict, type EditPlan, type PlanNote, plainPlan } from './edit-plan.ts';
import { existsConflict, Placement } from './placement.ts';
import { deleteEdit, missingConflict, unreadableConflict } from './plan-deletion.ts';

/** Yields the plans that copy a subtree of any size to a new path, without its ephemerals. */
export async function* planCopy(
  tree: LiveTree,
  from: string,
  to: string,
): AsyncGenerator<EditPlan, void, undefined> {
  const source = await SourceWalk.begin(tree, from, [to]);
  if (await exists(new Present(tree), to)) return yield refusalOf(existsConflict(to));
  const copy = await Copy.begin(tree, from, to);
  for await (const visits of source.visits(tree)) {
    for (const visit of visits) {
      if (copy.placement.isFull) yield await copy.take(false);
      const znode = copy.accept(visit);
      if (znode !== null) copy.place(visit.path, znode);
    }
  }
  yield { ...(await copy.take(true)), source };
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
  const copy = await Copy.begin(tree, from, to);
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
      copy.place(path, znode, znode.version);
      moved.push([path, znode]);
    }
  }
  const { partWritesMax: _, ...plan } = await copy.take(true);
  const ephemerals = plan.notes
    .filter(({ type }) => type === 'ephemeral')
    .map(({ path }): EditConflict => {
      return { path, reason: 'is ephemeral, and belongs to its session', name: 'ephemeral' };
    });
  yield {
    ...plan,
    edits: [...plan.edits, ...moved.reverse().map(([path, znode]) => deleteEdit(path, znode))],
    present: new PathMap([...above.znodes, ...plan.present]),
    conflicts: [...plan.conflicts, ...ephemerals],
    notes: plan.notes.filter(({ type }) => type !== 'ephemeral'),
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

const operationsBytesMin = 100;

/** Collects the next plan of a copy. The plan holds the sources too, so its digest covers them. */
class Copy {
  readonly placement: Placement;
  readonly #from: string;
  readonly #to: string;
  readonly #readersAt: (path: string) => RuleReaders;
  #notes: PlanNote[] = [];
  #conflicts: EditConflict[] = [];
  #sources = new PathMap<LiveZnode>();
  #isFound = false;

  private constructor(
    from: string,
    to: string,
    placement: Placement,
    readersAt: (path: string) => RuleReaders,
  ) {
    this.#from = from;
    this.#to = to;
    this.placement = placement;
    this.#readersAt = readersAt;
  }

  static async begin(tree: LiveTree, from: string, to: string): Promise<Copy> {
    const [placement, readersAt] = await Promise.all([
      Placement.begin(tree, to, { mustBeNew: true }),
      readRuleReaders(tree, from),
    ]);
    return new Copy(from, to, placement, readersAt);
  }

  /** Returns the znode of a visit if it can be copied. Otherwise the plan tells why not. */
  accept({ path, znode }: Visit<LiveZnode>): LiveZnode | null {
    this.#isFound = true;
    if (znode === 'unreadable' || znode.data === undefined)
      this.#conflicts.push(unreadableConflict(path));
    else if (znode.isEphemeral) this.#notes.push({ type: 'ephemeral', path });
    else return znode;
    return null;
  }

  /** @param version see `PlacedZnode` */
  place(path: string, znode: LiveZnode, version?: number): void {
    const relative = this.#from === '/' ? path : path.slice(this.#from.length) || '/';
    this.#sources.set(path, znode);
    this.placement.add({
      path: joinPaths(this.#to, relative),
      description: describe(znode, this.#readersAt(path)),
      version,
      isLeaf: znode.childCount === 0,
    });
  }

  async take(isLast: boolean): Promise<EditPlan> {
    const plan = await this.placement.take(isLast);
    const [notes, present] = [[...this.#notes, ...plan.notes], this.#sources];
    const conflicts = this.#isFound ? this.#conflicts : [missingConflict(this.#from)];
    this.#sources = new PathMap();
    [this.#notes, this.#conflicts] = [[], []];
    for (const [path, znode] of plan.present) if (!present.has(path)) present.set(path, znode);
    return { ...plan, present, notes, conflicts: [...conflicts, ...plan.conflicts] };
  }
}
