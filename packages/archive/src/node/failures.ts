import { StoreError } from '../store/store-errors.ts';

/** Passes the content of an object on. An interruption is a failure of the store, not damage. */
export async function* download(
  address: string,
  content: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    yield* content;
  } catch (cause) {
    throw new StoreError(`read ${address}`, cause);
  }
}

/** Whether an error has a code of the system. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
