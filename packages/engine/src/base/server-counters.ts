import { OpCode } from '@meerkat/protocol';
import { LatencySummary, Summary } from './summary.ts';

const lowestCode = Math.min(...Object.values(OpCode));
const highestCode = Math.max(...Object.values(OpCode));

/** Counters for the four-letter words. */
export class ServerCounters {
  /** Frames received, including pings and handshakes. */
  received = 0;
  /** Bytes received, including lengths (`bytes_received_count`). */
  receivedBytes = 0;
  /** Bytes of replies, without lengths and pings (`response_bytes`). */
  responseBytes = 0;
  /** Bytes of watch events (`watch_bytes`). */
  watchBytes = 0;
  /** Time from arrival to answer of reads and pings, ms. */
  readonly readLatency: LatencySummary = new LatencySummary();
  /** Time from arrival to answer of writes, ms. */
  readonly updateLatency: LatencySummary = new LatencySummary();
  /** Handshakes, with any result. */
  connectionRequests = 0;
  /** Handshakes for an existing session. */
  connectionRevalidations = 0;
  /** Frames with an impossible length, and records that do not decode. */
  malformed = 0;
  /** Requests with an unknown operation code. */
  unknownOperations = 0;
  authFailures = 0;
  sessionsExpired = 0;
  connectionsRefused = 0;
  /** Closed connections. */
  connectionsEnded = 0;
  /** Connections cut because their client did not read. */
  slowClientsCut = 0;
  largeRequestsRejected = 0;
  staleRequestsDropped = 0;
  throttledOperations = 0;
  /** Requests delayed by `request_throttle_max_requests`. */
  throttleWaits = 0;
  /** Times that a connection had used up its quota. */
  fairServiceWaits = 0;
  /** Requests whose persistent watches got all missed events, and those that got none. */
  watchReplays = 0;
  skippedWatchReplays = 0;
  snapshotFailures = 0;
  /** Syncs of the log that took longer than `fsync.warningthresholdms`. */
  slowSyncs = 0;
  /** Duration of snapshots, ms. */
  readonly snapshotTime: Summary = new Summary();
  /** Duration of recovery, ms: in total, for the snapshot, for the transactions. */
  readonly databaseTime: Summary = new Summary();
  readonly snapshotLoadTime: Summary = new Summary();
  readonly replayTime: Summary = new Summary();
  /** Transactions replayed at the start. */
  readonly replayedTransactions: Summary = new Summary();
  /** By operation code, from the lowest. */
  readonly #operations = new Float64Array(highestCode - lowestCode + 1);

  /** Counts a read with any result, or a write that has succeeded (`op_count_*`). */
  countOperation(type: OpCode): void {
    this.#operations[type - lowestCode] = this.operationCount(type) + 1;
  }

  operationCount(type: OpCode): number {
    return this.#operations[type - lowestCode] ?? 0;
  }

  /** Counts a request that was answered after `latencyMs`. */
  answeredAfter(latencyMs: number, isWrite: boolean): void {
    (isWrite ? this.updateLatency : this.readLatency).add(latencyMs);
  }

  /** Latency of all requests: count, sum, smallest and largest. */
  latency(): { count: number; sum: number; min: number; max: number } {
    const { readLatency: reads, updateLatency: updates } = this;
    const isMixed = reads.count > 0 && updates.count > 0;
    return {
      count: reads.count + updates.count,
      sum: reads.sum + updates.sum,
      // A summary without values has 0 there.
      min: isMixed ? Math.min(reads.min, updates.min) : reads.min + updates.min,
      max: Math.max(reads.max, updates.max),
    };
  }

  /** Resets all counters, for `srst` (`ServerMetrics.resetAll`). */
  reset(): void {
    this.received = 0;
    this.receivedBytes = 0;
    this.responseBytes = 0;
    this.watchBytes = 0;
    this.connectionRequests = 0;
    this.connectionRevalidations = 0;
    this.malformed = 0;
    this.unknownOperations = 0;
    this.sessionsExpired = 0;
    this.connectionsRefused = 0;
    this.connectionsEnded = 0;
    this.slowClientsCut = 0;
    this.largeRequestsRejected = 0;
    this.staleRequestsDropped = 0;
    this.throttledOperations = 0;
    this.throttleWaits = 0;
    this.fairServiceWaits = 0;
    this.watchReplays = 0;
    this.skippedWatchReplays = 0;
    this.snapshotFailures = 0;
    this.slowSyncs = 0;
    this.#operations.fill(0);
    for (const summary of this.#summaries()) summary.reset();
  }

  #summaries(): readonly Summary[] {
    return [
      this.readLatency,
      this.updateLatency,
      this.snapshotTime,
      this.databaseTime,
      this.snapshotLoadTime,
      this.replayTime,
      this.replayedTransactions,
    ];
  }
}
