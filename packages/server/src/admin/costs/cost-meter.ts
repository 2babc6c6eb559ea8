import type { CostRates } from '@meerkat/api';
import {
  type ClientConnection,
  type ClientRequest,
  type Clock,
  type CostObserver,
  defaultLimits,
  type Replica,
  type TimerListener,
} from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';
import type { MemberRates } from '../inquiries/questions.ts';
import { type Totals, totalsOf, unitMs, usersOf } from '../sessions/session-facts.ts';
import { CostTable, type Group, groups } from './cost-table.ts';
import { subtreesOf } from './subtrees.ts';

/**
 * Measures what the clients of this member cost, by address, user and subtree.
 *
 * A connection only counts. Its counters are collected once a second, and when it closes. Subtrees
 * are sampled: the first requests of a second count exactly, and later ones stand for more and more
 * of the work before them. So the cost of measuring hardly grows with the load.
 */
export class CostMeter implements CostObserver, TimerListener {
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #marks = new WeakMap<ClientConnection, Mark>();
  /** The sums of the current period and of the one before. */
  #periods: readonly Period[];
  /** The work of the requests since the last sample that were too small to count by themselves. */
  #requests = 0;
  #units = 0;
  #bytes = 0;
  /** Number of samples in this second. */
  #samples = 0;

  /** Becomes the observer of the replica's costs. */
  constructor(replica: Replica, clock: Clock) {
    this.#replica = replica;
    this.#clock = clock;
    this.#periods = [periodFrom(clock.monotonicMs())];
    replica.intake.costObserver = this;
    clock.startTimer(adminLimits.sampleIntervalMs, this, 0);
  }

  /** See `CostObserver`. */
  onCost(request: ClientRequest, requests: number, units: number, bytes: number): void {
    const stepUnits = this.#samples >> 1;
    if (units > stepUnits) return this.#sample(request, requests, units, bytes);
    this.#requests += requests;
    this.#units += units;
    this.#bytes += bytes;
    if (this.#units <= stepUnits) return;
    this.#sample(request, this.#requests, this.#units, this.#bytes);
    this.#requests = this.#units = this.#bytes = 0;
  }

  /** See `CostObserver`. */
  onClosed(connection: ClientConnection): void {
    this.#collect(connection);
  }

  onTimer(): void {
    this.#clock.startTimer(adminLimits.sampleIntervalMs, this, 0);
    this.#samples = 0;
    for (const connection of this.#replica.intake.connections.all()) {
      // All writes wait for the pending ones, however few bytes per second the disks and links
      // take.
      const isAhead = connection.pendingBytes >= defaultLimits.writeWindowBytesMin;
      this.#collect(connection, isAhead ? adminLimits.sampleIntervalMs : 0);
    }
    const [current] = this.#periods as [Period];
    const nowMs = this.#clock.monotonicMs();
    current.endMs = nowMs;
    if (nowMs - current.startMs >= adminLimits.costPeriodMs) {
      this.#periods = [periodFrom(nowMs), current];
    }
  }

  /** Returns the rates of the last periods. */
  rates(): MemberRates {
    const [address, user, subtree] = groups.map((group) => [...this.#ratesOf(group).entries()]);
    return { address, user, subtree } as MemberRates;
  }

  /** The load of the address that costs most. */
  get highestLoad(): number {
    return this.#ratesOf('address').ranked()[0]?.load ?? 0;
  }

  #ratesOf(group: Group): CostTable {
    const spanMs = this.#periods.reduce((sum, { startMs, endMs }) => sum + endMs - startMs, 0);
    const rates = new CostTable();
    for (const period of this.#periods) {
      for (const [name, sums] of period[group].entries()) {
        rates.add(name, sums, 1000 / Math.max(spanMs, 1000));
      }
    }
    return rates;
  }

  /** @param leastWaitMs the time that counts as its wait in any case */
  #collect(connection: ClientConnection, leastWaitMs = 0): void {
    const { address, authIds, stats, transferredBytes, waitedMs, hasCreatedSession } = connection;
    const mark = this.#marks.get(connection);
    if (mark?.bytes === transferredBytes && mark.waitedMs === waitedMs && leastWaitMs === 0) return;
    const totals = totalsOf(connection);
    const before = mark ?? { received: 0, timeMs: 0, bytes: 0, waitedMs: 0 };
    const isNew = hasCreatedSession && mark?.hasCreatedSession !== true;
    const sums: CostRates = {
      // `crst` resets the number of requests.
      requestsPerSecond: Math.max(0, stats.received - before.received),
      timeMsPerSecond: totals.timeMs - before.timeMs,
      bytesPerSecond: totals.bytes - before.bytes,
      waitMsPerSecond: Math.max(totals.waitedMs - before.waitedMs, leastWaitMs),
      newSessionsPerSecond: isNew ? 1 : 0,
    };
    const users = mark?.authIds === authIds ? mark.users : usersOf(this.#replica, authIds);
    this.#marks.set(connection, { ...totals, hasCreatedSession, authIds, users });
    const [current] = this.#periods as [Period];
    current.address.add(address, sums);
    for (const user of users) current.user.add(user, sums);
  }

  #sample(request: ClientRequest, requests: number, units: number, bytes: number): void {
    const sums = {
      requestsPerSecond: requests,
      timeMsPerSecond: units * unitMs,
      bytesPerSecond: bytes,
    };
    this.#samples++;
    for (const path of subtreesOf(request)) this.#periods[0]?.subtree.add(path, sums);
  }
}

/** The state of a connection when it was last collected. */
interface Mark extends Totals, Pick<ClientConnection, 'hasCreatedSession' | 'authIds'> {
  readonly users: readonly string[];
}

/** Its tables have sums in the fields of the rates. */
interface Period extends Readonly<Record<Group, CostTable>> {
  readonly startMs: number;
  endMs: number;
}

function periodFrom(startMs: number): Period {
  const [address, user, subtree] = [new CostTable(), new CostTable(), new CostTable()];
  return { startMs, endMs: startMs, address, user, subtree };
}
