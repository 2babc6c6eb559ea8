import {
  IdSequence,
  LeaseLostError,
  SnowflakeIds,
  WaitTimeoutError,
  WorkerId,
} from '@meerkat/client/recipes';
import { type Compatible, LeaseLedger } from '../world/lease-ledger.ts';
import { isInterruption, isRefused, type RecipeProcess } from '../world/recipe-process.ts';
import { type Acquire, LockScenario } from './lock-scenarios.ts';
import { TurnScenario } from './turn-scenario.ts';

/** Processes generate unique ids. */
abstract class IdScenario extends TurnScenario {
  readonly #owners = new Map<bigint, string>();

  /** Checks an id. `last` is the previous id of the same source. */
  protected checkId(process: RecipeProcess, id: bigint, last: bigint): void {
    const { alias } = process;
    const owner = this.#owners.get(id);
    this.demand(owner === undefined, 'ids are unique', () => `${id}: ${owner} and ${alias}`);
    this.demand(id > last, 'ids increase', () => `${alias} gets ${id} after ${last}`);
    this.#owners.set(id, alias);
    this.count('ids');
    this.serve(process);
  }

  checkEnd(): void {}
}

/** Ids from a common sequence. */
export class IdSequenceScenario extends IdScenario {
  readonly #blockSize = this.host.random.percent(50) ? 1 : 1 + this.host.random.below(20);
  #greatest = 0n;
  protected override readonly isConcurrent: boolean = true;

  protected begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const ids = new IdSequence(process.zk, '/ids/sequence', { blockSize: this.#blockSize });
    let last = 0n;
    return Promise.resolve(async () => {
      const greatest = this.#greatest;
      try {
        const id = await this.within(process, this.drawTimeoutMs(process), (limits) =>
          ids.next(limits),
        );
        this.logEvent(`${process.alias} gets ${id}`);
        // With a block size of 1 ids increase across all processes.
        this.checkId(process, id, this.#blockSize === 1 ? greatest : last);
        last = id;
        if (id > this.#greatest) this.#greatest = id;
      } catch (error) {
        if (!(error instanceof WaitTimeoutError) && !isInterruption(error)) throw error;
      }
    });
  }
}

/** Ids from the clocks of the processes, which differ and jump. */
export class SnowflakeScenario extends IdScenario {
  protected async begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const { random } = process;
    let [ids, last, skewMs] = [null as SnowflakeIds | null, 0n, random.below(20_000)];
    const aheadMs = 50 + random.below(2000);
    const nowMs = (): number => Date.UTC(2025) + this.host.nowMs() + skewMs;
    return async () => {
      if (random.percent(10)) skewMs = random.below(20_000);
      try {
        ids ??= await SnowflakeIds.start(process.zk, '/ids/snowflake', { aheadMs, nowMs });
        for (let left = random.below(20); left >= 0; left--) {
          const id = await ids.next();
          this.checkId(process, id, last);
          last = id;
        }
        if (random.percent(10)) {
          await isRefused(ids.close());
          ids = null;
          last = 0n;
        }
      } catch (error) {
        if (!(error instanceof LeaseLostError) && !isInterruption(error)) throw error;
        // The worker id was lost after a long disconnection: claim another.
        [ids, last] = [null, 0n];
      }
    };
  }
}

/** Small ids, each held by one process at a time. */
export class WorkerIdScenario extends LockScenario {
  protected readonly ledger: LeaseLedger = new LeaseLedger(this, uniquePaths, false);
  protected readonly queuePaths: readonly string[] = ['/workers'];

  protected createAcquire(process: RecipeProcess): Acquire {
    // The default has to pass the checks of `disconnected`.
    const { lostWhen } = this;
    const options = { workersMax: 2, ...(lostWhen === 'expired' && { lostWhen }) };
    return async (limits) => ({
      lease: await WorkerId.claim(process.zk, '/workers', { ...options, ...limits }),
      kind: 'number',
    });
  }
}

/** No two processes have the same id. */
const uniquePaths: Compatible = (leases) =>
  leases.length <= 2 && new Set(leases.map(({ path }) => path)).size === leases.length;
