import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import {
  acceptChanges,
  ChangeId,
  changeMessage,
  flag,
  IsExact,
  noOtherFields,
  Path,
  PlanDigest,
  shownDigest,
} from './common.ts';
import { ZnodeData } from './znodes.ts';

/** The parameters of `GET /export`. */
export const ExportQuery = Type.Object({
  path: Path,
  skipUnreadable: flag('Leaves out the subtrees that the visitor cannot read, instead of failing'),
});
export type ExportQuery = Static<typeof ExportQuery>;

/** The parameters of `POST /import`. `path` becomes the root of the imported subtree. */
export const ImportQuery = Type.Object(
  {
    path: Path,
    dryRun: flag('Writes nothing, and returns the report'),
    overwrite: flag('Replaces the data of existing znodes'),
    ignoreAcls: flag('Creates znodes that are open to all'),
    acceptChanges: flag('Takes an export whose source was written while it was read'),
    digest: shownDigest,
    message: changeMessage,
  },
  noOtherFields,
);
export type ImportQuery = Static<typeof ImportQuery>;

/** The parameters of `POST /move`. `to` must not exist. */
export const MoveQuery = Type.Object(
  {
    from: Path,
    to: Path,
    dryRun: flag('Writes nothing, and returns the report'),
    digest: shownDigest,
    message: changeMessage,
  },
  noOtherFields,
);
export type MoveQuery = Static<typeof MoveQuery>;

/** The parameters of `POST /copy`. */
export const CopyQuery = Type.Object({ ...MoveQuery.properties, acceptChanges }, noOtherFields);
export type CopyQuery = Static<typeof CopyQuery>;

/** The beginning of a value. */
export const ValueStart = Type.Object({
  ...ZnodeData.properties,
  bytes: Type.Integer({
    description: `The whole length. data has up to ${apiLimits.shownValueBytesMax} bytes`,
  }),
});
export type ValueStart = Static<typeof ValueStart>;

/** The effect of an import on one znode. A change has the two values. */
export const ImportEntry = Type.Object({
  path: Path,
  action: Type.Enum(['create', 'change', 'conflict']),
  reason: Type.Optional(
    Type.Enum([
      'differs',
      'ephemeral',
      'unreadable',
      'noParent',
      'maskedAcl',
      'reserved',
      'readers',
      'sourceChanged',
    ]),
  ),
  detail: Type.Optional(
    Type.String({ description: 'Of a conflict: the rest of a sentence that starts with the path' }),
  ),
  present: Type.Optional(ValueStart),
  imported: Type.Optional(ValueStart),
});
export type ImportEntry = Static<typeof ImportEntry>;

/** The answer to `POST /import`, `/copy` and `/move`. The error `CONFLICT` has these fields too. */
export const ImportReport = Type.Object({
  applied: Type.Boolean({ description: 'false after a dry run or a conflict: nothing is written' }),
  change: Type.Optional(ChangeId),
  created: Type.Integer(),
  changed: Type.Integer(),
  unchanged: Type.Integer(),
  ephemerals: Type.Integer({ description: 'Left out of a copy' }),
  conflicts: Type.Integer(),
  entries: Type.Array(ImportEntry, {
    description: `The first ${apiLimits.listedPathsMax} of each action`,
  }),
  notes: Type.Array(Type.String(), { description: 'Sentences about what is not kept as it is' }),
  changedPath: Type.Optional(
    Type.String({ description: 'With acceptChanges: a znode that has changed during the copy' }),
  ),
  isExact: IsExact,
  digest: PlanDigest,
});
export type ImportReport = Static<typeof ImportReport>;
