import type { ConnectionState } from '@meerkat/client/browser';
import { nodeOn, type Recorder } from '../../recorder/recorder.ts';
import { memberIdOf } from '../../recording/names.ts';
import type { ClientState } from '../../recording/states.ts';

/** Records the changes of one client of a seed. */
export class ClientRecorder {
  readonly #client: SeedClient;
  readonly #recorder: Recorder;
  #state: ConnectionState | null = null;
  #recorded: ClientState | null = null;

  constructor(client: SeedClient, recorder: Recorder) {
    this.#client = client;
    this.#recorder = recorder;
  }

  /** Records the client if its process or its connection has changed since the last call. */
  sample(): void {
    const { name, state, isPaused } = this.#client;
    const status = state === null ? 'down' : isPaused ? 'paused' : 'running';
    if (state === this.#state && status === this.#recorded?.status) return;
    const connected = state !== null && 'server' in state ? state : null;
    const earlierId = state?.status === 'connecting' ? null : (this.#recorded?.sessionId ?? null);
    this.#state = state;
    this.#recorded = {
      name,
      program: 'seed',
      status,
      connection: connections[state?.status ?? 'closed'],
      memberId: connected && memberIdOf(nodeOn(connected.server.replace(/[.:].*/, ''))),
      sessionId: connected ? `0x${connected.sessionId.toString(16)}` : earlierId,
      watches: [],
      report: null,
    };
    this.#recorder.add({ kind: 'client', client: this.#recorded });
  }
}

/** A client of a simulated ensemble, or a process that uses a recipe. */
export interface SeedClient {
  readonly name: string;
  readonly host: string;
  /** Null while it is down. */
  readonly state: ConnectionState | null;
  readonly isPaused: boolean;
}

const connections = {
  connecting: 'connecting',
  connected: 'connected',
  connectedReadOnly: 'connected',
  disconnected: 'disconnected',
  expired: 'expired',
  closed: 'closed',
  authFailed: 'closed',
} as const;
