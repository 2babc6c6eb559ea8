import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import { NoAuthError, NoNodeError, NotReadOnlyError, RequestTimeoutError } from '../base/errors.ts';
import type { ClientPorts } from '../base/ports.ts';
import type { Data } from '../operations/values.ts';
import type { CreateOptions } from '../requests/call-options.ts';
import type { RequestOptions } from '../requests/request.ts';
import {
  type Connection,
  isSessionEnded,
  isUnanswered,
  untilAnswered,
  untilWritable,
} from '../requests/retry.ts';
import { createParents, type ParentAccess } from './create-parents.ts';

/** The part of a client that supplies time and random numbers. */
interface HasPorts {
  readonly ports: ClientPorts;
}

/** The part of a client that `protectedCreate` needs. */
export interface CreateAccess extends ParentAccess, HasPorts {
  delete(path: string): Promise<void>;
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
 * @returns the path
 */
export function protectedCreate(
  zk: CreateAccess,
  path: string,
  value: Data | undefined,
  options: ProtectedOptions,
): Promise<string> {
  const { prefix = protectionPrefix(zk), protection: _, ...create } = options;
  const parent = parentOf(path);
  const ownPath = childPath(parent, prefix + znodeName(path));
  return withTimeLimit(zk, `create ${path}`, create, async (limited) => {
    const { signal } = limited;
    let mayExist = false;
    try {
      for (;;) {
        try {
          mayExist = true;
          return await createWithParents(zk, ownPath, limited, (one) =>
            zk.create(ownPath, value, one),
          );
        } catch (error) {
          if (signal.aborted) throw error;
          if (error instanceof NotReadOnlyError) {
            await untilWritable(zk, signal);
            continue;
          }
          mayExist = isUnanswered(error) && error.mayHaveHappened;
          if (!isUnanswered(error)) throw error;
          const found = mayExist ? await findByPrefix(zk, parent, prefix, error, signal) : null;
          if (found !== null) return found;
          mayExist = false;
        }
        await zk.connected({ signal });
      }
    } catch (error) {
      // Errors are ignored: there is no caller left to handle them.
      if (mayExist && signal.aborted) deleteOrphan(zk, parent, prefix).catch(() => {});
      throw error;
    }
  });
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

/**
 * Runs several requests with one signal, which combines the signal and the time limit of the
 * caller. Fails as soon as it aborts, even if `run` has not settled.
 */
export async function withTimeLimit<T, Options extends RequestOptions>(
  { ports: { clock } }: HasPorts,
  action: string,
  options: Options,
  run: (options: WithSignal<Options>) => Promise<T>,
): Promise<T> {
  const { signal, timeoutMs, ...others } = options;
  const controller = new AbortController();
  const onAbort = (): void => controller.abort(signal?.reason);
  addAbortListener(signal, onAbort);
  const message = `Cannot ${action}: timed out after ${timeoutMs} ms, the request may still take effect`;
  const onTimeout = (): void => controller.abort(new RequestTimeoutError({ message }));
  const timer = timeoutMs === undefined ? null : clock.startTimer(timeoutMs, onTimeout);
  try {
    signal?.throwIfAborted();
    const aborted = new Promise<never>((_, reject) => {
      controller.signal.addEventListener('abort', () => reject(controller.signal.reason));
    });
    return await Promise.race([run({ ...others, signal: controller.signal }), aborted]);
  } finally {
    removeAbortListener(signal, onAbort);
    if (timer !== null) clock.cancelTimer(timer);
  }
}

/**
 * Deletes a znode and tries again after lost connections. Succeeds when the znode does not exist,
 * or when the session has ended, which deletes ephemeral znodes.
 */
export async function deleteGuaranteed(
  zk: Connection & { delete(path: string): Promise<void> },
  path: string,
): Promise<void> {
  try {
    await untilAnswered(zk, () => zk.delete(path));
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

/**
 * Returns the path of the child whose name starts with `prefix`, null when there is none.
 *
 * @param lossError the error that left the outcome of the create unknown
 * @throws `lossError` when the client has no permission to list the children
 */
async function findByPrefix(
  zk: CreateAccess,
  parent: string,
  prefix: string,
  lossError: Error,
  signal?: AbortSignal,
): Promise<string | null> {
  const options = signal === undefined ? {} : { signal };
  try {
    // The new server may not have applied the create yet, hence the sync. Both requests leave in
    // one write.
    const read = (): Promise<[unknown, string[]]> =>
      Promise.all([zk.sync(parent, options), zk.getChildren(parent, options)]);
    const [, names] = await untilAnswered(zk, read, signal);
    const name = names.find((one) => one.startsWith(prefix));
    return name === undefined ? null : childPath(parent, name);
  } catch (error) {
    if (error instanceof NoNodeError) return null;
    throw error instanceof NoAuthError ? lossError : error;
  }
}

async function deleteOrphan(zk: CreateAccess, parent: string, prefix: string): Promise<void> {
  const path = await findByPrefix(
    zk,
    parent,
    prefix,
    new Error('the outcome of the create is unknown'),
  );
  if (path !== null) await deleteGuaranteed(zk, path);
}
