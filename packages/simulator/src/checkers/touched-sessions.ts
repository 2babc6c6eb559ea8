/**
 * Computes which clients a leader must know to be active, from the arrival of packets alone.
 *
 * A member knows that a client is active when a packet of the client has arrived on the connection
 * of its session. The leader sends PINGs to all serving members twice per tick, and the answers
 * list the active sessions. So for a member that has followed since before the client's packet:
 * packets that the leader sends more than half a tick later come after a PING, packets that the
 * member sends after receiving them come after the answer, and when the leader receives these, it
 * knows that the client is active. With `observerMasterPort`, an observer reports to its follower
 * in the same way, and the follower to the leader. Times in which one of them was paused do not
 * count. Members that run Meerkat have two streams, of which one can break alone, so the packets
 * must have crossed both.
 */

import type { Arrival } from '@meerkat/world';
import {
  clientPort,
  clientPortCount,
  type EnsembleMember,
  observerMasterPort,
  quorumPort,
} from '../members/ensemble-member.ts';
import type { Hearing, SessionRecord } from './session-record.ts';

export class TouchedSessions {
  readonly #members: readonly EnsembleMember[];
  readonly #tickTimeMs: number;
  /** By pair of members: the two newest streams from one to the other, the newer one last. */
  readonly #streams = new Map<string, { readonly id: number; crossings: Crossing[] }[]>();

  constructor(members: readonly EnsembleMember[], tickTimeMs: number) {
    this.#members = members;
    this.#tickTimeMs = tickTimeMs;
  }

  /** Records an arrival at `nowMs`. `record` is the session of the connection, if any. */
  arrived(arrival: Arrival, nowMs: number, record: SessionRecord | null): void {
    const { to, port } = arrival;
    if (port >= clientPort && port < clientPort + clientPortCount) {
      const member = this.#members.find(({ host }) => host === to);
      if (record === null || member === undefined || !member.isServing) return;
      record.hearings.push({ ms: nowMs, member });
      if (record.hearings.length > 2 * hearingsKept) record.hearings.splice(0, hearingsKept);
    } else if (port === quorumPort || port === observerMasterPort) {
      this.#crossed(arrival, nowMs);
    }
  }

  #crossed({ from, to, stream: id, sentMs }: Arrival, nowMs: number): void {
    const key = `${from}>${to}`;
    const streams = this.#streams.get(key) ?? [];
    let stream = streams.find((each) => each.id === id);
    if (stream === undefined) {
      stream = { id, crossings: [] };
      this.#streams.set(key, [...streams, stream].sort((a, b) => a.id - b.id).slice(-2));
    }
    stream.crossings.push({ sentMs, arrivedMs: nowMs });
    if (stream.crossings.length % 1000 !== 0) return;
    // As long as the longest session.
    const keptFromMs = nowMs - 25 * this.#tickTimeMs;
    stream.crossings = stream.crossings.filter(({ arrivedMs }) => arrivedMs > keptFromMs);
  }

  /**
   * The arrival time of a session's newest packet that the expiring `leader` must know of, or null.
   */
  newestKnownTo(leader: EnsembleMember, record: SessionRecord): number | null {
    for (let i = record.hearings.length - 1; i >= 0; i--) {
      const { ms, member } = record.hearings[i] as Hearing;
      if (ms < leader.roleSinceMs) return null;
      // A member that does not lead knows only its own clients.
      if (leader.role !== 'leading' && member !== leader) continue;
      if (this.#knownAt(leader, member, ms) !== null) return ms;
    }
    return null;
  }

  /** When `leader` learned of the activity that `member` saw by `heardMs`, if it has yet. */
  #knownAt(leader: EnsembleMember, member: EnsembleMember, heardMs: number): number | null {
    if (member === leader) return heardMs;
    const isLearner = member.role === 'following' || member.role === 'observing';
    if (!isLearner || member.epoch !== leader.epoch || member.roleSinceMs > heardMs) return null;
    const upstream = this.#upstreamOf(member, leader);
    if (upstream === undefined) return null;
    const streams = [member, upstream, leader].some(({ runsJava }) => runsJava) ? 1 : 2;
    const askedMs = heardMs + pingTicksMax * this.#tickTimeMs;
    const pingMs = this.#arrival(upstream, member, streams, askedMs);
    const answerMs = this.#arrival(member, upstream, streams, pingMs);
    if (answerMs === Infinity) return null;
    if (member.wasPausedSince(heardMs) || upstream.wasPausedSince(heardMs)) return null;
    return this.#knownAt(leader, upstream, answerMs);
  }

  /**
   * Returns the member that a learner reports to: the leader, or the follower that an observer
   * follows.
   */
  #upstreamOf(member: EnsembleMember, leader: EnsembleMember): EnsembleMember | undefined {
    if (member.role === 'following') return leader;
    const id = member.replica?.member?.learnerMasterId;
    return this.#members.find((each) => each.id === id);
  }

  /** When each of the newest streams had delivered something sent after `sentMs`, or `Infinity`. */
  #arrival(from: EnsembleMember, to: EnsembleMember, count: number, sentMs: number): number {
    const streams = this.#streams.get(`${from.host}>${to.host}`)?.slice(-count) ?? [];
    const times = streams.map(({ crossings }) => {
      return crossings.find((crossing) => crossing.sentMs > sentMs)?.arrivedMs ?? Infinity;
    });
    return times.length < count ? Infinity : Math.max(...times);
  }
}

interface Crossing {
  readonly sentMs: number;
  readonly arrivedMs: number;
}

/** Half a tick, by the slowest clock, and the end of a turn. */
const pingTicksMax = 0.55;
const hearingsKept = 64;
