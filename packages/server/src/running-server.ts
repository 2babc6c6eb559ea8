import type { Replica } from '@meerkat/engine';
import type { ExitCode } from './exit-codes.ts';

/** A restore has replaced the files, or a late answer shows that the store has no backup. */
export type ReloadCause = 'restored' | 'storeIsNew';

/** A server that accepts clients. `await using` closes the server at the end of its scope. */
export interface RunningServer extends AsyncDisposable {
  /** The client port, or the secure one if it is the only one. For 0, the system chooses it. */
  readonly port: number;
  /** The port that accepts only TLS; null if there is none. */
  readonly securePort: number | null;
  /** Resolves when the admin port is open; with null if the server runs without it. */
  readonly consoleUrl: Promise<string | null>;
  readonly replica: Replica;
  /** Resolves when the server has to stop because of an error; never after `close`. */
  readonly failed: Promise<ExitCode>;
  /** Resolves when the files have to be loaded anew: close this server and start a new one. */
  readonly restored: Promise<ReloadCause>;
  /**
   * Reports the server as not ready, and moves a crowd of TLS clients to the other members
   * (`GradualStop`). Call `close` afterwards. Does not resolve if the server fails meanwhile.
   *
   * @param onStep called several times in each second of that
   */
  moveClients(onStep: () => void): Promise<void>;
  /** Disconnects clients, makes the log durable and releases the data directories. Idempotent. */
  close(): Promise<void>;
}
