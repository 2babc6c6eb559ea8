import { PathSet, parentOf } from '@meerkat/protocol';
import type { EditPlan } from '../plan/edit-plan.ts';
import type { LiveZnode } from '../tree/live-tree.ts';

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
