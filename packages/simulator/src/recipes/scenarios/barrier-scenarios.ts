import { Barrier, DoubleBarrier, LeaseLostError, WaitTimeoutError } from '@meerkat/client/recipes';
import type { Outstanding } from '../world/progress-checker.ts';
import type { RecipeProcess } from '../world/recipe-process.ts';
import type { TreeHistory, TreeState } from '../world/tree-history.ts';
import { TurnScenario } from './turn-scenario.ts';

/** Processes set a barrier, wait for its removal, and remove it. */
export class BarrierScenario extends TurnScenario {
  readonly #path = '/barrier/one';
  readonly #history: TreeHistory = this.host.truth.historyOf(this.#path);
  protected override readonly isConcurrent: boolean = true;
  readonly #waiters = new Set<{ readonly alias: string; readonly sinceZxid: number }>();

  override outstanding(): Outstanding[] {
    const { truth, clients } = this.host;
    if (truth.get(this.#path) !== null) return [];
    const waiters = [...this.#waiters].filter((one) =>
      clients.some(({ alias }) => alias === one.alias),
    );
    return waiters.map(({ alias, sinceZxid }) => ({
      rule: 'no waiter sleeps beside a removed barrier',
      detail: `${alias} waits since zxid ${sinceZxid}`,
    }));
  }

  protected begin(process: RecipeProcess): Promise<() => Promise<void>> {
    const barrier = new Barrier(process.zk, this.#path);
    return Promise.resolve(async () => {
      const sinceZxid = Number(process.zk.lastZxid);
      const choice = process.random.below(100);
      if (choice < 25) {
        await barrier.set();
        this.#checkState(true, sinceZxid, `${process.alias} has set it`);
      } else if (choice < 50) {
        await barrier.remove();
        this.#checkState(false, sinceZxid, `${process.alias} has removed it`);
      } else await this.#wait(process, barrier, sinceZxid);
    });
  }

  async #wait(process: RecipeProcess, barrier: Barrier, sinceZxid: number): Promise<void> {
    const waiter = { alias: process.alias, sinceZxid };
    this.#waiters.add(waiter);
    try {
      const timeoutMs = this.drawTimeoutMs(process) ?? 1 + process.random.below(4000);
      await this.within(process, timeoutMs, (limits) => barrier.wait(limits));
      this.count('passed');
      this.serve(process);
      this.#checkState(false, sinceZxid, `${process.alias} has passed`);
    } catch (error) {
      if (!(error instanceof WaitTimeoutError)) throw error;
      this.count('blocked');
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  #checkState(isSet: boolean, sinceZxid: number, subject: string): void {
    const states = this.#history.since(sinceZxid);
    const was = states.some((znodes) => znodes.has(this.#path) === isSet);
    const rule = isSet ? 'a barrier that was set existed' : 'no process passes a set barrier';
    this.demand(was, rule, () => `${subject} since ${sinceZxid}`);
  }

  checkEnd(): void {}
}

const roundsPath = '/rounds';

/** Processes pass rounds of a double barrier together. */
export class DoubleBarrierScenario extends TurnScenario {
  readonly #membersMin = 2 + this.host.random.below(this.host.clients.length - 1);
  readonly #history: TreeHistory = this.host.truth.historyOf(roundsPath);
  /** The number of members in each round, for each state of the server. */
  readonly #counts = this.#history.each(countMembers);
  #round = 1;

  protected begin(process: RecipeProcess): Promise<() => Promise<void>> {
    return Promise.resolve(async () => {
      const round = this.#round;
      const path = `${roundsPath}/${round}`;
      const barrier = new DoubleBarrier(process.zk, path, { membersMin: this.#membersMin });
      if (!(await this.#enter(process, barrier))) return;
      this.logEvent(`${process.alias} is in round ${round}`);
      const were = this.#counts().some((counts) => (counts.get(path) ?? 0) >= this.#membersMin);
      this.demand(
        were,
        'enter() waits for enough processes',
        () => `${process.alias} in round ${round}`,
      );
      await process.sleep(process.random.below(100));
      const sinceZxid = Number(process.zk.lastZxid);
      await this.untilAccepted(process, () => barrier.leave());
      const areOut = this.#history.since(sinceZxid).some((state) => !countMembers(state).has(path));
      this.demand(
        areOut || process.isEnding,
        'leave() waits for all processes',
        () => `${process.alias} in round ${round}`,
      );
      this.logEvent(`${process.alias} is out of round ${round}`);
      this.#round = Math.max(this.#round, round + 1);
      this.count('rounds');
      this.serve(process);
    });
  }

  async #enter(process: RecipeProcess, barrier: DoubleBarrier): Promise<boolean> {
    try {
      const timeoutMs = this.drawTimeoutMs(process) ?? 500 + process.random.below(2000);
      await this.within(process, timeoutMs, (limits) => barrier.enter(limits));
      return true;
    } catch (error) {
      if (error instanceof WaitTimeoutError) return false;
      if (!(error instanceof LeaseLostError)) throw error;
      const isOver = this.host.truth.isSessionOver(process.zk.sessionId);
      this.demand(
        isOver,
        'only the owner deletes a lock node',
        () => `${process.alias}: ${error.message}`,
      );
      return false;
    }
  }

  checkEnd(): void {
    const left = [...countMembers(this.host.truth.below(roundsPath)).keys()];
    this.demand(left.length === 0, 'no znodes are left', () => left.join());
  }
}

/** The number of members by the path of their round. Empty rounds are left out. */
function countMembers(state: TreeState): Map<string, number> {
  const counts = new Map<string, number>();
  for (const path of state.keys()) {
    const [, , round, member] = path.split('/');
    if (member === undefined || member === 'ready') continue;
    const at = `${roundsPath}/${round}`;
    counts.set(at, (counts.get(at) ?? 0) + 1);
  }
  return counts;
}
