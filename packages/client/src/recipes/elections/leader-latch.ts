import { ofConstructors, ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { keepTrying, mayPass } from '../../requests/retry.ts';
import { LockLease } from '../locks/lock-lease.ts';
import { LockNode } from '../locks/lock-node.ts';
import type { OrderedLock } from '../locks/ordered-lock.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import { EventQueue } from '../primitives/event-queue.ts';
import type { Lease } from '../primitives/lease.ts';
import { abortable, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import {
  type Candidate,
  type ElectionOptions,
  electionLock,
  readCandidates,
} from './election-lock.ts';

/** An event of `LeaderLatch.changes`. */
export interface LeaderChange {
  /** Null while this latch does not lead. */
  readonly leadership: Lease | null;
}

/**
 * A candidate that stays in the election until it is closed, and leads whenever it is the first.
 *
 * Guarantee: at any time one latch at a path is the leader, in the order of arrival. It leads until
 * it is closed, hands over, or loses its session or its connection (see `lostWhen`). A leader that
 * learns late that it lost the leadership may overlap with the next one; see `Lease` for the
 * remedy.
 *
 * ```ts
 * await using latch = new LeaderLatch(zk, '/elections/scheduler', { id: hostname });
 * for await (const { leadership } of latch.changes()) {
 *   if (leadership !== null) await schedule({ signal: leadership.lost, token: leadership.token });
 * }
 * ```
 *
 * `leadership.release()` hands over to the next candidate and rejoins at the end of the queue.
 * After a lost connection the latch keeps its position. The end of the session also ends the latch:
 * create a new one with a new client.
 *
 * Layout: Curator's `LeaderLatch`, `_c_<uuid>-latch-0000000000` with the id as data.
 */
export class LeaderLatch implements AsyncDisposable {
  readonly path: string;
  readonly id: string;
  readonly #zk: ZooKeeper;
  readonly #options: ElectionOptions;
  readonly #lock: OrderedLock;
  readonly #closing = new AbortController();
  readonly #queues = new Set<EventQueue<LeaderChange>>();
  readonly #running: Promise<void>;
  #leadership: Lease | null = null;
  #problem: Error | null = null;
  /** The present lock node. */
  #node: LockNode | null = null;
  #end: { readonly error: Error | null } | null = null;

  /** Joins the election at once. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: ElectionOptions = {}) {
    validateOptions(options, ['id', 'acl', 'lostWhen'], ofConstructors);
    validatePath(path, 'hold an election at');
    this.path = path;
    this.id = options.id ?? '';
    this.#zk = zk;
    this.#options = options;
    this.#lock = electionLock(zk, path, latchName, options);
    this.#running = this.#run();
  }

  /** The lease of the leader; null if this latch does not lead. */
  get leadership(): Lease | null {
    return this.#leadership?.isHeld === true ? this.#leadership : null;
  }

  get isLeader(): boolean {
    return this.leadership !== null;
  }

  /**
   * Why this latch cannot take part in the election at present; else null. It keeps trying until it
   * is closed, its session ends, or `changes` or `whenLeader` has thrown the error.
   */
  get problem(): Error | null {
    return this.#end?.error ?? this.#problem;
  }

  /**
   * Waits until this latch leads.
   *
   * @throws WaitTimeoutError, after which the latch remains a candidate; like `changes`;
   *   LeaseLostError if the latch is closed; or the signal's reason
   */
  whenLeader(options: WaitOptions = {}): Promise<Lease> {
    const unfinished = `The latch at ${this.path} did not become the leader`;
    const run = async (signal: AbortSignal): Promise<Lease> => {
      for await (const { leadership } of this.changes({ signal })) {
        if (leadership?.isHeld === true) return leadership;
      }
      signal.throwIfAborted();
      throw this.#closedError();
    };
    return withTimeout(this.#zk, options, unfinished, run, { problem: () => this.#problem });
  }

  /**
   * Yields the current state and each change. Ends when the latch is closed or the signal aborts.
   *
   * @throws SessionExpiredError; an error that needs a person, such as NoAuthError, which also ends
   * the latch
   */
  async *changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<LeaderChange, void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    const queue = new EventQueue<LeaderChange>({ lagMax: 16 });
    this.#queues.add(queue);
    queue.push({ leadership: this.leadership });
    if (this.#end !== null) queue.close(this.#end.error);
    try {
      yield* queue.iterate(options.signal);
    } finally {
      this.#queues.delete(queue);
    }
  }

  /** All candidates, in order. */
  candidates(options: WaitOptions = {}): Promise<Candidate[]> {
    return readCandidates(this.#lock, options);
  }

  /** Leaves the election, handing over if this latch leads. Resolves when its znode is deleted. */
  async close(): Promise<void> {
    this.#closing.abort(this.#closedError());
    await Promise.all([this.#node?.delete(), this.#running]);
  }

  /** `await using latch = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    const onProblem = (problem: Error | null): void => {
      this.#problem = problem;
      if (problem === null || mayPass(problem)) return;
      // A caller that gets the error takes the latch for ended, so it must never lead again.
      if (this.#queues.size > 0) throw problem;
    };
    try {
      for (;;) await keepTrying(this.#zk, () => this.#campaign(signal), signal, onProblem);
    } catch (error) {
      this.#end = { error: signal.aborted ? null : (error as Error) };
      this.#publish(null);
      for (const queue of this.#queues) queue.close(this.#end.error);
    }
  }

  /** Takes part in the election with one lock node, until that is deleted. */
  async #campaign(signal: AbortSignal): Promise<void> {
    const { id, path: parent } = this;
    const { acl, lostWhen } = this.#options;
    const options = { parent, name: latchName, data: id, acl };
    const node = await LockNode.create(this.#zk, options, signal);
    this.#node = node;
    try {
      await node.watch(signal);
      this.#problem = null;
      for (;;) {
        await node.waitForTurn({ names: [latchName] }, signal);
        const leadership = new LockLease(this.#zk, node, lostWhen);
        this.#publish(leadership);
        await abortable(leadership.ended, signal);
        this.#publish(null);
        if (leadership.isReleased) return;
        // The connection was lost. The node still exists, and with it the position in the queue.
      }
    } catch (error) {
      if (!(error instanceof LeaseLostError) || signal.aborted) throw error;
    } finally {
      this.#node = null;
      await node.delete();
    }
  }

  #publish(leadership: Lease | null): void {
    if (this.#leadership === leadership) return;
    this.#leadership = leadership;
    for (const queue of this.#queues) queue.push({ leadership });
  }

  #closedError(): LeaseLostError {
    return new LeaseLostError(`The leader latch at ${this.path} is closed`);
  }
}

const latchName = 'latch-';
