import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import { NoAuthError, NoNodeError, RequestTimeoutError } from '../base/errors.ts';
import type { Data } from '../operations/values.ts';
import type { CreateOptions } from '../requests/call-options.ts';
import type { RequestOptions } from '../requests/request.ts';
import {
  cleanUp,
  isSessionEnded,
  isUnanswered,
  retry,
  untilAnswered,
  untimed,
} from '../requests/retry.ts';
import {
  type Connection,
  type HasPorts,
  type LateResult,
  withTimeLimit,
} from '../requests/waits.ts';
import { createParents, type ParentAccess } from './create-parents.ts';

/** The part of a client that `protectedCreate` needs. */
export interface CreateAccess extends ParentAccess, HasPorts {
  delete(path: string, options?: RequestOptions): Promise<void>;
  sync(path?: string, options?: RequestOptions): Promise<void>;
  getChildren(path: string, options?: RequestOptions): Promise<string[]>;
}

/** Options of `protectedCreate`. */
export interface ProtectedOptions extends CreateOptions {
  /** A unique prefix of the name. Default `_c_<uuid>-`, like Curator. */
  readonly prefix?: string;
}

/**
 * Creates exactly one znode even if replies are lost, like Curator's `withProtection`: a unique
 * prefix of its name identifies it. When the caller aborts, the znode is deleted in the background
 * if it was created, or still will be.
 *
 * @param repeat for a recipe: decides after which errors the create is repeated
 * @param send sends one create request
 * @returns the path
 */
export function protectedCreate(
  zk: CreateAccess,
  path: string,
  value: Data | undefined,
  options: ProtectedOptions,
  repeat?: typeof retry,
  send: CreateAccess['create'] = (...request) => zk.create(...request),
): Promise<string> {
  const { prefix = protectionPrefix(zk), protection: _, ...create } = options;
  const parent = parentOf(path);
  const ownPath = childPath(parent, prefix + znodeName(path));
  const deleteOrphan = (): Promise<void> =>
    cleanUp(zk, async () => {
      const orphan = await findByPrefix(zk, parent, prefix);
      if (orphan !== null) await deleteGuaranteed(zk, orphan);
    });
  const run = async (limited: WithSignal<CreateOptions>): Promise<string> => {
    const { signal } = limited;
    /** The error that has left the outcome of the last create unknown. */
    let loss = null as Error | null;
    const attempt = async (): Promise<string> => {
      const found = loss === null ? null : await findByPrefix(zk, parent, prefix, signal);
      if (found !== null) return found;
      loss = null;
      try {
        return await createWithParents(zk, ownPath, limited, (one) =>
          send(ownPath, value, { ...one, ...untimed }),
        );
      } catch (error) {
        if (signal.aborted || (isUnanswered(error) && error.mayHaveHappened)) loss = error as Error;
        throw error;
      }
    };
    try {
      return await (repeat ?? untilAnswered)(zk, attempt, signal);
    } catch (error) {
      if (loss === null) throw error;
      // A recipe's ephemeral znode without an owner would block others until the session ends.
      const isDeleted =
        signal.aborted || (repeat !== undefined && create.mode?.startsWith('ephemeral'));
      if (isDeleted) deleteOrphan().catch(() => {});
      // Without the permission to list the children, the outcome stays unknown.
      throw !isDeleted && error instanceof NoAuthError ? loss : error;
    }
  };
  return inSteps(zk, `create ${path}`, create, run, { undo: deleteOrphan });
}

/** Runs `create`. If `options.parents` is set, creates missing parents and runs it again. */
export async function createWithParents<T>(
  zk: ParentAccess,
  path: string,
  options: WithSignal<CreateOptions>,
  create: (options: CreateOptions) => Promise<T>,
): Promise<T> {
  const { parents: mode, ...one } = options;
  for (;;) {
    try {
      return await create(one);
    } catch (error) {
      if (mode === undefined || !(error instanceof NoNodeError)) throw error;
    }
    const { acl, signal } = one;
    await createParents(zk, path, { mode, signal, ...(acl === undefined ? {} : { acl }) });
  }
}

/** Options with a signal that includes their time limit. */
export type WithSignal<Options> = Omit<Options, 'timeoutMs' | 'signal'> & {
  readonly signal: AbortSignal;
};

/** Runs a call of the client that takes several requests, within the limits of its options. */
export function inSteps<T, Options extends RequestOptions>(
  zk: HasPorts,
  action: string,
  options: Options,
  run: (options: WithSignal<Options>) => Promise<T>,
  late?: LateResult<T>,
): Promise<T> {
  const { signal: _, timeoutMs, ...others } = options;
  const message = `Cannot ${action}: timed out after ${timeoutMs} ms, the request may still take effect`;
  const timeoutError = (): Error => new RequestTimeoutError({ message });
  // The call's own time limit replaces the client's.
  const request = timeoutMs === undefined ? others : { ...others, ...untimed };
  return withTimeLimit(zk, options, timeoutError, (signal) => run({ ...request, signal }), late);
}

/**
 * Deletes a znode and tries again after errors that may pass. Succeeds when the znode does not
 * exist, or when the session has ended, which deletes ephemeral znodes.
 */
export async function deleteGuaranteed(
  zk: Connection & Pick<CreateAccess, 'delete'>,
  path: string,
): Promise<void> {
  try {
    await retry(zk, (request) => zk.delete(path, request));
  } catch (error) {
    if (!(error instanceof NoNodeError) && !isSessionEnded(error)) throw error;
  }
}

/** Returns a new prefix `_c_<uuid>-`, like Curator's `ProtectedMode`. */
export function protectionPrefix(zk: HasPorts): string {
  return `_c_${uuid(zk)}-`;
}

/** Returns a random UUID (version 4) from the random numbers of a client's ports. */
export function uuid({ ports: { random } }: HasPorts): string {
  const words = [0, 0, 0, 0].map(() => random.below(0x1_0000_0000));
  const digits = words.map((word) => word.toString(16).padStart(8, '0')).join('');
  const variant = ((Number.parseInt(digits.charAt(16), 16) & 3) | 8).toString(16);
  const version4 = `${digits.slice(0, 12)}4${digits.slice(13, 16)}${variant}${digits.slice(17)}`;
  return version4.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Returns the path of the child whose name starts with `prefix`, null when there is none. */
async function findByPrefix(
  zk: CreateAccess,
  parent: string,
  prefix: string,
  signal?: AbortSignal,
): Promise<string | null> {
  try {
    // The new server may not have applied the create yet, hence the sync. Both requests leave in
    // one write.
    const read = (options: RequestOptions): Promise<[unknown, string[]]> =>
      Promise.all([zk.sync(parent, options), zk.getChildren(parent, options)]);
    const [, names] = await retry(zk, read, signal);
    const name = names.find((one) => one.startsWith(prefix));
    return name === undefined ? null : childPath(parent, name);
  } catch (error) {
    if (error instanceof NoNodeError) return null;
    throw error;
  }
}
