import { ApiError } from './api-error.ts';

/** Limits how many costly tasks of one kind run at a time. */
export class Slots {
  readonly #countMax: number;
  readonly #kind: string;
  #count = 0;

  /** @param kind the name of the tasks, in the plural */
  constructor(countMax: number, kind: string) {
    this.#countMax = countMax;
    this.#kind = kind;
  }

  /** @throws ApiError THROTTLEDOP if no slot is free */
  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.#count >= this.#countMax) {
      const message = `${this.#count} ${this.#kind} are running.`;
      throw new ApiError('THROTTLEDOP', message, 'Try again when one has ended.');
    }
    this.#count++;
    try {
      return await task();
    } finally {
      this.#count--;
    }
  }
}
