import type { AdminLogFields } from '../base/admin-log.ts';

/** The queries that the admin thread needs for itself. */
export interface ServerQueries {
  log(level: 'info' | 'warn', message: string, fields?: AdminLogFields): void;
  /** Reports the result for each of `AdminSettings.ports`. */
  onListening(results: readonly ListenResult[]): void;
  /** Answers the notice `ping`. */
  pong(): void;
}

/** The notices that the admin thread needs for itself. */
export interface ServerNotices {
  /** Checks that the thread reads its notices. */
  ping: null;
  /** The host names in the current configuration of the ensemble. */
  memberHosts: readonly string[];
  /** The files of the TLS keys with a prefix have changed, and are valid. */
  tlsReloaded: { readonly prefix: string; readonly files: 'certificates' | 'revocation lists' };
  /** The server stops. */
  close: null;
}

/** The port in use, or the system's code for the failure, like `EADDRINUSE`. */
export type ListenResult = { readonly port: number } | { readonly errorCode: string };
