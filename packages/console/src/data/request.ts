import type { ErrorBody } from '@meerkat/api';
import { errorText } from '@meerkat/protocol';
import { limits } from '../base/limits.ts';
import { type Parameters, withQuery } from '../base/route.ts';
import { Store } from '../base/store.ts';
import { t } from '../language/translate.ts';
import { checkVisitor, visitorHeaders } from './visitor.ts';

/** Counts the writes of this tab. All queries are repeated when it changes. */
export const revision = new Store(0);

/** Reads a URL that is relative to `/api/v1`. @throws RequestError */
export async function getJson<T>(url: string, closing?: AbortSignal): Promise<T> {
  const timeout = AbortSignal.timeout(limits.readTimeoutMs);
  const signal = closing ? AbortSignal.any([closing, timeout]) : timeout;
  return JSON.parse(await request(url, { signal, headers: { accept: 'application/json' } })) as T;
}

/**
 * Sends a changing request. Text and bytes are sent as JSON lines, other bodies as JSON.
 * @throws RequestError
 */
export async function send<T>(
  method: 'POST' | 'PUT' | 'DELETE',
  url: string,
  body: object | string = {},
  headers: Record<string, string> = {},
): Promise<T> {
  const isLines = typeof body === 'string' || body instanceof ArrayBuffer;
  const text = await request(url, {
    method,
    headers: { 'content-type': isLines ? 'application/x-ndjson' : 'application/json', ...headers },
    body: isLines ? body : JSON.stringify(body),
  }).finally(() => revision.set(revision.value + 1));
  return JSON.parse(text || 'null') as T;
}

/** Sends a request and returns the text of its answer. @throws RequestError */
export async function request(
  url: string,
  options: Omit<RequestInit, 'headers'> & { headers?: Record<string, string> } = {},
): Promise<string> {
  const fail = (): never => {
    const hint = options.method
      ? t('The change may have been made. Check this before you try again.')
      : t('Check that it runs, or open the console of another member.');
    throw new RequestError({ message: t('This member does not answer.'), hint }, 503);
  };
  const headers = { ...options.headers, ...visitorHeaders() };
  const response = await fetch(apiUrl(url), { cache: 'no-store', ...options, headers }).catch(fail);
  checkVisitor(response);
  const text = await response.text().catch(fail);
  if (response.ok) return text;
  // An answer in another format comes from a proxy.
  const isJson = response.headers.get('content-type')?.includes('json');
  const message = `HTTP ${response.status} ${response.statusText}`;
  throw new RequestError(isJson ? (JSON.parse(text) as ErrorBody) : { message }, response.status);
}

/** The address of an endpoint. It is relative, so that a proxy can add a prefix. */
export function apiUrl(url: string): string {
  return `../api/v1${url}`;
}

/** The URL of a znode; with the parameter `at`, of its past state. */
export function znodeUrl(path: string, parameters: Parameters = {}): string {
  const base = parameters.at ? '/past/znodes' : '/znodes';
  return withQuery(`${base}${encodePath(path)}`, parameters);
}

/** The path of a znode as a part of a URL. */
export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}

/** A request has failed. Only failures that the server has reported have a code. */
export class RequestError extends Error {
  readonly body: Partial<ErrorBody>;
  readonly status: number;

  /** Converts any failure. */
  static of(this: void, error: unknown): RequestError {
    if (error instanceof RequestError) return error;
    return new RequestError({ message: errorText(error) }, 0);
  }

  constructor(body: Partial<ErrorBody>, status: number) {
    super(body.message);
    this.body = body;
    this.status = status;
  }

  /** Whether the same request may succeed later. */
  get isTemporary(): boolean {
    return this.status === 429 || this.status >= 500;
  }
}
