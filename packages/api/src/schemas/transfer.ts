import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import { flag, noOtherFields, Path } from './common.ts';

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
  },
  noOtherFields,
);
export type ImportQuery = Static<typeof ImportQuery>;

/** The effect of an import on one znode. */
export const ImportEntry = Type.Object({
  path: Path,
  action: Type.Enum(['create', 'change', 'conflict']),
  reason: Type.Optional(
    Type.Enum(['differs', 'ephemeral', 'unreadable', 'noParent', 'maskedAcl', 'reserved']),
  ),
});
export type ImportEntry = Static<typeof ImportEntry>;

/** The answer to `POST /import`. */
export const ImportReport = Type.Object({
  applied: Type.Boolean({ description: 'false after a dry run or a conflict: nothing is written' }),
  created: Type.Integer(),
  changed: Type.Integer(),
  unchanged: Type.Integer(),
  conflicts: Type.Integer(),
  entries: Type.Array(ImportEntry, {
    description: `The first ${apiLimits.listedPathsMax} of each action`,
  }),
});
export type ImportReport = Static<typeof ImportReport>;
