/**
 * All settings of a replica, validated and with units. `packages/server` reads them from zoo.cfg.
 */
import type { Secret } from '@meerkat/protocol';
import { type AccessConfig, defaultAccessConfig } from './access-config.ts';
import type { EnsembleConfig } from './ensemble-config.ts';
import { defaultLimits, type Limits } from './limits.ts';

/** The compression of new snapshots. `snapshot.compression.method` (`SnapStream.java`). */
export type SnapshotCompression = 'none' | 'gzip' | 'snappy';

/** `request_throttle_…`: limits the number of requests in progress (`RequestThrottler.java`). */
export interface RequestThrottleConfig {
  /**
   * Number of requests in progress above which new ones wait; 0 for no limit.
   * `request_throttle_max_requests`.
   */
  readonly maxRequests: number;
  /** Whether to drop waiting requests that are stale. `request_throttle_drop_stale`. */
  readonly dropStale: boolean;
  /** Whether a request of a closed connection is stale. `request_stale_connection_check`. */
  readonly staleConnectionCheck: boolean;
  /** Whether a request older than its session's timeout is stale. `request_stale_latency_check`. */
  readonly staleLatencyCheck: boolean;
  /**
   * Time after which a waiting request fails with THROTTLEDOP, ms; 0 for never.
   * `throttled_op_wait_time`.
   */
  readonly throttledOpWaitTimeMs: number;
}

/** `connection_throttle_…`: a token bucket for new and renewed sessions (`BlueThrottle.java`). */
export interface ConnectionThrottleConfig {
  /** Size of the bucket; 0 disables it. `connection_throttle_tokens`. */
  readonly tokens: number;
  /** Interval in which the bucket is filled, ms. `connection_throttle_fill_time`. */
  readonly fillTimeMs: number;
  /** Number of tokens added each time. `connection_throttle_fill_count`. */
  readonly fillCount: number;
  /**
   * Interval in which the drop probability is updated, ms; -1 keeps it at 0.
   * `connection_throttle_freeze_time`.
   */
  readonly freezeTimeMs: number;
  /**
   * Added to the drop probability when the bucket is empty. `connection_throttle_drop_increase`.
   */
  readonly dropIncrease: number;
  /** Subtracted from it when there are enough tokens. `connection_throttle_drop_decrease`. */
  readonly dropDecrease: number;
  /** Share of missing tokens up to which there are enough. `connection_throttle_decrease_ratio`. */
  readonly decreaseRatio: number;
  /**
   * Whether kinds of sessions cost different numbers of tokens.
   * `connection_throttle_weight_enabled`.
   */
  readonly weightEnabled: boolean;
  /** Tokens for a local session. `connection_throttle_local_session_weight`. */
  readonly localSessionWeight: number;
  /** Tokens for a renewed session. `connection_throttle_renew_session_weight`. */
  readonly renewSessionWeight: number;
  /** Tokens for a new global session. `connection_throttle_global_session_weight`. */
  readonly globalSessionWeight: number;
}

/** The deletion of useless containers and TTL znodes (`ContainerManager.java`). */
export interface ContainerConfig {
  /** Interval between two checks, ms. `znode.container.checkIntervalMs`. */
  readonly checkIntervalMs: number;
  /** Number of deletions per minute. `znode.container.maxPerMinute`. */
  readonly maxPerMinute: number;
  /**
   * Time after which a container that never had a child is deleted, ms; 0 for never.
   * `znode.container.maxNeverUsedIntervalMs`.
   */
  readonly maxNeverUsedIntervalMs: number;
}

/** The digest scheme (`DigestAuthenticationProvider.java`). */
export interface DigestAuthConfig {
  /** Whether the scheme is available. `DigestAuthenticationProvider.enabled`. */
  readonly enabled: boolean;
  /**
   * Java's name of the hash function: `SHA1`, `SHA-256`, ….
   * `DigestAuthenticationProvider.digestAlg`.
   */
  readonly algorithm: string;
  /**
   * `super:<base64 of the hash>`; null for no superuser.
   * `DigestAuthenticationProvider.superDigest`.
   */
  readonly superDigest: Secret | null;
}

/** The transaction log (`FileTxnLog.java`, `SyncRequestProcessor.java`). */
export interface TxnLogConfig {
  /**
   * Number of transactions between two snapshots, drawn from [n/2, n) each time. At least 2.
   * `snapCount`.
   */
  readonly snapCount: number;
  /**
   * Size of the log between two snapshots, KB, drawn in the same way; 0 or less for no limit.
   * `snapSizeLimitInKb`.
   */
  readonly snapSizeLimitKb: number;
  /** Step in which log files are filled with zeros in advance, KB; 0 for none. `preAllocSize`. */
  readonly preAllocSizeKb: number;
  /**
   * Size of a log file after which a new one is started, KB; -1 for no limit.
   * `txnLogSizeLimitInKb`.
   */
  readonly txnLogSizeLimitKb: number;
  /** Whether a transaction is on disk before it is acknowledged. `forceSync`. */
  readonly forceSync: boolean;
  /** Duration of a sync that causes a warning, ms. `fsync.warningthresholdms`. */
  readonly fsyncWarningThresholdMs: number;
}

/** Snapshots and recovery (`FileSnap.java`, `FileTxnSnapLog.java`). */
export interface SnapshotConfig {
  /** `snapshot.compression.method`. */
  readonly compression: SnapshotCompression;
  /** Whether to start from logs alone when there is no snapshot. `snapshot.trust.empty`. */
  readonly trustEmpty: boolean;
  /**
   * Whether to write the last processed zxid at the end, as 3.9 does.
   * `serializeLastProcessedZxid.enabled`.
   */
  readonly serializeLastProcessedZxid: boolean;
  /** Whether to create missing data directories. `datadir.autocreate`. */
  readonly datadirAutocreate: boolean;
  /** Whether to start an empty database without an `initialize` file. `db.autocreate`. */
  readonly dbAutocreate: boolean;
  /** Number of snapshots that a purge keeps, at least 3. `autopurge.snapRetainCount`. */
  readonly retainCount: number;
  /**
   * Interval between two purges, ms; 0 for none. `packages/server` has the timer.
   * `autopurge.purgeInterval`.
   */
  readonly purgeIntervalMs: number;
}

/** All settings of a replica. */
export interface ReplicaConfig {
  /** First byte of new session ids: `myid`, or 1 for a standalone server, as in Java. */
  readonly serverId: number;
  /** The directory whose `version-2` contains snapshots and epoch files. `dataDir`. */
  readonly dataDir: string;
  /**
   * The directory whose `version-2` contains the logs. Default: `dataDir`. `dataLogDir`. If both
   * are one directory, they are the same text.
   */
  readonly dataLogDir: string;
  /** The zoo.cfg, or the data directory of a server without one, for commands in messages. */
  readonly configPath?: string;
  /** The base unit of time, ms, and the width of an expiry bucket. `tickTime`. */
  readonly tickTimeMs: number;
  /** The shortest session timeout, ms. `minSessionTimeout`, else 2 ticks. */
  readonly minSessionTimeoutMs: number;
  /** The longest session timeout, ms. `maxSessionTimeout`, else 20 ticks. */
  readonly maxSessionTimeoutMs: number;
  readonly txnLog: TxnLogConfig;
  readonly snapshot: SnapshotConfig;
  /** Whether to compute the tree digest and write it to logs and snapshots. `digest.enabled`. */
  readonly digestEnabled: boolean;
  /**
   * Whether a closeSession transaction lists the paths that it deletes. `closeSessionTxn.enabled`.
   */
  readonly closeSessionTxnEnabled: boolean;
  /** Whether TTL znodes are allowed. `extendedTypesEnabled`. */
  readonly extendedTypesEnabled: boolean;
  /** Whether to read TTLs in the format of 3.5.3. `emulate353TTLNodes`. */
  readonly emulate353TtlNodes: boolean;
  /** Whether to refuse writes that exceed a hard quota. `enforceQuota`. */
  readonly enforceQuota: boolean;
  /**
   * Whether reconfigurations are allowed. On a standalone server it changes the error only.
   * `reconfigEnabled`.
   */
  readonly reconfigEnabled: boolean;
  /** Whether to skip all ACL checks. `skipACL=yes`. */
  readonly skipAcl: boolean;
  /**
   * Whether to serve reads without a leader. On a standalone server it affects `isro` only.
   * `readonlymode.enabled`.
   */
  readonly readOnlyModeEnabled: boolean;
  /** Whether a client can ask for the events that its persistent watches missed. `watchReplay`. */
  readonly watchReplay: boolean;
  /** Whether sessions always get ZooKeeper's passwords. `publicSessionPasswords`. */
  readonly publicSessionPasswords: boolean;
  /** Whether to offer the operations of ClickHouse Keeper. `keeperExtensions`. */
  readonly keeperExtensions: boolean;
  readonly digestAuth: DigestAuthConfig;
  readonly access: AccessConfig;
  readonly container: ContainerConfig;
  readonly requestThrottle: RequestThrottleConfig;
  readonly connectionThrottle: ConnectionThrottleConfig;
  /**
   * Total size of large requests in progress, bytes. More close the connection.
   * `largeRequestMaxBytes`.
   */
  readonly largeRequestBytesMax: number;
  /** Size above which a request is large, bytes; -1 for none. `largeRequestThreshold`. */
  readonly largeRequestThresholdBytes: number;
  /** The settings of an ensemble's member; null for a standalone server. */
  readonly ensemble: EnsembleConfig | null;
  /**
   * Limits. `jute.maxbuffer`, `jute.maxbuffer.extrasize` and `globalOutstandingLimit` set some of
   * them.
   */
  readonly limits: Limits;
}

/** The defaults of a standalone server. */
export const defaultReplicaConfig: ReplicaConfig = {
  serverId: 1,
  dataDir: 'data',
  dataLogDir: 'data',
  tickTimeMs: 3000,
  minSessionTimeoutMs: 6000,
  maxSessionTimeoutMs: 60_000,
  txnLog: {
    snapCount: 100_000,
    snapSizeLimitKb: 4_194_304,
    preAllocSizeKb: 65_536,
    txnLogSizeLimitKb: -1,
    forceSync: true,
    fsyncWarningThresholdMs: 1000,
  },
  snapshot: {
    compression: 'none',
    trustEmpty: false,
    serializeLastProcessedZxid: true,
    datadirAutocreate: true,
    dbAutocreate: true,
    retainCount: 3,
    purgeIntervalMs: 0,
  },
  digestEnabled: true,
  closeSessionTxnEnabled: true,
  extendedTypesEnabled: false,
  emulate353TtlNodes: false,
  enforceQuota: false,
  reconfigEnabled: false,
  skipAcl: false,
  readOnlyModeEnabled: false,
  watchReplay: true,
  publicSessionPasswords: false,
  keeperExtensions: false,
  digestAuth: { enabled: true, algorithm: 'SHA1', superDigest: null },
  access: defaultAccessConfig,
  container: { checkIntervalMs: 60_000, maxPerMinute: 10_000, maxNeverUsedIntervalMs: 300_000 },
  requestThrottle: {
    maxRequests: 0,
    dropStale: true,
    staleConnectionCheck: true,
    staleLatencyCheck: false,
    throttledOpWaitTimeMs: 0,
  },
  connectionThrottle: {
    tokens: 0,
    fillTimeMs: 1,
    fillCount: 1,
    freezeTimeMs: -1,
    dropIncrease: 0.02,
    dropDecrease: 0.002,
    decreaseRatio: 0,
    weightEnabled: false,
    localSessionWeight: 1,
    renewSessionWeight: 2,
    globalSessionWeight: 3,
  },
  largeRequestBytesMax: 100 * 1024 * 1024,
  largeRequestThresholdBytes: -1,
  ensemble: null,
  limits: defaultLimits,
};
