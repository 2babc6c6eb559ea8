import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { NoNodeError } from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import {
  untilAnswered,
  type WaitOptions,
  waitForWatch,
  withTimeout,
} from '../primitives/waiting.ts';
import { createIfMissing, createProtected, deleteGuaranteed, uuid } from '../primitives/znodes.ts';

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
  readonly #name: string;

  /** Does not send a request. @throws BadArgumentsError if the path or `membersMin` is invalid */
  constructor(zk: ZooKeeper, path: string, options: DoubleBarrierOptions) {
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
    this.#name = uuid(zk);
  }

  /**
   * Enters, and waits until enough processes have entered.
   *
   * @throws WaitTimeoutError, SessionExpiredError, or the signal's reason; this process has not
   *   entered then
   */
  enter(options: WaitOptions = {}): Promise<void> {
    return withTimeout(
      this.#zk,
      options,
      `Not enough processes entered barrier ${this.path}`,
      async (signal) => {
        const { acl = this.#zk.defaultAcl } = this.#options;
        const options = { mode: 'ephemeral', prefix: this.#name, acl, signal } as const;
        const own = await createProtected(this.#zk, `${this.path}/`, '', options);
        try {
          await this.#waitUntilReady(acl, signal);
        } catch (error) {
          deleteGuaranteed(this.#zk, own).catch(() => {});
          throw error;
        }
      },
    );
  }

  /**
   * Leaves, and waits until all processes have left.
   *
   * @throws WaitTimeoutError, SessionExpiredError, or the signal's reason
   */
  leave(options: WaitOptions = {}): Promise<void> {
    return withTimeout(
      this.#zk,
      options,
      `Not all processes left barrier ${this.path}`,
      async (signal) => {
        while (await this.#waitForOthers(signal)) {
          // A process has left, possibly this one: read the members again.
        }
        await deleteGuaranteed(this.#zk, this.#readyPath);
      },
    );
  }

  get #readyPath(): string {
    return childPath(this.path, readyName);
  }

  async #waitUntilReady(acl: Acl, signal: AbortSignal): Promise<void> {
    for (;;) {
      let entered = false;
      const read = async (watch: () => void): Promise<boolean> => {
        const ready = untilAnswered(
          this.#zk,
          () => this.#zk.exists(this.#readyPath, { watch, signal }),
          signal,
        );
        const [stat, names] = await Promise.all([ready, this.#members(signal)]);
        if (!names.includes(this.#name)) throw this.#deletedError();
        entered = stat !== null;
        if (entered || names.length < this.#options.membersMin) return !entered;
        // The last process to enter notifies the others.
        await createIfMissing(this.#zk, this.#readyPath, { acl, signal });
        entered = true;
        return false;
      };
      await waitForWatch(this.#zk, { path: this.#readyPath, type: 'data', signal, read });
      if (entered) return;
    }
  }

  /**
   * The process with the first name leaves last: it waits for the last name. The others leave at
   * once and wait for the first name. Returns false if no process is left to wait for.
   */
  async #waitForOthers(signal: AbortSignal): Promise<boolean> {
    const names = (await this.#members(signal)).sort();
    const own = childPath(this.path, this.#name);
    const isIn = names.includes(this.#name);
    if (names.length === 0) return false;
    const isFirst = names[0] === this.#name;
    if (isFirst && names.length === 1) {
      // Another process may have entered in the meantime.
      await deleteGuaranteed(this.#zk, own);
      return true;
    }
    if (isIn && !isFirst) await deleteGuaranteed(this.#zk, own);
    const path = childPath(this.path, (isFirst ? names.at(-1) : names[0]) as string);
    const read = async (watch: () => void): Promise<boolean> => {
      try {
        await untilAnswered(this.#zk, () => this.#zk.getData(path, { watch, signal }), signal);
        return true;
      } catch (error) {
        if (error instanceof NoNodeError) return false;
        throw error;
      }
    };
    await waitForWatch(this.#zk, { path, type: 'data', signal, read });
    return true;
  }

  async #members(signal: AbortSignal): Promise<string[]> {
    try {
      const list = (): Promise<string[]> => this.#zk.getChildren(this.path, { signal });
      const names = await untilAnswered(this.#zk, list, signal);
      return names.filter((name) => name !== readyName);
    } catch (error) {
      if (error instanceof NoNodeError) return [];
      throw error;
    }
  }

  #deletedError(): LeaseLostError {
    const own = childPath(this.path, this.#name);
    return new LeaseLostError(`Cannot enter barrier ${this.path}: another client deleted ${own}`);
  }
}

/** Curator's `DistributedDoubleBarrier.READY_NODE`. */
const readyName = 'ready';
