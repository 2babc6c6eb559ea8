import { finished, type Readable } from 'node:stream';
import { StoreError } from '../store/store-errors.ts';

/**
 * Passes the content of an object on. An interruption is a failure of the store, not damage.
 * `return` closes the file also before the first part, when a generator would run no code.
 */
export function download(address: string, content: Readable): AsyncIterableIterator<Uint8Array> {
  const parts: AsyncIterator<Uint8Array> = content[Symbol.asyncIterator]();
  return {
    next: () =>
      parts.next().catch((cause: unknown) => {
        throw new StoreError(`read ${address}`, cause);
      }),
    async return() {
      await new Promise((resolve) => finished(content.destroy(), resolve));
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

/** Whether an error has a code of the system. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
