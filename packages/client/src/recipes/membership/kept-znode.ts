import type { Acl } from '../../base/acl.ts';
import {
  BadArgumentsError,
  BadVersionError,
  NodeExistsError,
  NoNodeError,
} from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { type Data, isEqual, toBytes } from '../../operations/values.ts';
import {
  type Attempt,
  cleanUp,
  isUnanswered,
  keepTrying,
  retry,
  untimed,
} from '../../requests/retry.ts';
import { CachedZnodes } from '../caches/cached-znodes.ts';
import { reportProblem } from '../caches/condition.ts';
import { isInContact } from '../primitives/lease-state.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { createParents, syncAndRead, unlessMissing } from '../primitives/znodes.ts';

/** Options of `KeptZnode`. */
export interface KeptZnodeOptions {
  readonly mode?: 'ephemeral' | 'persistent' | 'container';
  readonly acl?: Acl;
}

/**
 * Keeps a znode as its owner wants it: present with certain data, or absent.
 *
 * A cache follows the znode, and one loop repairs each difference. The loop chooses its step anew
 * for each attempt, so it never repeats a refused write that is no longer wanted.
 *
 * Two keepers that repaired each other's data would write without end. So where another one may
 * keep the same znode, the data is written only at the start, at a creation, and for `setData`.
 */
export class KeptZnode {
  readonly #zk: ZooKeeper;
  readonly #path: string;
  readonly #options: Required<KeptZnodeOptions>;
  readonly #cache: CachedZnodes;
  readonly #stopped = new AbortController();
  readonly #failed = new AbortController();
  readonly #running: Promise<void>;
  #data: Uint8Array | null;
  /** Whether the znode has not had `#data` yet. */
  #isDataNew = true;
  #isWanted = false;
  /** True from a create that was not refused until the deletion. */
  #mayExist = false;
  /** The number of pending calls of `setData`. */
  #writes = 0;
  #problem: Error | null = null;
  #closing: Promise<void> | null = null;

  constructor(zk: ZooKeeper, path: string, data: Data, options: KeptZnodeOptions) {
    validatePath(path, 'maintain');
    this.#zk = zk;
    this.#path = path;
    this.#data = toBytes(data);
    this.#options = { mode: options.mode ?? 'ephemeral', acl: options.acl ?? zk.defaultAcl };
    const keepers = keepersByClient.get(zk) ?? new Set();
    keepersByClient.set(zk, keepers.add(this));
    const onEnd = (error: Error | null): void => {
      keepers.delete(this);
      this.#stopped.abort();
      if (error !== null) this.#failed.abort(error);
    };
    this.#cache = new CachedZnodes(zk, { root: path, depthMax: 0, onEnd });
    // Fails only when the cache stops.
    this.#running = this.#run(this.#stopped.signal).catch(() => {});
  }

  /** Aborts when the session has ended. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  get problem(): Error | null {
    return this.#problem ?? this.#cache.problem;
  }

  /** True if the znode is wanted, and known to be there. */
  get isPresent(): boolean {
    const isKnown = this.#cache.isInStep && isInContact(this.#zk);
    return this.#isWanted && isKnown && this.#isOwn(this.#cached);
  }

  /** Calls `decide`, and waits until the znode is as wanted. Closes if that fails. */
  async start(
    options: WaitOptions,
    unfinished: string,
    decide: (signal: AbortSignal) => unknown,
  ): Promise<void> {
    try {
      await withTimeout(this.#zk, options, unfinished, async (signal) => {
        await decide(signal);
        await this.whenAsWanted(signal);
      });
    } catch (error) {
      this.close().catch(() => {});
      throw error;
    }
  }

  setWanted(isWanted: boolean): void {
    this.#isWanted = isWanted;
    this.#cache.condition.notify();
  }

  /** @throws a lasting problem; SessionExpiredError; the signal's reason */
  async whenAsWanted(signal: AbortSignal): Promise<void> {
    await this.#cache.condition.until(signal, () => {
      if (!this.#isWanted && !this.#mayExist) return true;
      reportProblem(this.problem, signal);
      return this.#cache.isExact && this.#isOwn(this.#cached) && this.#nextStep() === null;
    });
  }

  async setData(data: Data, options: WaitOptions): Promise<void> {
    const write: Attempt<void> = async (request) => {
      if (!this.#mayExist || this.#closing !== null) return;
      // Otherwise the znode gets the data when it is created.
      if (this.#cached === undefined || this.#isOwn(this.#cached))
        await unlessMissing(this.#write((bytes) => this.#zk.setData(this.#path, bytes, request)));
    };
    const [before, bytes] = [this.#data, toBytes(data)];
    this.#writes++;
    try {
      await withTimeout(this.#zk, options, `The data of ${this.#path} was not set`, (signal) => {
        this.#data = bytes;
        this.#isDataNew = true;
        return retry(this.#zk, write, signal);
      });
    } catch (error) {
      // The znode could never be created again with data that is too large.
      if (error instanceof BadArgumentsError && this.#data === bytes) this.#data = before;
      throw error;
    } finally {
      this.#writes--;
      this.#cache.condition.notify();
    }
  }

  /** Deletes the znode. If the session has ended, one that is not ephemeral remains. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const isKnown = this.isPresent && this.#cache.isExact;
    this.#cache.stop();
    await this.#running;
    let attempts = 0;
    try {
      if (this.#mayExist) await cleanUp(this.#zk, () => this.#delete(isKnown && ++attempts === 1));
    } finally {
      // The deletion has used up the watch.
      await this.#cache.close();
    }
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { condition } = this.#cache;
    const onProblem = (problem: Error | null): void => {
      this.#problem = problem;
      condition.notify();
    };
    for (;;) {
      await condition.until(signal, () => this.#nextStep() !== null);
      await keepTrying(this.#zk, async () => this.#nextStep()?.(), signal, onProblem);
      condition.notify();
    }
  }

  #nextStep(): (() => Promise<void>) | null {
    if (!this.#isWanted) return this.#mayExist ? () => this.#delete(false) : null;
    if (this.#mayExist && !this.#cache.isExact) return null;
    const znode = this.#cached;
    if (!this.#mayExist || znode === undefined) return () => this.#create();
    if (!this.#isOwn(znode) || this.#writes > 0) return null;
    if (isEqual(znode.data, this.#data)) this.#isDataNew = false;
    else if (this.#isDataNew || this.#isOnlyKeeper)
      return () => this.#restoreData(znode.stat.version);
    return null;
  }

  get #isOnlyKeeper(): boolean {
    const keepers = [...(keepersByClient.get(this.#zk) ?? [])];
    const isOther = (keeper: KeptZnode): boolean => keeper !== this && keeper.#path === this.#path;
    return this.#options.mode === 'ephemeral' && !keepers.some(isOther);
  }

  async #write(send: (bytes: Uint8Array | null) => Promise<unknown>): Promise<void> {
    const bytes = this.#data;
    await send(bytes);
    if (this.#data === bytes) this.#isDataNew = false;
  }

  async #create(): Promise<void> {
    try {
      const options = { ...untimed, ...this.#options };
      await this.#write((bytes) => this.#zk.create(this.#path, bytes, options));
    } catch (error) {
      const parents = { acl: this.#options.acl, signal: this.#stopped.signal };
      if (error instanceof NoNodeError) return await createParents(this.#zk, this.#path, parents);
      // The read shows whether the znode exists, and who owns it.
      if (!(error instanceof NodeExistsError) && !isUnanswered(error)) throw error;
    }
    this.#mayExist = true;
    this.#cache.readRoot();
  }

  async #restoreData(version: number): Promise<void> {
    try {
      const options = { ...untimed, version };
      await unlessMissing(this.#write((bytes) => this.#zk.setData(this.#path, bytes, options)));
    } catch (error) {
      if (!(error instanceof BadVersionError)) throw error;
    }
    this.#cache.readRoot();
  }

  /**
   * Another client can use the path as soon as it is free, so each attempt must know the owner.
   *
   * @param isKnownOwn whether the watch on this client's znode is set and has not fired
   */
  async #delete(isKnownOwn: boolean): Promise<void> {
    if (isKnownOwn || this.#isOwn(await unlessMissing(syncAndRead(this.#zk, this.#path))))
      await unlessMissing(this.#zk.delete(this.#path, untimed));
    this.#mayExist = false;
  }

  get #cached(): NodeData | undefined {
    return this.#cache.copy.get(this.#path);
  }

  #isOwn(znode: NodeData | null | undefined): boolean {
    if (!znode) return false;
    return this.#options.mode !== 'ephemeral' || znode.stat.ephemeralOwner === this.#zk.sessionId;
  }
}

const keepersByClient = new WeakMap<ZooKeeper, Set<KeptZnode>>();
