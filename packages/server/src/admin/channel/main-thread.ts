import type { Queries } from '../answers.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { PartOf, ResultOf } from '../base/query-types.ts';
import type { SharedHealth } from '../base/shared-health.ts';
import type { QueryReply, ToAdmin, ToMain } from './messages.ts';
import type { Notices } from './notices.ts';

/** The main thread, as seen from the admin thread. `QueryRunner` is the other end. */
export class MainThread<Set = Queries> {
  readonly #send: (message: ToMain) => void;
  readonly #health: Pick<SharedHealth, 'state'>;
  readonly #running = new Map<number, Request>();
  readonly #waiting: Request[] = [];
  readonly #listeners = new Map<string, readonly ((payload: never) => void)[]>();
  readonly #longAnswers = new Set<number>();
  #lastId = 0;

  constructor(send: (message: ToMain) => void, health: Pick<SharedHealth, 'state'>) {
    this.#send = send;
    this.#health = health;
  }

  /**
   * Returns the answer to a query.
   *
   * @throws ApiError of the answer; NOTSERVING during recovery; THROTTLEDOP if too many wait
   */
  async ask<Name extends keyof Set & string>(
    name: Name,
    ...args: ArgumentsOf<Set[Name]>
  ): Promise<ResultOf<AnswerOf<Set[Name]>>> {
    this.#admit();
    const reply = await this.#request({ kind: 'ask', id: ++this.#lastId, name, args });
    return reply.value as ResultOf<AnswerOf<Set[Name]>>;
  }

  /**
   * Returns the parts of a long answer. The main thread creates them as they are consumed.
   *
   * @throws ApiError like `ask`
   */
  async *parts<Name extends keyof Set & string>(
    name: Name,
    ...args: ArgumentsOf<Set[Name]>
  ): AsyncGenerator<PartOf<AnswerOf<Set[Name]>>, void> {
    this.#admit();
    const id = ++this.#lastId;
    try {
      let reply = await this.#request({ kind: 'ask', id, name, args });
      for (let count = 1; reply.kind === 'part'; count++) {
        // Slow readers of long answers must not keep out short ones, like that of `ruok`.
        if (count === 2 && this.#longAnswers.add(id).size > adminLimits.longAnswersMax) {
          throw tooManyQueries();
        }
        yield reply.value as PartOf<AnswerOf<Set[Name]>>;
        reply = await this.#request({ kind: 'next', id });
      }
    } finally {
      this.#longAnswers.delete(id);
      this.#send({ kind: 'cancel', id });
    }
  }

  /** Calls a short function of the main thread, without a reply. The caller limits the rate. */
  tell<Name extends keyof Set & string>(name: Name, ...args: ArgumentsOf<Set[Name]>): void {
    this.#send({ kind: 'tell', name, args });
  }

  /** Adds a listener for a notice. Returns a function that removes it. */
  on<Name extends keyof Notices>(
    name: Name,
    listener: (payload: Notices[Name]) => void,
  ): () => void {
    const others = () => (this.#listeners.get(name) ?? []).filter((other) => other !== listener);
    this.#listeners.set(name, [...others(), listener]);
    return () => void this.#listeners.set(name, others());
  }

  /** Handles a message of the main thread. */
  onMessage(message: ToAdmin): void {
    if (message.kind === 'notice') {
      for (const each of this.#listeners.get(message.name) ?? []) each(message.payload as never);
      return;
    }
    this.#running.get(message.id)?.resolve(message);
    this.#running.delete(message.id);
    this.#sendNext();
  }

  #admit(): void {
    if (this.#waiting.length >= adminLimits.waitingQueriesMax) throw tooManyQueries();
    if (this.#health.state !== 'recovering') return;
    throw new ApiError(
      'NOTSERVING',
      'The server is loading its data from disk.',
      'Try again when /health/started answers with 200.',
    );
  }

  async #request(message: Request['message']): Promise<Exclude<QueryReply, { kind: 'error' }>> {
    const reply = await new Promise<QueryReply>((resolve) => {
      this.#waiting.push({ message, resolve });
      this.#sendNext();
    });
    if (reply.kind !== 'error') return reply;
    const { error } = reply;
    throw new ApiError(error.code, error.message, error.hint, error);
  }

  #sendNext(): void {
    if (this.#running.size >= adminLimits.runningQueriesMax) return;
    const request = this.#waiting.shift();
    if (request === undefined) return;
    this.#send(request.message);
    this.#running.set(request.message.id, request);
  }
}

interface Request {
  readonly message: Extract<ToMain, { kind: 'ask' | 'next' }>;
  readonly resolve: (reply: QueryReply) => void;
}

type ArgumentsOf<Query> = Query extends (...args: infer Args) => unknown ? Args : never;
type AnswerOf<Query> = Query extends (...args: never) => infer Answer ? Answer : never;

function tooManyQueries(): ApiError {
  return new ApiError(
    'THROTTLEDOP',
    'Too many requests wait for the server.',
    'Send fewer requests at a time, and try again.',
  );
}
