import { childPath } from '@meerkat/protocol';
import { NoNodeError, NotEmptyError } from '../base/errors.ts';
import type { ChildCursor, ChildrenPage } from '../operations/children.ts';
import type { RequestOptions } from '../requests/request.ts';
import { untilAnswered } from '../requests/retry.ts';
import type { Connection } from '../requests/waits.ts';
import { readNames, type Unread } from './walk.ts';

/** The part of a client that `deleteTree` needs. */
export interface DeleteAccess extends Connection {
  delete(path: string, options?: RequestOptions): Promise<void>;
  getChildrenPage(
    path: string,
    after: ChildCursor | null,
    options?: RequestOptions,
  ): Promise<ChildrenPage>;
}

/** Options of `deleteTree`. */
export interface DeleteTreeSettings {
  readonly atOnceMax: number;
  /** Stops the deletion after the requests in flight. */
  readonly signal: AbortSignal;
}

/**
 * Deletes a znode and all znodes below it, including those that other clients create there
 * meanwhile.
 *
 * The children of a znode are listed only after its deletion has failed, so a leaf costs one
 * request. Works depth first: the memory contains the lists of children on the current branch,
 * never the whole tree.
 *
 * @throws NotEmptyError when other clients keep creating znodes there; ZooKeeperError; the signal's
 * reason
 */
export async function deleteTree(
  zk: DeleteAccess,
  root: string,
  { atOnceMax, signal }: DeleteTreeSettings,
): Promise<void> {
  const branches: Branch[] = [];
  const emptied: Znode[] = [{ path: root, parent: null, attempts: 0 }];
  for (;;) {
    signal.throwIfAborted();
    const batch = nextBatch(emptied, branches, atOnceMax);
    if (batch.length === 0) return;
    // First all deletions, then all lists: a server answers a read after the writes before it.
    const areDeleted = await Promise.all(batch.map((znode) => tryDelete(zk, znode)));
    const notEmpty = batch.filter((_, index) => areDeleted[index] === false);
    const lists = await Promise.all(notEmpty.map(({ path }) => list(zk, path)));
    for (const [index, znode] of notEmpty.entries()) {
      const names = lists[index] ?? [];
      const next = { ...znode, attempts: znode.attempts + 1 };
      if (names.length === 0) emptied.push(next);
      else branches.push({ znode: next, names, remaining: names.length });
    }
    for (const [index, { parent }] of batch.entries()) {
      if (areDeleted[index] === false || parent === null) continue;
      parent.remaining--;
      if (parent.remaining === 0) emptied.push(parent.znode);
    }
  }
}

/** A znode to delete. */
interface Znode {
  readonly path: string;
  readonly parent: Branch | null;
  /** Number of failed deletions because of children. */
  readonly attempts: number;
}

/** A znode with children. */
interface Branch {
  readonly znode: Znode;
  /** Children whose deletion has not started. */
  readonly names: string[];
  /** Number of children that still exist. */
  remaining: number;
}

/** Selects up to `countMax` znodes: emptied ones first, then children of the deepest branches. */
function nextBatch(emptied: Znode[], branches: Branch[], countMax: number): Znode[] {
  const batch = emptied.splice(0, countMax);
  for (let branch = branches.at(-1); branch !== undefined; branch = branches.at(-1)) {
    if (batch.length === countMax) break;
    const name = branch.names.pop();
    if (name === undefined) branches.pop();
    else batch.push({ path: childPath(branch.znode.path, name), parent: branch, attempts: 0 });
  }
  return batch;
}

/** Returns false when the znode has children. */
async function tryDelete(zk: DeleteAccess, { path, attempts: rounds }: Znode): Promise<boolean> {
  try {
    await untilAnswered(zk, (request) => zk.delete(path, request));
  } catch (error) {
    if (error instanceof NotEmptyError && rounds < attemptsMax) return false;
    if (!(error instanceof NoNodeError)) throw error;
  }
  return true;
}

async function list(zk: DeleteAccess, path: string): Promise<string[]> {
  const children = (_: string, after: ChildCursor | null): Promise<ChildrenPage | Unread> =>
    untilAnswered(zk, (request) => zk.getChildrenPage(path, after, request)).catch((error) => {
      if (error instanceof NoNodeError) return 'missing';
      throw error;
    });
  const names = await readNames({ children }, path);
  return typeof names === 'string' ? [] : names.children;
}

/** After so many attempts, other clients are assumed to keep creating children of the znode. */
const attemptsMax = 100;
