import { childPath, Perms, parentOf } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import type { Content } from './edit.ts';
import type { EditPlan } from './edit-plan.ts';
import type { Write } from './live-tree.ts';

/** The writes that bring sequence counters to their minimums. */
export interface CounterWrites {
  /** The parents whose counters the creates of the plan would leave too low. */
  readonly parents: string[];
  /** `raiseTo` for creates of the plan, by path. */
  readonly raises: Map<string, number>;
  /** Creates and deletes of a temporary child. Each pair belongs into one transaction. */
  readonly pairs: (readonly Write[])[];
}

/**
 * Plans the counters. A `raise` goes with the first child that is created, or with a temporary one.
 * Without `raise`, each missing number takes a temporary child.
 *
 * @throws ArchiveError when that takes more than `archiveLimits.counterStepsMax` children
 */
export function planCounters(plan: EditPlan, canRaise: boolean): CounterWrites {
  const created = new Map<string, Content>();
  const children = new Map<string, { first: string; count: number }>();
  for (const edit of plan.edits) {
    if (edit.type !== 'create') continue;
    created.set(edit.path, edit.content);
    const { first = edit.path, count = 0 } = children.get(parentOf(edit.path)) ?? {};
    children.set(parentOf(edit.path), { first, count: count + 1 });
  }
  const writes: CounterWrites = { parents: [], raises: new Map(), pairs: [] };
  for (const [path, { createCounter }] of plan.minimums) {
    const znode = plan.present.get(path);
    if (znode === undefined ? !created.has(path) : znode.isEphemeral) continue;
    const { first, count = 0 } = children.get(path) ?? {};
    const missing = createCounter - (znode?.createCounter ?? 0) - count;
    if (missing <= 0) continue;
    writes.parents.push(path);
    if (canRaise && first !== undefined) writes.raises.set(first, createCounter - count + 1);
    else if (canRaise) writes.pairs.push(temporaryChild(path, { raiseTo: createCounter }));
    // Servers delete an empty container, and its counter with it, as soon as it has had a child.
    else
      addSteps(writes, path, created.get(path)?.kind === 'container' && count === 0 ? 1 : missing);
  }
  return writes;
}

function addSteps({ pairs }: CounterWrites, path: string, count: number): void {
  if (pairs.length + count > archiveLimits.counterStepsMax) {
    throw new ArchiveError(
      `Cannot raise the sequence counter of ${path} by ${count}: more than ${archiveLimits.counterStepsMax} steps in all need a superuser, and Meerkat as leader. ` +
        'If sequence numbers may be given out again, pass --no-raise.',
    );
  }
  const pair = temporaryChild(path, {});
  for (let i = 0; i < count; i++) pairs.push(pair);
}

function temporaryChild(parent: string, raise: { raiseTo?: number }): Write[] {
  const path = childPath(parent, '.meerkat-raise');
  return [
    { op: 'create', path, ...temporaryContent, ...raise },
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
