import { changeIdPattern, changeMessageLengthMax } from '@meerkat/protocol';
import { type Static, type TSchema, Type } from 'typebox';

/** A value of `schema`, or null. */
export function nullable<Schema extends TSchema>(schema: Schema, description?: string) {
  return Type.Union([schema, Type.Null()], description === undefined ? {} : { description });
}

/** A zxid or a session id. It is a string, because a JSON number would lose its last digits. */
export const HexId = Type.String({
  pattern: '^0x[0-9a-fA-F]{1,16}$',
  description: 'A 64-bit id in hexadecimal, as in the logs',
});

/** The transactions of one change. */
export const ChangeId = Type.String({
  pattern: changeIdPattern.source,
  description: 'The id of the change, for POST /undo and meerkat undo',
});

/** The reason for a change, as a parameter or a field. */
export const changeMessage = Type.Optional(
  Type.String({ maxLength: changeMessageLengthMax, description: 'Is shown in the history' }),
);

/** A point in time. */
export const TimeMs = Type.Number({ description: 'Milliseconds since 1970-01-01 UTC' });

/** The path of a znode. */
export const Path = Type.String({ pattern: '^/', description: 'The absolute path of a znode' });

/** A query parameter that needs no value: `?dryRun` is `?dryRun=true`. */
export function flag(description: string) {
  return Type.Optional(Type.Enum(['', 'true', 'false'], { description }));
}

/** Whether a parameter that is described by {@link flag} is set. */
export function isSet(value: string | undefined): boolean {
  return value === '' || value === 'true';
}

/** A query parameter that binds a change to its preview. */
export const shownDigest = Type.Optional(
  Type.String({ description: 'Of a preview: any other plan is refused with BADVERSION' }),
);

/** A query parameter for a subtree that is in use. */
export const acceptChanges = flag(
  'Takes the subtree as it is met. A digest then binds only the identity and the ACL of its root',
);

/** The field of a preview for `shownDigest`. */
export const PlanDigest = Type.String({
  description: 'Changes with the plan, and with its znodes',
});

/** A further field of a preview. */
export const IsExact = Type.Boolean({
  description: 'false: the leader checks only versions, and can miss a change just before a write',
});

/** Refuses unknown fields. A misspelled `dryRun` or `acl` must not be ignored. */
export const noOtherFields = { additionalProperties: false } as const;

/** The body of every failure. */
export const ErrorBody = Type.Object({
  code: Type.String({ description: 'A name such as BADVERSION' }),
  message: Type.String({ description: 'The failure and its reason' }),
  hint: Type.String({ description: 'The remedy' }),
  path: Type.Optional(Type.String({ description: 'The znode at which a request failed' })),
  index: Type.Optional(Type.Integer({ description: 'The failed operation of a multi, from 0' })),
  deleted: Type.Optional(Type.Integer({ description: 'Znodes deleted before the failure' })),
  written: Type.Optional(
    Type.Object(
      { from: HexId, to: HexId, session: HexId },
      { description: 'The transactions of a plan that has stopped, as fields for /undo' },
    ),
  ),
  change: Type.Optional({ ...ChangeId, description: 'The same transactions, as one id' }),
  readings: Type.Optional(
    Type.Array(
      Type.Object({
        change: ChangeId,
        path: Path,
        time: TimeMs,
        count: Type.Integer({ description: 'Number of deletions' }),
        otherCount: Type.Integer({
          description: 'Other writes of that session there, which go back too',
        }),
      }),
      {
        description:
          'The short and the long reading of a deletion. Send `change` and `path` of one',
      },
    ),
  ),
  changedPath: Type.Optional(
    Type.String({ description: 'The znode that has changed since a preview, or during a copy' }),
  ),
  canAccept: Type.Optional(
    Type.Boolean({ description: 'true: with acceptChanges, such a change stops nothing' }),
  ),
  isComplete: Type.Optional(
    Type.Boolean({ description: 'true: the whole copy is written, but differs from its source' }),
  ),
  oldest: Type.Optional(
    Type.String({ description: 'The oldest zxid at which a stream can start' }),
  ),
});
export type ErrorBody = Static<typeof ErrorBody>;
