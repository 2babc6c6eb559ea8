import type { Acl } from '../../base/acl.ts';
import { NodeExistsError, NoNodeError } from '../../base/errors.ts';
import { ofRecipeCreates, ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import type { Data } from '../../operations/values.ts';
import { cleanUp, retry, untimed } from '../../requests/retry.ts';
import {
  type CreateParentsOptions,
  type ParentAccess,
  createParents as tryCreateParents,
} from '../../znodes/create-parents.ts';
import { protectedCreate } from '../../znodes/protected-create.ts';

export type { CreateParentsOptions } from '../../znodes/create-parents.ts';
export { deleteGuaranteed, protectionPrefix, uuid } from '../../znodes/protected-create.ts';

/** Options of `createProtected`. */
export interface ProtectedCreateOptions {
  /** Default `ephemeralSequential`. */
  readonly mode?: 'persistentSequential' | 'ephemeralSequential' | 'persistent' | 'ephemeral';
  /** The ACL of the znode and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
  /** Aborts the call. A znode that was or is being created is deleted in the background. */
  readonly signal?: AbortSignal;
  /** Precedes the name, and must be unique. Default `_c_<uuid>-`, which Curator recognizes. */
  readonly prefix?: string;
}

/**
 * Creates exactly one znode, even if connections are lost on the way.
 *
 * Guarantee: when the call fails, no znode is left. (An ephemeral one may remain until the session
 * ends.)
 *
 * The answer of a successful create can be lost. The name of the znode therefore begins with a
 * unique `_c_<uuid>-`, and the client looks for it before it tries again: Curator's
 * `withProtection`. Missing parents are created as containers.
 *
 * ```ts
 * const path = await createProtected(zk, '/jobs/job-', 'data', { mode: 'persistentSequential' });
 * // /jobs/_c_4f0c…-job-0000000007
 * ```
 *
 * @returns the path of the znode
 * @throws ZooKeeperError the answer of the server; or the signal's reason
 */
export async function createProtected(
  zk: ZooKeeper,
  path: string,
  data?: Data,
  options: ProtectedCreateOptions = {},
): Promise<string> {
  const mode = 'ephemeralSequential';
  validateOptions(options, ['mode', 'acl', 'signal', 'prefix'], ofRecipeCreates[mode]);
  return protectedCreate(zk, path, data, { mode, parents: 'container', ...options }, retry);
}

/**
 * Creates the missing parents of a path, by default as containers. Several clients may do so at the
 * same time.
 *
 * @throws NoNodeError when the chroot of the client does not exist
 */
export async function createParents(
  zk: ParentAccess,
  path: string,
  options: CreateParentsOptions = {},
): Promise<void> {
  validateOptions(options, ['signal'], ofUntimedCalls);
  await retry(zk, () => tryCreateParents(zk, path, options), options.signal);
}

/** The result of a request; null if its znode does not exist. */
export async function unlessMissing<T>(request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof NoNodeError) return null;
    throw error;
  }
}

/** The names of a znode's children; none if it does not exist. */
export async function readChildren(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal,
): Promise<string[]> {
  return (await unlessMissing(retry(zk, (request) => zk.getChildren(path, request), signal))) ?? [];
}

/** Reads a znode; null if it does not exist. */
export function readZnode(
  zk: ZooKeeper,
  path: string,
  signal?: AbortSignal,
): Promise<NodeData | null> {
  return unlessMissing(retry(zk, (request) => zk.getData(path, request), signal));
}

/** Deletes an ephemeral znode whose name no other client uses. @throws like `cleanUp` */
export function deleteEphemeral(zk: ZooKeeper, path: string): Promise<void> {
  return cleanUp(zk, (request) => unlessMissing(zk.delete(path, request)));
}

/**
 * Deletes a znode unless it belongs to another client. For paths that other clients can use as soon
 * as they are free: checks the owner before each attempt.
 *
 * Guarantee: when the promise resolves, this client's znode does not exist.
 */
export function deleteOwn(
  zk: ZooKeeper,
  path: string,
  isOwn: (znode: NodeData) => boolean,
): Promise<void> {
  const attempt = async (): Promise<void> => {
    if (!isOwn(await syncAndRead(zk, path))) return;
    await zk.delete(path, untimed);
  };
  return cleanUp(zk, () => unlessMissing(attempt()));
}

/**
 * Reads a znode after a `sync`: the server of a new connection may be behind.
 *
 * @throws like `getData`
 */
export function syncAndRead(zk: ZooKeeper, path: string): Promise<NodeData> {
  return retry(zk, async (request) => {
    // Pipelined.
    const [, znode] = await Promise.all([zk.sync(path, request), zk.getData(path, request)]);
    return znode;
  });
}

/** Creates a persistent znode and its parents unless it exists. */
export async function createIfMissing(
  zk: ZooKeeper,
  path: string,
  options: { readonly acl: Acl; readonly signal: AbortSignal; readonly data?: Uint8Array | string },
): Promise<void> {
  const { acl, signal, data } = options;
  for (;;) {
    try {
      await retry(zk, (request) => zk.create(path, data, { ...request, acl }), signal);
      return;
    } catch (error) {
      if (error instanceof NodeExistsError) return;
      if (!(error instanceof NoNodeError)) throw error;
    }
    await createParents(zk, path, { acl, signal });
  }
}
