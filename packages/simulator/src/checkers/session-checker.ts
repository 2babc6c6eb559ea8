import { formatZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { ModelHistory, ModelVersion } from './model-history.ts';
import type { SessionRecord } from './session-record.ts';
import type { TouchedSessions } from './touched-sessions.ts';

/**
 * Checks that sessions live as long as their clients are active, and ephemeral znodes as long as
 * their sessions.
 *
 * A leader may not let a session expire
 * - within the first session timeout of its leadership;
 * - within a session timeout of a packet that it must know of (see `TouchedSessions`), with any
 *   faults;
 * - without faults, within a session timeout of a request that a server has answered and that the
 *   leader must know of. Members report at the next PING, at most half a tick later, and observers
 *   behind a follower at most a tick later. The packets need at most a fifth of a tick.
 *
 * Until a new leader has heard of a client, it counts the first timeout of the session.
 *
 * A member may not let a local session expire within a session timeout of a packet that has arrived
 * there.
 *
 * These promises end when the client sends closeSession: later packets do not extend the session.
 *
 * A client that was silent for its whole timeout and comes back to a member can still expire,
 * because the leader does not know of it yet. An expiry is checked when the leader decides it, but
 * only a committed one counts. Timeouts are measured by the leader's clock, which may be a little
 * fast.
 */
export class SessionChecker {
  /** When the faults ended. Before that, a correct member may miss packets of its clients. */
  calmSinceMs: number = Number.POSITIVE_INFINITY;
  readonly #history: ModelHistory;
  readonly #clock: { monotonicMs(): number };
  readonly #tickTimeMs: number;
  readonly #records = new Set<SessionRecord>();
  readonly #allRecords: SessionRecord[] = [];
  readonly #heard: TouchedSessions;
  /** By session and epoch: why an expiry was too early, until it is committed. */
  readonly #earlyExpiries = new Map<string, string>();
  /** When a leader let a session expire, and since when it had led; by session and epoch. */
  readonly #decisions = new Map<string, { readonly ms: number; readonly ledSinceMs: number }>();

  constructor(
    history: ModelHistory,
    clock: { monotonicMs(): number },
    heard: TouchedSessions,
    tickTimeMs: number,
  ) {
    this.#history = history;
    this.#clock = clock;
    this.#heard = heard;
    this.#tickTimeMs = tickTimeMs;
  }

  /**
   * Starts to check a client's session, until the session ends. The client's process may end
   * earlier.
   */
  watch(record: SessionRecord): void {
    this.#records.add(record);
    this.#allRecords.push(record);
  }

  /** Records that a leader expires a session. This has no effect unless it is committed. */
  onExpired(leader: EnsembleMember, name: string): void {
    const isLocal = this.#history.isLocalAt(this.#history.last, name);
    if (leader.role !== 'leading' && !isLocal) return;
    const nowMs = this.#clock.monotonicMs();
    this.#decisions.set(`${name} ${leader.epoch}`, { ms: nowMs, ledSinceMs: leader.roleSinceMs });
    for (const record of this.#records) {
      if (record.name !== name || record.isClosing) continue;
      const heardMs = this.#heard.newestKnownTo(leader, record);
      const [sinceMs, what] =
        heardMs === null ? [leader.roleSinceMs, 'it began to lead'] : [heardMs, 'it was heard'];
      // A new leader counts the first timeout of a session until it hears of the client.
      const firstMs = heardMs === null ? this.#history.timeoutOf(name) : Infinity;
      const timeoutMs = Math.min(firstMs, record.shortestTimeoutSince(sinceMs));
      if (nowMs - sinceMs >= patienceOf(timeoutMs) || (isLocal && heardMs === null)) continue;
      const why = `${name} is expired by ${leader.id} ${nowMs - sinceMs} ms after ${what}, of ${timeoutMs}`;
      demand(!isLocal, 'a session does not expire while its client is active', () => why);
      this.#earlyExpiries.set(`${name} ${leader.epoch}`, why);
    }
  }

  /**
   * A transaction is committed.
   *
   * @throws Violation when it ends a session whose client was active within its timeout
   */
  onCommitted(version: ModelVersion): void {
    this.checkEphemerals(version);
    if (version.write?.kind !== 'closeSession') return;
    const decision = `${version.session} ${Math.floor(version.zxid / 2 ** 32)}`;
    const hasty = this.#earlyExpiries.get(decision);
    demand(
      hasty === undefined,
      'a session does not expire while its client is active',
      () => hasty ?? '',
    );
    const { ms = this.#clock.monotonicMs(), ledSinceMs } = this.#decisions.get(decision) ?? {};
    this.onEnded(version.session, version.zxid, ms, ledSinceMs);
    for (const record of this.#records) {
      if (record.name === version.session) this.#records.delete(record);
    }
  }

  /**
   * Checks a session that ends at `nowMs`, on the clock that times client activity.
   * @param ledSinceMs of the leader that has decided it
   * @throws Violation when there are no faults, and its client was active in time and did not close
   *   it
   */
  onEnded(session: string, zxid: number, nowMs: number, ledSinceMs = 0): void {
    for (const record of this.#records) {
      if (record.name !== session || record.isClosing) continue;
      const heardMs = record.newestAnswered(nowMs - knownWithinTicks * this.#tickTimeMs);
      // Followers report twice per tick. Reports from before the faults ended may have been lost.
      if (heardMs < this.calmSinceMs + 2 * this.#tickTimeMs) continue;
      // A leader that came later knows only the timeout with which the session was created.
      const firstMs = heardMs < ledSinceMs ? record.firstTimeoutMs : Infinity;
      const timeoutMs = Math.min(firstMs, record.shortestTimeoutSince(heardMs));
      demand(
        nowMs - heardMs >= patienceOf(timeoutMs),
        'a session does not expire while its client is active',
        () => {
          return `${record.name} ends at ${formatZxid(zxid)}, ${nowMs - heardMs} ms after its last activity, of ${record.timeoutMs}`;
        },
      );
    }
  }

  /**
   * Call it when the ensemble is idle.
   * @throws Violation when a live session was reported as expired
   */
  checkEnd(): void {
    for (const record of this.#allRecords) {
      if (!record.mustHaveEnded || record.name === '') continue;
      const lives = this.#history.last.sessions.has(record.name);
      demand(!lives, 'a live session is never reported as expired', () => {
        return `${record.name} was reported as expired but is alive`;
      });
    }
  }

  /** @throws Violation when a transaction creates an ephemeral znode of a session that has ended */
  checkEphemerals(version: ModelVersion): void {
    for (const change of version.changes) {
      if (change.kind !== 'create') continue;
      const owner = version.tree.get(change.path)?.owner ?? '';
      demand(
        owner === '' || version.sessions.has(owner),
        'ephemerals live as long as their session',
        () => {
          return `${change.path} is made by ${owner} at ${formatZxid(version.zxid)}, which has ended`;
        },
      );
    }
  }
}

/**
 * Minimum lifetime of a session after its last activity, ms, on a clock other than the leader's.
 */
function patienceOf(timeoutMs: number): number {
  return timeoutMs / fastestRate - 1;
}

/**
 * Time for a member's report to reach the leader without faults, on the slowest clocks. See above.
 */
const knownWithinTicks = 1.2;

/** The fastest clock rate in the simulation, with a margin. */
const fastestRate = 1.04;
