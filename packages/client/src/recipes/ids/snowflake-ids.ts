import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { BadVersionError, DataInconsistencyError } from '../../base/errors.ts';
import { validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { retry } from '../../requests/retry.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import type { LostWhen } from '../primitives/lease-state.ts';
import { SerialExecutor, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { createIfMissing, createParents, readZnode } from '../primitives/znodes.ts';
import { idToName, WorkerId, type WorkerIdOptions } from './worker-id.ts';

/** Options of `SnowflakeIds.start`. */
export interface SnowflakeOptions extends Omit<WorkerIdOptions, 'workersMax'> {
  /** Default `expired`: the ids are unique even if two processes have the same worker id. */
  readonly lostWhen?: LostWhen;
  /** The origin of the time in the ids, ms since 1970. It must never change. Default 2024-01-01. */
  readonly epochMs?: number;
  /** How much time to reserve with one write, ms. Default 10,000. */
  readonly aheadMs?: number;
  /** The wall clock, ms since 1970. The ids are unique even if it jumps. Default `Date.now`. */
  readonly nowMs?: () => number;
}

/**
 * Ids of 63 bits that a process generates itself: 41 bits of time in ms, 10 bits of worker id, and
 * a counter of 12 bits.
 *
 * Guarantee: each id is unique across all processes that use the path, even if clocks jump or
 * processes are paused. The ids of one process increase; those of different processes are ordered
 * as far as their clocks agree.
 *
 * This does not depend on clocks, nor on a process noticing in time that it lost its worker id.
 * Before a process uses an interval of time, it reserves it on the server, on condition that it
 * still has the worker id. The next holder of the worker id starts after that interval.
 *
 * ```ts
 * await using ids = await SnowflakeIds.start(zk, '/ids/events');
 * const id = await ids.next(); // 139287655301120n
 * ```
 *
 * Layout: `workers/` has the znodes of `WorkerId`. `reserved/` has a persistent znode for each
 * worker id that was ever used, with the end of its reserved time, ms since 1970 in decimal digits.
 */
export class SnowflakeIds implements AsyncDisposable {
  readonly worker: WorkerId;
  readonly #zk: ZooKeeper;
  readonly #path: string;
  readonly #options: SnowflakeOptions;
  readonly #epochMs: number;
  readonly #aheadMs: number;
  readonly #nowMs: () => number;
  /** The time of the last id. */
  #timeMs: number;
  #count = 0;
  #reserved: Reservation;
  readonly #executor = new SerialExecutor();

  private constructor(
    zk: ZooKeeper,
    worker: WorkerId,
    path: string,
    before: Reservation,
    options: SnowflakeOptions,
  ) {
    const { epochMs = Date.UTC(2024), aheadMs = 10_000, nowMs = Date.now } = options;
    this.#zk = zk;
    this.worker = worker;
    this.#path = path;
    this.#options = options;
    this.#epochMs = epochMs;
    this.#aheadMs = aheadMs;
    this.#nowMs = () => Math.floor(nowMs());
    this.#reserved = before;
    this.#timeMs = Math.max(before.untilMs, epochMs);
    // The first id starts a new millisecond.
    this.#count = countMax;
  }

  /**
   * Claims a worker id and reserves time for it.
   *
   * @throws WaitTimeoutError; ZooKeeperError; or the signal's reason
   */
  static start(zk: ZooKeeper, path: string, options: SnowflakeOptions = {}): Promise<SnowflakeIds> {
    validateOptions(options, ['epochMs', 'aheadMs', 'nowMs', 'lostWhen', 'acl']);
    const { aheadMs = 10_000 } = options;
    if (!Number.isInteger(aheadMs) || aheadMs < 1) {
      throw badArgument(`generate ids at ${path}`, 'aheadMs', aheadMs, 'a positive integer');
    }
    const run = async (signal: AbortSignal): Promise<SnowflakeIds> => {
      const worker = await WorkerId.claim(zk, childPath(path, 'workers'), {
        ...options,
        lostWhen: options.lostWhen ?? 'expired',
        workersMax: 2 ** workerBits,
        signal,
      });
      try {
        const reservedPath = childPath(childPath(path, 'reserved'), idToName(worker.id));
        const before = await readReservation(zk, reservedPath, options.acl, signal);
        const ids = new SnowflakeIds(zk, worker, reservedPath, before, options);
        await ids.#reserve(signal);
        return ids;
      } catch (error) {
        worker.release().catch(() => {});
        throw error;
      }
    };
    return withTimeout(zk, options, `No worker id was claimed at ${path}`, run, {
      undo: (ids) => ids.close(),
    });
  }

  /**
   * The next id. Sends one write every `aheadMs`, else returns at once.
   *
   * @throws LeaseLostError if the worker id is lost; WaitTimeoutError; or the signal's reason
   */
  next(options: WaitOptions = {}): Promise<bigint> {
    const unfinished = `No id was generated at ${this.#path}`;
    return this.#executor.run(this.#zk, options, unfinished, (signal) => this.#nextId(signal));
  }

  /** Releases the worker id. */
  close(): Promise<void> {
    return this.worker.release();
  }

  /** `await using ids = …` releases the worker id at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #nextId(signal: AbortSignal): Promise<bigint> {
    const { lost } = this.worker;
    if (lost.aborted) throw lost.reason;
    const nowMs = this.#nowMs();
    if (nowMs > this.#timeMs) this.#startMillisecond(nowMs);
    else if (this.#count >= countMax) this.#startMillisecond(this.#timeMs + 1);
    if (this.#timeMs >= this.#reserved.untilMs) await this.#reserve(signal);
    const time = BigInt(this.#timeMs - this.#epochMs);
    const count = BigInt(this.#count++);
    return (((time << BigInt(workerBits)) | BigInt(this.worker.id)) << BigInt(countBits)) | count;
  }

  #startMillisecond(timeMs: number): void {
    this.#timeMs = timeMs;
    this.#count = 0;
  }

  /** Reserves time on the server, on condition that no other process has done so. */
  async #reserve(signal: AbortSignal): Promise<void> {
    while (this.#timeMs >= this.#reserved.untilMs) {
      const untilMs = Math.max(this.#timeMs, this.#nowMs()) + this.#aheadMs;
      const { version } = this.#reserved;
      try {
        const stat = await retry(
          this.#zk,
          (request) => this.#zk.setData(this.#path, `${untilMs}`, { ...request, version }),
          signal,
        );
        this.#reserved = { untilMs, version: stat.version };
      } catch (error) {
        if (!(error instanceof BadVersionError)) throw error;
        await this.#recoverReservation(error, signal);
      }
    }
  }

  /**
   * The write may have happened without an answer: no other process writes while the worker id is
   * held.
   */
  async #recoverReservation(cause: Error, signal: AbortSignal): Promise<void> {
    const now = await readReservation(this.#zk, this.#path, this.#options.acl, signal);
    const claim = await readZnode(this.#zk, this.worker.path, signal);
    if (claim?.stat.czxid !== this.worker.token) {
      const message = `Cannot generate ids at ${this.#path}: another process has this worker id now`;
      throw new LeaseLostError(message, { cause });
    }
    this.#reserved = now;
  }
}

interface Reservation {
  readonly untilMs: number;
  readonly version: number;
}

async function readReservation(
  zk: ZooKeeper,
  path: string,
  acl: Acl = zk.defaultAcl,
  signal: AbortSignal,
): Promise<Reservation> {
  for (;;) {
    const znode = await readZnode(zk, path, signal);
    if (znode !== null) {
      const { text, stat } = znode;
      if (/^\d{1,15}$/.test(text)) return { untilMs: Number(text), version: stat.version };
      const message = `Cannot generate ids at ${path}: its data ${JSON.stringify(text)} is not a time in ms`;
      throw new DataInconsistencyError({ path, message });
    }
    await createParents(zk, path, { acl, signal, mode: 'persistent' });
    await createIfMissing(zk, path, { acl, signal, data: '0' });
  }
}

const workerBits = 10;
const countBits = 12;
const countMax = 2 ** countBits;
