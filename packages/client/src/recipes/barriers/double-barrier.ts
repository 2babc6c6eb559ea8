import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { NodeExistsError } from '../../base/errors.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { untimed } from '../../requests/retry.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import {
  type WaitOptions,
  waitForChange,
  waitForWatch,
  withTimeout,
} from '../primitives/waiting.ts';
import {
  createIfMissing,
  createProtected,
  deleteEphemeral,
  deleteGuaranteed,
  readChildren,
  readZnode,
  uuid,
} from '../primitives/znodes.ts';

/** Options of `DoubleBarrier`. */
export interface DoubleBarrierOptions {
  /**
   * The number of processes that must enter before any of them continues. The same in all
   * processes.
   */
  readonly membersMin: number;
  /** The ACL of the znodes. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A barrier that processes enter together and leave together.
 *
 * Guarantee: `enter` returns when `membersMin` processes have entered; `leave` returns when all of
 * them have left or their sessions have ended.
 *
 * ```ts
 * const step = new DoubleBarrier(zk, '/barriers/step-1', { membersMin: 3 });
 * await step.enter({ timeoutMs: 60_000 });
 * await compute();
 * await step.leave();
 * ```
 *
 * Use an object for one round only.
 *
 * Layout: Curator's `DistributedDoubleBarrier`: an ephemeral znode per process, and `ready` when
 * there are enough.
 */
export class DoubleBarrier {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #options: DoubleBarrierOptions;
  /** The name of this process's znode; null while it is outside. */
  #name: string | null = null;

  /** Does not send a request. @throws BadArgumentsError if the path or `membersMin` is invalid */
  constructor(zk: ZooKeeper, path: string, options: DoubleBarrierOptions) {
    validateOptions(options, ['membersMin', 'acl'], ofConstructors);
    validatePath(path, 'create a barrier at');
    if (!Number.isInteger(options.membersMin) || options.membersMin < 1) {
      throw badArgument(
        `create a barrier at ${path}`,
        'membersMin',
        options.membersMin,
        'a positive integer',
      );
    }
    this.path = path;
    this.#zk = zk;
    this.#options = options;
  }

  /**
   * Enters, and waits until enough processes have entered.
   *
   * @throws WaitTimeoutError, SessionExpiredError, or the signal's reason; this process has not
   *   entered then
   */
  async enter(options: WaitOptions = {}): Promise<void> {
    if (this.#name !== null)
      throw new NodeExistsError({
        action: 'enter barrier',
        path: this.path,
        meaning: 'this object has entered already',
      });
    // A new name for each call: the znode of a failed one is deleted in the background.
    const name = uuid(this.#zk);
    const { acl = this.#zk.defaultAcl } = this.#options;
    const undo = (): Promise<void> => deleteEphemeral(this.#zk, childPath(this.path, name));
    const run = async (signal: AbortSignal): Promise<void> => {
      await createProtected(this.#zk, `${this.path}/`, '', {
        mode: 'ephemeral',
        prefix: name,
        acl,
        signal,
      });
      try {
        await this.#waitUntilReady(name, acl, signal);
      } catch (error) {
        undo().catch(() => {});
        throw error;
      }
    };
    const unfinished = `Not enough processes entered barrier ${this.path}`;
    this.#name = name;
    try {
      await withTimeout(this.#zk, options, unfinished, run, { undo });
    } catch (error) {
      this.#name = null;
      throw error;
    }
  }

  /**
   * Leaves, and waits until all processes have left.
   *
   * @throws WaitTimeoutError, SessionExpiredError, or the signal's reason; the others do not wait
   *   for this process then
   */
  async leave(options: WaitOptions = {}): Promise<void> {
    const unfinished = `Not all processes left barrier ${this.path}`;
    try {
      await withTimeout(this.#zk, options, unfinished, async (signal) => {
        while (await this.#waitForOthers(signal)) {
          // A process has left, possibly this one: read the members again.
        }
      });
    } finally {
      this.#deleteOwn().catch(() => {});
    }
  }

  get #readyPath(): string {
    return childPath(this.path, readyName);
  }

  async #waitUntilReady(name: string, acl: Acl, signal: AbortSignal): Promise<void> {
    const path = this.#readyPath;
    let isReady = false;
    const read = async (watch: () => void): Promise<boolean> => {
      isReady = (await this.#zk.exists(path, { ...untimed, watch })) !== null;
      return !isReady;
    };
    while (!isReady) {
      const names = await readChildren(this.#zk, this.path, signal);
      if (!names.includes(name)) throw this.#deletedError(name);
      if (names.includes(readyName)) return;
      // The last process to enter notifies the others.
      if (names.length >= this.#options.membersMin)
        return await createIfMissing(this.#zk, path, { acl, signal });
      const event = await waitForWatch(this.#zk, { path, type: 'data', signal, read });
      if (event?.type !== 'nodeCreated') continue;
      const own = await readZnode(this.#zk, childPath(this.path, name), signal);
      if (own === null) throw this.#deletedError(name);
      return;
    }
  }

  /**
   * The process with the first name leaves last: it waits for the last name. The others leave at
   * once and wait for the first name. Returns false, and deletes `ready`, if no process is left.
   */
  async #waitForOthers(signal: AbortSignal): Promise<boolean> {
    const children = await readChildren(this.#zk, this.path, signal);
    const names = children.filter((name) => name !== readyName).sort();
    if (names.length === 0) {
      if (children.length > 0) await deleteGuaranteed(this.#zk, this.#readyPath);
      return false;
    }
    const isFirst = names[0] === this.#name;
    const awaited = (isFirst ? names.at(-1) : names[0]) as string;
    const isAlone = awaited === this.#name;
    if (isAlone || !isFirst) await this.#deleteOwn();
    if (!isAlone) await waitForChange(this.#zk, childPath(this.path, awaited), signal);
    // Even if this process was alone, another one may have entered in the meantime.
    return true;
  }

  async #deleteOwn(): Promise<void> {
    const name = this.#name;
    this.#name = null;
    if (name !== null) await deleteEphemeral(this.#zk, childPath(this.path, name));
  }

  #deletedError(name: string): LeaseLostError {
    const own = childPath(this.path, name);
    return new LeaseLostError(`Cannot enter barrier ${this.path}: another client deleted ${own}`);
  }
}

/** Curator's `DistributedDoubleBarrier.READY_NODE`. */
const readyName = 'ready';
