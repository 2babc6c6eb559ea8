import type { JobProgress } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { getJson, request } from './request.ts';

/** Follows the long requests of one action on the server, and can cancel them. */
export class Job {
  readonly #onProgress: (progress: JobProgress) => void;
  readonly #id = crypto.getRandomValues(new Uint32Array(6)).join('-').padEnd(16, '0').slice(0, 64);
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isCancelled = false;
  #hasEnded = false;

  constructor(onProgress: (progress: JobProgress) => void) {
    this.#onProgress = onProgress;
  }

  /** Returns the headers that make a request this job. */
  headers(): Record<string, string> {
    this.#timer ??= setTimeout(() => void this.#poll(), limits.jobQuietMs);
    return { 'meerkat-job': this.#id };
  }

  /** Returns false if no request has become this job. */
  cancel(): boolean {
    if (this.#timer === undefined) return false;
    this.#isCancelled = true;
    clearTimeout(this.#timer);
    void this.#poll();
    return true;
  }

  end(): void {
    this.#hasEnded = true;
    clearTimeout(this.#timer);
  }

  /** The server does not know a job before its body has arrived, or after its end. */
  async #poll(): Promise<void> {
    const url = `/jobs/${this.#id}`;
    const cancel = {
      method: 'DELETE',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    };
    if (this.#isCancelled) await request(url, cancel).catch(() => {});
    const progress = this.#isCancelled
      ? undefined
      : await getJson<JobProgress>(url).catch(() => undefined);
    if (this.#hasEnded) return;
    if (progress !== undefined) this.#onProgress(progress);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#poll(), limits.jobPollMs);
  }
}
