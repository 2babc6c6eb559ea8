import { ZooKeeperError } from '@meerkat/client/browser';
import { WaitTimeoutError } from '@meerkat/client/recipes';
import { isSessionEnd, type RecipeProcess } from '../world/recipe-process.ts';
import { CancelledError, RecipeScenario } from '../world/recipe-scenario.ts';

/** The outcome of a change: `done` once; `undone`; or `unknown`, which is at most once. */
export type Outcome = 'done' | 'undone' | 'unknown';

/** Processes repeat the same work until the end. */
export abstract class TurnScenario extends RecipeScenario {
  /** Whether several callers of a process may do its repeated work at the same time. */
  protected readonly isConcurrent: boolean = false;

  async live(process: RecipeProcess): Promise<void> {
    const turn = await this.untilAccepted(process, () => this.begin(process));
    const repeat = async (): Promise<void> => {
      while (!this.isEnding) {
        await process.sleep(10 + process.random.below(200));
        await this.untilAccepted(process, turn);
      }
    };
    await (this.isConcurrent ? this.asCallers(repeat) : repeat());
    this.idle.add(process.alias);
  }

  /** Prepares a life. Returns its repeated work. */
  protected abstract begin(process: RecipeProcess): Promise<() => Promise<void>>;

  /**
   * Marks a process as served if its session is alive. The process itself may not know yet that the
   * session has ended.
   */
  protected async serveBySession(process: RecipeProcess): Promise<void> {
    await process.untilAnswered(() => process.zk.exists('/'));
    this.serve(process);
  }
}

/**
 * Runs a change, which returns false if it was not made.
 *
 * @throws errors that report the end of the session, and unexpected ones
 */
export async function outcomeOf(change: () => Promise<boolean>): Promise<Outcome> {
  try {
    return (await change()) ? 'done' : 'undone';
  } catch (error) {
    if (error instanceof CancelledError) return 'unknown';
    if (
      !(error instanceof ZooKeeperError || error instanceof WaitTimeoutError) ||
      isSessionEnd(error)
    )
      throw error;
    return error.mayHaveHappened ? 'unknown' : 'undone';
  }
}
