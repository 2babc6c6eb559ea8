import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import { flag, IsExact, noOtherFields, Path, PlanDigest, shownDigest } from './common.ts';

/** The parameters of `GET /export`. */
export const ExportQuery = Type.Object({ path: Path });
export type ExportQuery = Static<typeof ExportQuery>;

/** The parameters of `POST /import`. `path` becomes the root of the imported subtree. */
export const ImportQuery = Type.Object(
  {
    path: Path,
    dryRun: flag('Writes nothing, and returns the report'),
    overwrite: flag('Replaces the data of existing znodes'),
    ignoreAcls: flag('Creates znodes that are open to all'),
    digest: shownDigest,
  },
  noOtherFields,
);
export type ImportQuery = Static<typeof ImportQuery>;

/** The parameters of `POST /copy` and `POST /move`. `to` must not exist. */
export const CopyQuery = Type.Object(
  {
    from: Path,
    to: Path,
    dryRun: flag('Writes nothing, and returns the report'),
    digest: shownDigest,
  },
  noOtherFields,
);
export type CopyQuery = Static<typeof CopyQuery>;

/** The effect of an import on one znode. */
export const ImportEntry = Type.Object({
  path: Path,
  action: Type.Enum(['create', 'change', 'conflict']),
  reason: Type.Optional(
    Type.Enum(['differs', 'ephemeral', 'unreadable', 'noParent', 'maskedAcl', 'reserved']),
  ),
  detail: Type.Optional(
    Type.String({ description: 'Of a conflict: the rest of a sentence that starts with the path' }),
  ),
});
export type ImportEntry = Static<typeof ImportEntry>;

/** The answer to `POST /import`, `/copy` and `/move`. */
export const ImportReport = Type.Object({
  applied: Type.Boolean({ description: 'false after a dry run or a conflict: nothing is written' }),
  created: Type.Integer(),
  changed: Type.Integer(),
  unchanged: Type.Integer(),
  ephemerals: Type.Integer({ description: 'Left out of a copy' }),
  conflicts: Type.Integer(),
  entries: Type.Array(ImportEntry, {
    description: `The first ${apiLimits.listedPathsMax} of each action`,
  }),
  isExact: IsExact,
  digest: PlanDigest,
});
export type ImportReport = Static<typeof ImportReport>;
