import { OpCode } from '@meerkat/protocol';
import type { Acl } from '../base/acl.ts';
import { badArgument, validateTimeout } from '../base/arguments.ts';
import {
  createKeys,
  lacking,
  limitKeys,
  ofCreates,
  ofReads,
  ofUnwatchedReads,
  readKeys,
  validateOptions,
} from '../base/option-spellings.ts';
import { toServerPath, validatePath, validateSequentialPath } from '../base/paths.ts';
import type { Clock } from '../base/ports.ts';
import type { Watcher } from '../base/watch-events.ts';
import { confirmRead } from '../operations/data.ts';
import type { MultiBody } from '../operations/multi.ts';
import type { Operation } from '../operations/operation.ts';
import type { ReadOptions, WatchOptions } from '../requests/call-options.ts';
import {
  noTarget,
  type PendingRequest,
  Request,
  type RequestOptions,
  type RequestTarget,
} from '../requests/request.ts';
import { captureStack, replaceStack } from '../requests/stacks.ts';
import type { Session } from '../session/session.ts';

/** Settings of the client that apply to all calls. */
export interface CallSettings {
  readonly chroot: string;
  readonly defaultAcl: Acl;
  readonly clock: Clock;
  /** Default time limit of calls, ms; undefined for none. */
  readonly requestTimeoutMs: number | undefined;
  /** Whether errors get the stack of their call. */
  readonly callerStacks: boolean;
}

/**
 * Turns the calls of a client into requests of its session: checks the arguments, adds the chroot
 * to the path, and applies the time limit and the abort signal.
 */
export class Calls {
  readonly #session: Session;
  readonly #settings: CallSettings;

  constructor(session: Session, settings: CallSettings) {
    this.#session = session;
    this.#settings = settings;
  }

  /** Reads one znode, and sets the watch of the options. */
  read<Result>(
    operation: Operation<boolean, Result>,
    path: string,
    options: WatchOptions | undefined,
  ): Promise<Result> {
    const watcher = options?.watch ?? null;
    return this.call(operation, path, watcher !== null, options, watcher);
  }

  /** Submits an operation on one znode. */
  call<Body, Result>(
    operation: Operation<Body, Result>,
    path: string,
    body: Body,
    options: RequestOptions | undefined,
    watcher: Watcher | null = null,
    sequential = false,
  ): Promise<Result> {
    try {
      if (sequential) validateSequentialPath(path, operation.action);
      else validatePath(path, operation.action);
    } catch (error) {
      return Promise.reject(error);
    }
    const { chroot } = this.#settings;
    const target = { path, serverPath: toServerPath(chroot, path), chroot };
    return this.submit(operation, target, body, watcher, options);
  }

  /** Submits an operation on any target. */
  submit<Body, Result>(
    operation: Operation<Body, Result>,
    target: RequestTarget,
    body: Body,
    watcher: Watcher | null,
    options: ReadOptions | undefined,
  ): Promise<Result> {
    try {
      if (options !== undefined) validateOptionsOf(operation, options);
      if (watcher !== null && typeof watcher !== 'function')
        throw badArgument(`watch ${target.path}`, 'watcher', watcher, 'a function');
      operation.validate?.(body, target.path);
      const request = new Request(operation, target, body, watcher);
      if (options?.linearizable === true && operation.isRead === true) {
        const confirmation = this.#confirm(request, options);
        if (confirmation.isSettled) return confirmation.promise as Promise<never>;
      }
      this.#send(request, options);
      if (watcher !== null) this.#session.watches.expect(request);
      return request.promise;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #send<Body, Result>(request: Request<Body, Result>, options: RequestOptions | undefined): void {
    if (this.#settings.callerStacks) request.callerStack = captureStack();
    if (options !== undefined || this.#settings.requestTimeoutMs !== undefined)
      this.setLimits(request, options);
    this.#session.submit(request);
  }

  /**
   * Sends the request that makes the next read linearizable, and fails that read with it. The
   * caller gets the read's own promise, so it settles in the order of the replies and events.
   */
  #confirm(read: PendingRequest & RequestTarget, options: RequestOptions): Request<null, void> {
    const confirmation = new Request(confirmRead, read, null, null);
    confirmation.promise.catch(() => {});
    this.#send(confirmation, options);
    if (confirmation.isSettled) return confirmation;
    const { onSettled } = confirmation;
    confirmation.onSettled = (error) => {
      onSettled?.(error);
      if (error !== null) read.reject(error);
    };
    return confirmation;
  }

  /**
   * Applies the signal and the time limit of the options, or the client's default, to a request.
   */
  setLimits(request: PendingRequest, options: RequestOptions | undefined): void {
    options?.signal?.throwIfAborted();
    const limitMs = options?.timeoutMs ?? this.#settings.requestTimeoutMs;
    const timeoutMs = limitMs === Infinity ? undefined : limitMs;
    validateTimeout(timeoutMs);
    request.setLimits(options?.signal, timeoutMs, this.#settings.clock);
  }

  /** Runs `call` after checking the options. It may make any number of requests. */
  async withValidOptions<Result>(
    options: RequestOptions | undefined,
    call: () => Promise<Result>,
  ): Promise<Result> {
    validateOptions(options);
    options?.signal?.throwIfAborted();
    if (options?.timeoutMs !== Infinity) validateTimeout(options?.timeoutMs);
    if (!this.#settings.callerStacks) return call();
    const stack = captureStack();
    const result = call();
    result.catch((error) => replaceStack(error, stack, options?.signal));
    return result;
  }

  /** Submits several operations as one request. */
  batch<Op, Result>(
    operation: Operation<MultiBody<Op>, Result>,
    operations: readonly Op[],
    options: RequestOptions | undefined,
  ): Promise<Result> {
    if (!isList(operations))
      return Promise.reject(
        badArgument(operation.action, 'the list of operations', operations, 'an array'),
      );
    const { chroot, defaultAcl } = this.#settings;
    // A copy, since the caller may change the array between the validation and the encoding.
    const body = { operations: [...operations], chroot, defaultAcl };
    return this.submit(operation, noTarget, body, null, options);
  }
}

function validateOptionsOf<Body, Result>(
  operation: Operation<Body, Result>,
  options: object,
): void {
  if (operation.createsPath === true) validateOptions(options, createKeys, ofCreates);
  else if (operation.watchKind !== undefined) validateOptions(options, watchKeys, ofReads);
  else if (operation.isRead === true) validateOptions(options, readKeys, ofUnwatchedReads);
  else if (operation.opcode === OpCode.multi) validateOptions(options, limitKeys, ofMultis);
  else validateOptions(options, writeKeys);
}

const watchKeys = [...readKeys, 'watch'];
const writeKeys = [...limitKeys, 'version', 'expect'];
const ofMultis = lacking({ version: 'it in an operation' });

function isList(value: unknown): boolean {
  return Array.isArray(value);
}
