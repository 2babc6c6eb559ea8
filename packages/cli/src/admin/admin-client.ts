import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { Cluster, ErrorBody } from '@meerkat/api';
import { type TlsOptions, tlsDialerOf } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { ExitCode } from '../base/exit-codes.ts';
import { cliLimits } from '../base/limits.ts';
import { ownServerAt } from './own-servers.ts';
import { remoteRefusalHint, silenceHint } from './reach-hints.ts';

/** The admin servers of an ensemble. */
export interface AdminTarget {
  /** Their origins, as in `http://127.0.0.1:8080`. The next one is asked if one does not serve. */
  readonly urls: readonly string[];
  /** The stores for HTTPS. Default: no certificate, and the authorities of Node.js. */
  readonly tls?: TlsOptions | undefined;
  /**
   * The header `Authorization`, as in `digest user:password`. Default: none, and a
   * server of this account with `admin.localSuperuser` gets its key.
   */
  readonly auth?: string | undefined;
  /** Time limit for a request with its whole answer. Default: 10,000. */
  readonly timeoutMs?: number;
  /** Aborts all requests. */
  readonly signal?: AbortSignal;
  /**
   * Called before the first request to an origin. It throws if that is of another ensemble.
   *
   * @param auth the only credential that it may send there
   */
  readonly check?: (origin: string, cluster: Cluster, auth: string | undefined) => Promise<void>;
}

/** Parameters of a request. Undefined ones are left out. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** A client of `/api/v1`. Its methods throw {@link AdminError}. */
export class AdminClient {
  readonly #target: AdminTarget;
  readonly #checked = new Set<string>();
  /** The origin that has answered last. */
  url: string;

  constructor(target: AdminTarget) {
    this.#target = target;
    this.url = target.urls[0] ?? '';
  }

  /** Returns the answer to a GET, after checking it against `schema`. */
  async get<Schema extends TSchema>(
    path: string,
    schema: Schema,
    query: Query = {},
  ): Promise<Static<Schema>> {
    const { body } = await this.#request({ method: 'GET' }, path, query);
    if (!Check(schema, body)) throw foreignAnswer(this.url, 'unexpected content');
    return body;
  }

  /**
   * Like `get`, for a POST. One that may have arrived is not sent to a further member.
   *
   * @param job the value of the header `Meerkat-Job`
   */
  async post<Schema extends TSchema>(
    path: string,
    schema: Schema,
    content: object,
    job?: string,
  ): Promise<Static<Schema>> {
    const { body } = await this.#request(
      { method: 'POST', json: JSON.stringify(content), job },
      path,
      {},
    );
    if (!Check(schema, body)) throw foreignAnswer(this.url, 'unexpected content');
    return body;
  }

  /** Sends a DELETE that has no answer. */
  async delete(path: string): Promise<void> {
    const { status } = await this.#request({ method: 'DELETE' }, path, {});
    if (status !== 204) throw foreignAnswer(this.url, `status ${status}`);
  }

  async #request(call: Call, path: string, query: Query): Promise<Answer> {
    const failures: AdminError[] = [];
    const answered = new Set<string>();
    const refused: string[] = [];
    for (const origin of new Set([this.url, ...this.#target.urls])) {
      const url = new URL(`/api/v1${path}`, origin);
      // The same port may be listed with both schemes.
      if (answered.has(url.host)) continue;
      for (const [name, value] of Object.entries(query)) {
        if (value !== undefined) url.searchParams.set(name, String(value));
      }
      try {
        await this.#check(origin);
        return await this.#requestWithCertificate(call, url);
      } catch (error) {
        if (!isAbsence(error) && !isOwnLack(error, call)) throw error;
        const isSchemeSuspect = ['CONNECTIONLOSS', 'MARSHALLINGERROR'].includes(error.code);
        const isRefused = error.message.includes('ECONNREFUSED');
        if (!isSchemeSuspect || isRefused) answered.add(url.host);
        if (isRefused) refused.push(url.origin);
        failures.push(error);
      }
    }
    const lack = failures.find(({ code }) => !absences.includes(code));
    if (lack !== undefined) throw lack;
    const [{ code, hint }] = failures as [AdminError];
    const remedy = hint === silenceHint ? (remoteRefusalHint(refused) ?? hint) : hint;
    throw new AdminError({ code, message: joinedMessages(failures), hint: remedy });
  }

  async #check(origin: string): Promise<void> {
    const { check } = this.#target;
    if (check === undefined || this.#checked.has(origin)) return;
    const url = new URL('/api/v1/cluster', origin);
    const { body } = await this.#requestWithCertificate({ method: 'GET' }, url);
    if (!Check(Cluster, body)) throw foreignAnswer(origin, 'unexpected content');
    await check(origin, body, this.#target.auth);
    this.#checked.add(origin);
  }

  /** A port that has both HTTP and HTTPS sees the certificate only with the latter. */
  async #requestWithCertificate(call: Call, url: URL): Promise<Answer> {
    try {
      return await this.#requestAt(call, url);
    } catch (error) {
      const isRefused = error instanceof AdminError && error.code === 'NOTSIGNEDIN';
      if (!isRefused || url.protocol !== 'http:' || this.#target.tls === undefined) throw error;
      const secure = Object.assign(new URL(url), { protocol: 'https:', port: url.port || '80' });
      return this.#requestAt(call, secure).catch((second: unknown) => {
        throw isAbsence(second) && second.message.includes('EPROTO') ? error : second;
      });
    }
  }

  async #requestAt(call: Call, url: URL): Promise<Answer> {
    const answer = await this.#exchange(call, url);
    if (answer.status < 300) {
      this.url = url.origin;
      return answer;
    }
    if (Check(ErrorBody, answer.body)) throw new AdminError(answer.body);
    throw foreignAnswer(url.origin, `status ${answer.status}`);
  }

  async #exchange({ method, json, job }: Call, url: URL): Promise<Answer> {
    const { auth, tls, timeoutMs = 10_000, signal: outer } = this.#target;
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = outer === undefined ? timeout : AbortSignal.any([timeout, outer]);
    const own = auth === undefined ? ownServerAt(url) : undefined;
    // The key must not reach another account, which may have the same port on ::1.
    const address = own === undefined ? url : new URL(url.pathname + url.search, own.url);
    // Node.js writes each character of a header as one byte.
    const headers = {
      ...(auth !== undefined && { authorization: Buffer.from(auth).toString('latin1') }),
      ...(own !== undefined && { 'meerkat-local-key': own.key }),
      ...(json !== undefined && { 'content-type': 'application/json' }),
      ...(job !== undefined && { 'meerkat-job': job }),
    };
    const isSecure = url.protocol === 'https:';
    const request = isSecure ? httpsRequest : httpRequest;
    // Read for each request, since `top` may run for longer than a certificate is valid.
    const dial = isSecure ? await tlsDialerOf(tls ?? {}).catch(unusableSettings) : null;
    const server = { host: address.hostname.replace(/^\[|]$/g, ''), port: Number(url.port || 443) };
    const connection =
      dial === null ? { agent: false } : { createConnection: () => dial(server), defaultPort: 443 };
    const options = { ...connection, method, headers, signal };
    let [isSent, isOpen] = [false, !isSecure];
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(address, options, resolve)
          .on('socket', (socket) => socket.once('secureConnect', () => (isOpen = true)))
          .on('error', reject)
          .end(json, () => (isSent = true));
      });
      return { status: response.statusCode ?? 0, body: await readJson(response) };
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      const isCertificate = message.startsWith('the server is refused');
      const cause = isCertificate ? `${message} (${code})` : (code ?? message);
      const reason = timeout.aborted ? `no answer in ${timeoutMs / 1000} s` : cause;
      if (isOpen && isSent && method === 'POST') throw unknownOutcome(url.origin, reason);
      throw new AdminError({
        code: 'CONNECTIONLOSS',
        message: `Cannot reach the admin server at ${url.origin}: ${reason}.`,
        hint:
          isCertificate || /CERT|SIGNATURE/.test(reason)
            ? "Pass --client-configuration with a client.properties of this ensemble, and use a name in the member's certificate. Use --url to ask another member."
            : silenceHint,
      });
    }
  }
}

/** A request has failed. The fields are those of the API's errors. */
export class AdminError extends Error {
  readonly code: string;
  readonly hint: string;
  readonly written: ErrorBody['written'];
  readonly readings: ErrorBody['readings'];

  constructor({ code, message, hint, written, readings }: ErrorBody, cause?: unknown) {
    super(message, { cause });
    this.written = written;
    this.readings = readings;
    this.code = code;
    this.hint = hint;
  }

  /** See `exitCodeOf`. A mistake in the client's configuration is the cause, with its own code. */
  get exitCode(): number | undefined {
    return absences.includes(this.code) ? ExitCode.noAnswer : undefined;
  }

  /** The hint, with the advice that only a command has. */
  get advice(): string {
    if (this.message === 'This port needs TLS.')
      return 'That is the admin port. Name the ensemble with --folder or --client-configuration.';
    if (this.code !== 'NOTSIGNEDIN') return this.hint;
    if (this.message.endsWith(' with sasl.'))
      return `${this.hint} On a member, history and undo also work with --source <zoo.cfg>.`;
    return /certificate|x509/.test(this.message)
      ? `${this.hint} For this command, pass --client-configuration with a user's client.properties.`
      : `${this.hint} For this command, set MEERKAT_AUTH='digest user:password'.`;
  }
}

/** Returns an `AdminError` as an error whose message has the advice. Others stay as they are. */
export function explained(error: unknown): unknown {
  if (!(error instanceof AdminError)) return error;
  return new Error(`${error.message}\n${error.advice}`, { cause: error });
}

/** Throws the failure to read the settings of a connection as an `AdminError`. */
export function unusableSettings(error: unknown): never {
  const hint = 'See docs/reference/commands.md#name-an-ensemble-and-an-identity.';
  throw new AdminError({ code: 'BADARGUMENTS', message: errorText(error), hint }, error);
}

/** Whether no member of Meerkat serves at an address. A Java member has a foreign answer. */
export function isAbsence(error: unknown): error is AdminError {
  return error instanceof AdminError && absences.includes(error.code);
}

const absences = ['CONNECTIONLOSS', 'NOTSERVING', 'MARSHALLINGERROR'];

/**
 * Whether a server has done nothing, and lacks the access, files or memory that a member may have.
 */
function isOwnLack(error: unknown, { method }: Call): error is AdminError {
  const codes = [
    'FORBIDDEN',
    'OTHERENSEMBLE',
    'UNKNOWNSESSION',
    ...(method === 'GET' ? ['TOOOLD', 'TOOLARGE'] : []),
  ];
  return error instanceof AdminError && codes.includes(error.code);
}

/** Members that fail for the same reason share a sentence. */
function joinedMessages(failures: readonly AdminError[]): string {
  const sentences = new Map<string, Set<string>>();
  for (const { message } of failures) {
    const origin = /(?<= at )http\S+(?=: )/.exec(message)?.[0] ?? '';
    const sentence = origin === '' ? message : message.replace(origin, '\0');
    sentences.set(sentence, (sentences.get(sentence) ?? new Set<string>()).add(origin));
  }
  return [...sentences]
    .map(([text, origins]) => text.replace('\0', [...origins].join(' or ')))
    .join(' ');
}

function foreignAnswer(origin: string, detail: string): AdminError {
  return new AdminError({
    code: 'MARSHALLINGERROR',
    message: `${origin} does not answer like Meerkat's API: ${detail}.`,
    hint: 'Use the admin port of a Meerkat member. Java members do not have this API.',
  });
}

function unknownOutcome(origin: string, reason: string): AdminError {
  return new AdminError({
    code: 'OPERATIONTIMEOUT',
    message: `The admin server at ${origin} has not answered the request: ${reason}.`,
    hint: 'It may have taken effect. Check with `meerkat status` before you try again.',
  });
}

interface Call {
  readonly method: 'GET' | 'POST' | 'DELETE';
  readonly json?: string;
  readonly job?: string | undefined;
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
