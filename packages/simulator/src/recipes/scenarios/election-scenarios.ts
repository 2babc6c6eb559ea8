import { LeaderLatch, LeaderSelector, type Lease, LeaseLostError } from '@meerkat/client/recipes';
import { exclusive, type GrantedLease, LeaseLedger } from '../world/lease-ledger.ts';
import type { RecipeProcess } from '../world/recipe-process.ts';
import { type Acquire, LockScenario } from './lock-scenarios.ts';

const latchPath = '/elections/latch';
const selectorPath = '/elections/selector';

/** Candidates that stay in the election while they live. */
export class LatchScenario extends LockScenario {
  protected readonly ledger: LeaseLedger = new LeaseLedger(this, exclusive, true);
  protected readonly queuePaths: readonly string[] = [latchPath];

  override async live(process: RecipeProcess): Promise<void> {
    await this.ensure(process, '/resource');
    const { lostWhen } = this;
    let latch: LeaderLatch | undefined;
    const leading = this.untilAccepted(process, async () => {
      if (this.isEnding) return;
      // A latch that has thrown an error has ended.
      latch = new LeaderLatch(process.zk, latchPath, { id: process.alias, lostWhen });
      await this.#lead(process, latch);
    });
    await Promise.all([
      this.during(process, 'waits', leading),
      this.#closeInTheEnd(process, async () => latch?.close()),
    ]);
  }

  async #lead(process: RecipeProcess, latch: LeaderLatch): Promise<void> {
    for await (const { leadership } of latch.changes()) {
      if (leadership?.isHeld !== true) continue;
      this.demand(latch.isLeader, 'a latch that reports its leadership leads', () => process.alias);
      await this.work(process, { lease: leadership, kind: 'leadership' });
    }
  }

  /** Some leaders hand over; most lead until they lose the leadership. */
  protected override async release(
    process: RecipeProcess,
    lease: Lease,
    granted: GrantedLease,
  ): Promise<void> {
    const mayStay = !this.host.isCalm && process.random.percent(50);
    if (!mayStay || this.isEnding) {
      await super.release(process, lease, granted);
      return;
    }
    while (lease.isHeld && !this.isEnding) {
      await process.sleep(50);
      if (process.random.percent(10)) break;
    }
    await super.release(process, lease, granted);
  }

  protected createAcquire(): Acquire {
    throw new Error('a latch has no acquire');
  }

  async #closeInTheEnd(process: RecipeProcess, close: () => Promise<void>): Promise<void> {
    while (!this.isEnding) await process.sleep(100);
    this.ledger.releasingAll(process);
    await close();
    this.idle.add(process.alias);
  }
}

/** Processes run a job in turn. */
export class SelectorScenario extends LockScenario {
  protected readonly ledger: LeaseLedger = new LeaseLedger(this, exclusive, true);
  protected readonly queuePaths: readonly string[] = [selectorPath];

  override async live(process: RecipeProcess): Promise<void> {
    await this.ensure(process, '/resource');
    const { lostWhen } = this;
    const selector = new LeaderSelector(process.zk, selectorPath, { id: process.alias, lostWhen });
    const ending = new AbortController();
    const job = async (lease: Lease): Promise<void> => {
      await this.work(process, { lease, kind: 'leadership' });
      if (process.random.percent(20)) lease.lost.throwIfAborted();
      if (this.isEnding) ending.abort();
    };
    const run = (): Promise<void> => selector.runInTurns(job, { signal: ending.signal });
    while (!this.isEnding) {
      try {
        await this.during(process, 'waits', this.untilAccepted(process, run));
      } catch (error) {
        if (!(error instanceof LeaseLostError)) throw error;
        this.demand(
          this.host.truth.isSessionOver(process.zk.sessionId),
          'only the owner deletes a lock node',
          () => {
            return `${process.alias}: ${error.message}`;
          },
        );
      }
    }
    this.idle.add(process.alias);
  }

  /** `runInTurns` releases the leadership after the job. */
  protected override async release(
    _process: RecipeProcess,
    _held: Lease,
    granted: GrantedLease,
  ): Promise<void> {
    this.ledger.releasing(granted);
  }

  protected createAcquire(): Acquire {
    throw new Error('a selector has no acquire');
  }
}
