import { setTimeout as delay } from 'node:timers/promises';
import {
  ConnectionLossError,
  open,
  SessionExpiredError,
  type ZooKeeper,
  ZooKeeperError,
} from '@meerkat/client';
import { ErrorCode } from '@meerkat/protocol';
import type { ModelRead, ModelWrite, Workload } from '@meerkat/simulator';
import type { SeededRandom } from '@meerkat/world';
import { performRequest } from './perform-request.ts';
import type { Recorder } from './recorder.ts';
import { recordingPorts } from './recording-ports.ts';

/** The state that all clients of a run share. */
export interface ClientsShared {
  readonly recorder: Recorder;
  /** `host:port,host:port,…` */
  readonly servers: string;
  /** Paths that were created and not deleted, as far as the clients know. */
  readonly paths: Map<string, null>;
  readonly thinkMs: number;
  operations: number;
  unknown: number;
}

/**
 * A client that sends random requests with the client library, in one session after the other,
 * until it is paused. Its requests, their results, and all bytes of its connections are recorded in
 * the history.
 */
export class RecordedClient {
  readonly name: string;
  readonly #shared: ClientsShared;
  readonly #random: SeededRandom;
  readonly #workload: Workload;
  #zk: ZooKeeper | null = null;
  #isPaused = true;
  #running: Promise<void> = Promise.resolve();
  /** Number of writes with a reply, including errors. */
  acknowledged = 0;
  sessions = 0;

  constructor(name: string, shared: ClientsShared, random: SeededRandom, workload: Workload) {
    this.name = name;
    this.#shared = shared;
    this.#random = random;
    this.#workload = workload;
  }

  /** Resumes sending requests. */
  run(): void {
    this.#isPaused = false;
    this.#running = this.#ask();
  }

  /** Pauses after the current requests. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    await this.#running;
  }

  /** Sends a request whose reply follows all earlier events. */
  async hearAll(): Promise<void> {
    const zk = this.#session();
    await Promise.all(
      [{ kind: 'sync', path: '/' } as const, { kind: 'getAcl', path: '/' } as const].map(
        (request) => this.#perform(zk, request),
      ),
    );
  }

  async close(): Promise<void> {
    await this.#zk?.close();
  }

  async #ask(): Promise<void> {
    while (!this.#isPaused) {
      const zk = this.#session();
      const burst = this.#workload.drawBurst(this.#shared.paths);
      await Promise.all(burst.map((request) => this.#perform(zk, request)));
      if (zk.state.status !== 'connected') await untilTold(zk);
      const fate = this.#random.below(200);
      // Closes its session, or disconnects as if its process had died.
      if (fate < 2) await this.#leave(zk, fate === 0);
      else await delay(this.#random.below(this.#shared.thinkMs));
    }
  }

  /** The current session; a new one when the previous one has ended. */
  #session(): ZooKeeper {
    if (this.#zk !== null && !hasEnded(this.#zk)) return this.#zk;
    this.sessions += 1;
    const { sessionTimeoutMs, credentials } = this.#workload.drawOpening();
    const name = `${this.name}-${this.sessions}`;
    this.#zk = open(this.#shared.servers, {
      sessionTimeoutMs,
      retryDelayMs: 50,
      reconnectJitterMs: 50,
      auth: credentials === null ? [] : [{ scheme: 'digest', auth: credentials.auth }],
      ports: recordingPorts(this.#shared.recorder, name),
    });
    return this.#zk;
  }

  async #leave(zk: ZooKeeper, keepSession: boolean): Promise<void> {
    this.#shared.recorder.note({ client: this.name, leaves: keepSession ? 'silently' : 'well' });
    await zk.close({ keepSession });
    this.#zk = null;
  }

  async #perform(zk: ZooKeeper, request: ModelRead | ModelWrite): Promise<void> {
    const { recorder } = this.#shared;
    const client = `${this.name}-${this.sessions}`;
    this.#shared.operations += 1;
    const operation = this.#shared.operations;
    recorder.note({ client, operation, invoked: request });
    try {
      const value = await performRequest(zk, request, (event) => recorder.note({ client, event }));
      recorder.note({
        client,
        operation,
        session: zk.sessionId,
        zxid: zk.lastZxid,
        completed: value ?? null,
      });
      this.#remember(request, value);
    } catch (error) {
      // The library only throws ZooKeeperErrors; any other error is a bug.
      if (!(error instanceof ZooKeeperError)) throw error;
      const isUnknown =
        error instanceof ConnectionLossError || error instanceof SessionExpiredError;
      if (isUnknown) this.#shared.unknown += 1;
      else if (writes.has(request.kind) && error.code !== ErrorCode.badArguments) {
        this.acknowledged += 1;
      }
      const how = { [isUnknown ? 'unknown' : 'failed']: error.code };
      recorder.note({ client, operation, session: zk.sessionId, zxid: zk.lastZxid, ...how });
    }
  }

  #remember(request: ModelRead | ModelWrite, value: unknown): void {
    if (writes.has(request.kind)) this.acknowledged += 1;
    const { paths } = this.#shared;
    if (request.kind === 'delete') paths.delete(request.path);
    const results = Array.isArray(value) ? (value as unknown[]) : [value];
    for (const path of request.kind === 'create' || request.kind === 'multi' ? results : []) {
      const made = typeof path === 'string' ? path : (path as { path?: string }).path;
      if (made !== undefined) paths.set(made, null);
    }
  }
}

export function hasEnded({ state }: ZooKeeper): boolean {
  return state.status === 'expired' || state.status === 'closed';
}

/** Waits until the session is connected or has ended. */
export async function untilTold(zk: ZooKeeper): Promise<void> {
  await zk.connected({ timeoutMs: 120_000 }).catch((error: unknown) => {
    if (!(error instanceof ZooKeeperError)) throw error;
  });
}

const writes = new Set(['create', 'delete', 'setData', 'setAcl', 'check', 'multi']);
