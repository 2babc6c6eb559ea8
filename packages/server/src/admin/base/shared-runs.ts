/** Runs a task once at a time, and shares each result among all callers that wait for it. */
export class SharedRuns<Result> {
  readonly #task: () => Promise<Result>;
  #running: Promise<Result> | null = null;
  #queued: Promise<Result> | null = null;

  constructor(task: () => Promise<Result>) {
    this.#task = task;
  }

  /** Returns the result of the current run, or starts one. */
  current(): Promise<Result> {
    this.#running ??= this.#task().finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  /** Returns the result of a run that has not begun before this call. */
  next(): Promise<Result> {
    if (this.#running === null) return this.current();
    const start = (): Promise<Result> => {
      this.#queued = null;
      return this.current();
    };
    this.#queued ??= this.#running.then(start, start);
    return this.#queued;
  }
}
