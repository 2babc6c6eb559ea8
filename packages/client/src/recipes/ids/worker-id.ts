import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import { retry, untimed } from '../../requests/retry.ts';
import { electionLock } from '../elections/election-lock.ts';
import { LockNode } from '../locks/lock-node.ts';
import { OwnLeases } from '../locks/own-leases.ts';
import { type Claim, releaseClaim, tryClaim } from '../primitives/claims.ts';
import type { Lease } from '../primitives/lease.ts';
import { LeaseState, type LostWhen } from '../primitives/lease-state.ts';
import {
  releaseIfLate,
  type WaitOptions,
  waitForWatch,
  withTimeout,
} from '../primitives/waiting.ts';
import { readChildren, unlessMissing } from '../primitives/znodes.ts';

/** Options of `WorkerId.claim`. */
export interface WorkerIdOptions extends WaitOptions {
  /** The ids are 0 to `workersMax` - 1. Default 1024. */
  readonly workersMax?: number;
  /** Default `disconnected`. */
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
 * claim. Processes that keep colliding take turns, with lock nodes `_c_<uuid>-claim-…` beside them.
 */
export class WorkerId implements Lease {
  readonly id: number;
  readonly path: string;
  readonly token: bigint;
  readonly #zk: ZooKeeper;
  readonly #node: LockNode;
  readonly #lease: LeaseState;
  #releasing: Promise<void> | null = null;

  private constructor(zk: ZooKeeper, node: LockNode, lostWhen: LostWhen) {
    this.id = Number(node.name);
    this.path = node.path;
    this.token = node.token;
    this.#zk = zk;
    this.#node = node;
    this.#lease = new LeaseState(zk, node.path, lostWhen);
    node.attach(this.#lease);
  }

  /**
   * Claims the smallest free id; waits if there is none.
   *
   * @throws WaitTimeoutError; BadArgumentsError; ZooKeeperError; or the signal's reason
   */
  static claim(zk: ZooKeeper, path: string, options: WorkerIdOptions = {}): Promise<WorkerId> {
    validateOptions(options, ['workersMax', 'lostWhen', 'acl']);
    const { workersMax = 1024, lostWhen = 'disconnected', acl = zk.defaultAcl } = options;
    if (!Number.isInteger(workersMax) || workersMax < 1) {
      throw badArgument(
        `claim a worker id in ${path}`,
        'workersMax',
        workersMax,
        'a positive integer',
      );
    }
    const attempt = async (signal: AbortSignal): Promise<WorkerId> => {
      const claim = await claimSmallest(zk, path, { workersMax, acl, signal });
      const node = new LockNode(zk, claim.path, claim.token);
      try {
        await node.watch(signal);
        return new WorkerId(zk, node, lostWhen);
      } catch (error) {
        node.markReleased();
        releaseClaim(zk, claim).catch(() => {});
        throw error;
      }
    };
    const run = (signal: AbortSignal): Promise<WorkerId> =>
      retry(zk, () => attempt(signal), signal);
    const call = withTimeout(zk, options, `No worker id was free in ${path}`, run, releaseIfLate);
    return OwnLeases.awaitedBy(call, zk, { parent: path, count: workersMax }, options);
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
    this.#node.markReleased();
    this.#releasing ??= releaseClaim(this.#zk, this);
    return this.#releasing;
  }

  /** `await using worker = …` releases the id at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

async function claimSmallest(
  zk: ZooKeeper,
  path: string,
  options: { readonly workersMax: number; readonly acl: Acl; readonly signal: AbortSignal },
): Promise<Claim> {
  const { workersMax, acl, signal } = options;
  const read = async (watch: () => void): Promise<boolean> => {
    const names = await unlessMissing(zk.getChildren(path, { ...untimed, watch }));
    return firstFree(names ?? [], workersMax) === null;
  };
  let turn: Lease | null = null;
  try {
    for (let failures = 0; ; failures++) {
      // All processes want the same id, so without turns their requests would grow quadratically.
      if (failures === failuresMax)
        turn = await electionLock(zk, path, `claim-${workersMax}-`, { acl }).acquire({ signal });
      const name = firstFree(await readChildren(zk, path, signal), workersMax);
      if (name === null) {
        await waitForWatch(zk, { path, type: 'children', signal, read });
        continue;
      }
      const claim = await tryClaim(zk, childPath(path, name), acl, signal);
      if (claim !== null) return claim;
    }
  } finally {
    turn?.release().catch(() => {});
  }
}

/** The number of attempts after which a process waits for its turn. */
const failuresMax = 3;

function firstFree(names: readonly string[], workersMax: number): string | null {
  const taken = new Set(names);
  for (let id = 0; id < workersMax; id++) if (!taken.has(idToName(id))) return idToName(id);
  return null;
}

/** The name of an id's znode: ten digits. */
export function idToName(id: number): string {
  return `${id}`.padStart(10, '0');
}
