import { ErrorCode, type Expectation, isInSubtree, PathMap, parentOf } from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import { type LiveZnode, persistent, type ReadableTree, walkLiveTree } from '../tree/live-tree.ts';
import { memoryOf, Present } from '../tree/present.ts';
import type { Edit } from './edit.ts';
import { type EditConflict, type EditPlan, type PlanNote, plainPlan } from './edit-plan.ts';

/** The options of a deletion. */
export interface DeletionOptions extends Pick<EditPlan, 'isUnconditional' | 'partWritesMax'> {
  /** The version that the root must have during the whole deletion. Default -1: any. */
  readonly rootVersion?: number;
  /** What else the root must have during the whole deletion. */
  readonly rootExpectation?: Expectation | undefined;
}

/**
 * Yields the plans that delete a subtree of any size, children first. They hold no data, so they
 * cannot be inverted: `undo` takes a deletion back from the log.
 */
export async function* planDeletion(
  tree: ReadableTree,
  root: string,
  { rootVersion: version = -1, rootExpectation: expect, ...options }: DeletionOptions = {},
): AsyncGenerator<EditPlan, void, undefined> {
  const above = await Present.synced(tree);
  await above.tryToRead([parentOf(root)], false);
  const guard =
    version === -1 && !expect ? undefined : ({ op: 'check', path: root, version, expect } as const);
  const deletion = new Deletion(above.znodes, { ...options, guard });
  if (isNeededByServers(tree, root)) {
    const reason = 'belongs to the server: delete the znodes of applications one by one';
    return yield deletion.refuse({ path: root, reason, code: ErrorCode.badArguments }).take();
  }
  let isFound = false;
  for await (const visits of walkLiveTree(tree, root, false)) {
    isFound = true;
    for (const { path, depth, znode } of visits) {
      deletion.leave(depth);
      if (deletion.isFull(tree)) yield deletion.take();
      if (znode === 'unreadable') deletion.refuse(unreadableConflict(path));
      else deletion.enter(path, znode);
    }
  }
  if (!isFound) deletion.refuse(missingConflict(root));
  deletion.leave(0);
  yield deletion.take();
}

/** Whether a subtree has a znode without which servers do not work. */
function isNeededByServers({ chroot }: ReadableTree, root: string): boolean {
  const paths = ['/zookeeper/config', '/zookeeper/quota'];
  return chroot === '' && paths.some((path) => isInSubtree(path, root));
}

/** The conflict of a subtree that does not exist. */
export function missingConflict(path: string): EditConflict {
  return { path, reason: 'does not exist', code: ErrorCode.noNode };
}

/** The conflict of a znode that a plan cannot read. */
export function unreadableConflict(path: string): EditConflict {
  return { path, reason: 'needs the permission READ', code: ErrorCode.noAuth, name: 'unreadable' };
}

/** Returns the edit that deletes a znode. */
export function deleteEdit(path: string, { data = null, acl, lifetime }: LiveZnode): Edit {
  const { kind, ttlMs } = lifetime ?? persistent;
  return { type: 'delete', path, content: { data, acl, kind, ttlMs } };
}

/** Collects the next plan from a walk. A znode is deleted when the walk leaves it. */
class Deletion {
  readonly #options: Partial<EditPlan>;
  /** The parent of the subtree, if it can be read. */
  readonly #above: ReadonlyMap<string, LiveZnode>;
  readonly #branch: (readonly [path: string, znode: LiveZnode])[] = [];
  #present = new PathMap<LiveZnode>();
  #edits: Edit[] = [];
  #conflicts: EditConflict[] = [];
  #notes: PlanNote[] = [];
  #bytes = 0;

  constructor(above: ReadonlyMap<string, LiveZnode>, options: Partial<EditPlan>) {
    this.#above = above;
    this.#options = options;
  }

  isFull({ limits = subtreeLimits }: ReadableTree): boolean {
    const count = this.#edits.length + this.#conflicts.length;
    return count >= limits.planZnodesMax || this.#bytes >= subtreeLimits.planBytesMax;
  }

  enter(path: string, znode: LiveZnode): void {
    this.#branch.push([path, znode]);
  }

  /** Deletes the znodes of the branch from a depth on. */
  leave(depth: number): void {
    while (this.#branch.length > depth) {
      const [path, znode] = this.#branch.pop() as readonly [string, LiveZnode];
      this.#present.set(path, znode);
      this.#edits.push(deleteEdit(path, znode));
      if (znode.isEphemeral) this.#notes.push({ type: 'ephemeral', path });
      this.#bytes += memoryOf(path, null);
    }
  }

  refuse(conflict: EditConflict): this {
    this.#conflicts.push(conflict);
    return this;
  }

  take(): EditPlan {
    const present = this.#present;
    for (const [path, znode] of [...this.#above, ...this.#branch]) present.set(path, znode);
    const plan = {
      ...plainPlan,
      partWritesMax: subtreeLimits.partWritesMax,
      ...this.#options,
      present,
      edits: this.#edits,
      conflicts: this.#conflicts,
      notes: this.#notes,
    };
    this.#present = new PathMap();
    [this.#edits, this.#conflicts, this.#notes] = [[], [], []];
    this.#bytes = 0;
    return plan;
  }
}
