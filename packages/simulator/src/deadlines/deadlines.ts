import type { ModelHistory, ModelVersion } from '../checkers/model-history.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { patientLimitsOf } from '../members/rare-settings.ts';
import { AnswerDeadlines } from './answer-deadlines.ts';
import { type HeardSession, OverdueSessions } from './overdue-sessions.ts';
import { OverdueZnodes } from './overdue-znodes.ts';
import { SnapshotDeadlines } from './snapshot-deadlines.ts';

/** The simulation that the deadlines are checked in. */
export interface DeadlinesHost {
  readonly settings: EnsembleSettings;
  readonly members: readonly EnsembleMember[];
  readonly clients: readonly SimulatedClient[];
  readonly history: ModelHistory;
  /** The serving leader of the newest epoch. */
  readonly leader: EnsembleMember | undefined;
}

/**
 * Checks all liveness deadlines, twice per tick. Tracks the time up to which the leader has handled
 * all due work.
 */
export class Deadlines {
  /** Since when all clients are served without faults; `Infinity` until then. */
  servedSinceMs: number = Number.POSITIVE_INFINITY;
  readonly #host: DeadlinesHost;
  readonly #sessions: OverdueSessions;
  readonly #znodes: OverdueZnodes;
  readonly #answers: AnswerDeadlines;
  readonly #snapshots: SnapshotDeadlines;
  #provenMs = 0;
  #provenEpoch = 0;

  constructor(host: DeadlinesHost) {
    const { settings, members, clients, history } = host;
    const { tickTimeMs, containerCheckMs, maxNeverUsedMs } = settings;
    this.#host = host;
    this.#sessions = new OverdueSessions(
      history,
      tickTimeMs,
      patientLimitsOf(settings).syncLimitTicks,
    );
    // A deletion may be refused as well when writes are.
    const extraMs = tickTimeMs + (settings.areTight ? containerCheckMs : 0);
    this.#znodes = new OverdueZnodes(history, extraMs, containerCheckMs, maxNeverUsedMs);
    this.#answers = new AnswerDeadlines(members, clients, settings);
    this.#snapshots = new SnapshotDeadlines(members, history, settings);
  }

  /** A packet that a client has sent on the connection of this session has arrived at a member. */
  onHeard(record: HeardSession, nowMs: number): void {
    this.#sessions.onHeard(record, nowMs);
  }

  /**
   * Records a commit. The leader has already committed all work that was due when the request was
   * sent.
   */
  onCommitted({ zxid, sentMs }: ModelVersion): void {
    const epoch = Math.floor(zxid / 2 ** 32);
    if (epoch !== this.#provenEpoch) this.#provenMs = 0;
    this.#provenEpoch = epoch;
    this.#provenMs = Math.max(this.#provenMs, sentMs);
  }

  /** @throws Violation when something is overdue */
  check(nowMs: number): void {
    const { leader } = this.#host;
    const isServed = nowMs > this.servedSinceMs;
    this.#answers.check(nowMs, this.servedSinceMs);
    if (isServed) this.#snapshots.check(nowMs);
    if (leader === undefined) return;
    const isOfLeader = this.#provenEpoch === leader.epoch;
    const provenMs = isServed ? nowMs : isOfLeader ? this.#provenMs : 0;
    const tenure = { leader, provenMs, calmSinceMs: this.servedSinceMs };
    this.#sessions.check(tenure, nowMs);
    this.#znodes.check(tenure, nowMs);
  }
}
