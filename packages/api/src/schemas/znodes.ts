import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import { flag, HexId, nullable, Path, TimeMs } from './common.ts';

/** ZooKeeper's stat. */
export const ZnodeStat = Type.Object({
  czxid: HexId,
  mzxid: HexId,
  pzxid: HexId,
  ctime: TimeMs,
  mtime: TimeMs,
  version: Type.Integer(),
  cversion: Type.Integer(),
  aversion: Type.Integer(),
  ephemeralOwner: nullable(HexId, 'The session of an ephemeral znode'),
  dataLength: Type.Integer(),
  numChildren: Type.Integer(),
});
export type ZnodeStat = Static<typeof ZnodeStat>;

/** How the bytes of a znode are written in JSON. */
export const Encoding = Type.Enum(['utf8', 'base64']);

/** The bytes of a znode: as text if they are text, else in base64. */
export const ZnodeData = Type.Object({
  data: nullable(Type.String(), 'null if the znode was given no data'),
  encoding: Encoding,
});
export type ZnodeData = Static<typeof ZnodeData>;

/** The quota of a subtree and its use. A limit that is not set is null. */
export const Quota = Type.Object({
  path: Path,
  count: Type.Number(),
  bytes: Type.Number(),
  countLimit: nullable(Type.Number()),
  bytesLimit: nullable(Type.Number()),
  countHardLimit: nullable(Type.Number()),
  bytesHardLimit: nullable(Type.Number()),
});
export type Quota = Static<typeof Quota>;

/** The answer to `GET /znodes/{path}`. */
export const Znode = Type.Object({
  path: Path,
  ...ZnodeData.properties,
  stat: ZnodeStat,
  kind: Type.Enum(['persistent', 'ephemeral', 'container', 'ttl']),
  permissions: Type.String({ description: 'The letters of "cdrwa" that the visitor has' }),
  quota: nullable(Quota, 'The znode quota that covers the znode'),
  zxid: HexId,
});
export type Znode = Static<typeof Znode>;

/** The rest of the URL after `/znodes/`. */
export const ZnodeParams = Type.Object({
  '*': Type.String({ description: 'The path without its first slash; empty for the root' }),
});

/** The parameters of `GET /znodes/{path}`. */
export const ZnodeQuery = Type.Object({
  acl: flag('Returns the ACL'),
  children: flag('Returns a page of the sorted children'),
  prefix: Type.Optional(Type.String({ description: 'Only names that begin with this text' })),
  after: Type.Optional(Type.String({ description: 'Only names after this one' })),
  offset: Type.Optional(Type.Integer({ minimum: 0, description: 'Names to skip' })),
  limit: Type.Optional(
    Type.Integer({ minimum: 1, maximum: apiLimits.childrenPageMax, description: 'Default: 1000' }),
  ),
  stat: flag(`Adds the stats; a page then has at most ${apiLimits.statsPageMax} names`),
});
export type ZnodeQuery = Static<typeof ZnodeQuery>;

/** The answer to `GET /znodes/{path}?children`. */
export const ChildrenPage = Type.Object({
  children: Type.Array(Type.String()),
  stats: Type.Optional(
    Type.Array(nullable(ZnodeStat, 'null if the child is unreadable or has just been deleted')),
  ),
  total: Type.Integer({ description: 'The number of children with the prefix' }),
  offset: Type.Integer({ description: 'The position of this page among them' }),
  next: nullable(Type.String(), 'The value of `after` for the next page'),
  pzxid: HexId,
  zxid: HexId,
});
export type ChildrenPage = Static<typeof ChildrenPage>;

/** An entry of an ACL. */
export const AclEntry = Type.Object({
  scheme: Type.String(),
  id: Type.String(),
  permissions: Type.String({ pattern: '^[cdrwa]{0,5}$' }),
});
export type AclEntry = Static<typeof AclEntry>;

/** The answer to `GET /znodes/{path}?acl`. Password hashes are replaced by `x`. */
export const ZnodeAcl = Type.Object({ acl: Type.Array(AclEntry), stat: ZnodeStat });
export type ZnodeAcl = Static<typeof ZnodeAcl>;
