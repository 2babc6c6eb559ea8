import type { ReplicaConfig } from '@meerkat/engine';
import type { TlsSettings } from '@meerkat/security/tls';
import type { AdminConfig } from './admin-config.ts';
import type { AuditConfig } from './audit-config.ts';
import type { BackupConfig } from './backup-config.ts';
import type { MemberSecurityConfig } from './member-security-config.ts';
import type { SaslSettings } from './sasl-settings.ts';

/** The validated settings of zoo.cfg or the command line. */
export interface ServerConfig {
  /** The path of zoo.cfg; null when the settings are command-line arguments. */
  readonly file: string | null;
  /** The lines of that file at the start, without secrets. */
  readonly maskedText: string | null;
  readonly listener: ClientPortConfig;
  readonly clientTls: TlsSettings;
  /** Time between two checks for changed files, ms. `security.reloadIntervalMs`. */
  readonly reloadIntervalMs: number;
  readonly words: FourLetterWordsConfig;
  readonly peers: PeerPortsConfig;
  readonly memberSecurity: MemberSecurityConfig;
  readonly replica: ReplicaConfig;
  readonly sasl: SaslSettings;
  /** The ES modules of `authProvider.N`. Relative paths start in the directory of `file`. */
  readonly authProviderModules: readonly string[];
  readonly audit: AuditConfig;
  readonly backup: BackupConfig;
  /** Whether the authors of transactions are recorded. `history.authors`. */
  readonly recordsAuthors: boolean;
  /** Whether a member ends a wait by itself. `acceptLossAutomatically`. */
  readonly acceptsLoss: boolean;
  /** `memoryLimit`; Infinity for none, null for the limit of the kernel. */
  readonly memoryLimitBytes: number | null;
  readonly admin: AdminConfig;
}

/** The client ports and their limits. */
export interface ClientPortConfig {
  /** `clientPortAddress`; null means all addresses. */
  readonly host: string | null;
  /** `clientPort`; 0 means any free port, null that there is only a secure port. */
  readonly port: number | null;
  /** `secureClientPortAddress` and `secureClientPort`. */
  readonly secure: ListeningAddress | null;
  /** Whether `port` also accepts TLS. `client.portUnification`. */
  readonly portUnification: boolean;
  /** Number of TLS handshakes that advance at a time. `netty.server.outstandingHandshake.limit`. */
  readonly tlsHandshakesMax: number;
  /** Number of threads for TLS, and the maximum for plain connections. `ioThreads`. */
  readonly ioThreads: number | 'auto';
  /** `netty.server.earlyDropSecureConnectionHandshakes`. */
  readonly dropsTlsWhenNotServing: boolean;
  /** `clientPortListenBacklog`; -1 means the default of `serverLimits`. */
  readonly backlog: number;
  /** Maximum number of connections per client address, `maxClientCnxns`; 0 means no limit. */
  readonly maxClientCnxns: number;
  /** Maximum total number of connections, `maxCnxns`; 0 means only that of the system. */
  readonly maxCnxns: number;
  /** Time limit for the handshake, ms. `nio.sessionlessCnxnTimeout`. */
  readonly handshakeTimeoutMs: number;
  /** `clientTcpKeepAlive`. */
  readonly tcpKeepAlive: boolean;
}

/** `clientPort`, which can also accept TLS, and `secureClientPort`. */
export const portKinds = ['client', 'secureClient'] as const;

/** One of the two client ports. */
export type PortKind = (typeof portKinds)[number];

/** The address of a client port. */
export interface ListeningAddress {
  /** Null means all addresses of the machine. */
  readonly host: string | null;
  /** 0 means any free port. */
  readonly port: number;
}

/** The enabled four-letter words. */
export interface FourLetterWordsConfig {
  /** `4lw.commands.whitelist`: words separated by commas, or `*` for all. */
  readonly whitelist: string;
}

/** Settings of the connections between members. */
export interface PeerPortsConfig {
  /** Whether TCP keep-alive is enabled. `tcpKeepAlive`. */
  readonly keepAlive: boolean;
}

/** A message about the configuration that does not stop the start. */
export interface ConfigurationNotice {
  readonly level: 'info' | 'warn';
  readonly message: string;
}
