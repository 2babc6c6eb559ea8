import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import { Bound, ChangeTypes, Folded, foldFlag, Tag, ZnodeChange } from './changes.ts';
import { flag, HexId, nullable, Path, TimeMs } from './common.ts';
import { AclEntry, ZnodeData } from './znodes.ts';

/** The parameters of `GET /revisions`. */
export const RevisionsQuery = Type.Object({
  path: Path,
  recursive: flag('Also the descendants'),
  fold: foldFlag,
  from: Type.Optional(Bound),
  to: Type.Optional(Bound),
  listed: Type.Optional(Type.String({ description: 'Of the previous page: leaves out its folds' })),
  session: Type.Optional(HexId),
  only: Type.Optional(ChangeTypes),
  oldest: Type.Optional(
    Type.Integer({
      minimum: 1,
      description: 'Leaves out the transactions after this many changes',
    }),
  ),
  limit: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: apiLimits.changesPageMax,
      description: 'A page has more rather than end within a transaction. Default: the maximum',
    }),
  ),
});
export type RevisionsQuery = Static<typeof RevisionsQuery>;

/** A change with its content, and the data that it has replaced. */
export const Revision = Type.Object({
  zxid: HexId,
  time: TimeMs,
  session: HexId,
  address: nullable(Type.String(), 'The client, if a member knows it'),
  users: Type.Array(Type.String(), { description: 'Its known identities, as scheme:name' }),
  sessionEnded: Type.Boolean({ description: 'An ephemeral has ended with its session' }),
  ...ZnodeChange.properties,
  kind: Type.Optional(Type.Enum(['persistent', 'ephemeral', 'container', 'ttl'])),
  acl: Type.Optional(Type.Array(AclEntry, { description: 'Password hashes are replaced by x' })),
  before: Type.Optional(ZnodeData),
  after: Type.Optional(ZnodeData),
  tag: Type.Optional(Tag),
  folded: Type.Optional(Folded),
});
export type Revision = Static<typeof Revision>;

/** The answer to `GET /revisions`, newest first. Even an empty page can have a next one. */
export const RevisionsPage = Type.Object({
  revisions: Type.Array(Revision),
  next: nullable(HexId, 'The value of `to` for the next page'),
  listed: Type.Optional(Type.String({ description: 'With `fold`: send it on with `next`' })),
  missingBefore: nullable(HexId, 'The member lacks, or may not show, the earlier transactions'),
  hint: nullable(Type.String(), 'Where those can be found'),
  unverifiedElection: Type.Optional(HexId),
});
export type RevisionsPage = Static<typeof RevisionsPage>;
