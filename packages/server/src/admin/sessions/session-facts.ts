import type { Client } from '@meerkat/api';
import type { ObservedClient, Replica, Session } from '@meerkat/engine';
import { publicName } from '../../base/public-name.ts';
import { adminLimits } from '../base/limits.ts';

/** Returns the session with an id in hexadecimal. */
export function findSession({ state }: Replica, id: string): Session | undefined {
  const value = BigInt(id);
  return state.sessions.get(Number(value >> 32n) | 0, Number(BigInt.asIntN(32, value)));
}

/** Returns the address of a connection and its first identities, without hashes of passwords. */
export function clientOf(replica: Replica, { address, port, authIds }: ObservedClient): Client {
  const users = authIds
    .filter(({ scheme }) => scheme !== 'ip' && scheme !== 'super')
    .slice(0, adminLimits.sessionUsersMax)
    .map((id) =>
      `${id.scheme}:${publicName(replica.state, id)}`.slice(0, adminLimits.userNameLengthMax),
    );
  return { address, port, users };
}

/** The client of a session that was never connected to this member. */
export const unknownClient: Client = { address: null, port: null, users: [] };

/** Returns the id of this member; null for a standalone server. */
export function ownMemberId({ member, config }: Replica): string | null {
  return member === null ? null : String(config.serverId);
}

/** Returns the learner through which a session reaches this member; null if there is none. */
export function learnerIdOf({ owner }: Session): string | null {
  return owner !== null && 'sid' in owner ? String(owner.sid) : null;
}

/** Whether this member decides on the expiry of a session, and so hears of all its activity. */
export function decidesExpiry({ member }: Replica, session: Session): boolean {
  return member === null || member.role === 'leading' || session.isLocal;
}

/** Returns the time since a client was heard, if this member would know of later activity. */
export function silentMsOf(replica: Replica, session: Session, nowMs: number): number | null {
  const isConnected = replica.intake.connections.bySession(session) !== undefined;
  if (Number.isNaN(session.heardMs) || !(isConnected || decidesExpiry(replica, session)))
    return null;
  return Math.round(nowMs - session.heardMs);
}
