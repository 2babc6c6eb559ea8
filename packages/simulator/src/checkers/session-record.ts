import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { ModelCaller } from '../model/model-tree.ts';
import { SessionMoves } from './session-moves.ts';

/** The state of a session as seen from outside, over all its connections. */
export class SessionRecord {
  /** Formatted by `formatLong`; '' until a server has granted the session. */
  name = '';
  /** The timeout of each connection, and when its client learned it; the newest last. */
  readonly #grants: { readonly timeoutMs: number; readonly ms: number }[] = [];
  /** The timeout that its client asks each member for; 0 if that is unknown. */
  askedTimeoutMs = 0;
  /** The digest identity of the client; '' without one. */
  digestId: string;
  /** Further identities of the client, in this order. */
  otherIds: readonly string[] = [];
  isSuperuser = false;
  /** The newest zxid that a reply has shown. */
  seenZxid = 0;
  /** The send times of answered packets, ms. A server received each at that time or later. */
  #answeredMs: number[] = [];
  readonly moves: SessionMoves = new SessionMoves();
  /** Its packets that have arrived at members that served, the newest last. */
  readonly hearings: Hearing[] = [];
  /** Whether it began as a local session. */
  isLocal = false;
  /** The client has been told that the session has expired. */
  isToldExpired = false;
  /**
   * It was told so of a global session; implies `isToldExpired`. For a local one, the same answer
   * only says that it cannot move: its own member may still run its requests, and upgrade it.
   */
  mustHaveEnded = false;
  /** The client has sent closeSession. */
  isClosing = false;
  /** Its client exceeds limits, so a valid request may be refused. */
  isGreedy = false;

  /** @param digestId the identity of its client; '' for none */
  constructor(digestId: string) {
    this.digestId = digestId;
  }

  get caller(): ModelCaller {
    const { name, digestId, otherIds, isSuperuser } = this;
    return { session: name, digestId, otherIds, isSuperuser };
  }

  /** The timeout of its newest connection; 0 before the first. */
  get timeoutMs(): number {
    return this.#grants.at(-1)?.timeoutMs ?? 0;
  }

  /** Records that a member has accepted the session with this timeout. */
  granted(timeoutMs: number, nowMs: number): void {
    this.#grants.push({ timeoutMs, ms: nowMs });
  }

  /** The shortest timeout of the connection that it had at that time, and of the later ones. */
  shortestTimeoutSince(sinceMs: number): number {
    const first = Math.max(
      0,
      this.#grants.findLastIndex(({ ms }) => ms <= sinceMs),
    );
    return Math.min(...this.#grants.slice(first).map(({ timeoutMs }) => timeoutMs));
  }

  /** The timeout with which the session was created. */
  get firstTimeoutMs(): number {
    return this.#grants[0]?.timeoutMs ?? Infinity;
  }

  /** Records the reply to a packet sent at `sentMs`. */
  answered(sentMs: number): void {
    this.#answeredMs.push(sentMs);
    if (this.#answeredMs.length % 1000 !== 0) return;
    // Older requests do not extend a session that ends after the newest request was sent.
    const keptFromMs = this.newestAnswered(Number.POSITIVE_INFINITY) - 2 * this.timeoutMs;
    this.#answeredMs = this.#answeredMs.filter((ms) => ms >= keptFromMs);
  }

  /** The send time of the newest answered packet sent by `untilMs`, ms; 0 for none. */
  newestAnswered(untilMs: number): number {
    return this.#answeredMs.reduce((newest, ms) => (ms <= untilMs && ms > newest ? ms : newest), 0);
  }
}

/** A packet of a client that has arrived at a member. */
export interface Hearing {
  readonly ms: number;
  readonly member: EnsembleMember;
}
