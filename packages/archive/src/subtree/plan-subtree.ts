import { formatZxid, isInSubtree, parentOf, type Zxid } from '@meerkat/protocol';
import {
  type Content,
  type Edit,
  type EditPlan,
  editsBetween,
  fitEdits,
  isProgressPath,
  type LiveTree,
  type PlanNote,
  Present,
  UnreadableError,
} from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import type { PastZnode } from '../base/znode.ts';
import type { Source } from '../source/source.ts';
import { subtreeAt } from '../source/subtree.ts';
import { LaterChanges, withoutAclVersions } from './later-changes.ts';

/** The subtree to restore. */
export interface SubtreeRequest {
  readonly path: string;
  /** A result of `resolvePoint`. */
  readonly zxid: Zxid;
  /** Restores the ACLs of existing znodes too, and the ACL versions of created ones. */
  readonly acl?: boolean;
  /** Deletes the znodes that did not exist then, except for ephemerals. */
  readonly deleteExtra?: boolean;
  /** Restores the quotas at and below the path too. */
  readonly quotas?: boolean;
  /** Keeps the root unreadable until the last part is written. */
  readonly curtain?: boolean;
}

/** The subtree to restore did not exist at the target. */
export class AbsentSubtreeError extends ArchiveError {}

/**
 * Plans the edits that return a subtree to an earlier state, including missing ancestors.
 *
 * @throws ArchiveError when the subtree did not exist; UnreadableError
 */
export async function planSubtree(
  source: Source,
  tree: LiveTree,
  request: SubtreeRequest,
): Promise<EditPlan> {
  const { path: root, zxid } = request;
  const { past, present, paths } = await readBothStates(source, tree, request);
  const wanted = new Map(
    past.filter(({ kind }) => kind !== 'ephemeral').map((znode) => [znode.path, znode]),
  );
  const extraPaths = paths.filter((path) => !wanted.has(path));
  const later = await LaterChanges.read(source, zxid, [...wanted.values()], extraPaths);
  const notes = past
    .filter(({ path }) => !wanted.has(path))
    .map(({ path }): PlanNote => ({ type: 'ephemeral', path }));
  const edits: Edit[] = [];
  for (const path of [...wanted.keys(), ...extraPaths]) {
    const own = editsBetween(path, presentContent(path, present, later), wanted.get(path));
    if (!request.acl && own.some(({ type }) => type === 'setAcl'))
      notes.push({ type: 'otherAcl', path });
    for (const edit of own) {
      if (edit.type === 'delete' && !request.deleteExtra) notes.push({ type: 'extra', path });
      else if (edit.type !== 'setAcl' || request.acl) edits.push(edit);
    }
  }
  const fitted = await fitEdits(edits, present);
  const early = fitted.edits
    .filter((edit) => edit.type === 'setAcl')
    .find((edit) => edit.isEarly && edit.path === root);
  const acl = early?.to ?? (present.znodes.get(root) ?? wanted.get(root))?.acl;
  return {
    ...fitted,
    minimums: request.acl ? later.minimums : withoutAclVersions(later.minimums),
    curtain: request.curtain && acl !== undefined ? { path: root, acl, isClosed: false } : null,
    notes: [...notes, ...later.unseenDeletions(fitted.edits)],
  };
}

/** Returns the znodes at the target, and those of the present with the paths of the subtree. */
async function readBothStates(
  source: Source,
  tree: LiveTree,
  { path, zxid, quotas }: SubtreeRequest,
) {
  if (isInSubtree(path, '/zookeeper')) {
    throw new ArchiveError(
      `Cannot restore ${path}: the servers maintain it. For quotas, restore their subtree with --quotas.`,
    );
  }
  let past = (await subtreeAt(source, path, zxid))
    .list()
    .filter((znode) => !isInSubtree(znode.path, '/zookeeper') && !isProgressPath(znode.path));
  if (past.length === 0) {
    throw new AbsentSubtreeError(
      `Cannot restore ${path}: it did not exist at ${formatZxid(zxid)}.`,
    );
  }
  const present = await Present.synced(tree);
  let paths = await present.readSubtree(path);
  past = past.concat(await missingAncestors(source, path, zxid, present));
  if (quotas) {
    const root = `/zookeeper/quota${path === '/' ? '' : path}`;
    const znodes = (await subtreeAt(source, root, zxid)).list();
    paths = paths.concat(await present.readSubtree(root));
    if (znodes.length > 0)
      past = past.concat(znodes, await missingAncestors(source, root, zxid, present));
  }
  return { past, present, paths };
}

async function missingAncestors(
  source: Source,
  root: string,
  zxid: Zxid,
  present: Present,
): Promise<PastZnode[]> {
  const paths = new Set<string>();
  for (let path = root; path !== '/' && !present.znodes.has(path); path = parentOf(path)) {
    if (path !== root) paths.add(path);
    await present.read([parentOf(path)]);
  }
  return paths.size === 0 ? [] : (await subtreeAt(source, '/', zxid, { paths })).list();
}

/** An ephemeral counts as missing: it is never changed, and conflicts with a create. */
function presentContent(path: string, present: Present, later: LaterChanges): Content | undefined {
  const znode = present.znodes.get(path);
  if (znode === undefined || znode.isEphemeral) return undefined;
  if (znode.data !== undefined) return { ...znode, data: znode.data, ...later.kindOf(path) };
  throw new UnreadableError(path);
}
