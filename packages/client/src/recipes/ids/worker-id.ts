import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { NodeExistsError, NoNodeError } from '../../base/errors.ts';
import type { Stat } from '../../base/stat.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import type { Lease } from '../primitives/lease.ts';
import { LeaseState, type LostWhen } from '../primitives/lease-state.ts';
import {
  abortable,
  isUnanswered,
  onWatchesLost,
  untilAnswered,
  type WaitOptions,
  waitForWatch,
  withTimeout,
} from '../primitives/waiting.ts';
import { createParents, deleteOwn, syncAndRead, uuid } from '../primitives/znodes.ts';

/** Options of `WorkerId.claim`. */
export interface WorkerIdOptions extends WaitOptions {
  /** The ids are 0 to `workersMax` - 1. Default 1024. */
  readonly workersMax?: number;
  /** Default `expired`. */
  readonly lostWhen?: LostWhen;
  /** The ACL of the znodes. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A small number that no other process has at the same time.
 *
 * Guarantee: the server assigns an id to one session at a time, and the next holder of the same id
 * has a greater token. As with a lock, a holder may learn late that it lost the id: stop when
 * `lost` aborts, check the `token`, or put `check` into transactions. `SnowflakeIds` generates
 * unique ids even then.
 *
 * ```ts
 * await using worker = await WorkerId.claim(zk, '/workers', { workersMax: 64 });
 * console.log(worker.id, worker.token);
 * ```
 *
 * Layout: an ephemeral child per worker. Its name is the id in ten digits, its data identifies the
 * claim.
 */
export class WorkerId implements Lease {
  readonly id: number;
  readonly path: string;
  readonly token: bigint;
  readonly #zk: ZooKeeper;
  readonly #lease: LeaseState;
  #releasing: Promise<void> | null = null;

  private constructor(zk: ZooKeeper, claimed: Claimed, lostWhen: LostWhen) {
    this.id = claimed.id;
    this.path = claimed.path;
    this.token = claimed.stat.czxid;
    this.#zk = zk;
    this.#lease = new LeaseState(zk, claimed.path, lostWhen);
    this.#watch();
    void this.#lease.ended.then(onWatchesLost(zk, () => this.#watch()));
  }

  /**
   * Claims the smallest free id; waits if there is none.
   *
   * @throws WaitTimeoutError; BadArgumentsError; ZooKeeperError; or the signal's reason
   */
  static claim(zk: ZooKeeper, path: string, options: WorkerIdOptions = {}): Promise<WorkerId> {
    const { workersMax = 1024, lostWhen = 'expired', acl = zk.defaultAcl } = options;
    if (!Number.isInteger(workersMax) || workersMax < 1) {
      throw badArgument(
        `claim a worker id in ${path}`,
        'workersMax',
        workersMax,
        'a positive integer',
      );
    }
    return withTimeout(zk, options, `No worker id was free in ${path}`, async (signal) => {
      const claimId = uuid(zk);
      for (;;) {
        const taken = new Set(await readNames(zk, path, signal));
        for (let id = 0; id < workersMax; id++) {
          if (taken.has(idToName(id))) continue;
          const claimed = await tryClaim(zk, { path, id, claimId, acl, signal });
          if (claimed !== null) return new WorkerId(zk, claimed, lostWhen);
        }
        await waitForFreeId(zk, path, workersMax, signal);
      }
    });
  }

  get lost(): AbortSignal {
    return this.#lease.lost;
  }

  get isHeld(): boolean {
    return this.#lease.isHeld;
  }

  get check(): MultiOperation {
    return { op: 'check', path: this.path };
  }

  release(): Promise<void> {
    this.#lease.release();
    this.#releasing ??= this.#delete();
    return this.#releasing;
  }

  /** `await using worker = …` releases the id at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #delete(): Promise<void> {
    await deleteOwn(this.#zk, this.path, ({ stat }) => stat.czxid === this.token);
  }

  /** Watches for a deletion by another client. */
  #watch(): void {
    if (!this.isHeld) return;
    const watch = (): void => this.#watch();
    untilAnswered(this.#zk, () => this.#zk.exists(this.path, { watch })).then(
      (stat) => {
        if (stat?.czxid !== this.token) this.#lease.lose('its znode was deleted');
      },
      (error) => this.#lease.lose('the session is over', error),
    );
  }
}

interface Claimed {
  readonly id: number;
  readonly path: string;
  readonly stat: Stat;
}

interface ClaimOptions {
  readonly path: string;
  readonly id: number;
  readonly claimId: string;
  readonly acl: Acl;
  readonly signal: AbortSignal;
}

/** Returns null if another client was faster. Deletes the znode on failure. */
async function tryClaim(zk: ZooKeeper, claim: ClaimOptions): Promise<Claimed | null> {
  const path = childPath(claim.path, idToName(claim.id));
  try {
    const stat = await createOrFind(zk, path, claim);
    return stat === null ? null : { id: claim.id, path, stat };
  } catch (error) {
    deleteOwn(zk, path, ({ data }) => hasClaimId(data, claim.claimId)).catch(() => {});
    throw error;
  }
}

/** The Stat of this claim's znode; null if it belongs to another client. */
async function createOrFind(
  zk: ZooKeeper,
  path: string,
  claim: ClaimOptions,
): Promise<Stat | null> {
  const { claimId, acl, signal } = claim;
  for (;;) {
    signal.throwIfAborted();
    try {
      await zk.create(path, claimId, { mode: 'ephemeral', acl });
    } catch (error) {
      if (error instanceof NoNodeError) {
        await createParents(zk, path, { acl, signal });
        continue;
      }
      if (isUnanswered(error)) {
        await zk.connected({ signal });
        continue;
      }
      if (!(error instanceof NodeExistsError)) throw error;
    }
    try {
      // It may be this claim's: the answer to an earlier attempt may have been lost.
      const { data, stat } = await abortable(syncAndRead(zk, path), signal);
      return hasClaimId(data, claimId) ? stat.copy() : null;
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
    }
  }
}

function hasClaimId(data: Uint8Array | null, claimId: string): boolean {
  return new TextDecoder().decode(data ?? undefined) === claimId;
}

async function readNames(zk: ZooKeeper, path: string, signal: AbortSignal): Promise<string[]> {
  try {
    return await untilAnswered(zk, () => zk.getChildren(path), signal);
  } catch (error) {
    if (error instanceof NoNodeError) return [];
    throw error;
  }
}

function waitForFreeId(
  zk: ZooKeeper,
  path: string,
  workersMax: number,
  signal: AbortSignal,
): Promise<void> {
  const read = async (watch: () => void): Promise<boolean> => {
    const names = await untilAnswered(zk, () => zk.getChildren(path, { watch }), signal);
    const taken = new Set(names);
    for (let id = 0; id < workersMax; id++) if (!taken.has(idToName(id))) return false;
    return true;
  };
  return waitForWatch(zk, { path, type: 'children', signal, read });
}

/** The name of an id's znode: ten digits. */
export function idToName(id: number): string {
  return `${id}`.padStart(10, '0');
}
