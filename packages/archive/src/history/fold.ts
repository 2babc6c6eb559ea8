import {
  type ChangeId,
  type ChangeTag,
  changeIdBetween,
  isInSubtree,
  parentOf,
  temporaryChildName,
} from '@meerkat/protocol';
import { isProgressPath } from '@meerkat/subtree';
import type { Stamp } from '../base/point.ts';
import type { Change } from '../base/transaction.ts';
import type { Revision } from './revisions.ts';

/** Revisions as one row of the history. The fields of a revision are those of the newest. */
export interface Fold extends Revision {
  /** The oldest of the transactions. */
  first: Stamp;
  /** More than one only if an interrupted change was resumed. */
  sessions: string[];
  /** Absent for the deletions of other programs. */
  tag?: ChangeTag | undefined;
  /** At most one for each type. */
  effects: readonly Effect[];
}

/** The changes of one type in a fold. */
export interface Effect {
  readonly type: Change['type'];
  /** The root of the smallest subtree that has them all. */
  readonly path: string;
  /** Whether that root is one of the changed znodes. */
  readonly withRoot: boolean;
  readonly count: number;
}

/** Whether a row of the history is a change by Meerkat's tools, or a run of deletions. */
export function isFold(row: object): row is Fold {
  return 'effects' in row;
}

/** Whether a row stands for more than the one revision whose fields it has. */
export function hasSeveral(row: object): row is Fold {
  return isFold(row) && (row.effects.length > 1 || row.effects[0]?.count !== 1);
}

/** Returns the root of the smallest subtree that has all changes of a fold. */
export function foldRoot({ effects }: Pick<Fold, 'effects'>): string {
  return effects.map(({ path }) => path).reduce(commonAncestor);
}

/** Returns the transactions of a fold. Limited to `foldRoot`, they are exactly its changes. */
export function changeIdOf({ first, transaction, sessions }: Fold): ChangeId {
  return changeIdBetween(first.zxid, transaction.zxid, sessions);
}

/** Returns a fold that has no changes yet, and ends with a revision. */
export function emptyFold<Item extends Revision>(newest: Item): Item & Fold {
  const { zxid, timeMs } = newest.transaction;
  return { ...newest, first: { zxid, timeMs }, sessions: [], effects: [] };
}

/** Adds a revision that is older than all others of a fold. */
export function extendFold(fold: Fold, { transaction, change }: Revision): void {
  const { zxid, timeMs, session } = transaction;
  if (zxid !== fold.first.zxid) fold.first = { zxid, timeMs };
  if (!fold.sessions.includes(session)) fold.sessions.unshift(session);
  addEffect(fold, { type: change.type, path: change.path, withRoot: true, count: 1 });
}

/** Adds changes to the effect of their type. */
export function addEffect(fold: Fold, added: Effect): void {
  const at = fold.effects.findIndex(({ type }) => type === added.type);
  const known = fold.effects[at];
  if (known === undefined) {
    fold.effects = [added, ...fold.effects];
    return;
  }
  const path = commonAncestor(known.path, added.path);
  const withRoot = [known, added].some((each) => each.withRoot && each.path === path);
  fold.effects = fold.effects.with(at, {
    ...known,
    path,
    withRoot,
    count: known.count + added.count,
  });
}

/** Whether a znode exists only while one of Meerkat's tools writes a change. */
export function isScaffolding(path: string): boolean {
  return path.endsWith(`/${temporaryChildName}`) || isProgressPath(path);
}

/** Returns the root of the smallest subtree with two paths. */
export function commonAncestor(a: string, b: string): string {
  let root = a;
  while (!isInSubtree(b, root)) root = parentOf(root);
  return root;
}
