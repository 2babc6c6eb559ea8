import { isConnected, isFinal } from '@meerkat/client/browser';
import { isDeepEqual } from '@meerkat/world';
import type { Program } from '../programs/program.ts';
import { memberIdOf } from '../recording/names.ts';
import type { ClientState } from '../recording/states.ts';
import { type ClientOptions, ClientProcess } from './client-process.ts';
import type { Ensemble } from './ensemble.ts';

/** A host that runs a program with the client library. */
export class Client {
  readonly #ensemble: Ensemble;
  readonly #options: ClientOptions;
  readonly #program: Program;
  #process: ClientProcess | null = null;
  #state: ClientState | null = null;

  constructor(ensemble: Ensemble, options: ClientOptions, program: Program) {
    this.#ensemble = ensemble;
    this.#options = options;
    this.#program = program;
  }

  /** Null while the client is down. */
  get process(): ClientProcess | null {
    return this.#process;
  }

  /** Starts the program with a new session, unless it runs. */
  start(): void {
    if (this.#process !== null) return;
    const process = new ClientProcess(this.#ensemble, this.#options);
    this.#process = process;
    process.run(() => this.#program(process));
  }

  /** Ends the process. Its session lasts until it expires. */
  kill(): void {
    this.#process?.ports.crash();
    this.#process = null;
  }

  /** Records the state if it has changed. */
  sample(): void {
    const client = this.#read();
    if (!isDeepEqual(client, this.#state)) this.#ensemble.recorder.add({ kind: 'client', client });
    this.#state = client;
  }

  #read(): ClientState {
    const { node: name, program } = this.#options;
    const process = this.#process;
    const state = process?.zk.state ?? { status: 'closed' };
    const hasSession = !isFinal(state) && state.status !== 'connecting';
    return {
      name,
      program,
      status: process === null ? 'down' : process.ports.process.isPaused ? 'paused' : 'running',
      connection: isConnected(state)
        ? 'connected'
        : state.status === 'authFailed'
          ? 'closed'
          : state.status,
      memberId: isConnected(state) ? memberIdOf(state.server.replace(/:.*/, '')) : null,
      sessionId: isConnected(state)
        ? `0x${state.sessionId.toString(16)}`
        : (this.#state?.sessionId ?? null),
      watches: hasSession ? this.#ensemble.recorder.watchesOf(name) : [],
      report: process?.latestReport ?? null,
    };
  }
}
