import { childPath, PathMap, Perms, parentOf, temporaryChildName } from '@meerkat/protocol';
import type { EditPlan } from '../plan/edit-plan.ts';
import type { Abilities } from '../tree/abilities.ts';
import type { Content, Write } from '../tree/live-tree.ts';

/** A sequence counter that the creates of a plan leave too low, and that no create can raise. */
export interface LowCounter {
  readonly path: string;
  /** The create and the delete of a temporary child, which belong into one transaction. */
  readonly pair: readonly Write[];
  /** How often they are needed. */
  readonly count: number;
}

/**
 * Brings sequence counters to their minimums. A `raise` goes into the first transaction that
 * creates the parent or a child, so that no client gets a used number between two parts. Without
 * `raise`, each missing number takes a temporary child.
 */
export class Counters {
  /** The parents whose counters the creates of the plan would leave too low. */
  readonly parents: string[] = [];
  readonly low: LowCounter[] = [];
  /** The minimums that `raise` is to set, and the present counters, by the path of the parent. */
  readonly #raised = new PathMap<readonly [minimum: number, counter: number]>();

  constructor(plan: EditPlan, raises: Abilities['raises']) {
    const created = new PathMap<Content>();
    const childCounts = new PathMap<number>();
    for (const edit of plan.edits) {
      if (edit.type !== 'create') continue;
      if (plan.minimums.get(edit.path)?.createCounter) created.set(edit.path, edit.content);
      const parent = parentOf(edit.path);
      childCounts.set(parent, (childCounts.get(parent) ?? 0) + 1);
    }
    for (const [path, { createCounter: minimum }] of plan.minimums) {
      const [znode, content] = [plan.present.get(path), created.get(path)];
      const planned = plan.plannedCounters?.get(path);
      const counter = planned ?? znode?.createCounter ?? 0;
      const exists = znode === undefined ? content !== undefined : !znode.isEphemeral;
      if (minimum <= counter || (!exists && planned === undefined)) continue;
      const count = childCounts.get(path) ?? 0;
      const missing = minimum - counter - count;
      if (missing > 0) this.parents.push(path);
      if (raises === 'none' || (raises === 'new' && !content)) {
        // Servers delete an empty container, and its counter with it, as soon as it has had a
        // child.
        const steps = content?.kind === 'container' && count === 0 ? 1 : missing;
        if (steps > 0) this.low.push({ path, pair: temporaryChild(path), count: steps });
      } else if (content || count > 0) this.#raised.set(path, [minimum, counter]);
      else this.low.push({ path, pair: temporaryChild(path, minimum), count: 1 });
    }
  }

  /** Returns the writes that `raise` may add to the transaction that creates a znode. */
  mayAdd(path: string): readonly Write[] {
    return this.#raised.has(path) ? temporaryChild(path) : [];
  }

  /** Returns the writes that must precede a create which has no room for its parent's raise. */
  raiseBefore(path: string): readonly Write[] {
    const parent = parentOf(path);
    const [minimum] = this.#raised.get(parent) ?? [];
    this.#raised.delete(parent);
    return minimum === undefined ? [] : temporaryChild(parent, minimum);
  }

  /** Returns the writes of the next transaction with their raises. */
  raise(writes: readonly Write[]): readonly Write[] {
    if (this.#raised.size === 0) return writes;
    const parents = new PathMap<number[]>();
    for (const [at, { op, path }] of writes.entries()) {
      if (op !== 'create') continue;
      if (this.#raised.has(path)) parents.set(path, []);
      const parent = parentOf(path);
      if (this.#raised.has(parent) && !parents.get(parent)?.push(at)) parents.set(parent, [at]);
    }
    const raised = [...writes];
    for (const [path, children] of parents) {
      const [minimum, counter] = this.#raised.get(path) as readonly [number, number];
      this.#raised.delete(path);
      if (counter + children.length >= minimum) continue;
      const [first] = children;
      if (first === undefined) raised.push(...temporaryChild(path, minimum));
      else raised[first] = { ...writes[first], raiseTo: minimum - children.length + 1 } as Write;
    }
    return raised;
  }
}

function temporaryChild(parent: string, raiseTo?: number): Write[] {
  const path = childPath(parent, temporaryChildName);
  return [
    { op: 'create', path, ...temporaryContent, ...(raiseTo !== undefined && { raiseTo }) },
    { op: 'delete', path, version: 0 },
  ];
}

/** Without READ, so that servers which check the ACLs of events send none for the znode itself. */
export const temporaryContent: Content = {
  data: null,
  acl: [{ perms: Perms.delete, id: { scheme: 'world', id: 'anyone' } }],
  kind: 'persistent',
  ttlMs: null,
};
