/** Schemas of `/locks`. */
import { type Static, Type } from 'typebox';
import { flag, HexId, nullable, Path, TimeMs } from './common.ts';
import { Client, Session, UnlistedMember } from './sessions.ts';

/** A client that holds a lock or waits for it. */
export const Contender = Type.Object({
  path: Type.String({ description: 'Its ephemeral znode' }),
  mode: Type.Enum(['exclusive', 'read', 'write', 'lease']),
  session: HexId,
  ...Client.properties,
  label: nullable(
    Type.String({
      description: "The znode's data, if it is short text; or the client's name in its application",
    }),
  ),
  token: HexId,
  sinceMs: TimeMs,
  isSinceExact: Type.Boolean({
    description: 'False: it joined the queue at `sinceMs`, and got the lock then or later',
  }),
  state: Session.properties.state,
  silentMs: Session.properties.silentMs,
  timeoutMs: nullable(Type.Integer()),
});
export type Contender = Static<typeof Contender>;

/** A lock, recognised by the names of its znodes. */
export const Lock = Type.Object({
  path: Type.String(),
  kind: Type.Enum(['mutex', 'read-write', 'semaphore', 'election']),
  layout: Type.Enum(['curator', 'kazoo', 'mixed', 'kafka', 'hbase', 'solr', 'hdfs', 'hadoop'], {
    description:
      "The library or application whose names the znodes have. Meerkat's recipes count as Curator",
  }),
  holderCount: Type.Integer(),
  waiterCount: Type.Integer(),
  holders: Type.Array(Contender, { description: 'The first 100' }),
  waiters: Type.Array(Contender, { description: 'The first 100, in the order of the queue' }),
  explanation: Type.String({ description: 'Holder and queue in English, times in UTC' }),
});
export type Lock = Static<typeof Lock>;

/** The layouts of applications that elect a leader with code of their own. */
export type ApplicationLayout = Exclude<Lock['layout'], 'curator' | 'kazoo' | 'mixed'>;

/** The query of `GET /locks`. */
export const LocksQuery = Type.Object({
  path: Type.Optional(Path),
  waiting: flag('Lists only locks with waiters'),
  session: Type.Optional(HexId),
  kind: Type.Optional(Lock.properties.kind),
  heldMs: Type.Optional(
    Type.Integer({ minimum: 0, description: 'Only locks that a client has held for longer' }),
  ),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000, description: 'Default: 200' })),
  after: Type.Optional(Type.String({ description: '`next` of the previous page' })),
});
export type LocksQuery = Static<typeof LocksQuery>;

/** The answer to `GET /locks`: locks with waiters first, then by path. */
export const LockList = Type.Object({
  nowMs: TimeMs,
  total: Type.Integer({ description: 'Number of locks, including those that `waiting` omits' }),
  withWaiters: Type.Integer(),
  next: nullable(Type.String({ description: 'Null on the last page' })),
  locks: Type.Array(Lock),
  unlistedMembers: Type.Array(UnlistedMember),
  hidesPaths: Type.Optional(
    Type.Boolean({ description: 'True if some znodes are closed to the visitor, and left out' }),
  ),
});
export type LockList = Static<typeof LockList>;
