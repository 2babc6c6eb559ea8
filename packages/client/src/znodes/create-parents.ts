import { parentOf } from '@meerkat/protocol';
import type { Acl } from '../base/acl.ts';
import { NoAuthError, NodeExistsError, NoNodeError, UnimplementedError } from '../base/errors.ts';
import { ofRecipeCreates, validateOptions } from '../base/option-spellings.ts';
import { explainNoNode } from '../base/paths.ts';
import type { Data } from '../operations/values.ts';
import type { CreateOptions } from '../requests/call-options.ts';
import type { RequestOptions } from '../requests/request.ts';
import { untilAnswered } from '../requests/retry.ts';
import type { Connection } from '../requests/waits.ts';

/** Options of `createParents`. */
export interface CreateParentsOptions {
  /** Default `container`: the server deletes them some time after their last child. */
  readonly mode?: 'container' | 'persistent';
  /** Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
  readonly signal?: AbortSignal;
}

/** The part of a client that `createParents` needs. */
export interface ParentAccess extends Connection {
  create(path: string, value?: Data, options?: CreateOptions): Promise<string>;
  exists(path: string, options?: RequestOptions): Promise<object | null>;
  /** '/' when there is none. */
  readonly chroot: string;
}

/**
 * Creates the missing parents of a path. Several clients may do so at the same time.
 *
 * Creates containers by default, like Curator, and persistent znodes on servers without containers
 * (before 3.5.1).
 *
 * @throws NoNodeError when the chroot of the client does not exist
 */
export async function createParents(
  zk: ParentAccess,
  path: string,
  options: CreateParentsOptions = {},
): Promise<void> {
  validateOptions(options, ['mode', 'acl', 'signal'], ofRecipeCreates.container);
  const { mode = 'container', acl, signal } = options;
  const parent = parentOf(path);
  const create = { mode, ...(acl && { acl }) };
  if (parent === '/') {
    if (zk.chroot === '/') return;
    if (await doesExist(zk, '/', signal)) return;
    const meaning = explainNoNode(path, zk.chroot, true);
    throw new NoNodeError({ action: 'create', path, meaning });
  }
  for (;;) {
    try {
      await untilAnswered(
        zk,
        (request) => zk.create(parent, undefined, { ...request, ...create }),
        signal,
      );
      return;
    } catch (error) {
      if (error instanceof NodeExistsError) return;
      // Servers check the permission before the existence of the znode.
      if (error instanceof NoAuthError && (await doesExist(zk, parent, signal))) return;
      if (error instanceof UnimplementedError && mode === 'container') {
        await createParents(zk, path, { ...options, mode: 'persistent' });
        return;
      }
      if (!(error instanceof NoNodeError)) throw error;
    }
    await createParents(zk, parent, options);
  }
}

async function doesExist(zk: ParentAccess, path: string, signal?: AbortSignal): Promise<boolean> {
  return (await untilAnswered(zk, (request) => zk.exists(path, request), signal)) !== null;
}
