import type { TlsSettings } from '@meerkat/security/tls';
import type { AdminOptions } from '../../configuration/settings/admin-config.ts';

/** The data that a new admin thread receives. */
export interface AdminSettings extends AdminOptions {
  readonly ports: readonly HttpPort[];
  /** The key of `admin.localSuperuser`; null without that. */
  readonly localKey: string | null;
  /** Number of file descriptors that the connections of each port may use. */
  readonly portDescriptors: number;
  /** The version of the server, as in `srvr`. */
  readonly version: string;
  readonly serverId: number;
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** `jute.maxbuffer`. */
  readonly frameBytesMax: number;
  /** Size of the longest transaction. */
  readonly recordBytesMax: number;
  /** `memoryLimit`; null for the limit of the kernel. */
  readonly memoryLimitBytes: number | null;
  /** The memory of `SharedHealth`. */
  readonly health: SharedArrayBuffer;
  /** The memory of `SharedSample`. */
  readonly sample: SharedArrayBuffer;
}

/** A port of the admin thread. */
export interface HttpPort {
  /** A port for metrics serves only `/metrics`. */
  readonly kind: 'admin' | 'metrics';
  readonly host: string;
  /** 0 means any free port. */
  readonly port: number;
  /** Whether the server must not start without it. */
  readonly isRequired: boolean;
  readonly tls: PortTls | null;
}

/** TLS of a port. */
export interface PortTls {
  readonly settings: TlsSettings;
  /** Those of `settings`: a `Secret` loses its text when it is copied to another thread. */
  readonly passwords: Readonly<
    Record<'keyStore' | 'trustStore' | 'serverTrustStore', string | null>
  >;
  /** Whether the port also accepts HTTP without TLS. */
  readonly acceptsPlain: boolean;
  /** Whether the subject of a certificate is an identity of the scheme `x509`. */
  readonly provesIdentities: boolean;
  /** Time between two checks for outdated revocation lists, ms. */
  readonly renewalIntervalMs: number;
}
