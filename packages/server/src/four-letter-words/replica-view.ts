import {
  type Clock,
  type ConnectionStats,
  type LatencySummary,
  operationName,
  type Replica,
  type Session,
  type SessionEphemerals,
  type Tree,
} from '@meerkat/engine';
import { EventType } from '@meerkat/protocol';
import type { BackupCounters } from './backup-counters.ts';
import { MemberView, replicationCounters, replicationSummaries } from './member-view.ts';
import { operationCounts } from './operation-counts.ts';
import type {
  ConnectionStatistics,
  ExpiringSessions,
  ServerState,
  ServerStatistics,
  ServerView,
  SessionIdView,
  Summary,
  TrackedSession,
} from './server-view.ts';

/** Reads the values of four-letter words from a replica, and resets its counters. */
export class ReplicaView implements ServerView {
  readonly member: MemberView | null;
  readonly backups: BackupCounters;
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** True from the end of the start until the shutdown. */
  isUp = false;

  constructor(replica: Replica, clock: Clock, backups: BackupCounters) {
    this.backups = backups;
    this.#replica = replica;
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
    const { ensemble } = replica.config;
    const { member } = replica;
    this.member =
      member === null || ensemble === null ? null : new MemberView(member, ensemble, clock);
  }

  get serving(): boolean {
    return this.isUp && this.#replica.isServing;
  }

  get waitText(): string | null {
    return this.isUp ? (this.#replica.member?.waitText ?? null) : null;
  }

  /** The progress of a learner that synchronises. Its log is closed while a snapshot arrives. */
  syncProgress(): [string, number][] {
    const { member, state, log, config } = this.#replica;
    if (member?.phase !== 'synchronization' || member.leaderId === config.serverId) return [];
    return log === null
      ? [['meerkat_sync_znodes', state.tree.znodes.count]]
      : [['meerkat_sync_zxid', Math.max(0, state.lastProcessedZxid)]];
  }

  get state(): ServerState {
    return this.member?.state ?? 'standalone';
  }

  statistics(): ServerStatistics {
    const { state, intake } = this.#replica;
    const { counters } = intake;
    const { tree, watches, sessions } = state;
    const latency = counters.latency();
    return {
      latencyMinMs: Math.floor(latency.min),
      latencyAvgMs: latency.count === 0 ? 0 : latency.sum / latency.count,
      latencyMaxMs: Math.floor(latency.max),
      packetsReceived: counters.received,
      packetsSent: intake.replies.framesSent,
      outstandingRequests: this.serving ? intake.inProcess : 0,
      lastProcessedZxid: state.lastProcessedZxid,
      nodeCount: tree.znodes.count,
      watchCount: watches.watchCount,
      ephemeralsCount: tree.ephemerals.count,
      approximateDataBytes: tree.approximateDataBytes,
      globalSessions: sessions.count - sessions.localCount,
      localSessions: sessions.localCount,
      authFailedCount: counters.authFailures,
      uptimeMs: this.#clock.monotonicMs() - this.#startedMs,
    };
  }

  resetStatistics(): void {
    this.#replica.resetCounters();
    this.backups.reset();
  }

  onWordReceived(): void {
    const { counters } = this.#replica.intake;
    counters.received += 1;
    counters.receivedBytes += wordBytes;
  }

  connectionStatistics(id: number): ConnectionStatistics | null {
    const connection = this.#replica.intake.connections.get(id);
    if (connection === undefined) return null;
    const { stats, session } = connection;
    return {
      outstandingRequests: connection.pendingWrites + connection.deferredCount,
      packetsReceived: stats.received,
      packetsSent: stats.sent,
      reading: !connection.isPaused,
      session:
        session === null
          ? null
          : {
              id: { hi: session.idHi, lo: session.idLo },
              lastOperation: operationName(stats.lastType),
              establishedWallMs: this.#wallMsOf(connection.openedMs),
              timeoutMs: session.timeoutMs,
              lastCxid: stats.lastXid,
              lastZxid: stats.lastZxid,
              lastResponseMs: stats.lastResponseMs,
              ...latencies(stats),
            },
    };
  }

  resetConnectionStatistics(): void {
    for (const { stats } of this.#replica.intake.connections.all()) {
      stats.received = 0;
      stats.sent = 0;
      stats.answered = 0;
      stats.lastType = null;
      stats.lastXid = -1;
      stats.lastZxid = -1;
      stats.lastResponseMs = 0;
      stats.lastLatencyMs = 0;
      stats.minLatencyMs = Number.POSITIVE_INFINITY;
      stats.maxLatencyMs = 0;
      stats.totalLatencyMs = 0;
    }
  }

  sessionsByExpiry(): Iterable<ExpiringSessions> {
    return this.#replica.state.sessions.expiry.buckets().map(([bucketMs, sessions]) => ({
      expiresWallMs: this.#wallMsOf(bucketMs),
      sessions: sessions.map(trackedSession),
    }));
  }

  *sessions(): Iterable<TrackedSession> {
    for (const session of this.#replica.state.sessions.all()) yield trackedSession(session);
  }

  get sessionsWithEphemerals(): number {
    return this.#replica.state.tree.ephemerals.sessionCount;
  }

  *ephemerals(): Iterable<readonly [SessionIdView, Iterable<string>]> {
    const { tree } = this.#replica.state;
    for (const session of tree.ephemerals.sessions()) yield [session, ephemeralsOf(tree, session)];
  }

  watchTotals(): { connections: number; paths: number; watches: number } {
    const { watcherCount, pathCount, dataWatchCount } = this.#replica.state.watches;
    return { connections: watcherCount, paths: pathCount, watches: dataWatchCount };
  }

  *watchesBySession(): Iterable<readonly [SessionIdView, Iterable<string>]> {
    const { state } = this.#replica;
    for (const watcher of state.watches.watchers()) {
      const id = this.#sessionOf(watcher);
      if (id !== null) yield [id, this.#pathsOf(watcher)];
    }
  }

  *watchesByPath(): Iterable<readonly [string, Iterable<SessionIdView>]> {
    for (const { path, watchers } of this.#replica.state.watches.pathsWatched()) {
      yield [path, this.#sessionsOf(watchers)];
    }
  }

  digests(): Iterable<{ zxid: number; digest: bigint }> {
    const entries: { zxid: number; digest: bigint }[] = [];
    this.#replica.applier.digests.visit((zxid, hi, lo) => {
      entries.push({ zxid, digest: (BigInt(hi) << 32n) | BigInt(lo >>> 0) });
    });
    return entries;
  }

  counters(): Iterable<readonly [string, number]> {
    const { counters, replies } = this.#replica.intake;
    const { ttlCounts } = this.#replica.state.tree;
    return [
      ['digest_mismatches_count', this.#replica.applier.digestMismatches],
      ['last_client_response_size', replies.sizes.last],
      ['max_client_response_size', replies.sizes.max],
      ['min_client_response_size', replies.sizes.min],
      ['bytes_received_count', counters.receivedBytes],
      ['response_bytes', counters.responseBytes],
      ['watch_bytes', counters.watchBytes],
      ['connection_request_count', counters.connectionRequests],
      ['connection_revalidate_count', counters.connectionRevalidations],
      ['connection_drop_count', counters.connectionsEnded],
      ['large_requests_rejected', counters.largeRequestsRejected],
      ['stale_requests_dropped', counters.staleRequestsDropped],
      ['stale_sessions_expired', counters.sessionsExpired],
      ['throttled_ops', counters.throttledOperations],
      ['request_throttle_wait_count', counters.throttleWaits],
      ['meerkat_fair_service_waits', counters.fairServiceWaits],
      ['meerkat_watch_replays', counters.watchReplays],
      ['meerkat_skipped_watch_replays', counters.skippedWatchReplays],
      ['sync_processor_request_queued', this.#replica.log?.groupSizes.sum ?? 0],
      ['snapshot_error_count', counters.snapshotFailures],
      ['snapshot_rate_limited_count', this.backups.rateLimited.snapshot],
      ['restore_error_count', this.backups.restoreFailures],
      ['restore_rate_limited_count', this.backups.rateLimited.restore],
      ['ttl_node_created_count', ttlCounts.created],
      ['ttl_node_deleted_count', ttlCounts.deleted],
      ...(this.member === null ? replicationCounters() : []),
      ...operationCounts((type) => counters.operationCount(type)),
      // Java counts threads that ended with an error; here such an error stops the process.
      ['unrecoverable_error_count', 0],
    ];
  }

  *summaries(): Iterable<readonly [string, Summary]> {
    const { state, intake, log } = this.#replica;
    const { counters } = intake;
    const { firedCounts: told } = state.watches;
    yield ['node_created_watch_count', told[EventType.nodeCreated]];
    yield ['node_deleted_watch_count', told[EventType.nodeDeleted]];
    yield ['node_changed_watch_count', told[EventType.nodeDataChanged]];
    yield ['node_children_watch_count', told[EventType.nodeChildrenChanged]];
    yield ['startup_txns_loaded', counters.replayedTransactions];
    yield ['startup_txns_load_time', wholeMs(counters.replayTime)];
    yield ['startup_snap_load_time', wholeMs(counters.snapshotLoadTime)];
    yield ['dbinittime', wholeMs(counters.databaseTime)];
    yield ['snapshottime', wholeMs(counters.snapshotTime)];
    yield ['restore_time', wholeMs(this.backups.restoreTime)];
    if (log !== null) {
      yield ['fsynctime', wholeMs(log.syncTime)];
      yield ['sync_processor_batch_size', log.groupSizes];
    }
    yield* this.member?.summaries() ?? replicationSummaries();
    yield ['readlatency', withQuantiles(counters.readLatency)];
    yield ['updatelatency', withQuantiles(counters.updateLatency)];
  }

  #sessionOf(watcher: number): SessionIdView | null {
    const session = this.#replica.intake.connections.bySlot(watcher)?.session ?? null;
    return session === null ? null : { hi: session.idHi, lo: session.idLo };
  }

  #sessionsOf(watchers: readonly number[]): readonly SessionIdView[] {
    return watchers.map((watcher) => this.#sessionOf(watcher)).filter((id) => id !== null);
  }

  /** Ends with the connection, because its number is then reused. */
  *#pathsOf(watcher: number): Iterable<string> {
    const { connections } = this.#replica.intake;
    const connection = connections.bySlot(watcher);
    for (const path of this.#replica.state.watches.pathsOf(watcher)) {
      if (connections.bySlot(watcher) !== connection) return;
      yield path;
    }
  }

  #wallMsOf(monotonicMs: number): number {
    const passedMs = this.#clock.monotonicMs() - monotonicMs;
    return Math.round(this.#clock.wallMs() - passedMs);
  }
}

function latencies(stats: ConnectionStats): {
  lastLatencyMs: number;
  minLatencyMs: number;
  avgLatencyMs: number;
  maxLatencyMs: number;
} {
  const { answered } = stats;
  return {
    lastLatencyMs: Math.floor(stats.lastLatencyMs),
    minLatencyMs: answered === 0 ? 0 : Math.floor(stats.minLatencyMs),
    avgLatencyMs: answered === 0 ? 0 : stats.totalLatencyMs / answered,
    maxLatencyMs: Math.floor(stats.maxLatencyMs),
  };
}

/** A word has no length before it. */
const wordBytes = 4;

/** The ephemerals of a session, without those that are deleted meanwhile. */
function* ephemeralsOf(tree: Tree, { hi, lo, nodes }: SessionEphemerals): Iterable<string> {
  for (const node of nodes.toArray()) {
    if (tree.znodes.isEphemeralOf(node, hi, lo)) yield tree.znodes.pathOf(node);
  }
}

/** Converts durations to whole milliseconds, as in Java. */
function wholeMs({ count, sum, min, max }: Summary): Summary {
  return { count, sum: Math.floor(sum), min: Math.floor(min), max: Math.floor(max) };
}

function withQuantiles(summary: LatencySummary): Summary {
  const quantiles = {
    p50: summary.quantile(0.5),
    p95: summary.quantile(0.95),
    p99: summary.quantile(0.99),
    p999: summary.quantile(0.999),
  };
  return { ...wholeMs(summary), quantiles };
}

function trackedSession({ idHi, idLo, timeoutMs, isLocal }: Session): TrackedSession {
  return { hi: idHi, lo: idLo, timeoutMs, isLocal };
}
