import { mayPass } from '../../requests/retry.ts';
import { problemListeners, waitForCallback } from '../../requests/waits.ts';

/** Lets calls wait for a state of a recipe. */
export class Condition {
  readonly #waiters = new Set<() => void>();
  #end: Error | null = null;

  /**
   * Calls `check` now and within each `notify`, until it returns something other than false. So it
   * also sees a state that has passed when the caller continues.
   *
   * @throws the error of `check` or of `close`; the signal's reason
   */
  until<T>(signal: AbortSignal | undefined, check: () => T | false): Promise<T> {
    return waitForCallback<T>(signal, (resolve, reject) => {
      const waiter = (): void => {
        try {
          if (this.#end !== null) throw this.#end;
          const result = check();
          if (result === false) return;
          resolve(result);
        } catch (error) {
          reject(error);
        }
        this.#waiters.delete(waiter);
      };
      this.#waiters.add(waiter);
      waiter();
      return () => this.#waiters.delete(waiter);
    });
  }

  notify(): void {
    for (const waiter of this.#waiters) waiter();
  }

  /** Fails all present and later waits. */
  close(error: Error): void {
    this.#end = error;
    this.notify();
  }
}

/**
 * Passes a problem of work in the background to the call that waits for it. Throws one that needs a
 * person; any other becomes the cause of the call's timeout.
 */
export function reportProblem(problem: Error | null, signal: AbortSignal): void {
  if (problem !== null && !mayPass(problem)) throw problem;
  problemListeners.get(signal)?.(problem);
}
