import { demand } from '@meerkat/world';
import type { ConnectionChecker } from '../checkers/connection-checker.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * Every request is answered within a bound, or its connection is closed, also while the pings of
 * the connection are answered; and after the faults have ended, a watch event reaches its client
 * soon after the member has applied the transaction.
 */
export class AnswerDeadlines {
  readonly #members: readonly EnsembleMember[];
  readonly #clients: readonly SimulatedClient[];
  readonly #tickTimeMs: number;
  /**
   * By connection: the zxid that its member had applied at some moment. The events up to it are due
   * one deadline later.
   */
  readonly #applied = new WeakMap<
    ConnectionChecker,
    { readonly zxid: number; readonly ms: number }
  >();

  constructor(
    members: readonly EnsembleMember[],
    clients: readonly SimulatedClient[],
    tickTimeMs: number,
  ) {
    this.#members = members;
    this.#clients = clients;
    this.#tickTimeMs = tickTimeMs;
  }

  /**
   * @param servedSinceMs since when all clients are served without faults; `Infinity` before
   * @throws Violation when something is overdue
   */
  check(nowMs: number, servedSinceMs: number): void {
    for (const { connection } of this.#clients) {
      if (connection === null || connection.isOver || !connection.isEstablished) continue;
      const { oldestRequestMs } = connection;
      const isCalm = oldestRequestMs > servedSinceMs && !connection.session.isGreedy;
      const boundMs = (isCalm ? calmTicks : stormTicks) * this.#tickTimeMs;
      demand(nowMs - oldestRequestMs <= boundMs, 'every request is answered', () => {
        return `${connection.name} waits for ${nowMs - oldestRequestMs} ms`;
      });
      if (nowMs > servedSinceMs) this.#checkEvents(connection, nowMs);
    }
  }

  #checkEvents(connection: ConnectionChecker, nowMs: number): void {
    const before = this.#applied.get(connection);
    if (before !== undefined && nowMs - before.ms < this.#tickTimeMs) return;
    if (before !== undefined) connection.checkEventsUpTo(before.zxid);
    const member = this.#members.find(({ host }) => host === connection.serverHost);
    const zxid = member?.lastProcessedZxid ?? 0;
    this.#applied.set(connection, { zxid, ms: nowMs });
  }
}

const calmTicks = 2;
/** Four network hops, each with the longest delay that a link tolerates, and a paused member. */
const stormTicks = 30;
