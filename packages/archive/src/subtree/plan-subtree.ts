import { formatZxid, isInSubtree, parentOf, type Zxid } from '@meerkat/protocol';
import {
  type Content,
  editsBetween,
  isProgressPath,
  type PlanNote,
  Present,
  persistent,
  type ReadableTree,
  type Repair,
  type Scratch,
  UnreadableError,
  type WantedZnode,
  walkLiveTree,
} from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { beginPhase } from '../base/phases.ts';
import type { Source } from '../source/source.ts';
import { PathFilter } from './path-filter.ts';
import { ZnodeHistories, type ZnodeHistory } from './znode-histories.ts';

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
 * Returns the repair that takes a subtree to an earlier state, including missing ancestors.
 *
 * @throws ArchiveError when the subtree did not exist; UnreadableError, also from its znodes
 */
export async function planSubtree(
  source: Source,
  tree: ReadableTree,
  scratch: Scratch,
  request: SubtreeRequest,
): Promise<Repair> {
  const { path: root, zxid } = request;
  if (isInSubtree(root, '/zookeeper')) {
    throw new ArchiveError(
      `Cannot restore ${root}: the servers maintain it. For quotas, restore their subtree with --quotas.`,
    );
  }
  const read = (path: string) => readHistories(source, tree, scratch, path, zxid);
  const { top, below } = await read(root);
  const own = top.at(-1);
  if (own?.target === undefined) {
    throw new AbsentSubtreeError(
      `Cannot restore ${root}: it did not exist at ${formatZxid(zxid)}.`,
    );
  }
  const quotas = request.quotas ? await read(`/zookeeper/quota${root === '/' ? '' : root}`) : null;
  const early = wantedZnode(own, request)
    .edits.filter((edit) => edit.type === 'setAcl')
    .find(({ isEarly }) => isEarly);
  const acl = early?.to ?? (own.live ?? own.target).acl;
  const isLasting = own.target.kind !== 'ephemeral' || own.live !== undefined;
  function* znodes(): Generator<WantedZnode> {
    for (const histories of [top, below, quotas?.top ?? [], quotas?.below ?? []])
      for (const history of histories) yield wantedZnode(history, request);
  }
  return {
    znodes: znodes(),
    curtain: request.curtain && isLasting ? { path: root, acl, isClosed: false } : null,
  };
}

/**
 * Reads a subtree at the target and in the present. `top` has its root, if that is known. Before
 * the root come the ancestors that it needs and the present lacks.
 */
async function readHistories(
  source: Source,
  tree: ReadableTree,
  scratch: Scratch,
  root: string,
  zxid: Zxid,
): Promise<{ top: ZnodeHistory[]; below: Iterable<ZnodeHistory> }> {
  const highest = await highestMissing(tree, root);
  const isOfServers = isInSubtree(root, '/zookeeper');
  const known = new PathFilter();
  const histories = new ZnodeHistories(scratch);
  await histories.readTarget(source, highest, zxid, (path) => {
    const isWanted = isInSubtree(path, root)
      ? (isOfServers || !isInSubtree(path, '/zookeeper')) && !isProgressPath(path)
      : isInSubtree(root, path) && isInSubtree(path, highest);
    if (isWanted) known.add(path);
    return isWanted;
  });
  await tree.sync();
  const advance = beginPhase({ name: 'Reading the ensemble', unit: 'znode', isLoading: true });
  const bounds = { namesBytesMax: tree.namesBytesMax ?? scratch.heldBytesMax };
  for await (const visits of walkLiveTree(tree, root, true, bounds)) {
    for (const { path, znode } of visits) {
      if (znode === 'unreadable') throw new UnreadableError(path);
      histories.addLive(path, znode);
      known.add(path);
    }
    advance(visits.length);
  }
  await histories.readLater(source, zxid, (path) => known.mayHave(path));
  const below = histories.take().filter(({ target, live }) => (target ?? live) !== undefined);
  const top: ZnodeHistory[] = [];
  for (let next = below.next(); !next.done; next = below.next()) {
    const { path, target } = next.value;
    if (path === root && target === undefined) top.length = 0;
    top.push(next.value);
    if (path === root) return { top, below };
  }
  return { top: [], below };
}

/** Returns the highest ancestor of a znode that does not exist now; the znode if there is none. */
async function highestMissing(tree: ReadableTree, root: string): Promise<string> {
  const present = await Present.synced(tree);
  await present.read([root]);
  let path = root;
  for (; !present.znodes.has(path) && path !== '/'; path = parentOf(path)) {
    await present.read([parentOf(path)]);
    if (present.znodes.has(parentOf(path))) break;
  }
  return path;
}

function wantedZnode(history: ZnodeHistory, { acl, deleteExtra }: SubtreeRequest): WantedZnode {
  const { path, target, minimum, end, live } = history;
  const wanted = target?.kind === 'ephemeral' ? undefined : target;
  const notes: PlanNote[] = wanted === target ? [] : [{ type: 'ephemeral', path }];
  const all = editsBetween(path, presentContent(history), wanted);
  const has = (type: string): boolean => all.some((edit) => edit.type === type);
  if (has('setAcl') && !acl) notes.push({ type: 'otherAcl', path });
  if (has('delete') && !deleteExtra) notes.push({ type: 'extra', path });
  if (has('create') && end !== 'deleted') notes.push({ type: 'unseenDeletion', path });
  return {
    path,
    edits: all.filter(
      ({ type }) => (type !== 'setAcl' || acl) && (type !== 'delete' || deleteExtra),
    ),
    notes,
    // Each step of an ACL version is a transaction of its own.
    minimum: wanted && (acl ? minimum : { ...minimum, aversion: 0 }),
    live,
  };
}

/** An ephemeral counts as missing: it is never changed, and conflicts with a create. */
function presentContent({ path, live, end }: ZnodeHistory): Content | undefined {
  if (live === undefined || live.isEphemeral) return undefined;
  if (live.data === undefined) throw new UnreadableError(path);
  const logged = typeof end === 'object' && end.kind !== 'ephemeral' ? end : persistent;
  const { kind, ttlMs } = live.lifetime ?? logged;
  return { ...live, data: live.data, kind, ttlMs };
}
