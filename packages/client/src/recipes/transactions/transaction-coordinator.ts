import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { validateTimeout } from '../../base/arguments.ts';
import { BadArgumentsError, NodeExistsError } from '../../base/errors.ts';
import { ofConstructors, ofParts, validateOptions } from '../../base/option-spellings.ts';
import { pathProblem, validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { cleanUp, isUnanswered, retry, untimed } from '../../requests/retry.ts';
import { createWithParents } from '../../znodes/protected-create.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { deleteGuaranteed, uuid } from '../primitives/znodes.ts';
import {
  beginOperations,
  coordinatorName,
  decide,
  deleteIfFinished,
  readTransaction,
  type Transaction,
  type TransactionOutcome,
  waitForVotes,
} from './transaction-record.ts';

/** A transaction to begin. */
export interface TransactionRequest {
  /** The names of the `TransactionParticipant`s that must agree. */
  readonly participants: readonly string[];
  /** Any JSON value, for the participants. */
  readonly payload?: unknown;
  /** A participant that has not voted by then counts as a no, ms. Default 10,000. */
  readonly voteWithinMs?: number;
}

/** Options of `TransactionCoordinator`. */
export interface CoordinatorOptions {
  /** The ACL of the znodes. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * Begins transactions across several participants: all of them commit, or none.
 *
 * Guarantee: a transaction is decided once, with the same decision for all participants: commit
 * only if each of them voted yes, else abort. Each participant gets the decision at least once,
 * after a crash when it is started again. No failed process blocks the others, not even the
 * coordinator: when the time to vote is over, any of them decides by one conditional write. A
 * transaction without a decision counts as aborted. Not guaranteed: isolation. One participant may
 * commit a moment before another.
 *
 * ```ts
 * const transfers = new TransactionCoordinator(zk, '/transfers');
 * const participants = ['bank-a', 'bank-b'];
 * const outcome = await transfers.run({ participants, payload: { amount: 100 } });
 * ```
 *
 * Layout: see `transaction-record.ts`. Curator has no such recipe.
 */
export class TransactionCoordinator {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #acl: Acl;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: CoordinatorOptions = {}) {
    validateOptions(options, ['acl'], ofConstructors);
    validatePath(path, 'store transactions in');
    this.path = path;
    this.#zk = zk;
    this.#acl = options.acl ?? zk.defaultAcl;
  }

  /**
   * Begins a transaction and waits for the decision. If the call fails, the transaction may still
   * commit. `outcomeOf` tells, by the id that is the name of its znode, until all participants have
   * carried it out.
   *
   * @throws BadArgumentsError; SessionExpiredError; ZooKeeperError; WaitTimeoutError; or the
   *   signal's reason. The transaction is then aborted unless it is decided
   */
  run(request: TransactionRequest, options: WaitOptions = {}): Promise<TransactionOutcome> {
    validateOptions(request, ['participants', 'payload', 'voteWithinMs'], ofParts);
    const transaction = this.#createTransaction(request);
    const path = childPath(this.path, transaction.id);
    let outcome: TransactionOutcome | null = null;
    const run = async (signal: AbortSignal): Promise<TransactionOutcome> => {
      await this.#begin(path, transaction, signal);
      try {
        await waitForVotes(this.#zk, path, transaction, signal);
        outcome = await decide(this.#zk, path, 'commitIfAllVoted', signal);
      } catch (error) {
        this.#abortInBackground(path);
        throw error;
      }
      await cleanUp(this.#zk, () => this.#acknowledge(path));
      return outcome;
    };
    const unfinished = `Transaction ${path} was not decided`;
    // Once the outcome is known, no error may hide it: its znodes are about to be deleted.
    return withTimeout(this.#zk, options, unfinished, run).catch(
      (error) => outcome ?? Promise.reject(error),
    );
  }

  /** The outcome of a transaction, or `voting`. An unknown transaction counts as aborted. */
  async outcomeOf(id: string, options: WaitOptions = {}): Promise<TransactionOutcome | 'voting'> {
    const path = childPath(this.path, id);
    const read = await withTimeout(
      this.#zk,
      options,
      `Transaction ${path} was not read`,
      (signal) => readTransaction(this.#zk, path, signal),
    );
    return read?.state ?? 'aborted';
  }

  #createTransaction(request: TransactionRequest): Transaction {
    const { participants, payload = null, voteWithinMs = 10_000 } = request;
    validateTimeout(voteWithinMs);
    const isNamed = participants.every((name) => {
      return name !== '' && !name.includes('/') && pathProblem(`/${name}`) === null;
    });
    if (!isNamed || participants.length === 0 || new Set(participants).size < participants.length) {
      const list = participants.join(', ') || 'empty';
      const message = `Cannot begin a transaction: participants is ${list}, expected at least one, all different and without "/"`;
      throw new BadArgumentsError({ message });
    }
    return { id: uuid(this.#zk), participants, payload, voteWithinMs, token: 0n };
  }

  async #begin(path: string, transaction: Transaction, signal: AbortSignal): Promise<void> {
    const operations = beginOperations(path, transaction, this.#acl);
    const parents = { acl: this.#acl, parents: 'persistent', signal } as const;
    let mayExist = false;
    const attempt = async (): Promise<void> => {
      try {
        await createWithParents(this.#zk, path, parents, () => this.#zk.multi(operations, untimed));
      } catch (error) {
        mayExist ||= isUnanswered(error);
        // The name is unique: the answer to an earlier attempt was lost.
        if (!(error instanceof NodeExistsError)) throw error;
      }
    };
    try {
      await retry(this.#zk, attempt, signal);
    } catch (error) {
      if (mayExist) this.#abortInBackground(path);
      throw error;
    }
  }

  /**
   * Tells the participants that the coordinator knows the outcome, so that the znodes can be
   * deleted.
   */
  async #acknowledge(path: string): Promise<void> {
    await deleteGuaranteed(this.#zk, childPath(path, coordinatorName));
    await deleteIfFinished(this.#zk, path);
  }

  /** Aborts a transaction. If the session has ended, the participants decide. */
  #abortInBackground(path: string): void {
    cleanUp(this.#zk, async (request) => {
      // The transaction may have begun without an answer, and the new server may be behind.
      await this.#zk.sync(path, request);
      await decide(this.#zk, path, 'abort');
      await this.#acknowledge(path);
    }).catch(() => {});
  }
}
