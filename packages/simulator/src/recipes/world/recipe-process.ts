import {
  type ClientOptions,
  type ConnectionState,
  isFinal,
  ZooKeeper,
  ZooKeeperError,
} from '@meerkat/client/browser';
import { type SeededRandom, Violation } from '@meerkat/world';
import type { FaultyClient } from '../../faults/fault.ts';
import { type AsyncClientHost, AsyncClientPorts } from '../../members/async-client-ports.ts';
import { losingReplies } from './lost-replies.ts';

/** The environment of a process. */
export interface RecipeProcessHost extends AsyncClientHost {
  logEvent(text: string): void;
  fail(error: unknown): void;
  /** Returns further options for a new client. */
  clientOptions(): ClientOptions;
  /** Draws whether the reply that is arriving at a process is lost, with its connection. */
  losesReply(process: RecipeProcess): boolean;
}

/** The work of a process until it is finished or its session ends. */
export type Life = (process: RecipeProcess) => Promise<void>;

/**
 * A process with a ZooKeeper client of its own on a simulated host. When its session ends, it
 * starts again with a new client.
 */
export class RecipeProcess implements FaultyClient {
  readonly name: string;
  readonly host: string;
  readonly random: SeededRandom;
  lives = 0;
  /** The number of lost connections and crashes. */
  interruptions = 0;
  /** The end of its last pause. */
  pausedUntilMs = 0;
  readonly #host: RecipeProcessHost;
  readonly #options: { servers: string; sessionTimeoutMs: () => number; life: Life };
  #ports: AsyncClientPorts | null = null;
  #zk: ZooKeeper | null = null;
  #isEnding = false;

  constructor(
    number: number,
    host: RecipeProcessHost,
    random: SeededRandom,
    options: { servers: string; sessionTimeoutMs: () => number; life: Life },
  ) {
    this.name = `p${number}`;
    this.host = `10.0.0.${number}`;
    this.random = random;
    this.#host = host;
    this.#options = options;
  }

  /** The client of the current life. */
  get zk(): ZooKeeper {
    if (this.#zk === null) throw new Error(`${this.name} is not running`);
    return this.#zk;
  }

  /** The state of its connection; null while it is down. */
  get state(): ConnectionState | null {
    return this.#zk?.state ?? null;
  }

  get isPaused(): boolean {
    return this.#ports?.process.isPaused ?? false;
  }

  get isUp(): boolean {
    return this.#zk !== null;
  }

  /** True if a server that accepts writes serves the session. */
  get isConnected(): boolean {
    return this.#zk?.state.status === 'connected';
  }

  /** The name and the number of the life. */
  get alias(): string {
    return `${this.name}.${this.lives}`;
  }

  /** True if the session is over or is being closed. */
  get isEnding(): boolean {
    return this.#isEnding || this.#zk === null || isFinal(this.#zk.state);
  }

  /** Starts the process unless it runs. */
  start(): void {
    if (this.#zk !== null) return;
    const host = this.#host;
    const { servers, sessionTimeoutMs, life } = this.#options;
    this.lives += 1;
    this.#isEnding = false;
    const ports = new AsyncClientPorts(this.host, host, this.random);
    this.#ports = ports;
    host.touch();
    const options: ClientOptions = {
      sessionTimeoutMs: sessionTimeoutMs(),
      retryDelayMs: 300,
      reconnectJitterMs: 200,
      onListenerError: (error) => host.fail(error),
      ...host.clientOptions(),
    };
    const transport = losingReplies(ports, () => host.losesReply(this));
    const zk = new ZooKeeper(servers, options, { transport, clock: ports, random: ports.random });
    this.#zk = zk;
    host.logEvent(`${this.alias} starts`);
    zk.onState((state) => {
      host.logEvent(`${this.alias} is ${state.status}`);
      if (state.status === 'disconnected') this.interruptions += 1;
    });
    life(this).then(
      () => host.logEvent(`${this.alias} has finished`),
      (error: unknown) => this.#onFailure(zk, error),
    );
  }

  crash(): void {
    if (this.#zk === null) return;
    this.interruptions += 1;
    this.#ports?.crash();
    this.#zk = null;
    this.#ports = null;
    const delayMs = this.random.below(3000);
    this.#host.clock.after(delayMs, () => this.start());
  }

  pause(ms: number): void {
    this.pausedUntilMs = Math.max(this.pausedUntilMs, this.#host.clock.monotonicMs() + ms);
    this.#ports?.process.pause(ms);
  }

  resume(): void {
    this.#ports?.process.resume();
  }

  /** Closes the session while operations are pending. */
  endSession(): void {
    this.#host.touch();
    this.#isEnding = true;
    this.#zk?.close().catch((error: unknown) => this.#host.fail(error));
  }

  /** Waits by the clock of this process. */
  sleep(ms: number): Promise<void> {
    const { zk } = this;
    return new Promise((resolve) => {
      zk.ports.clock.startTimer(ms, resolve);
    });
  }

  /** Blocks the event loop. The caller continues before the timers and input of that time. */
  block(ms: number): Promise<void> {
    this.#host.logEvent(`${this.alias} blocks its event loop for ${ms} ms`);
    this.pause(ms);
    return this.sleep(0);
  }

  /** Lets work run beside the current life. Its error is an error of that life. */
  inBackground(work: Promise<unknown>): void {
    const { zk } = this;
    work.catch((error: unknown) => this.#onFailure(zk, error));
  }

  /** Creates a persistent znode unless it exists. */
  async ensure(path: string, data = ''): Promise<void> {
    await this.untilAnswered(async () => {
      try {
        await this.zk.create(path, data);
      } catch (error) {
        if (!(error instanceof ZooKeeperError) || error.name !== 'NodeExistsError') throw error;
      }
    });
  }

  /** Repeats a call until it is answered. */
  async untilAnswered<T>(call: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        if (!isInterruption(error)) throw error;
      }
      await this.zk.connected();
    }
  }

  #onFailure(zk: ZooKeeper, error: unknown): void {
    if (this.#zk !== zk) return;
    if (error instanceof Violation || !isSessionEnd(error)) {
      this.#host.fail(error);
      return;
    }
    this.#host.logEvent(`${this.alias} ends with ${(error as Error).name}`);
    this.crash();
  }
}

/** True if a call got no answer. It may have happened. */
export function isInterruption(error: unknown): boolean {
  const names = ['ConnectionLossError', 'RequestTimeoutError'];
  return error instanceof ZooKeeperError && names.includes(error.name);
}

/** True if a server has refused a call, by a rule or for lack of memory. */
export function isRefusal(error: unknown): boolean {
  const names = ['NoAuthError', 'QuotaExceededError', 'SystemError'];
  return error instanceof ZooKeeperError && names.includes(error.name);
}

/** True for the only refusal that a recipe passes on to its caller. It repeats the others. */
export function isForbidden(error: unknown): boolean {
  return error instanceof ZooKeeperError && error.name === 'NoAuthError';
}

/** Awaits a call that gives something up. If it is refused, the recipe must complete it later. */
export async function isRefused(call: Promise<void>): Promise<boolean> {
  try {
    await call;
    return false;
  } catch (error) {
    if (isForbidden(error)) return true;
    throw error;
  }
}

/** True if an error reports the end of the session. */
export function isSessionEnd(error: unknown): boolean {
  return error instanceof ZooKeeperError && error.name === 'SessionExpiredError';
}
