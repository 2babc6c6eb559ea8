import type { Replica } from '@meerkat/engine';
import { type Arrival, demand } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { SessionRecord } from './session-record.ts';

/** A connection on which a client has asked for a session. */
interface Handshake {
  readonly record: SessionRecord;
  readonly stream: number;
}

/**
 * Checks that a member holds handshakes only between two roles, and for at most `electionHoldMs`.
 * For the other checkers, a held handshake arrives when its member serves again.
 */
export class HeldHandshakes {
  readonly #members: readonly EnsembleMember[];
  readonly #allowances: Allowances;
  /** By the hosts of member and client: the handshakes that the member may hold. */
  readonly #arrived = new Map<string, Map<string, Handshake[]>>();
  /** When each member was first seen not to serve. */
  readonly #sinceMs = new Map<EnsembleMember, number>();

  constructor(members: readonly EnsembleMember[], allowances: Allowances) {
    this.#allowances = allowances;
    this.#members = members;
  }

  /** A packet of a connection without an accepted session has arrived. */
  onArrived({ from, to, stream }: Arrival, record: SessionRecord, isServing: boolean): void {
    const ofMember = this.#arrived.get(to) ?? new Map<string, Handshake[]>();
    const earlier = isServing ? [] : (ofMember.get(from) ?? []);
    this.#arrived.set(to, ofMember.set(from, [...earlier, { record, stream }]));
  }

  /** Returns the handshakes that go on now, because a member begins to serve. */
  onServing(member: EnsembleMember): Handshake[] {
    const ofMember = this.#arrived.get(member.host);
    this.#arrived.delete(member.host);
    this.#sinceMs.delete(member);
    return heldHandshakesOf(member.replica).flatMap((address) => ofMember?.get(address) ?? []);
  }

  /** @throws Violation when a handshake is held for too long */
  check(nowMs: number): void {
    for (const member of this.#members) {
      const { replica, config, id } = member;
      const isServing = replica?.intake.isServing === true;
      if (!isServing && !this.#sinceMs.has(member)) this.#sinceMs.set(member, nowMs);
      if (heldHandshakesOf(replica).length === 0) continue;
      const sinceMs = this.#sinceMs.get(member) ?? nowMs;
      const isInTime = nowMs - sinceMs <= (config.ensemble?.electionHoldMs ?? 0);
      demand(
        !isServing &&
          (isInTime || (member.wasPausedSince(sinceMs) && this.#allowances.allow('paused-hold'))),
        'a handshake waits only for the next leader',
        () => `${id} holds one ${nowMs - sinceMs} ms after its role`,
      );
    }
  }
}

/** Returns the client's address for each handshake that a replica holds. */
function heldHandshakesOf(replica: Replica | null): string[] {
  return [...(replica?.intake.connections.all() ?? [])]
    .filter(({ connectRequest, isHandshakeHeld }) => connectRequest !== null && isHandshakeHeld)
    .map(({ address }) => address);
}
