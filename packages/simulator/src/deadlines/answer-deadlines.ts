import { fairServiceLimits } from '@meerkat/engine';
import { demand } from '@meerkat/world';
import type { ConnectionChecker } from '../checkers/connection-checker.ts';
import { manyMax } from '../clients/greedy-workload.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { patientLimitsOf } from '../members/rare-settings.ts';

/**
 * Every request is answered within a bound, or its connection is closed, also while the pings of
 * the connection are answered; and after the faults have ended, a watch event reaches its client
 * soon after the member has applied the transaction.
 *
 * The bound is two ticks and the debt of the client's quota. It is five times `syncLimit` and five
 * ticks during faults, for the greedy client, and for those that share its observer's link.
 */
export class AnswerDeadlines {
  readonly #members: readonly EnsembleMember[];
  readonly #clients: readonly SimulatedClient[];
  readonly #tickTimeMs: number;
  /** Four network hops, each with the longest delay that a link tolerates, and a paused member. */
  readonly #stormMs: number;
  /**
   * Whether an observer master takes fewer syncs at a time than a greedy client sends at once. All
   * clients of an observer share its link, so they then wait several round trips behind these.
   */
  readonly #queuesBehindSyncs: boolean;
  /**
   * By connection: the zxid that its member had applied at some moment. The events up to it are due
   * one deadline later.
   */
  readonly #applied = new WeakMap<
    ConnectionChecker,
    { readonly zxid: number; readonly ms: number }
  >();
  /** By connection: the time for which its client was paused since it last had all answers. */
  readonly #pausedMs = new WeakMap<ConnectionChecker, number>();
  #checkedMs = 0;

  constructor(
    members: readonly EnsembleMember[],
    clients: readonly SimulatedClient[],
    settings: EnsembleSettings,
  ) {
    const { tickTimeMs, observerMasters, ensembleLimits } = settings;
    this.#stormMs = 5 * (patientLimitsOf(settings).syncLimitTicks + 1) * tickTimeMs;
    this.#members = members;
    this.#clients = clients;
    this.#tickTimeMs = tickTimeMs;
    this.#queuesBehindSyncs =
      observerMasters && (ensembleLimits.forwardedQuestionsMax ?? manyMax) < manyMax;
  }

  /**
   * @param servedSinceMs since when all clients are served without faults; `Infinity` before
   * @throws Violation when something is overdue
   */
  check(nowMs: number, servedSinceMs: number): void {
    const stepMs = nowMs - this.#checkedMs;
    this.#checkedMs = nowMs;
    for (const { connection, isPaused } of this.#clients) {
      if (connection === null || connection.isOver || !connection.isEstablished) continue;
      const { oldestRequestMs } = connection;
      const isQueued = this.#isBehindGreedySyncs(connection);
      const isCalm = oldestRequestMs > servedSinceMs && !connection.session.isGreedy && !isQueued;
      const calmMs = calmTicks * this.#tickTimeMs + this.#debtMs(connection);
      const boundMs = isCalm ? Math.min(calmMs, this.#stormMs) : this.#stormMs;
      // A client reads no answer while it is paused, and pauses can follow each other.
      const earlierMs = oldestRequestMs < nowMs ? (this.#pausedMs.get(connection) ?? 0) : 0;
      const pausedMs = earlierMs + (isPaused ? stepMs : 0);
      this.#pausedMs.set(connection, pausedMs);
      const allowedMs = isCalm ? boundMs : boundMs + pausedMs;
      demand(nowMs - oldestRequestMs <= allowedMs, 'every request is answered', () => {
        return `${connection.name} waits for ${nowMs - oldestRequestMs} ms`;
      });
      if (nowMs > servedSinceMs) this.#checkEvents(connection, nowMs);
    }
  }

  /**
   * Fair service holds a connection for its reconfigurations and recursive removals, for seconds if
   * the quota is tiny.
   */
  #debtMs(connection: ConnectionChecker): number {
    const limits = this.#memberOf(connection)?.config.limits;
    if (limits === undefined || limits.quotaUnits === 0) return 0;
    const longUnits = Math.max(0, reconfigUnits - limits.longRequestUnits);
    const units = connection.reconfigCount * longUnits + connection.removedCount * deletionUnits;
    return (units * fairServiceLimits.lightDivisor) / limits.quotaUnits;
  }

  #isBehindGreedySyncs(own: ConnectionChecker): boolean {
    if (!this.#queuesBehindSyncs || this.#memberOf(own)?.role !== 'observing') return false;
    return this.#clients.some(
      ({ connection }) => connection?.session.isGreedy && connection.serverHost === own.serverHost,
    );
  }

  #memberOf({ serverHost }: ConnectionChecker): EnsembleMember | undefined {
    return this.#members.find(({ host }) => host === serverHost);
  }

  #checkEvents(connection: ConnectionChecker, nowMs: number): void {
    const before = this.#applied.get(connection);
    if (before !== undefined && nowMs - before.ms < this.#tickTimeMs) return;
    if (before !== undefined) connection.checkEventsUpTo(before.zxid);
    const zxid = this.#memberOf(connection)?.lastProcessedZxid ?? 0;
    this.#applied.set(connection, { zxid, ms: nowMs });
  }
}

/** The costs in `operations.ts`. */
const reconfigUnits = 256;
const deletionUnits = 4;
const calmTicks = 2;
