import { PathSet, parentOf } from '@meerkat/protocol';
import { type Edit, isTemporaryAcl } from '../plan/edit.ts';
import type { EditConflict, EditPlan, PlanNote } from '../plan/edit-plan.ts';
import type { LiveZnode } from '../tree/live-tree.ts';
import type { CheckedPlan } from './check-plan.ts';
import { writesBytes } from './parts.ts';

/** A plan as an operator sees it: without the data and ACLs of its znodes. */
export interface PlanReport {
  /** The first edits of each type, and their numbers. */
  readonly edits: readonly Pick<Edit, 'type' | 'path'>[];
  readonly counts: Readonly<Record<Edit['type'], number>>;
  readonly notes: readonly PlanNote[];
  readonly skipped: readonly EditConflict[];
  readonly raisedCounters: readonly string[];
  readonly lowVersions: readonly string[];
  readonly isExact: boolean;
  /** Number of transactions, and their size. */
  readonly parts: number;
  readonly bytes: number;
}

/** Describes a plan. @param charactersMax the length of the listed paths of each type of edits */
export function reportOf(plan: CheckedPlan, charactersMax: number = Infinity): PlanReport {
  const { notes, conflicts, lowVersions, isExact } = plan;
  const { parts, raisedCounters } = plan.schedule;
  const counts = { create: 0, set: 0, delete: 0, setAcl: 0 };
  const characters = { ...counts };
  const edits: Pick<Edit, 'type' | 'path'>[] = [];
  for (const edit of plan.edits) {
    if (isTemporaryAcl(edit)) continue;
    const { type, path } = edit;
    counts[type]++;
    if (characters[type] < charactersMax) edits.push({ type, path });
    characters[type] += path.length;
  }
  return {
    edits,
    counts,
    notes,
    skipped: conflicts,
    raisedCounters,
    lowVersions,
    isExact,
    parts: parts.length,
    bytes: parts.reduce((sum, { writes }) => sum + writesBytes(writes), 0),
  };
}

/** Yields texts that change with the edits of a plan, and with each of these znodes. */
export function* factsOf({ edits, present }: EditPlan, paths: Iterable<string>): Generator<string> {
  const edited = new PathSet();
  for (const { type, path } of edits) {
    edited.add(path);
    yield `${type} ${path}\0`;
  }
  for (const path of paths) {
    const znode = present.get(path);
    if (znode === undefined) continue;
    // The value of a mere parent does not matter, and an earlier plan of the series may set it.
    const mzxid = znode.data !== undefined || edited.has(path) ? znode.mzxid : '';
    yield `${path}\0${znode.czxid} ${mzxid} ${znode.aversion}\0`;
  }
}

/**
 * Yields a text for each edit of a plan, with its znode and its parent, and for each other znode
 * whose value the plan has read. A series has the same texts wherever its plans end: the ancestors
 * that several plans hold get none of their own.
 */
export function* unorderedFactsOf({ edits, present }: EditPlan): Generator<string> {
  const stateOf = (znode?: LiveZnode) => znode && `${znode.czxid} ${znode.mzxid} ${znode.aversion}`;
  const edited = new PathSet();
  for (const { type, path } of edits) {
    edited.add(path);
    const parent = present.get(parentOf(path));
    yield `${type} ${path}\0${stateOf(present.get(path))} ${parent?.czxid} ${parent?.aversion}`;
  }
  for (const [path, znode] of present)
    if (znode.data !== undefined && !edited.has(path)) yield `${path}\0${stateOf(znode)}`;
}
