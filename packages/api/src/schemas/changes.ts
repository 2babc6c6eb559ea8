import { changeKinds } from '@meerkat/protocol';
import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import { ChangeId, flag, HexId, nullable, Path, TimeMs } from './common.ts';
import { ZnodeData } from './znodes.ts';

/** The effect of a transaction on one znode. */
export const ZnodeChange = Type.Object({
  type: Type.Enum(['create', 'set', 'delete', 'setAcl']),
  path: Path,
  version: nullable(Type.Integer(), 'The new version, for setAcl of the ACL; null for delete'),
});
export type ZnodeChange = Static<typeof ZnodeChange>;

/** The parameters of `GET /events`. The header `Last-Event-ID` overrides `after`. */
export const EventsQuery = Type.Object({ path: Type.Optional(Path), after: Type.Optional(HexId) });
export type EventsQuery = Static<typeof EventsQuery>;

/** The data of the event `hello`, which begins a stream: the member's current zxid. */
export const HelloEvent = Type.Object({ zxid: HexId });
export type HelloEvent = Static<typeof HelloEvent>;

/** The data of the event `change`: one transaction. */
export const ChangeEvent = Type.Object({
  zxid: HexId,
  time: TimeMs,
  session: HexId,
  changes: Type.Array(ZnodeChange),
});
export type ChangeEvent = Static<typeof ChangeEvent>;

/** The data of the event `end`. The reader should connect again with its last id. */
export const EndEvent = Type.Object({ reason: Type.Enum(['slow', 'unavailable']) });
export type EndEvent = Static<typeof EndEvent>;

/** A zxid or a time. */
export const Bound = Type.String({
  description:
    'Inclusive: a zxid (0x…), milliseconds since 1970, a time with its zone, or a time ago (-15m)',
});

/** A filter by the type of a change. */
export const ChangeTypes = Type.String({
  pattern: '^(create|set|setAcl|delete)(,(create|set|setAcl|delete))*$',
  description: 'Types of changes, with commas between',
});

/** The parameter that turns a list of revisions into the rows of the history. */
export const foldFlag = flag('A change by the tools, or a recursive delete, is one row');

/** The parameters of `GET /changes`. */
export const ChangesQuery = Type.Object({
  path: Type.Optional(Path),
  exact: flag('Only the znode itself, not its descendants'),
  fold: foldFlag,
  from: Type.Optional(Bound),
  to: Type.Optional(Bound),
  session: Type.Optional(HexId),
  address: Type.Optional(Type.String({ description: 'The IP address of a client' })),
  user: Type.Optional(Type.String({ description: 'A part of an identity of a client' })),
  identity: Type.Optional(Type.String({ description: 'A whole identity of a client' })),
  only: Type.Optional(ChangeTypes),
  limit: Type.Optional(
    Type.Integer({ minimum: 1, maximum: apiLimits.changesPageMax, description: 'Default: 100' }),
  ),
  after: Type.Optional(
    Type.String({
      pattern: '^0x[0-9a-f]{1,16}-[0-9]{1,9}(~.*)?$',
      description: 'The value of `next` in the previous page',
    }),
  ),
});
export type ChangesQuery = Static<typeof ChangesQuery>;

/** What one of Meerkat's tools has recorded about the change of a transaction. */
export const Tag = Type.Object({
  kind: Type.Enum(changeKinds),
  message: Type.String({ description: 'From the author; may be empty' }),
  from: { ...HexId, description: 'The first transaction of the change' },
});
export type Tag = Static<typeof Tag>;

/** The changes for which the newest of them stands. */
export const Folded = Type.Object({
  path: { ...Path, description: 'The root of the subtree in which they were' },
  descendants: Type.Integer({ description: 'Number of deleted znodes below it' }),
  withRoot: Type.Boolean({ description: 'Whether the root itself was deleted' }),
  effects: Type.Array(
    Type.Object({
      type: ZnodeChange.properties.type,
      path: { ...Path, description: 'The root of the subtree with the znodes of this type' },
      withRoot: Type.Boolean({ description: 'Whether the root is one of them' }),
      count: Type.Integer(),
    }),
  ),
  change: { ...ChangeId, description: 'With `path`, it makes POST /undo take back just this row' },
  from: { ...HexId, description: 'The first of the transactions' },
  time: { ...TimeMs, description: 'The time of that transaction, ms since 1970' },
});
export type Folded = Static<typeof Folded>;

/** A change in the transaction log. */
export const Change = Type.Object({
  zxid: HexId,
  index: Type.Integer({ description: 'The position among the changes of the transaction' }),
  time: TimeMs,
  ...ZnodeChange.properties,
  size: nullable(Type.Integer(), 'The length of the new data in bytes'),
  session: HexId,
  address: nullable(Type.String(), 'The client, if a member knows it'),
  users: Type.Array(Type.String(), { description: 'Its known identities, as scheme:name' }),
  cause: Type.Enum(['request', 'sessionEnd', 'cleanup'], {
    description: 'cleanup: the server has deleted a container or a znode with TTL',
  }),
  tag: Type.Optional(Tag),
  folded: Type.Optional(Folded),
});
export type Change = Static<typeof Change>;

/** The answer to `GET /changes`, newest first. Even an empty page can have a next one. */
export const ChangesPage = Type.Object({
  changes: Type.Array(Change),
  next: nullable(Type.String(), 'The value of `after` for the next page'),
  zxid: HexId,
});
export type ChangesPage = Static<typeof ChangesPage>;

/** The data of a znode before or after a change. */
export const PastData = Type.Object({
  state: Type.Enum(['known', 'absent', 'unknown', 'hidden'], {
    description: 'absent: no znode. unknown: in no log or snapshot. hidden: no permission',
  }),
  ...ZnodeData.properties,
});
export type PastData = Static<typeof PastData>;

/** The parameters in the path of `GET /changes/{zxid}/{index}`. */
export const ChangePlace = Type.Object({ zxid: HexId, index: Type.Integer({ minimum: 0 }) });
export type ChangePlace = Static<typeof ChangePlace>;

/** The answer to `GET /changes/{zxid}/{index}`: the data before and after the change. */
export const ChangeDetail = Type.Object({ change: Change, before: PastData, after: PastData });
export type ChangeDetail = Static<typeof ChangeDetail>;
