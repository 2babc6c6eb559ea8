/** A 64-bit session id in two halves. */
export interface SessionIdView {
  readonly hi: number;
  readonly lo: number;
}

/** The values of `Mode:`. */
export type ServerState = 'standalone' | 'leader' | 'follower' | 'observer' | 'read-only';

/** Totals since the start or the last `srst`, and current sizes. */
export interface ServerStatistics {
  readonly latencyMinMs: number;
  readonly latencyAvgMs: number;
  readonly latencyMaxMs: number;
  readonly packetsReceived: number;
  readonly packetsSent: number;
  readonly outstandingRequests: number;
  readonly lastProcessedZxid: number;
  /** Like ZooKeeper, counts the root twice. */
  readonly nodeCount: number;
  readonly watchCount: number;
  readonly ephemeralsCount: number;
  readonly approximateDataBytes: number;
  readonly globalSessions: number;
  readonly localSessions: number;
  readonly authFailedCount: number;
  /** Time since the start. */
  readonly uptimeMs: number;
}

/** The values of a connection in `cons` and `stat`. */
export interface ConnectionStatistics {
  readonly outstandingRequests: number;
  readonly packetsReceived: number;
  readonly packetsSent: number;
  /** Whether the server reads from it; false while it is throttled. */
  readonly reading: boolean;
  /** Null until it has a session. */
  readonly session: SessionStatistics | null;
}

/** The values of a connection in `cons` that depend on its session. */
export interface SessionStatistics {
  readonly id: SessionIdView;
  /** `SESS`, `PING`, `GETD`, …; `NA` before the first. */
  readonly lastOperation: string;
  readonly establishedWallMs: number;
  readonly timeoutMs: number;
  /** -1 before the first. */
  readonly lastCxid: number;
  /** -1 before the first. */
  readonly lastZxid: number;
  /** Monotonic, as Java prints it; 0 before the first. */
  readonly lastResponseMs: number;
  readonly lastLatencyMs: number;
  readonly minLatencyMs: number;
  readonly avgLatencyMs: number;
  readonly maxLatencyMs: number;
}

/** A session in `dump`. */
export interface TrackedSession extends SessionIdView {
  readonly timeoutMs: number;
  /** Whether only this member knows the session. */
  readonly isLocal: boolean;
}

/** Sessions that expire at the same time. */
export interface ExpiringSessions {
  readonly expiresWallMs: number;
  readonly sessions: readonly TrackedSession[];
}

/** A metric with several values. */
export interface Summary {
  readonly count: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
  /** The keys are the names in `mntr`: `p50`, `p95`, `p99`, `p999`. */
  readonly quantiles?: Readonly<Record<string, number>>;
}

/** Additional values of a member of an ensemble. */
export interface EnsembleMemberView {
  /** The last line of `srvr` on a leader, with the lengths of its proposals; empty on others. */
  proposalLine(): string;
  /** The lines of `mntr` that only members have, without `zk_`. */
  gauges(): readonly (readonly [string, string | number])[];
  /** The lines of `conf` that only members have. */
  configuration(): string;
}

/** The values of four-letter words. `ReplicaView` reads them from a replica. */
export interface ServerView {
  /** False during the start and after a failure. Most words then only report that. */
  readonly serving: boolean;
  readonly state: ServerState;
  /** Null for a standalone server. */
  readonly member: EnsembleMemberView | null;
  /** Why the files of the voters keep this member from serving; null when they do not. */
  readonly waitText?: string | null;
  statistics(): ServerStatistics;
  /** For `srst`. */
  resetStatistics(): void;
  /** Counts a four-letter word as a received packet. */
  onWordReceived(): void;
  /**
   * Null for a connection that the replica does not know, because it has sent no connect request.
   */
  connectionStatistics(connection: number): ConnectionStatistics | null;
  /** For `crst`. */
  resetConnectionStatistics(): void;
  /** In the order of their expiry. */
  sessionsByExpiry(): Iterable<ExpiringSessions>;
  /** All sessions, in no particular order. */
  sessions(): Iterable<TrackedSession>;
  /** Number of sessions in `ephemerals`. */
  readonly sessionsWithEphemerals: number;
  /**
   * Sessions with the paths of their ephemerals. This and the lists of watches are read in steps.
   * They may or may not contain the changes in between.
   */
  ephemerals(): Iterable<readonly [SessionIdView, Iterable<string>]>;
  /** Numbers of connections with watches, of watched paths, and of watches. */
  watchTotals(): { readonly connections: number; readonly paths: number; readonly watches: number };
  watchesBySession(): Iterable<readonly [SessionIdView, Iterable<string>]>;
  watchesByPath(): Iterable<readonly [string, Iterable<SessionIdView>]>;
  /** The last digests of the tree, oldest first, as signed numbers. */
  digests(): Iterable<{ readonly zxid: number; readonly digest: bigint }>;
  /** Further counters, with ZooKeeper's names without `zk_`. */
  counters(): Iterable<readonly [string, number]>;
  /** Further metrics with several values, named in the same way. */
  summaries(): Iterable<readonly [string, Summary]>;
}
