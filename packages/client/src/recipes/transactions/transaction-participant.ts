import type { Acl } from '../../base/acl.ts';
import { badArgument, validateTimeout } from '../../base/arguments.ts';
import { DataInconsistencyError } from '../../base/errors.ts';
import { validateOptions } from '../../base/option-spellings.ts';
import { pathProblem } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { keepTrying } from '../../requests/retry.ts';
import { sleep } from '../../requests/waits.ts';
import { ChildrenCache } from '../caches/children-cache.ts';
import { Condition } from '../caches/condition.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import {
  decide,
  deleteIfFinished,
  doneName,
  markDone,
  readTransaction,
  type Transaction,
  type TransactionOutcome,
  type TransactionState,
  voteYes,
  waitForCoordinator,
  waitForVotes,
  yesName,
} from './transaction-record.ts';

/**
 * The work of a participant. Each handler may be called more than once for a transaction, also
 * after a crash. The id of the transaction tells what is done already.
 */
export interface TransactionHandlers {
  /**
   * Durably prepares the transaction, so that `commit` cannot fail and `abort` can undo it. Returns
   * true to vote yes; false or an error votes no. The signal aborts when the participant is closed.
   */
  readonly prepare: (transaction: Transaction, signal: AbortSignal) => boolean | Promise<boolean>;
  /** Carries out the prepared transaction. Called again after an error. */
  readonly commit: (transaction: Transaction) => void | Promise<void>;
  /** Undoes the preparation, if there was any. Called again after an error. */
  readonly abort: (transaction: Transaction) => void | Promise<void>;
}

/** Options of `TransactionParticipant.start`. */
export interface ParticipantOptions extends WaitOptions {
  /** Receives the errors of `commit` and `abort`. */
  readonly onError?: (error: unknown, transaction: Transaction) => void;
  /** The delay before `commit` or `abort` is called again after an error, ms. Default 1000. */
  readonly retryAfterMs?: number;
  /**
   * The number of concurrent transactions; further ones wait. One that pauses after an error which
   * needs a person does not count. Default 100.
   */
  readonly atOnceMax?: number;
  /** The ACL of the znodes. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A participant of transactions.
 *
 * Guarantee: of each transaction that names it, it votes once, and carries out the common decision
 * at least once. If it crashes and is started again with the same name, it resumes its
 * transactions: it votes on open ones and carries out the decided ones. Only one process at a time
 * may use a name; hold a `Mutex` for the name if that is not certain.
 *
 * ```ts
 * await using bank = await TransactionParticipant.start(zk, '/transfers', 'bank-a', {
 *   prepare: ({ id, payload }) => ledger.reserve(id, payload),
 *   commit: ({ id }) => ledger.book(id),
 *   abort: ({ id }) => ledger.free(id),
 * });
 * ```
 *
 * Layout: see `transaction-record.ts`.
 */
export class TransactionParticipant implements AsyncDisposable {
  readonly path: string;
  readonly name: string;
  readonly #zk: ZooKeeper;
  readonly #handlers: TransactionHandlers;
  readonly #options: ParticipantOptions;
  readonly #cache: ChildrenCache;
  readonly #closing = new AbortController();
  /** The running tasks, and the problem of each. */
  readonly #tasks = new Map<AbortController, Error | null>();
  readonly #failed = new AbortController();
  /** The active transactions, by path. */
  readonly #active = new Map<string, Promise<void>>();
  /** The active transactions that have changed since they were started. */
  readonly #changed = new Set<string>();
  readonly #slotFreed = new Condition();
  #slotsUsed = 0;
  /** Finished transactions whose coordinator does not know the outcome yet. */
  readonly #cleanups = new Set<Promise<unknown>>();
  readonly #running: Promise<void>;

  private constructor(
    zk: ZooKeeper,
    name: string,
    handlers: TransactionHandlers,
    options: ParticipantOptions,
    cache: ChildrenCache,
  ) {
    this.#zk = zk;
    this.path = cache.path;
    this.name = name;
    this.#handlers = handlers;
    this.#options = options;
    this.#cache = cache;
    this.#running = this.#run();
  }

  /**
   * Starts to take part.
   *
   * @throws BadArgumentsError; WaitTimeoutError; SessionExpiredError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    path: string,
    name: string,
    handlers: TransactionHandlers,
    options: ParticipantOptions = {},
  ): Promise<TransactionParticipant> {
    validateOptions(options, ['onError', 'retryAfterMs', 'atOnceMax', 'acl']);
    validateTimeout(options.retryAfterMs);
    if (name === '' || name.includes('/') || pathProblem(`/${name}`) !== null) {
      throw badArgument('take part in transactions', 'name', name, 'the name of a znode');
    }
    const cache = await ChildrenCache.start(zk, path, options);
    return new TransactionParticipant(zk, name, handlers, options, cache);
  }

  /**
   * Aborts when the participant stopped because its session ended. Start it again with a new
   * client.
   */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  /** Why this participant cannot go on at present; else null. It keeps trying. */
  get problem(): Error | null {
    return [...this.#tasks.values()].find((problem) => problem !== null) ?? this.#cache.problem;
  }

  /**
   * Stops, after the running handlers. The next `start` with this name resumes the transactions.
   */
  async close(): Promise<void> {
    this.#closing.abort(new Error(`Participant ${this.name} of ${this.path} is closed`));
    for (const controller of this.#tasks.keys()) controller.abort(this.#closing.signal.reason);
    await this.#running;
    await Promise.all(this.#active.values());
    await Promise.all(this.#cleanups);
  }

  /** `await using participant = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    try {
      for await (const change of this.#cache.changes({ signal })) {
        if (change.type === 'added' || change.type === 'changed') this.#start(change.node.path);
        else if (change.type === 'missed')
          for (const { path } of this.#cache.nodes()) this.#start(path);
      }
    } catch (error) {
      this.#failed.abort(error);
    } finally {
      await this.#cache.close();
    }
  }

  #start(path: string): void {
    if (path === this.path || this.#closing.signal.aborted) return;
    if (this.#active.has(path)) {
      this.#changed.add(path);
      return;
    }
    const progress = { isCarriedOut: false };
    const attempt = (signal: AbortSignal): Promise<void> =>
      this.#inSlot(signal, () => {
        this.#changed.delete(path);
        return this.#process(path, progress, signal);
      });
    const processing = this.#runTask(attempt).finally(() => {
      this.#active.delete(path);
      if (this.#changed.delete(path)) this.#start(path);
    });
    this.#active.set(path, processing);
  }

  /** A slot is held for one attempt, so that forbidden transactions do not block the others. */
  async #inSlot(signal: AbortSignal, attempt: () => Promise<void>): Promise<void> {
    const { atOnceMax = 100 } = this.#options;
    await this.#slotFreed.until(signal, () => this.#slotsUsed < atOnceMax && ++this.#slotsUsed);
    try {
      await attempt();
    } finally {
      this.#slotsUsed--;
      this.#slotFreed.notify();
    }
  }

  /** Takes a transaction from its current state to its end. */
  async #process(
    path: string,
    progress: { isCarriedOut: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const read = await this.#read(path, signal);
    if (read?.transaction.participants.includes(this.name) !== true) return;
    const { transaction, children } = read;
    if (!children.has(doneName(this.name))) {
      const outcome = read.state === 'voting' ? await this.#vote(path, read, signal) : read.state;
      if (!progress.isCarriedOut) await this.#carryOut(outcome, transaction, signal);
      progress.isCarriedOut = true;
      await markDone(this.#zk, path, this.name, { acl: this.#acl, signal });
    }
    if ((await deleteIfFinished(this.#zk, path)) === 'unacknowledged')
      this.#deleteAfterCoordinator(path);
  }

  /**
   * If the coordinator fails before it knows the outcome, no other process would delete the znodes.
   */
  #deleteAfterCoordinator(path: string): void {
    const cleanup = this.#runTask(async (signal) => {
      await waitForCoordinator(this.#zk, path, signal);
      await deleteIfFinished(this.#zk, path);
    }).finally(() => this.#cleanups.delete(cleanup));
    this.#cleanups.add(cleanup);
  }

  /** Repeats a task until it succeeds, the participant is closed, or the session ends. */
  async #runTask(run: (signal: AbortSignal) => Promise<void>): Promise<void> {
    if (this.#closing.signal.aborted) return;
    const controller = new AbortController();
    const { signal } = controller;
    const onProblem = (problem: Error | null): void => {
      if (this.#tasks.has(controller)) this.#tasks.set(controller, problem);
    };
    this.#tasks.set(controller, null);
    try {
      await keepTrying(this.#zk, () => run(signal), signal, onProblem);
    } catch (error) {
      if (!signal.aborted) this.#failed.abort(error);
    } finally {
      this.#tasks.delete(controller);
    }
  }

  async #vote(
    path: string,
    read: TransactionState,
    signal: AbortSignal,
  ): Promise<TransactionOutcome> {
    const { transaction, children } = read;
    if (!children.has(yesName(this.name))) {
      if (!(await this.#isPrepared(transaction, signal))) {
        return await decide(this.#zk, path, 'abort', signal);
      }
      const options = { acl: this.#acl, signal };
      if (!(await voteYes(this.#zk, path, this.name, options))) {
        return await decide(this.#zk, path, 'abort', signal);
      }
    }
    await waitForVotes(this.#zk, path, transaction, signal);
    return await decide(this.#zk, path, 'commitIfAllVoted', signal);
  }

  async #isPrepared(transaction: Transaction, signal: AbortSignal): Promise<boolean> {
    try {
      return await this.#handlers.prepare(transaction, signal);
    } catch {
      signal.throwIfAborted();
      return false;
    }
  }

  /** Calls `commit` or `abort` until it succeeds. */
  async #carryOut(
    outcome: TransactionOutcome,
    transaction: Transaction,
    signal: AbortSignal,
  ): Promise<void> {
    const { onError, retryAfterMs = 1000 } = this.#options;
    for (;;) {
      signal.throwIfAborted();
      try {
        if (outcome === 'committed') await this.#handlers.commit(transaction);
        else await this.#handlers.abort(transaction);
        return;
      } catch (error) {
        onError?.(error, transaction);
      }
      await sleep(this.#zk, retryAfterMs, signal);
    }
  }

  /** Reads a transaction; null for other znodes. */
  async #read(path: string, signal: AbortSignal): Promise<TransactionState | null> {
    try {
      return await readTransaction(this.#zk, path, signal);
    } catch (error) {
      if (error instanceof DataInconsistencyError) return null;
      throw error;
    }
  }

  get #acl(): Acl {
    return this.#options.acl ?? this.#zk.defaultAcl;
  }
}
