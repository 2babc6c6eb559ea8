import type { JobProgress } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { Store } from '../base/store.ts';
import { t } from '../language/translate.ts';
import { getJson, RequestError, request } from './request.ts';

/** The end of a job that the user has to know, but whose dialog is gone. */
export const lateOutcome = new Store<RequestError | 'complete' | undefined>(undefined);

/** A change of a subtree that is complete. */
export interface WrittenChange {
  readonly text: string;
  /** In what way the result is not that of the preview. */
  readonly warning?: string | undefined;
  /** The id of the change; undefined if there was nothing to write. */
  readonly change: string | undefined;
  /** The znode to open after its undo. */
  readonly path?: string;
}

/** The last such change of this window, until the user closes its notice. */
export const lastChange = new Store<WrittenChange | undefined>(undefined);

/** Follows the long requests of one action on the server, and can cancel them. */
export class Job {
  readonly #onProgress: (progress: JobProgress) => void;
  readonly #id = crypto.getRandomValues(new Uint32Array(6)).join('-').padEnd(16, '0').slice(0, 64);
  #timer: ReturnType<typeof setTimeout> | undefined;
  #progress: JobProgress = { name: 'Waiting', done: 0 };
  #stop: 'cancelled' | 'abandoned' | undefined;
  #hasEnded = false;

  constructor(onProgress: (progress: JobProgress) => void) {
    this.#onProgress = onProgress;
  }

  get isCancelled(): boolean {
    return this.#stop !== undefined;
  }

  /** Returns the headers that make a request this job. @throws RequestError if it is cancelled */
  headers(): Record<string, string> {
    if (this.isCancelled) throw new RequestError({ code: 'CANCELLED' }, 0);
    this.#timer ??= setTimeout(() => void this.#poll(), limits.jobQuietMs);
    return { 'meerkat-job': this.#id };
  }

  /**
   * Returns false if no request has become this job.
   *
   * @param reason `abandoned` if its part of the page has disappeared
   */
  cancel(reason: 'cancelled' | 'abandoned'): boolean {
    this.#stop ??= reason;
    if (this.#timer === undefined) return false;
    clearTimeout(this.#timer);
    void this.#poll();
    return true;
  }

  /** Tells the user that a change is complete, with a dialog if that is in spite of Cancel. */
  onWritten(change: WrittenChange): void {
    lastChange.set(change);
    if (this.#stop === 'cancelled') lateOutcome.set('complete');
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
    if (this.isCancelled) await request(url, cancel).catch(() => {});
    else this.#progress = await getJson<JobProgress>(url).catch(() => this.#progress);
    if (this.#hasEnded) return;
    this.#onProgress(this.#progress);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#poll(), limits.jobPollMs);
  }
}

/**
 * Handles the failure of a confirmed change, and throws what its dialog shows.
 *
 * @param previewAgain is called if the preview no longer describes the znodes
 */
export async function failConfirmed(error: unknown, previewAgain: () => unknown): Promise<never> {
  const { code = '', written, changedPath: path } = RequestError.of(error).body;
  const isOutdated = ['BADVERSION', 'NOTEMPTY'].includes(code);
  if (isOutdated || written !== undefined) await previewAgain();
  if (!isOutdated || written !== undefined) throw error;
  const text = t(
    'The znodes have changed since the preview, so nothing is written. Check the new preview.',
  );
  throw new Error(path ? `${text} ${t('The change is in `{path}`.', { path })}` : text);
}
