/**
 * The progress znode of a run with a journal. Each of its multis also writes that znode, so the
 * version tells exactly whether a part without an answer was written.
 */
import {
  type Acl,
  anyoneIdUnsafe,
  childPath,
  creatorAllAcl,
  ErrorCode,
  errorName,
  isInSubtree,
  openAclUnsafe,
  Perms,
  parentOf,
} from '@meerkat/protocol';
import { PlanError } from '../base/plan-error.ts';
import type { Edit } from '../plan/edit.ts';
import { tryWrites } from '../tree/abilities.ts';
import { type LiveTree, persistent, type Write } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';

/** Where a run keeps its progress znode. */
export interface ProgressPlace {
  readonly path: string;
  readonly acl: readonly Acl[];
}

/** Whether a path is that of a progress znode. */
export function isProgressPath(path: string): boolean {
  return /\/\.meerkat-progress-[\da-f]+$/.test(path);
}

/**
 * Returns the first place that a session may use; undefined if there is none. Applications do not
 * list `/zookeeper`. A confined user gets the highest parent of its edits that it may change.
 */
export async function findProgressPlace(
  tree: LiveTree,
  id: bigint,
  edits: Iterable<Edit>,
): Promise<ProgressPlace | undefined> {
  const name = `.meerkat-progress-${BigInt.asUintN(64, id).toString(16)}`;
  // Other users cannot write the znode of a session that has signed in. Only its path can be
  // secret.
  const [open, hidden] = [
    [...creatorAllAcl, { perms: Perms.read, id: anyoneIdUnsafe }],
    creatorAllAcl,
  ];
  for (const parent of possibleParents(edits)) {
    for (const acl of [parent === '/' || parent === '/zookeeper' ? open : hidden, openAclUnsafe]) {
      const place = { path: childPath(parent, name), acl };
      if ((await tryWrites(tree, [createOf(place), deleteOf(place)])) === null) return place;
    }
  }
  return undefined;
}

/** Yields `/zookeeper`, and the znodes above all edits that no edit creates or deletes. */
function* possibleParents(edits: Iterable<Edit>): Generator<string> {
  yield '/zookeeper';
  let common: string | undefined;
  for (const { type, path } of edits) {
    const kept = type === 'create' || type === 'delete' ? parentOf(path) : path;
    common ??= kept;
    while (!isInSubtree(kept, common)) common = parentOf(common);
  }
  const parents = [common ?? '/'];
  for (let path = common ?? '/'; path !== '/'; path = parentOf(path)) parents.push(parentOf(path));
  yield* parents.reverse();
}

/** Returns the identity and the version of the progress znode. Creates it if it is missing. */
export async function openProgressZnode(
  tree: LiveTree,
  place: ProgressPlace,
): Promise<{ path: string; czxid: number; version: number }> {
  const outcome = await tree.write([createOf(place)]);
  const present = await Present.synced({ ...tree, observer: undefined });
  await present.read([place.path]);
  const znode = present.znodes.get(place.path);
  if (znode !== undefined) return { path: place.path, czxid: znode.czxid, version: znode.version };
  const reason = errorName('code' in outcome ? outcome.code : ErrorCode.noNode);
  throw new PlanError(`Cannot create ${place.path}, which records the progress: ${reason}.`);
}

/** Deletes the progress znode, if it exists. */
export async function removeProgressZnode(tree: LiveTree, place: ProgressPlace): Promise<void> {
  await tree.write([deleteOf(place)]);
}

function createOf({ path, acl }: ProgressPlace): Write {
  return { op: 'create', path, data: null, acl, ...persistent };
}

function deleteOf({ path }: ProgressPlace): Write {
  return { op: 'delete', path, version: -1 };
}
