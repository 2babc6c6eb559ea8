/** Schemas of `/sessions` and `/watches`. Null stands for a fact that the member does not know. */
import { type Static, Type } from 'typebox';
import { flag, HexId, nullable, Path, TimeMs } from './common.ts';
import { CostRates } from './costs.ts';
import { Rule } from './rules.ts';

/** The client of a session. */
export const Client = Type.Object({
  address: nullable(Type.String({ description: 'IP address of its latest known connection' })),
  port: nullable(Type.Integer()),
  users: Type.Array(Type.String(), {
    description: 'Identities that it has shown, as in `digest:ann`',
  }),
});
export type Client = Static<typeof Client>;

/** An open session. */
export const Session = Type.Object({
  id: HexId,
  ...Client.properties,
  state: Type.Enum(['connected', 'disconnected', 'unknown'], {
    description: '`unknown`: it may be connected to a member that does not list its clients',
  }),
  memberId: nullable(Type.String({ description: 'The member of its latest known connection' })),
  timeoutMs: Type.Integer(),
  connectedAtMs: nullable(TimeMs),
  silentMs: nullable(Type.Number({ description: 'Time since its last request or ping' })),
  lastOperation: nullable(Type.String({ description: 'As in `cons`: GETD, SETD, PING, ...' })),
  requestsPerSecond: nullable(Type.Number({ description: 'With pings, in the last seconds' })),
  // ZooKeeper does not count these four.
  timeMsPerSecond: Type.Optional(CostRates.properties.timeMsPerSecond),
  bytesPerSecond: Type.Optional(CostRates.properties.bytesPerSecond),
  waitMsPerSecond: Type.Optional(CostRates.properties.waitMsPerSecond),
  unreadBytes: Type.Optional(Type.Number({ description: 'Replies and events that wait for it' })),
  limit: Type.Optional(
    Type.Object(
      {
        ...Type.Pick(Rule, ['requestsPerSecond', 'bytesPerSecond']).properties,
        waitMsPerSecond: Type.Number({
          description: 'Time per second for which the limit delays the session',
        }),
      },
      { description: 'The lowest rates of the rules that limit it' },
    ),
  ),
  latencyMs: nullable(Type.Number({ description: 'Average of its connection, without its waits' })),
  outstandingRequests: nullable(Type.Integer()),
  ephemerals: Type.Integer(),
  watches: nullable(Type.Integer({ description: 'Not known on a member that runs ZooKeeper' })),
});
export type Session = Static<typeof Session>;

/** The end of a session's last connection. */
export const Disconnection = Type.Object({
  atMs: TimeMs,
  by: Type.Enum(['client', 'member', 'election'], {
    description: '`client` includes the network. `election`: the member stopped serving',
  }),
  reason: nullable(Type.String({ description: 'Why the member closed it, as in its log' })),
});
export type Disconnection = Static<typeof Disconnection>;

/** A session that has ended, with the evidence of the member that had its last connection. */
export const EndedSession = Type.Object({
  id: HexId,
  ...Client.properties,
  state: Type.Literal('ended'),
  memberId: Session.properties.memberId,
  timeoutMs: Type.Integer(),
  endedAtMs: TimeMs,
  endedBy: Type.Enum(['client', 'timeout', 'operator']),
  zxid: nullable(HexId),
  witnessId: Type.Optional(Type.String({ description: 'That member, if it is another one' })),
  operator: nullable(Type.String()),
  silentMs: nullable(Type.Number({ description: 'Its silence before an expiry' })),
  wasConnected: Type.Boolean({ description: 'Whether it was connected at its end' }),
  disconnection: nullable(Disconnection),
  stalledMs: nullable(Type.Number({ description: 'Stalls of that member before an expiry' })),
  wasMemberAway: Type.Optional(
    Type.Boolean({ description: 'True if `memberId` did not answer the leader at the expiry' }),
  ),
  memberStartedAtMs: Type.Optional({
    ...TimeMs,
    description: 'The start of `memberId`, if it has lost its evidence by it. May be after the end',
  }),
  blockedAs: Type.Optional(Type.String({ description: 'The client of the rule that ended it' })),
  deleted: Type.Object({
    ephemerals: Type.Integer(),
    paths: Type.Array(Type.String(), { description: 'The first ones that the visitor may see' }),
    lockNodes: Type.Integer({ description: 'Places in the queues of locks among `paths`' }),
  }),
  explanation: Type.String({ description: 'The cause and its evidence in English, times in UTC' }),
});
export type EndedSession = Static<typeof EndedSession>;

/** Another member whose clients are not known. */
export const UnlistedMember = Type.Object({
  id: Type.String(),
  name: Type.String(),
  reason: Type.Enum(['not-allowed', 'no-answer', 'no-address']),
});
export type UnlistedMember = Static<typeof UnlistedMember>;

const paging = {
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 10_000, description: 'Default: 1000' })),
  after: Type.Optional(Type.String({ description: '`next` of the previous page' })),
};

const page = {
  hidesPaths: Type.Optional(
    Type.Boolean({ description: 'With `path`: true if some znodes are closed to the visitor' }),
  ),
  nowMs: TimeMs,
  total: Type.Integer({ description: 'Number of matches on all pages' }),
  next: nullable(Type.String({ description: 'Null on the last page' })),
};

/** The query of `GET /sessions`. */
export const SessionsQuery = Type.Object({
  ended: flag('Lists ended sessions, newest first'),
  address: Type.Optional(Type.String({ description: 'A part of `address:port`' })),
  user: Type.Optional(Type.String({ description: 'A part of an identity' })),
  endpoint: Type.Optional(Type.String({ description: 'A whole address, or `address:port`' })),
  identity: Type.Optional(Type.String({ description: 'A whole identity' })),
  path: Type.Optional(Path),
  sort: Type.Optional(
    Type.Enum(
      ['id', 'requests', 'latency', 'ephemerals', 'watches', 'time', 'bytes', 'waits', 'unread'],
      {
        description: 'Order of open sessions: by id (default), or the largest value first',
      },
    ),
  ),
  ...paging,
});
export type SessionsQuery = Static<typeof SessionsQuery>;

/** The answer to `GET /sessions`. */
export const SessionList = Type.Object({
  ...page,
  sessions: Type.Array(Session),
  unlistedMembers: Type.Array(UnlistedMember),
});
export type SessionList = Static<typeof SessionList>;

/** The answer to `GET /sessions?ended`. */
export const EndedSessionList = Type.Object({ ...page, sessions: Type.Array(EndedSession) });
export type EndedSessionList = Static<typeof EndedSessionList>;

/** An open session with its ephemerals. */
export const SessionDetail = Type.Object({
  ...Session.properties,
  paths: Type.Array(Type.String(), {
    description: 'Its first ephemerals that the visitor may see',
  }),
  explanation: Type.String({ description: 'Its state in English' }),
});
export type SessionDetail = Static<typeof SessionDetail>;

/** The answer to `GET /sessions/{id}`. */
export const AnySession = Type.Union([SessionDetail, EndedSession]);
export type AnySession = Static<typeof AnySession>;

/** A watch of a client of this member. */
export const Watch = Type.Object({
  path: Type.String(),
  kind: Type.Enum(['data', 'children', 'persistent', 'recursive']),
  session: HexId,
  address: Type.String(),
});
export type Watch = Static<typeof Watch>;

/** The query of `GET /watches`. It needs `path` or `session`. */
export const WatchesQuery = Type.Object({
  path: Type.Optional(Path),
  session: Type.Optional(HexId),
  limit: paging.limit,
  after: Type.Optional(
    Type.String({ pattern: '^[0-9]{1,9}$', description: '`next` of the previous page' }),
  ),
});
export type WatchesQuery = Static<typeof WatchesQuery>;

/** The answer to `GET /watches`. */
export const WatchList = Type.Object({ ...page, watches: Type.Array(Watch) });
export type WatchList = Static<typeof WatchList>;
