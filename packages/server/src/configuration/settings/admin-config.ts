import type { TlsSettings } from '@meerkat/security/tls';
import { defaultTlsSettings } from './tls-defaults.ts';

/** The values of zoo.cfg that the admin thread uses as they are. */
export interface AdminOptions {
  /** The path of ZooKeeper's commands. `admin.commandURL`. */
  readonly commandPath: string;
  /** Time after which a connection without traffic is closed, ms. `admin.idleTimeout`. */
  readonly idleTimeoutMs: number;
  /** The visitors that may use the console and the API. `admin.openTo`. */
  readonly openTo: 'loopback' | 'all' | 'certificates';
  /** Further accepted values of `Host`, in lower case. `admin.hosts`. */
  readonly hosts: readonly string[];
  /** The visitors that may write. `admin.writes`. */
  readonly writes: 'proved' | 'open' | 'off';
  /** `admin.clusterName`. */
  readonly clusterName: string | null;
  /** `admin.clusterColor`, as `#rrggbb`. */
  readonly clusterColor: string | null;
  /** `IPAuthenticationProvider.usexforwardedfor`. */
  readonly usesForwardedFor: boolean;
}

/** The keys `admin.*` and `metricsProvider.*`. Null means that a key is not set. */
export interface AdminConfig {
  /** `admin.enableServer`. */
  readonly enabled: boolean | null;
  /** `admin.serverAddress`. */
  readonly host: string | null;
  /** `admin.serverPort`. */
  readonly port: number | null;
  readonly portUnification: boolean;
  readonly forceHttps: boolean;
  readonly needClientAuth: boolean;
  /** Whether HTTPS uses the keys `ssl.quorum.*` or `ssl.*`. `admin.stores`. */
  readonly stores: 'quorum' | 'client';
  /** Whether the account of the server is a superuser of the admin port. */
  readonly localSuperuser: boolean;
  readonly snapshotEnabled: boolean;
  readonly restoreEnabled: boolean;
  /** Minimum time between two snapshots, and between two restores, ms. */
  readonly rateLimiterIntervalMs: number;
  readonly options: AdminOptions;
  readonly metrics: MetricsPortConfig;
}

/** The ports that serve only `/metrics`. */
export interface MetricsPortConfig {
  /** Whether `metricsProvider.className` names the provider for Prometheus. */
  readonly enabled: boolean;
  readonly host: string;
  readonly httpPort: number | null;
  readonly httpsPort: number | null;
  readonly needClientAuth: boolean;
  readonly wantClientAuth: boolean;
  readonly tls: TlsSettings;
}

/** Creates the settings of a zoo.cfg without these keys. */
export function defaultAdminConfig(): AdminConfig {
  return {
    enabled: null,
    host: null,
    port: null,
    portUnification: false,
    forceHttps: false,
    needClientAuth: false,
    stores: 'quorum',
    localSuperuser: false,
    snapshotEnabled: true,
    restoreEnabled: true,
    rateLimiterIntervalMs: 300_000,
    options: {
      commandPath: '/commands',
      idleTimeoutMs: 30_000,
      openTo: 'loopback',
      hosts: [],
      writes: 'proved',
      clusterName: null,
      clusterColor: null,
      usesForwardedFor: false,
    },
    metrics: {
      enabled: false,
      host: '0.0.0.0',
      httpPort: null,
      httpsPort: null,
      needClientAuth: true,
      wantClientAuth: true,
      tls: defaultTlsSettings('metricsProvider.ssl.'),
    },
  };
}
