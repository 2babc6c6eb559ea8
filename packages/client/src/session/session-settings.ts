import type { ClientLimits } from '../base/limits.ts';
import type { ListenerErrorHandler } from '../base/listeners.ts';
import type { HostPort } from '../base/ports.ts';
import type { Credential } from '../requests/credentials.ts';
import type { ClientHooks } from '../requests/hooks.ts';
import type { SaslCredential } from '../sasl/mechanism.ts';
import type { SessionTicket } from './handshake.ts';

/** The settings of a session. `ClientOptions` documents them. */
export interface SessionSettings {
  /** Empty when `srvName` is set. */
  readonly servers: readonly HostPort[];
  readonly srvName: string | null;
  readonly chroot: string;
  readonly createChroot: boolean;
  readonly sessionTimeoutMs: number;
  readonly session: SessionTicket | null;
  readonly canBeReadOnly: boolean;
  readonly credentials: readonly Credential[];
  readonly sasl: SaslCredential | null;
  readonly rearmWatches: boolean;
  readonly retryReads: boolean;
  readonly retryDelayMs: number;
  readonly reconnectJitterMs: number;
  readonly srvRefreshMs: number;
  readonly limits: ClientLimits;
  readonly hooks: ClientHooks | null;
  readonly onListenerError: ListenerErrorHandler | undefined;
}
