import { formatLong } from '@meerkat/protocol';
import { demand, type PeerFabric } from '@meerkat/world';
import type { AllowanceId } from '../allowances/allowance-table.ts';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { liveShare, shareToMove } from './expiry-checker.ts';
import type { ModelVersion } from './model-history.ts';
import type { SessionRecord } from './session-record.ts';

/** The last moment at which a member was seen to hold the connection of a session. */
interface Held {
  readonly member: EnsembleMember;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly record: SessionRecord;
}

interface Blame {
  readonly why: string;
  /** The allowance whose condition holds, if any. */
  readonly excuse: AllowanceId | null;
}

/**
 * Checks that a hold costs no session: when a member closes a held connection, a live client has a
 * third of its timeout left to move (`guarantees.md`). How long the hold lasts does not matter.
 *
 * The promise is for clients that can move and want to: a local session belongs to its member, a
 * client that has sent closeSession ends its session itself, and the greedy client may be
 * disconnected at any time.
 */
export class HoldChecker {
  readonly #members: readonly EnsembleMember[];
  readonly #clients: readonly { readonly record: SessionRecord }[];
  readonly #fabric: PeerFabric;
  readonly #tickTimeMs: number;
  readonly #allowances: Allowances;
  /** By session. */
  readonly #held = new Map<string, Held>();
  /** The same for members that were paused during the hold. */
  readonly #heldInPause = new Map<string, Held>();
  /** By session and epoch: why a hold is to blame for an expiry, until that is committed. */
  readonly #blames = new Map<string, Blame>();
  /** When a link was last slow beside ZooKeeper. Without a lease, a PING's age is unknown. */
  #slowMs = Number.NEGATIVE_INFINITY;

  constructor(
    members: readonly EnsembleMember[],
    clients: readonly { readonly record: SessionRecord }[],
    fabric: PeerFabric,
    tickTimeMs: number,
    allowances: Allowances,
  ) {
    this.#allowances = allowances;
    this.#members = members;
    this.#clients = clients;
    this.#fabric = fabric;
    this.#tickTimeMs = tickTimeMs;
  }

  /** Notes the held connections. */
  observe(nowMs: number): void {
    for (const member of this.#members) {
      const peers = this.#members.some(({ isJava }) => isJava) ? this.#members : [];
      const delays = peers.map(({ host }) => this.#fabric.delayMs(member.host, host));
      if (delays.some((ms) => ms > 0 && Number.isFinite(ms))) this.#slowMs = nowMs;
      const { replica, role, roleSinceMs: sinceMs } = member;
      if (role !== 'looking' || replica === null) continue;
      const held = member.wasPausedSince(sinceMs) ? this.#heldInPause : this.#held;
      for (const { session } of replica.intake.isHolding ? replica.intake.connections.all() : []) {
        const name = session === null ? null : formatLong(session.idHi, session.idLo);
        const record = this.#clients.find((client) => client.record.name === name)?.record;
        if (record === undefined || record.isGreedy || record.isLocal) continue;
        held.set(record.name, { member, sinceMs, untilMs: nowMs, record });
      }
    }
  }

  /** Records that a leader expires a session. This has no effect unless it is committed. */
  onExpired(leader: EnsembleMember, name: string, nowMs: number): void {
    this.observe(nowMs);
    const running = this.#blameOf(this.#held.get(name), nowMs);
    const paused = this.#blameOf(this.#heldInPause.get(name), nowMs);
    const blame = running ?? (paused && { why: paused.why, excuse: 'paused-hold' as const });
    if (blame !== null) this.#blames.set(`${name} ${leader.epoch}`, blame);
  }

  /** @throws Violation when the transaction ends a session that a hold has left too little time */
  onCommitted({ write, session, zxid }: ModelVersion): void {
    if (write?.kind !== 'closeSession') return;
    const blame = this.#blames.get(`${session} ${Math.floor(zxid / 2 ** 32)}`);
    if (blame === undefined) return;
    const { why, excuse } = blame;
    demand(excuse !== null && this.#allowances.allow(excuse), 'a hold costs no session', () => why);
  }

  /** Returns null if the hold has left its client enough time before an expiry now. */
  #blameOf(held: Held | undefined, nowMs: number): Blame | null {
    if (held === undefined || held.record.isClosing) return null;
    const { member, sinceMs, untilMs, record } = held;
    const timeoutMs = record.shortestTimeoutSince(sinceMs);
    const leftMs = nowMs - untilMs;
    if (leftMs >= shareToMove * timeoutMs) return null;
    const why = `${record.name} of ${record.timeoutMs} ms expires ${leftMs} ms after ${member.id} has held it`;
    const hasLease = !this.#members.some(({ isJava }) => isJava);
    if (!hasLease && leftMs < this.#owedWithoutLeaseMs(held, timeoutMs, nowMs))
      return { why, excuse: null };
    if (longestSilenceMs(held, sinceMs - timeoutMs) > liveShare * timeoutMs) return null;
    return { why, excuse: hasLease ? null : 'hold-beside-zookeeper' };
  }

  /** The time from the end of a hold to an expiry that a client still gets beside ZooKeeper. */
  #owedWithoutLeaseMs(held: Held, timeoutMs: number, nowMs: number): number {
    // Without a lease, the timeout counts from the client's last packet that the leader knows of.
    // Members report twice per tick, so each member on the way may be a tick late.
    const lateMs = (held.member.isVoter ? 1 : 2) * this.#tickTimeMs;
    const fromMs = nowMs - timeoutMs - lateMs;
    if (this.#slowMs >= fromMs || held.sinceMs <= fromMs) return 0;
    return (2 * timeoutMs) / 3 - longestSilenceMs(held, fromMs) - lateMs;
  }
}

/** The longest time without a packet of the client at its member, from `fromMs` to the hold. */
function longestSilenceMs({ member, sinceMs, record }: Held, fromMs: number): number {
  const heard = record.hearings.filter((each) => each.member === member).map(({ ms }) => ms);
  const times = [fromMs, ...heard.filter((ms) => ms > fromMs && ms < sinceMs), sinceMs];
  return Math.max(...times.map((ms, index) => ms - (times[index - 1] ?? ms)));
}
