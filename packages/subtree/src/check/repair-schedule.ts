import { type Acl, PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import type { Edit } from '../plan/edit.ts';
import type { EditPlan } from '../plan/edit-plan.ts';
import type { RepairPlan } from '../plan/repair-plan.ts';
import { abilitiesOf } from '../tree/abilities.ts';
import type { LiveTree, LiveZnode, Numbers, Write } from '../tree/live-tree.ts';

/**
 * Tells each plan of a repair what the plans before it do to its branch. It serves one pass over
 * the plans: the check, or the writing.
 */
export class RepairSchedule {
  readonly #tree: LiveTree;
  readonly #raise: boolean;
  #branch = new PathMap<Shared>();
  #isCurtainClosed = false;
  /** Only the root of a curtain gets an ACL before the plans of its children. */
  readonly #earlyAcls: (readonly [string, readonly Acl[]])[] = [];

  /** @param raise false lets versions and counters start again */
  constructor(tree: LiveTree, raise: boolean) {
    this.#tree = tree;
    this.#raise = raise;
  }

  /** Returns the next plan as it is to be scheduled. Pass its transactions to `onWritten`. */
  async next(plan: RepairPlan): Promise<EditPlan> {
    const present = new PathMap(plan.present);
    const minimums = new PathMap(this.#raise ? plan.minimums : []);
    const plannedAcls = new PathMap<readonly Acl[]>();
    const earlierEdits = [...(plan.earlierEdits ?? [])];
    for (const [path, { znode, minimum, create, isPlanned }] of this.#branch) {
      if (znode) present.set(path, znode);
      if (minimum) minimums.set(path, minimum);
      if (create) earlierEdits.push(create);
      if (create && isPlanned) plannedAcls.set(path, create.content.acl);
    }
    const [, paths] = plan.branches;
    this.#branch = new PathMap(
      paths.map((path) => {
        const isPlanned = plannedAcls.has(path);
        return [path, { znode: present.get(path), minimum: minimums.get(path), isPlanned }];
      }),
    );
    const earlyAcls = [...this.#earlyAcls];
    for (const edit of [...earlierEdits, ...plan.edits]) {
      const shared = this.#branch.get(edit.path);
      if (shared !== undefined && edit.type === 'create') shared.create = edit;
      if (
        shared !== undefined &&
        edit.type === 'setAcl' &&
        edit.isEarly &&
        plan.curtain?.path === edit.path
      )
        this.#earlyAcls.push([edit.path, edit.to]);
    }
    await this.#postpone(plan, minimums);
    const curtain = plan.curtain && {
      ...plan.curtain,
      isClosed: plan.curtain.isClosed || this.#isCurtainClosed,
      staysClosed: paths.length > 0,
    };
    return { ...plan, present, minimums, plannedAcls, earlyAcls, earlierEdits, curtain };
  }

  /** Records a transaction of the last plan. */
  onWritten(writes: readonly Write[], zxid: Zxid): void {
    if (this.#branch.size === 0) return;
    for (const write of writes) {
      this.#isCurtainClosed ||= write.op !== 'setAcl';
      if (write.op === 'create') this.#onCreate(write, zxid);
      else if (write.op === 'setAcl') this.#change(write.path, { aversion: write.version + 1 });
      else if (write.op === 'setData') {
        const version = Math.max(write.version + 1, write.raiseTo ?? -Infinity);
        this.#change(write.path, { version });
      }
    }
  }

  /**
   * Leaves the numbers that take a write for each step to the last plan of their znode. Its
   * children save steps of the counter, and a step of the ACL version would open the curtain.
   */
  async #postpone({ edits }: RepairPlan, minimums: PathMap<Numbers>): Promise<void> {
    for (const [path, { znode, minimum }] of this.#branch) {
      if (minimum === undefined) continue;
      const { raises } = await abilitiesOf(this.#tree, edits.at(-1)?.path ?? path);
      const isRaised = raises === 'all' || (raises === 'new' && znode === undefined);
      minimums.set(path, { ...minimum, aversion: 0, ...(!isRaised && { createCounter: 0 }) });
    }
  }

  #onCreate({ path, raiseTo = 0 }: Extract<Write, { op: 'create' }>, zxid: Zxid): void {
    const counter = this.#branch.get(parentOf(path))?.znode?.createCounter;
    if (counter !== undefined)
      this.#change(parentOf(path), { createCounter: Math.max(counter + 1, raiseTo) });
    const shared = this.#branch.get(path);
    if (shared?.create === undefined) return;
    const { acl } = shared.create.content;
    shared.znode = { ...newZnode, acl, czxid: zxid, mzxid: zxid, pzxid: zxid };
    shared.isPlanned = true;
  }

  #change(path: string, numbers: Partial<Numbers>): void {
    const shared = this.#branch.get(path);
    if (shared?.znode !== undefined) shared.znode = { ...shared.znode, ...numbers };
  }
}

/** A znode of the branch. */
interface Shared {
  /** With the identity and the numbers that the writes so far give it. */
  znode: LiveZnode | undefined;
  readonly minimum: Numbers | undefined;
  /** The edit that creates the znode, in this run or in an interrupted one. */
  create?: Extract<Edit, { content: unknown }>;
  /** Whether this run creates it. */
  isPlanned: boolean;
}

const newZnode = {
  data: undefined,
  dataBytes: 0,
  version: 0,
  aversion: 0,
  createCounter: 0,
  childCount: 0,
  isEphemeral: false,
};
