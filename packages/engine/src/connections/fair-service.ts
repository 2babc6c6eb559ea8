import { Budget } from '../base/budget.ts';
import { fairServiceLimits, type Limits } from '../base/limits.ts';
import { type ClientConnection, ConnectionPhase } from './client-connection.ts';
import type { TurnBudget } from './turn-budget.ts';
import { WriteWindow } from './write-window.ts';

/**
 * Decides which connections have to wait (`docs/reference/limits.md`). A request is never
 * interrupted or refused: it runs, and the next one of its connection waits. There are four
 * reasons to wait.
 *
 * **The thread.** Work is counted in the cost units of `operations.ts`. A connection is *light*
 * while it uses a small part of a quota, and *heavy* otherwise. While light ones send requests or
 * pings, a heavy one gets one quota per turn, which keeps turns short on a slow machine, and one
 * per millisecond, which leaves most turns to the others on a fast one. The quota grows with the
 * pauses between the light requests, since a longer turn then delays few of them. The heavy
 * connections of an address share one quota, so that more connections do not make a flood stronger.
 *
 * **The disks and links.** Large writes wait for room in the `WriteWindow`.
 *
 * **A rule** limits the rate of the client.
 *
 * **The audit log** is behind, and the client causes many of its events (`AuditFlood`).
 */
export class FairService {
  readonly #limits: Limits;
  readonly #clock: { readonly nowMs: number };
  readonly #turn: TurnBudget;
  /** Cost at which a connection's requests are settled. */
  readonly #quota: number;
  readonly #growthMax: number;
  readonly #window: WriteWindow;
  readonly #accounts = new Map<ClientConnection, Account>();
  readonly #addresses = new Map<string, AddressAccount>();
  readonly #overQuota = new Set<Account>();
  readonly #lightConnections = new LastSeen<number>();
  readonly #lightAddresses = new LastSeen<string>();
  /** The moving average of the pauses between light requests, ms. */
  #pauseMs = 0;
  readonly #onOverQuota: (connection: ClientConnection) => void;
  readonly #flood: Flood | null;

  /** @param onOverQuota called when a connection has to wait for others, for longer than a turn */
  constructor(
    limits: Limits,
    clock: { readonly nowMs: number },
    turn: TurnBudget,
    flood: Flood | null,
    onOverQuota: (connection: ClientConnection) => void,
  ) {
    this.#flood = flood;
    this.#limits = limits;
    this.#clock = clock;
    this.#turn = turn;
    this.#quota = limits.quotaUnits;
    this.#growthMax = limits.quotaGrowthMax;
    this.#window = new WriteWindow(limits, clock);
    this.#onOverQuota = onOverQuota;
  }

  /** Number of connections that wait. */
  get overQuotaCount(): number {
    return this.#overQuota.size;
  }

  /** Notes that a connection has sent requests or pings. */
  noteActive(connection: ClientConnection): void {
    const { nowMs } = this.#clock;
    if (nowMs < connection.heavyUntilMs) return;
    const pauseMs = Math.min(nowMs - this.#lightConnections.ms, this.#growthMax);
    this.#pauseMs += (pauseMs - this.#pauseMs) / averagedPauses;
    this.#lightConnections.note(connection.id, nowMs);
    this.#lightAddresses.note(connection.address, nowMs);
  }

  /**
   * Charges work to a connection and to the turn. May set `connection.isOverQuota`, like the
   * methods below.
   *
   * @param longUnits by how much a request exceeds `longRequestUnits`
   */
  charge(connection: ClientConnection, units: number, longUnits = 0): void {
    this.#turn.spend(units);
    connection.unsettledUnits += units;
    if (connection.unsettledUnits >= this.#quota || longUnits > 0) {
      this.#settle(connection, longUnits);
    }
  }

  /** Charges a request or a reply to the rules that limit a connection, if it has any. */
  chargeRules(connection: ClientConnection, requests: number, bytes: number): void {
    const { nowMs } = this.#clock;
    const waitMs = connection.rules?.spend(requests, bytes, nowMs) ?? 0;
    if (waitMs <= 0 || connection.phase === ConnectionPhase.closed) return;
    const account = this.#accountOf(connection);
    if (!connection.isOverQuota) account.deadlineMs = never;
    this.#hold(account);
    account.limitedUntilMs = Math.max(account.limitedUntilMs, nowMs + waitMs);
  }

  /** Counts a write that a connection has submitted. */
  onSubmitted(connection: ClientConnection, bytes: number): void {
    this.#window.add(connection, bytes);
    this.holdLargeWriter(connection);
  }

  /** Counts the answer to a write. */
  onAnswered(connection: ClientConnection, receivedMs: number): void {
    this.#window.remove(connection, connection.pendingWrites + 1, this.#clock.nowMs - receivedMs);
  }

  /** Lets a connection wait if it sends large writes, and the window is full. */
  holdLargeWriter(connection: ClientConnection): void {
    if (!this.#window.isFullFor(connection) || this.#quota === 0 || connection.isOverQuota) return;
    const account = this.#accountOf(connection);
    // It keeps its deadline until a write has run, however often others have taken the room.
    if (account.deadlineMs !== never && this.#clock.nowMs >= account.deadlineMs) return;
    this.#hold(account);
    this.#onOverQuota(connection);
  }

  /**
   * Lets a connection wait if it floods the audit log.
   *
   * @param newBytes size of the input that it is about to run
   */
  holdFlooder(connection: ClientConnection, newBytes: number): void {
    if (this.#flood?.isActive !== true || connection.isOverQuota) return;
    if (!this.#floods(connection, newBytes)) return;
    const account = this.#accountOf(connection);
    account.deadlineMs = never;
    this.#hold(account);
    this.#onOverQuota(connection);
  }

  #floods(connection: ClientConnection, unreadBytes: number): boolean {
    const inputBytes = connection.frames.partialBytes + unreadBytes;
    const mustWait = this.#flood?.mustWait(connection, inputBytes) === true;
    return mustWait && connection.phase === ConnectionPhase.open;
  }

  /** Starts a turn: releases the connections that have paid, or are no longer in the way. */
  releaseDue(): void {
    const { nowMs } = this.#clock;
    for (const { address } of this.#overQuota) address.hasReleased = false;
    for (const account of this.#overQuota) {
      const { connection, address } = account;
      if (account.countedMs >= account.limitedUntilMs) {
        connection.waitedMs += nowMs - account.countedMs;
      } else connection.limitedMs += nowMs - account.countedMs;
      account.countedMs = nowMs;
      if (this.#mustWait(account)) continue;
      address.hasReleased = true;
      connection.isOverQuota = false;
      this.#overQuota.delete(account);
    }
  }

  /** Removes a closed connection. */
  forget(connection: ClientConnection): void {
    this.#window.remove(connection, 1, Infinity);
    const account = this.#accounts.get(connection);
    if (account === undefined) return;
    this.#accounts.delete(connection);
    this.#overQuota.delete(account);
    if (--account.address.connections === 0) this.#addresses.delete(connection.address);
  }

  #settle(connection: ClientConnection, longUnits: number): void {
    const units = connection.unsettledUnits;
    connection.unsettledUnits = 0;
    connection.settledUnits += units;
    if (this.#quota === 0 || connection.phase === ConnectionPhase.closed) return;
    const { nowMs } = this.#clock;
    const account = this.#accountOf(connection);
    if (!connection.isOverQuota) account.deadlineMs = never;
    if (this.#exceedsLight(account, units) || longUnits > 0) {
      connection.heavyUntilMs = Math.max(connection.heavyUntilMs, nowMs + activeMs);
    }
    if (nowMs >= connection.heavyUntilMs || !this.#isContended(connection)) return;
    const { address } = account;
    address.heavyUntilMs = nowMs + activeMs;
    // The current pause counts only in part, because a long turn must not earn a longer one.
    const silentMs = nowMs - this.#lightConnections.ms;
    const pauseMs = Math.max(1, this.#pauseMs, silentMs / averagedPauses);
    const quota = this.#quota * Math.min(pauseMs, this.#growthMax);
    let waitMs = account.quota.spend(units / quota, nowMs, debtMsMax);
    if (this.#isAddressContended(connection)) {
      waitMs = Math.max(waitMs, address.quota.spend(units / quota, nowMs, debtMsMax));
    }
    if (longUnits > 0) {
      const longMs = (longUnits / quota) * lightDivisor;
      waitMs = Math.max(waitMs, address.long.spend(longMs, nowMs, debtMsMax));
    }
    account.turnUnits += units;
    if (waitMs > 0 || account.turnUnits >= quota || longUnits > 0) this.#delay(account, waitMs);
  }

  /** Spends the budget of a light connection. Returns whether it is overdrawn. */
  #exceedsLight(account: Account, units: number): boolean {
    const { nowMs } = this.#clock;
    const { address, light, settledMs } = account;
    const costMs = (units / this.#quota) * lightDivisor;
    account.settledMs = nowMs;
    // Many connections must not multiply the burst that a light one is allowed.
    const isFurtherBurst =
      nowMs === settledMs &&
      (nowMs < address.heavyUntilMs || address.bursts.spend(costMs, nowMs, 1) > 0);
    return light.spend(costMs, nowMs, 1) > 0 || isFurtherBurst;
  }

  /** Delays a heavy connection for a turn, and for `waitMs` if that is positive. */
  #delay(account: Account, waitMs: number): void {
    const { connection } = account;
    this.#hold(account);
    if (waitMs <= 0) return;
    const dueMs = Math.max(account.dueMs, this.#clock.nowMs + waitMs);
    account.dueMs = Math.min(dueMs, account.deadlineMs);
    // Waiting does not make a connection light.
    connection.heavyUntilMs = account.dueMs + activeMs;
    this.#onOverQuota(connection);
  }

  /** Stops a connection until `releaseDue` finds no reason to wait. */
  #hold(account: Account): void {
    const { connection } = account;
    if (connection.isOverQuota) return;
    const { nowMs } = this.#clock;
    connection.isOverQuota = true;
    // Clients ping after a third of their timeout and give up after two thirds.
    if (account.deadlineMs === never) account.deadlineMs = nowMs + connection.sessionTimeoutMs / 4;
    account.dueMs = account.countedMs = nowMs;
    account.turnUnits = 0;
    this.#overQuota.add(account);
  }

  #mustWait({ connection, address, dueMs, deadlineMs, limitedUntilMs }: Account): boolean {
    const { nowMs } = this.#clock;
    // No deadline: many connections would otherwise overflow the log with one request each.
    if (this.#floods(connection, connection.backlog?.length ?? 0)) return true;
    if (nowMs >= deadlineMs) return false;
    if (nowMs < limitedUntilMs && connection.rules !== null) return true;
    if (this.#window.isFullFor(connection) && this.#quota > 0) return true;
    if (!this.#isContended(connection)) return false;
    return nowMs < dueMs || (address.hasReleased && this.#isAddressContended(connection));
  }

  #isAddressContended({ address }: ClientConnection): boolean {
    return this.#clock.nowMs - this.#lightAddresses.otherThan(address) < activeMs;
  }

  #isContended({ id }: ClientConnection): boolean {
    return this.#clock.nowMs - this.#lightConnections.otherThan(id) < activeMs;
  }

  /** A connection gets its account when it has used its first quota, or has to wait. */
  #accountOf(connection: ClientConnection): Account {
    const known = this.#accounts.get(connection);
    if (known !== undefined) return known;
    const address = this.#addresses.get(connection.address) ?? {
      connections: 0,
      hasReleased: false,
      heavyUntilMs: never,
      bursts: new Budget(activeMs),
      quota: new Budget(burstMs),
      long: new Budget(this.#limits.longRequestCreditMs),
    };
    address.connections++;
    this.#addresses.set(connection.address, address);
    const account = {
      connection,
      address,
      light: new Budget(activeMs),
      quota: new Budget(burstMs),
      turnUnits: 0,
      settledMs: never,
      countedMs: never,
      dueMs: never,
      limitedUntilMs: never,
      deadlineMs: never,
    };
    this.#accounts.set(connection, account);
    return account;
  }
}

const { activeMs, averagedPauses, burstMs, debtMsMax, lightDivisor } = fairServiceLimits;
const never = Number.NEGATIVE_INFINITY;

/** See `AuditFlood`. */
interface Flood {
  readonly isActive: boolean;
  mustWait(connection: ClientConnection, inputBytes: number): boolean;
}

interface Account {
  readonly connection: ClientConnection;
  readonly address: AddressAccount;
  /** The connection becomes heavy when this is overdrawn. */
  readonly light: Budget;
  readonly quota: Budget;
  /** Cost of its work as a heavy connection since it last waited. */
  turnUnits: number;
  /** When it last used up a quota. */
  settledMs: number;
  /** Until when its wait is in `connection.waitedMs`. */
  countedMs: number;
  /** When its debt is paid. */
  dueMs: number;
  /** When its rules allow the next request. */
  limitedUntilMs: number;
  /** When it is released in any case. */
  deadlineMs: number;
}

/** Each connection waits for the debt that it found, so those of one address take turns. */
interface AddressAccount {
  /** Number of accounts that refer to it. */
  connections: number;
  /** Whether one of those was released in this turn. */
  hasReleased: boolean;
  /** Until when it counts as having a heavy connection. */
  heavyUntilMs: number;
  /** For its light connections that use several quotas at once. */
  readonly bursts: Budget;
  readonly quota: Budget;
  /** For long requests. */
  readonly long: Budget;
}

/** Tells in constant space when any key except a given one was last seen. */
class LastSeen<Key> {
  /** When any key was last seen. */
  ms: number = never;
  #key: Key | null = null;
  #otherMs = never;

  note(key: Key, nowMs: number): void {
    if (key !== this.#key) this.#otherMs = this.ms;
    this.#key = key;
    this.ms = nowMs;
  }

  otherThan(key: Key): number {
    return key === this.#key ? this.#otherMs : this.ms;
  }
}
