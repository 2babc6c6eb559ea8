import type { CostRates, Session } from '@meerkat/api';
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
import type { ConnectionRates, MemberRates } from '../inquiries/questions.ts';
import { noTotals, rateBetween, ratesBetween } from '../sessions/request-rates.ts';
import { type Totals, totalsOf, unitMs, usersOf } from '../sessions/session-facts.ts';
import { CostTable, type Group } from './cost-table.ts';
import { countedPathsOf } from './subtrees.ts';

/**
 * Measures what the clients of this member cost, by address, user and subtree.
 *
 * A connection only counts. Its counters are collected once a second, and when it closes. Subtrees
 * are sampled: the first requests of a second count exactly, and later ones are drawn with a chance
 * that grows with their work. So the cost of measuring hardly grows with the load.
 */
export class CostMeter implements CostObserver, TimerListener {
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #marks = new WeakMap<ClientConnection, Mark>();
  /** The sums of the current period and of the one before. */
  #periods: readonly Period[];
  /** The work until the next sample, in cost units. */
  #unitsLeft = 0;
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
    this.#unitsLeft -= units;
    if (this.#unitsLeft > 0) return;
    // With exponential gaps, the chance of a request depends neither on its neighbours nor on a
    // rhythm of the load. A sample stands for the requests of its own kind that were not drawn.
    const weight = 1 / -Math.expm1(-units / this.#gapUnits);
    this.#sample(request, weight * requests, weight * units, weight * bytes);
    this.#unitsLeft = -this.#gapUnits * Math.log(1 - Math.random());
  }

  /** See `CostObserver`. */
  onClosed(connection: ClientConnection): void {
    this.#collect(connection);
  }

  onTimer(): void {
    this.#clock.startTimer(adminLimits.sampleIntervalMs, this, 0);
    this.#samples = this.#unitsLeft = 0;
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
    const of = (table: Table): [string, CostRates][] => [...this.#ratesOf(table).entries()];
    return { address: of('address'), user: of('user'), subtree: of('subtree'), znode: of('znode') };
  }

  /** Returns the rates of one connection in the last periods. */
  ratesOfConnection(connection: ClientConnection): ConnectionRates & Pick<Session, 'limit'> {
    const { startMs } = this.#periods.at(-1) as Period;
    const spanMs = this.#clock.monotonicMs() - Math.max(startMs, connection.openedMs);
    const before = totalsAt(startMs, this.#marks.get(connection));
    const limit = connection.rules?.limit;
    const waitMsPerSecond = rateBetween(before.limitedMs, connection.limitedMs, spanMs);
    return {
      ...ratesBetween(before, totalsOf(connection), spanMs),
      ...(limit && { limit: { ...limit, waitMsPerSecond } }),
    };
  }

  /** The load of the address that costs most. */
  get highestLoad(): number {
    return this.#ratesOf('address').ranked()[0]?.load ?? 0;
  }

  /** The average work between two samples. */
  get #gapUnits(): number {
    return Math.max(0, this.#samples - adminLimits.exactCostSamples);
  }

  #ratesOf(table: Table): CostTable {
    // Paths are counted at once, and connections only at the end of a second.
    const isOfPaths = table === 'subtree' || table === 'znode';
    const endMs = isOfPaths ? this.#clock.monotonicMs() : (this.#periods[0] as Period).endMs;
    const spanMs = endMs - (this.#periods.at(-1) as Period).startMs;
    const rates = new CostTable();
    for (const period of this.#periods) {
      for (const [name, sums] of period[table].entries()) {
        rates.add(name, sums, 1000 / Math.max(spanMs, 1000));
      }
    }
    return rates;
  }

  /** @param leastWaitMs the time that counts as its wait in any case */
  #collect(connection: ClientConnection, leastWaitMs = 0): void {
    const { address, authIds, stats, transferredBytes, waitedMs, hasCreatedSession } = connection;
    const mark = this.#marks.get(connection);
    const before = mark?.totals ?? noTotals;
    const hasWaited = before.waitedMs !== waitedMs || before.limitedMs !== connection.limitedMs;
    const isIdle = before.bytes === transferredBytes && !hasWaited;
    if (mark !== undefined && isIdle && leastWaitMs === 0) return;
    const totals = totalsOf(connection);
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
    const [current] = this.#periods as [Period];
    const starts =
      mark?.starts[0]?.startMs === current.startMs
        ? mark.starts
        : [{ startMs: current.startMs, totals: before }, ...(mark?.starts.slice(0, 1) ?? [])];
    this.#marks.set(connection, { totals, starts, hasCreatedSession, authIds, users });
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
    const [current] = this.#periods as [Period];
    const { subtrees, znode } = countedPathsOf(request);
    for (const path of subtrees) current.subtree.add(path, sums);
    if (znode !== undefined) current.znode.add(znode, sums);
  }
}

/** The state of a connection when it was last collected. */
interface Mark extends Pick<ClientConnection, 'hasCreatedSession' | 'authIds'> {
  readonly totals: Totals;
  /** The totals at the start of the last two periods in which it was active, newest first. */
  readonly starts: readonly { readonly startMs: number; readonly totals: Totals }[];
  readonly users: readonly string[];
}

/** Returns the totals of a connection at the start of one of the last two periods. */
function totalsAt(startMs: number, mark: Mark | undefined): Totals {
  const start = mark?.starts.findLast((each) => each.startMs >= startMs);
  return (start ?? mark)?.totals ?? noTotals;
}

type Table = Group | 'znode';

/** Its tables have sums in the fields of the rates. */
interface Period extends Readonly<Record<Table, CostTable>> {
  readonly startMs: number;
  endMs: number;
}

function periodFrom(startMs: number): Period {
  const [address, user, subtree] = [new CostTable(), new CostTable(), new CostTable()];
  const znode = new CostTable(adminLimits.costZnodesMax);
  return { startMs, endMs: startMs, address, user, subtree, znode };
}
