import { useEffect, useRef, useState } from 'preact/hooks';
import { isVisible } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { Store, useStore } from '../base/store.ts';
import { getJson, RequestError, revision } from './request.ts';

/** The state of a read from the API. */
export interface Query<T> {
  /** The last answer. It stays while another URL loads and while the server is unavailable. */
  readonly data?: T | undefined;
  /** The failure of the last request. */
  readonly error?: RequestError | undefined;
  /** The URL to which `data` and `error` belong. */
  readonly url?: string | undefined;
  /** When `data` arrived, by the clock of the browser. */
  readonly receivedMs: number;
  /** When `data` becomes outdated, unless it is replaced. */
  readonly staleAtMs: number;
}

/** The number of queries that wait for their first answer. */
export const loadingQueries = new Store(0);

const empty = { receivedMs: 0, staleAtMs: Number.POSITIVE_INFINITY };

/**
 * Reads `url` of the API, and again after each write of this tab and after a temporary
 * failure. Without a URL it reads nothing.
 * @param everyMs pause between an answer and the next request; by default there is only one
 * @param version reads again when this value changes, after the current request has ended
 */
export function useQuery<T>(
  url: string | undefined,
  everyMs?: number,
  version?: unknown,
): Query<T> {
  const [query, setQuery] = useState<Query<T>>(empty);
  const reader = useRef<Reader<T>>(undefined);
  const visible = useStore(isVisible);
  const currentRevision = useStore(revision);
  useEffect(() => reader.current?.refresh(), [version]);
  useEffect(() => {
    if (url === undefined || !visible) return undefined;
    reader.current = new Reader(url, everyMs, setQuery);
    return () => {
      reader.current?.close();
      reader.current = undefined;
    };
  }, [url, everyMs, visible, currentRevision]);
  return url === undefined ? empty : query;
}

type Update<T> = (change: (old: Query<T>) => Query<T>) => void;

/** Reads one URL repeatedly, with one request at a time. */
class Reader<T> {
  readonly #url: string;
  readonly #everyMs: number | undefined;
  readonly #update: Update<T>;
  readonly #closing = new AbortController();
  #state: 'idle' | 'reading' | 'readAgain' = 'idle';
  #timer: number | undefined;

  constructor(url: string, everyMs: number | undefined, update: Update<T>) {
    this.#url = url;
    this.#everyMs = everyMs;
    this.#update = update;
    loadingQueries.set(loadingQueries.value + 1);
    void this.#read().finally(() => loadingQueries.set(loadingQueries.value - 1));
  }

  refresh(): void {
    if (this.#state === 'idle') void this.#read();
    else this.#state = 'readAgain';
  }

  close(): void {
    this.#closing.abort();
    clearTimeout(this.#timer);
  }

  async #read(): Promise<void> {
    clearTimeout(this.#timer);
    this.#state = 'reading';
    const { signal } = this.#closing;
    const answer = await getJson<T>(this.#url, signal).catch(RequestError.of);
    if (signal.aborted) return;
    if (answer instanceof RequestError) this.#fail(answer);
    else this.#succeed(answer);
  }

  #succeed(data: T): void {
    const receivedMs = Date.now();
    const staleAtMs = receivedMs + Math.max(limits.staleMs, 2 * (this.#everyMs ?? Infinity));
    this.#update(() => ({ url: this.#url, data, receivedMs, staleAtMs }));
    this.#schedule(this.#everyMs);
  }

  #fail(error: RequestError): void {
    const url = this.#url;
    this.#update((old) =>
      error.isTemporary && old.url === url
        ? { ...old, error, staleAtMs: old.receivedMs + limits.staleMs }
        : { ...empty, url, error },
    );
    this.#schedule(error.isTemporary ? limits.refreshMs : this.#everyMs);
  }

  #schedule(pauseMs: number | undefined): void {
    const delayMs = this.#state === 'readAgain' ? 0 : pauseMs;
    this.#state = 'idle';
    if (delayMs !== undefined) this.#timer = setTimeout(() => this.refresh(), delayMs);
  }
}
