import { stat } from 'node:fs/promises';
import { storeLimits } from '../base/limits.ts';
import type { Chunks } from '../store/ports.ts';
import { StoreError } from '../store/store-errors.ts';
import { FolderStore } from './folder-store.ts';

/**
 * A folder that fails when it hangs, as NFS does without its server, so that an archiver can spool.
 *
 * A call of the system cannot be cancelled, and keeps a thread of the pool that the spool needs
 * too. So until an overdue call has returned, all further ones fail at once.
 */
export class WatchedFolder extends FolderStore {
  readonly #silenceMs: number;
  #overdueCount = 0;

  /** @param folder an absolute path */
  constructor(folder: string, silenceMs: number = storeLimits.folderSilenceMsMax) {
    super(folder);
    this.#silenceMs = silenceMs;
  }

  override putIfAbsent(key: string, content: Chunks): Promise<boolean> {
    return this.#watch((allow) => super.putIfAbsent(key, this.#written(content, allow)));
  }

  override async get(key: string): Promise<AsyncIterableIterator<Uint8Array> | null> {
    const content = await this.#watch(
      () => super.get(key),
      async (late) => void (await late?.return?.()),
    );
    return content && this.#watchEach(content);
  }

  override list(prefix: string, afterKey?: string): AsyncIterableIterator<string> {
    return this.#watchEach(super.list(prefix, afterKey));
  }

  override remove(key: string): Promise<void> {
    return this.#watch(() => super.remove(key));
  }

  /** Returns the id of the folder's file system; null if that is unknown. */
  device(): Promise<number | null> {
    return this.#watch(() => stat(this.address)).then(
      ({ dev }) => dev,
      () => null,
    );
  }

  /** Each part gets the full time, and the final sync further time for all parts. */
  async *#written(content: Chunks, allow: Allow): AsyncGenerator<Uint8Array> {
    let sizeBytes = 0;
    for await (const chunk of content) {
      sizeBytes += chunk.length;
      allow(this.#silenceMs + sizeBytes / storeLimits.folderBytesPerMsMin);
      yield chunk;
    }
  }

  /** Ends `items` after a failure or a `return`, also before the first item. */
  #watchEach<T>(items: AsyncIterator<T>): AsyncIterableIterator<T> {
    // The end of `items` waits for an overdue call, so it is not awaited.
    const end = (): void => void items.return?.().catch(() => {});
    return {
      next: () =>
        this.#watch(() => items.next()).catch((error: unknown) => {
          end();
          throw error;
        }),
      async return() {
        end();
        return { done: true, value: undefined };
      },
      [Symbol.asyncIterator]() {
        return this;
      },
    };
  }

  /** @param discard receives the result of an overdue call */
  #watch<T>(
    call: (allow: Allow) => Promise<T>,
    discard?: (result: T) => Promise<void>,
  ): Promise<T> {
    if (this.#overdueCount > 0) return Promise.reject(this.#silenceError());
    return new Promise((resolve, reject) => {
      let timer: NodeJS.Timeout | undefined;
      let isOverdue = false;
      const onOverdue = (): void => {
        isOverdue = true;
        this.#overdueCount++;
        reject(this.#silenceError());
      };
      const allow: Allow = (ms) => {
        if (isOverdue) throw this.#silenceError();
        clearTimeout(timer);
        timer = setTimeout(onOverdue, ms);
      };
      allow(this.#silenceMs);
      void call(allow)
        .then(async (result) => {
          if (isOverdue) await discard?.(result);
          return result;
        })
        .finally(() => {
          clearTimeout(timer);
          if (isOverdue) this.#overdueCount--;
        })
        .then(resolve, reject);
    });
  }

  #silenceError(): StoreError {
    const advice = 'Check its mount, and the server of its file system.';
    return new StoreError(`use ${this.address}`, 'the folder does not answer', advice);
  }
}

/** Sets the time that a call still has. Throws if the call is overdue already. */
type Allow = (ms: number) => void;
