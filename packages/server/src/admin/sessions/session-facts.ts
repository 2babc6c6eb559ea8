import type { Client } from '@meerkat/api';
import type { ClientConnection, ObservedClient, Replica, Session } from '@meerkat/engine';
import { addressMatches, publicId } from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';

/** Returns the session with an id in hexadecimal. */
export function findSession({ state }: Replica, id: string): Session | undefined {
  const value = BigInt(id);
  return state.sessions.get(Number(value >> 32n) | 0, Number(BigInt.asIntN(32, value)));
}

/** Returns the address of a connection and its users. */
export function clientOf(replica: Replica, { address, port, authIds }: ObservedClient): Client {
  return { address, port, users: usersOf(replica, authIds) };
}

/** Returns the first identities of a connection, without hashes of passwords. */
export function usersOf(replica: Replica, authIds: ObservedClient['authIds']): string[] {
  return authIds
    .filter(({ scheme }) => scheme !== 'ip' && scheme !== 'super')
    .slice(0, adminLimits.sessionUsersMax)
    .map((id) =>
      `${id.scheme}:${publicId(replica.state.schemes, id).id}`.slice(
        0,
        adminLimits.userNameLengthMax,
      ),
    );
}

/** Whether the client of a rule, such as `ip:10.0.3.0/24`, names this one. */
export function isClient(name: string, { address, users }: Omit<Client, 'port'>): boolean {
  if (!name.startsWith('ip:')) return users.includes(name);
  return address !== null && addressMatches(address, name.slice('ip:'.length));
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

/** The totals of a connection. */
export interface Totals {
  readonly received: number;
  readonly timeMs: number;
  readonly bytes: number;
  readonly waitedMs: number;
  readonly limitedMs: number;
}

/** Returns the totals of a connection. */
export function totalsOf(connection: ClientConnection): Totals {
  const { stats, settledUnits, unsettledUnits, sendCount, transferredBytes, waitedMs } = connection;
  const timeMs = (settledUnits + unsettledUnits) * unitMs + sendCount * exchangeMs;
  const { limitedMs } = connection;
  return { received: stats.received, timeMs, bytes: transferredBytes, waitedMs, limitedMs };
}

/** The time for a cost unit of fair service. */
export const unitMs = 0.0005;
/** The time for the system calls of a read and a write. */
const exchangeMs = 0.02;
