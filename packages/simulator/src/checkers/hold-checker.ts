import { formatLong } from '@meerkat/protocol';
import { demand, type PeerFabric } from '@meerkat/world';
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

/**
 * Checks that a hold costs no session: when a member closes a held connection, a live client has a
 * third of its timeout left to move (`guarantees.md`). How long the hold lasts does not matter.
 */
export class HoldChecker {
  readonly #members: readonly EnsembleMember[];
  readonly #clients: readonly { readonly record: SessionRecord }[];
  readonly #fabric: PeerFabric;
  readonly #tickTimeMs: number;
  readonly #held = new Map<string, Held>();
  /** By session and epoch: why a hold is to blame for an expiry, until that is committed. */
  readonly #blames = new Map<string, string>();
  /** When a link was last slow beside ZooKeeper. Without a lease, a PING's age is unknown. */
  #slowMs = Number.NEGATIVE_INFINITY;

  constructor(
    members: readonly EnsembleMember[],
    clients: readonly { readonly record: SessionRecord }[],
    fabric: PeerFabric,
    tickTimeMs: number,
  ) {
    this.#members = members;
    this.#clients = clients;
    this.#fabric = fabric;
    this.#tickTimeMs = tickTimeMs;
  }

  /** Notes the held connections. A member that was paused could not close them. */
  observe(nowMs: number): void {
    for (const member of this.#members) {
      const peers = this.#members.some(({ isJava }) => isJava) ? this.#members : [];
      const delays = peers.map(({ host }) => this.#fabric.delayMs(member.host, host));
      if (delays.some((ms) => ms > 0 && Number.isFinite(ms))) this.#slowMs = nowMs;
      const { replica, role, roleSinceMs: sinceMs } = member;
      if (role !== 'looking' || replica === null || member.wasPausedSince(sinceMs)) continue;
      for (const { session } of replica.intake.isHolding ? replica.intake.connections.all() : []) {
        const name = session === null ? null : formatLong(session.idHi, session.idLo);
        const record = this.#clients.find((client) => client.record.name === name)?.record;
        if (record === undefined || record.isGreedy || record.isLocal) continue;
        this.#held.set(record.name, { member, sinceMs, untilMs: nowMs, record });
      }
    }
  }

  /** Records that a leader expires a session. This has no effect unless it is committed. */
  onExpired(leader: EnsembleMember, name: string, nowMs: number): void {
    this.observe(nowMs);
    const held = this.#held.get(name);
    if (held === undefined || held.record.isClosing) return;
    const { member, untilMs, record } = held;
    if (nowMs - untilMs >= this.#owedMs(held, nowMs)) return;
    const why = `${name} of ${record.timeoutMs} ms expires ${nowMs - untilMs} ms after ${member.id} has held it`;
    this.#blames.set(`${name} ${leader.epoch}`, why);
  }

  /** @throws Violation when the transaction ends a session that a hold has left too little time */
  onCommitted({ write, session, zxid }: ModelVersion): void {
    if (write?.kind !== 'closeSession') return;
    const why = this.#blames.get(`${session} ${Math.floor(zxid / 2 ** 32)}`);
    demand(why === undefined, 'a hold costs no session', () => why ?? '');
  }

  /** The time that the client is promised from the end of a hold to an expiry. */
  #owedMs(held: Held, nowMs: number): number {
    const timeoutMs = held.record.shortestTimeoutSince(held.sinceMs);
    const promisedMs = shareToMove * timeoutMs;
    if (!this.#members.some(({ isJava }) => isJava)) {
      const isLive = longestSilenceMs(held, held.sinceMs - timeoutMs) <= liveShare * timeoutMs;
      return isLive ? promisedMs : 0;
    }
    // Without a lease, the timeout counts from the client's last packet that the leader knows of.
    // Members report twice per tick, so each member on the way may be a tick late.
    const lateMs = (held.member.isVoter ? 1 : 2) * this.#tickTimeMs;
    const fromMs = nowMs - timeoutMs - lateMs;
    if (this.#slowMs >= fromMs || held.sinceMs <= fromMs) return 0;
    return Math.min(promisedMs, (2 * timeoutMs) / 3 - longestSilenceMs(held, fromMs) - lateMs);
  }
}

/** The longest time without a packet of the client at its member, from `fromMs` to the hold. */
function longestSilenceMs({ member, sinceMs, record }: Held, fromMs: number): number {
  const heard = record.hearings.filter((each) => each.member === member).map(({ ms }) => ms);
  const times = [fromMs, ...heard.filter((ms) => ms > fromMs && ms < sinceMs), sinceMs];
  return Math.max(...times.map((ms, index) => ms - (times[index - 1] ?? ms)));
}
