import { type Static, Type } from 'typebox';
import { Bound } from './changes.ts';
import { HexId, nullable, Path, TimeMs } from './common.ts';
import { ExportQuery } from './transfer.ts';
import { AclEntry, ChildrenPage, Znode, ZnodeData, ZnodeQuery, ZnodeStat } from './znodes.ts';

const unverifiedElection = Type.Optional(
  Type.String({
    description:
      'The first zxid after an election that the answer crosses, if no digest shows that the log is complete before it',
  }),
);

/** The answer to `GET /past`. */
export const PastRange = Type.Object({
  since: nullable(TimeMs, 'The time of the oldest snapshot; null if there is none'),
});
export type PastRange = Static<typeof PastRange>;

/** The parameters of `GET /past/point`. */
export const PastPointQuery = Type.Object({ at: Bound });

/** The answer to `GET /past/point`: the last transaction at a zxid or time. */
export const PastPoint = Type.Object({
  zxid: HexId,
  time: nullable(TimeMs, 'null if the log does not have this transaction'),
  unverifiedElection,
});
export type PastPoint = Static<typeof PastPoint>;

/** The parameters of `GET /past/znodes/{path}`. */
export const PastZnodeQuery = Type.Object({
  at: Bound,
  ...Type.Omit(ZnodeQuery, ['acl']).properties,
});
export type PastZnodeQuery = Static<typeof PastZnodeQuery>;

/** The parameters of `GET /past/export`. */
export const PastExportQuery = Type.Object({ at: Bound, ...ExportQuery.properties });

/** The answer to `GET /past/znodes/{path}`. Password hashes are replaced by `x`. */
export const FormerZnode = Type.Object({
  path: Path,
  ...ZnodeData.properties,
  stat: ZnodeStat,
  kind: Znode.properties.kind,
  ttlMs: Type.Optional(Type.Number({ description: 'Of the kind ttl' })),
  acl: Type.Array(AclEntry),
  zxid: HexId,
  unverifiedElection,
});
export type FormerZnode = Static<typeof FormerZnode>;

/** The part of a child's stat that is known without reading its own children. */
export const FormerChild = Type.Object({
  isEphemeral: Type.Boolean(),
  hasHadChildren: Type.Boolean({ description: 'It had children then, or earlier' }),
});
export type FormerChild = Static<typeof FormerChild>;

/** The answer to `GET /past/znodes/{path}?children`. */
export const FormerChildrenPage = Type.Object({
  ...ChildrenPage.properties,
  stats: Type.Optional(Type.Array(nullable(FormerChild, 'null if the child is unreadable'))),
  unverifiedElection,
});
export type FormerChildrenPage = Static<typeof FormerChildrenPage>;
