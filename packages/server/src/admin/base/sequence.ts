/** Runs asynchronous tasks one after the other. The callers limit their number. */
export class Sequence {
  #last: Promise<unknown> = Promise.resolve();

  /** Runs a task when the earlier ones have ended, with success or not. */
  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    return result;
  }
}
