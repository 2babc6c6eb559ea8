import type { AdminLogFields } from '../base/admin-log.ts';

/** The queries that the admin thread needs for itself. */
export interface ServerQueries {
  log(level: 'info' | 'warn', message: string, fields?: AdminLogFields): void;
  /** Reports the result for each of `AdminSettings.ports`. */
  onListening(results: readonly ListenResult[]): void;
  /** Answers the notice `ping`. */
  pong(): void;
}

/** The port in use, or the system's code for the failure, like `EADDRINUSE`. */
export type ListenResult = { readonly port: number } | { readonly errorCode: string };
