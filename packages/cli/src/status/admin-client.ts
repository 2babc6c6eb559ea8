import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { ErrorBody } from '@meerkat/api';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { cliLimits } from '../base/limits.ts';

/** The admin server of a member. */
export interface AdminTarget {
  /** Its origin, as in `http://127.0.0.1:8080`. */
  readonly url: string;
  /** The header `Authorization`, as in `digest user:password`. Default: none. */
  readonly auth?: string | undefined;
  /** Time limit for a request with its whole answer. Default: 10,000. */
  readonly timeoutMs?: number;
  /** Aborts all requests. */
  readonly signal?: AbortSignal;
}

/** Parameters of a request. Undefined ones are left out. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** A client of `/api/v1`. Its methods throw {@link AdminError}. */
export class AdminClient {
  readonly #target: AdminTarget;

  constructor(target: AdminTarget) {
    this.#target = target;
  }

  /** Returns the answer to a GET, after checking it against `schema`. */
  async get<Schema extends TSchema>(
    path: string,
    schema: Schema,
    query: Query = {},
  ): Promise<Static<Schema>> {
    const { body } = await this.#request('GET', path, query);
    if (!Check(schema, body)) throw this.#foreignAnswer('unexpected content');
    return body;
  }

  /** Sends a DELETE that has no answer. */
  async delete(path: string): Promise<void> {
    const { status } = await this.#request('DELETE', path, {});
    if (status !== 204) throw this.#foreignAnswer(`status ${status}`);
  }

  async #request(method: string, path: string, query: Query): Promise<Answer> {
    const url = new URL(`/api/v1${path}`, this.#target.url);
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(name, String(value));
    }
    const answer = await this.#exchange(method, url);
    if (answer.status < 300) return answer;
    if (Check(ErrorBody, answer.body)) throw new AdminError(answer.body);
    throw this.#foreignAnswer(`status ${answer.status}`);
  }

  async #exchange(method: string, url: URL): Promise<Answer> {
    const { auth, timeoutMs = 10_000, signal: outer } = this.#target;
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = outer === undefined ? timeout : AbortSignal.any([timeout, outer]);
    // Node.js writes each character of a header as one byte.
    const headers =
      auth === undefined ? {} : { authorization: Buffer.from(auth).toString('latin1') };
    const request = url.protocol === 'https:' ? httpsRequest : httpRequest;
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(url, { method, headers, signal, agent: false }, resolve).on('error', reject).end();
      });
      return { status: response.statusCode ?? 0, body: await readJson(response) };
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      const reason = timeout.aborted ? `no answer in ${timeoutMs / 1000} s` : (code ?? message);
      throw new AdminError({
        code: 'CONNECTIONLOSS',
        message: `Cannot reach the admin server at ${url.origin}: ${reason}.`,
        hint: 'Check that the member runs, and that the URL has its admin.serverPort.',
      });
    }
  }

  #foreignAnswer(detail: string): AdminError {
    return new AdminError({
      code: 'MARSHALLINGERROR',
      message: `${this.#target.url} does not answer like Meerkat's API: ${detail}.`,
      hint: 'Use the admin port of a Meerkat member. Java members do not have this API.',
    });
  }
}

/** A request has failed. The fields are those of the API's errors. */
export class AdminError extends Error {
  readonly code: string;
  readonly hint: string;

  constructor({ code, message, hint }: ErrorBody) {
    super(message);
    this.code = code;
    this.hint = hint;
  }
}

interface Answer {
  readonly status: number;
  /** Undefined if it is not JSON. */
  readonly body: unknown;
}

async function readJson(response: AsyncIterable<Buffer>): Promise<unknown> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response) {
    length += chunk.length;
    if (length > cliLimits.adminAnswerBytesMax) throw new Error('the answer is too long');
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    return undefined;
  }
}
