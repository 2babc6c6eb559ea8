import { type Static, Type } from 'typebox';
import { ZnodeChange } from './changes.ts';
import {
  ChangeId,
  changeMessage,
  HexId,
  IsExact,
  noOtherFields,
  nullable,
  Path,
} from './common.ts';

/** The ids of sessions, with commas between them. */
const Sessions = Type.String({ pattern: '^0x[0-9a-fA-F]{1,16}(,0x[0-9a-fA-F]{1,16})*$' });

/** The body of `POST /undo`. A `path` alone selects its latest deletion or change. */
export const UndoBody = Type.Object(
  {
    path: Type.Optional(Path),
    change: Type.Optional({ ...ChangeId, description: 'In place of `from`, `to` and `session`' }),
    message: changeMessage,
    from: Type.Optional({ ...HexId, description: 'The first transaction; `path` then limits it' }),
    to: Type.Optional({ ...HexId, description: 'The last transaction. Default: `from`' }),
    session: Type.Optional({
      ...Sessions,
      description: 'With `from`: only those of these sessions',
    }),
    apply: Type.Optional(Type.Boolean({ description: 'Writes. Default: only the plan is made' })),
    digest: Type.Optional(Type.String({ description: 'Of a preview: another plan is refused' })),
    raise: Type.Optional(Type.Boolean({ description: 'false: versions and counters start again' })),
    unverifiedIsFine: Type.Optional(
      Type.Boolean({ description: 'Accepts an election that no digest in the log can verify' }),
    ),
  },
  noOtherFields,
);
export type UndoBody = Static<typeof UndoBody>;

const Conflict = Type.Object({
  path: Path,
  reason: Type.String({ description: 'The rest of a sentence that starts with the path' }),
});

const KeyChange = Type.Object({
  key: Type.String(),
  before: nullable(Type.String()),
  after: nullable(Type.String()),
});

const Note = Type.Union([
  Type.Object({ type: Type.Literal('ephemeral'), path: Path }, { description: 'Does not return' }),
  Type.Object(
    { type: Type.Literal('merged'), path: Path, keys: Type.Array(KeyChange) },
    { description: 'Other JSON keys have changed since, so only these go back' },
  ),
]);

/** The answer to `POST /undo`. */
export const UndoReport = Type.Object({
  selection: Type.Object(
    { from: HexId, to: HexId, path: Type.Optional(Path), session: Type.Optional(Sessions) },
    { description: 'The changes that are taken back, as fields for a further request' },
  ),
  plan: Type.Object({
    edits: Type.Array(Type.Pick(ZnodeChange, ['type', 'path']), {
      description: 'Of a huge plan, the first ones',
    }),
    counts: Type.Object(
      {
        create: Type.Integer(),
        set: Type.Integer(),
        delete: Type.Integer(),
        setAcl: Type.Integer(),
      },
      { description: 'The numbers of all edits' },
    ),
    isExact: IsExact,
    notes: Type.Array(Note),
    raisedCounters: Type.Array(Path, { description: 'Their sequence counters are raised' }),
    lowVersions: Type.Array(Path, { description: 'Without raise, their versions go back' }),
    parts: Type.Integer({ description: 'Number of transactions. One is atomic' }),
    bytes: Type.Integer(),
  }),
  digest: Type.String({ description: 'Changes with the plan, and with the znodes that it edits' }),
  conflicts: Type.Array(Conflict, { description: 'Of a dry run. With `apply`, the status is 409' }),
  splitDeletion: nullable(
    Type.Object({ path: Path, from: HexId, time: Type.Number() }),
    'A deletion that has begun before the selection, and returns only in part',
  ),
  repeats: Type.Optional({
    ...HexId,
    description: 'In a preview: the change that the selected one has taken back, and that returns',
  }),
  written: Type.Array(HexId, { description: 'The transactions of the undo' }),
  change: Type.Optional({ ...ChangeId, description: 'The undo itself, if it has written' }),
  writer: { ...HexId, description: 'Their session' },
});
export type UndoReport = Static<typeof UndoReport>;
