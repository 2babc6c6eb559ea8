/** Schemas of `/costs`. */
import { type Static, Type } from 'typebox';
import { TimeMs } from './common.ts';

const rate = (description: string) => Type.Number({ description });
const held = (description: string) =>
  Type.Number({ description: `${description}; 0 for a subtree` });

/** The rates of a client over the last 5 to 10 seconds, including sessions that have ended. */
export const CostRates = Type.Object({
  requestsPerSecond: rate('With pings'),
  timeMsPerSecond: rate('The estimated time of the main threads'),
  bytesPerSecond: rate('Requests, replies and events'),
  waitMsPerSecond: rate(
    'The time for which it has waited in favour of others, or for large writes',
  ),
  newSessionsPerSecond: rate('Sessions that it has created'),
});
export type CostRates = Static<typeof CostRates>;

/** The kinds of costs. */
export const CostKind = Type.Enum([
  'requests',
  'time',
  'bytes',
  'waits',
  'new-sessions',
  'sessions',
  'watches',
  'ephemerals',
  'unread',
]);
export type CostKind = Static<typeof CostKind>;

/** The costs of an address, a user or a subtree, over all members. */
export const Cost = Type.Object({
  name: Type.String(),
  load: Type.Number({ description: 'Its largest share of what a member can give; 1 is all' }),
  cause: Type.String({ description: 'The kind of cost with that share, named as in `sort`' }),
  ...CostRates.properties,
  sessions: held('Open sessions, also without a connection'),
  watches: held('Watches'),
  ephemerals: held('Ephemeral znodes'),
  unreadBytes: held('Replies and events that it has not read'),
});
export type Cost = Static<typeof Cost>;

/** The size of a subtree. */
export const SubtreeSize = Type.Object({
  path: Type.String(),
  descendants: Type.Integer(),
  bytes: Type.Integer({ description: 'The data of the descendants' }),
});
export type SubtreeSize = Static<typeof SubtreeSize>;

/** The query of `GET /costs`. */
export const CostsQuery = Type.Object({
  by: Type.Optional(Type.Enum(['address', 'user', 'subtree'], { description: 'Default: all' })),
  sort: Type.Optional(
    Type.Enum(['load', ...CostKind.enum], { description: 'The largest first. Default: load' }),
  ),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 10_000, description: 'Default: 100' })),
});
export type CostsQuery = Static<typeof CostsQuery>;

/** The answer to `GET /costs`. A list is empty if `by` names another one. */
export const CostList = Type.Object({
  nowMs: TimeMs,
  address: Type.Array(Cost),
  user: Type.Array(Cost),
  subtree: Type.Array(Cost, {
    description: 'Subtrees of two levels, and single znodes below, if the visitor can read them',
  }),
  largest: Type.Optional(
    Type.Array(SubtreeSize, { description: 'With by=subtree: those that hold most of the tree' }),
  ),
  unmeasured: Type.Array(Type.String(), {
    description: 'The names of the members that have reported no rates',
  }),
  hidesPaths: Type.Optional(
    Type.Boolean({ description: 'True if some znodes are closed to the visitor, and left out' }),
  ),
});
export type CostList = Static<typeof CostList>;
