/** Turns the wishes of a repair into plans that fit the present. */
import { PathMap, PathSet, parentOf } from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import type { LiveTree, LiveZnode, Numbers, ReadableTree } from '../tree/live-tree.ts';
import { memoryOf } from '../tree/present.ts';
import { compareEdits, type Edit } from './edit.ts';
import type { EditPlan, PlanNote } from './edit-plan.ts';
import { RepairFit } from './fit-edits.ts';
import type { Repair, RepairPlan, WantedZnode } from './repair-plan.ts';

/**
 * Yields at least one plan, and only one if its edits may fit into a transaction.
 *
 * @param onRemarks receives the notes and the conflicts, which the plans do not have
 */
export async function* planRepair(
  tree: LiveTree,
  repair: Repair,
  onRemarks: (remarks: Pick<EditPlan, 'notes' | 'conflicts'>) => void,
): AsyncGenerator<RepairPlan, void, undefined> {
  const { curtain, adapt } = repair;
  const fit = await RepairFit.synced(tree);
  let draft = new Draft([]);
  let isDivided = false;
  for (const stage of stagesOf(tree, repair)) {
    const { present } = fit;
    for (const { path, live } of stage.znodes) if (live) present.znodes.set(path, live);
    let { edits } = stage;
    if (adapt !== undefined) {
      await present.read(edits.map(({ path }) => path));
      edits = edits.map((edit) => adapt(edit, present.znodes.get(edit.path), stage.notes));
    }
    const fitted = await fit.add(edits);
    onRemarks({ notes: stage.notes, conflicts: fitted.conflicts });
    if (draft.isFull(tree) && (isDivided || draft.requestBytesMin > tree.requestBytesMax)) {
      isDivided = true;
      yield { ...draft.plan(), curtain, isDivided };
      draft = new Draft(draft.branchAfter);
    }
    draft.add(stage, fitted);
    fit.keepOnly(draft.branchAfter);
  }
  yield { ...draft.plan(), curtain, isDivided };
}

/** A piece of the walk, whose znodes are read together. */
class Stage {
  /** The branch at its start, and the znodes that it enters. */
  readonly znodes: WantedZnode[];
  readonly edits: Edit[] = [];
  readonly notes: PlanNote[] = [];
  /** The branch at its end. */
  branch: readonly string[] = [];
  readonly #size: Size;

  constructor(branch: readonly WantedZnode[]) {
    this.znodes = [...branch];
    this.#size = new Size(branch.map(({ path }) => path));
  }

  isFull(tree: ReadableTree): boolean {
    return this.#size.isFull(tree);
  }

  enter(znode: WantedZnode): void {
    this.znodes.push(znode);
    this.notes.push(...znode.notes);
    this.#size.add(znode.path, znode.edits.reduce(addDataBytes, znode.live?.dataBytes ?? 0));
  }
}

/** Walks the wanted znodes. Yields at least one stage. */
function* stagesOf(tree: ReadableTree, { znodes, curtain }: Repair): Generator<Stage> {
  const branch: WantedZnode[] = [];
  let stage = new Stage(branch);
  // The first plan closes the curtain, and the last one opens it.
  let isCurtainAhead = curtain !== null;
  const isOnEntry = (edit: Edit): boolean =>
    edit.type === 'create' || (edit.path === curtain?.path && !isLateAcl(edit));
  const leaveWhile = (isLeft: (path: string) => boolean): void => {
    for (let top = branch.at(-1); top !== undefined && isLeft(top.path); top = branch.at(-1)) {
      for (const edit of top.edits) if (!isOnEntry(edit)) stage.edits.push(edit);
      branch.pop();
    }
  };
  for (const znode of znodes) {
    leaveWhile((path) => !znode.path.startsWith(path) && path !== curtain?.path);
    if (stage.isFull(tree) && !isCurtainAhead) {
      stage.branch = branch.map(({ path }) => path);
      yield stage;
      stage = new Stage(branch);
    }
    isCurtainAhead &&= znode.path !== curtain?.path;
    branch.push(znode);
    stage.enter(znode);
    for (const edit of znode.edits) if (isOnEntry(edit)) stage.edits.push(edit);
  }
  leaveWhile(() => true);
  yield stage;
}

function isLateAcl(edit: Edit): boolean {
  return edit.type === 'setAcl' && !edit.isEarly;
}

/** Collects the edits that fit for the next plan, with the znodes and minimums that they need. */
class Draft {
  branchAfter: readonly string[] = [];
  /** Less than its writes would take in one request. */
  requestBytesMin = 0;
  readonly #branchBefore: readonly string[];
  readonly #edits: Edit[] = [];
  readonly #present = new PathMap<LiveZnode>();
  readonly #minimums = new PathMap<Numbers>();
  readonly #size: Size;

  constructor(branchBefore: readonly string[]) {
    this.#branchBefore = branchBefore;
    this.#size = new Size(branchBefore);
  }

  isFull(tree: ReadableTree): boolean {
    return this.#size.isFull(tree);
  }

  add(stage: Stage, { edits, present }: Pick<EditPlan, 'edits' | 'present'>): void {
    const keep = (path: string): void => {
      const znode = present.get(path);
      if (znode !== undefined && !this.#present.has(path)) this.#present.set(path, znode);
    };
    const edited = new PathSet();
    for (const edit of edits) {
      const { path, type } = edit;
      this.#edits.push(edit);
      edited.add(path);
      if (type !== 'create') keep(path);
      if (type === 'create' || type === 'delete') keep(parentOf(path));
      const written = type === 'create' ? edit.content.data : edit.type === 'set' ? edit.to : null;
      this.#count(path, addDataBytes(0, edit), written?.length ?? 0);
    }
    for (const { path, minimum } of stage.znodes) {
      if (!minimum || (minimum.version | minimum.aversion | minimum.createCounter) === 0) continue;
      if (!edited.has(path)) {
        const isLow = (present.get(path)?.createCounter ?? Infinity) < minimum.createCounter;
        if (!isLow || this.#minimums.has(path)) continue;
        keep(path);
        this.#count(path, 0, 0);
      }
      this.#minimums.set(path, minimum);
    }
    for (const path of stage.branch) keep(path);
    this.branchAfter = stage.branch;
  }

  plan(): Omit<RepairPlan, 'curtain'> {
    return {
      edits: this.#edits.sort(compareEdits),
      present: this.#present,
      minimums: this.#minimums,
      branches: [this.#branchBefore, this.branchAfter],
      conflicts: [],
      notes: [],
    };
  }

  #count(path: string, heldBytes: number, writtenBytes: number): void {
    this.#size.add(path, heldBytes);
    this.requestBytesMin += writeBytesMin + path.length + writtenBytes;
  }
}

/** The header of an operation in a multi, the length of its path, and its version. */
const writeBytesMin = 17;

/** The size of a stage or a plan. It outweighs its branch, so deep trees take linear time. */
class Size {
  readonly #branchBytes: number;
  #count = 0;
  #bytes = 0;

  constructor(branch: readonly string[]) {
    this.#branchBytes = branch.reduce((sum, path) => sum + path.length, 0);
  }

  add(path: string, dataBytes: number): void {
    this.#count++;
    this.#bytes += memoryOf(path, null) + dataBytes;
  }

  isFull({ limits = subtreeLimits }: ReadableTree): boolean {
    if (this.#bytes < this.#branchBytes) return false;
    return this.#count >= limits.planZnodesMax || this.#bytes >= subtreeLimits.planBytesMax;
  }
}

function addDataBytes(sum: number, edit: Edit): number {
  if ('content' in edit) return sum + (edit.content.data?.length ?? 0);
  return (edit.states ?? []).reduce((bytes, { data }) => bytes + (data?.length ?? 0), sum);
}
