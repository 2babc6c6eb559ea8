import { type Static, Type } from 'typebox';
import { apiLimits } from '../base/limits.ts';
import {
  acceptChanges,
  ChangeId,
  changeMessage,
  flag,
  noOtherFields,
  Path,
  PlanDigest,
  shownDigest,
} from './common.ts';
import { AclEntry, Encoding, ZnodeStat } from './znodes.ts';

// A list of types, since a validator that coerces turns null into '' in a union.
const data = Type.Unsafe<string | null>({ type: ['string', 'null'] });

const expectedField = '(czxid=0x[0-9a-f]{1,16}|a?version=-?[0-9]{1,10})';

/** The headers that say which state a write expects. One of the first two is required. */
export const Conditions = Type.Object({
  'if-match': Type.Optional(
    Type.String({
      pattern: '^([*]|"?-?[0-9]{1,10}"?)$',
      description: 'The version to change, or * for any version',
    }),
  ),
  'if-none-match': Type.Optional(Type.Literal('*', { description: 'Creates the znode' })),
  'meerkat-expect': Type.Optional(
    Type.String({
      pattern: `^${expectedField}(, *${expectedField}){0,2}$`,
      description:
        'Fields that the stat must have, as in "czxid=0x1a, aversion=0, version=3". ' +
        "For a new znode, it is the parent's stat",
    }),
  ),
});

/** The JSON body of `PUT /znodes/{path}`. */
export const ZnodeBody = Type.Object(
  {
    data,
    encoding: Type.Optional(Encoding),
    acl: Type.Optional(
      Type.Array(AclEntry, { description: 'Of a new znode. Default: open to all' }),
    ),
    mode: Type.Optional(
      Type.String({ description: 'Of a new znode: persistent (default), sequential or container' }),
    ),
  },
  noOtherFields,
);
export type ZnodeBody = Static<typeof ZnodeBody>;

/** The answer to a `PUT`. The path of a sequential znode has its number. */
export const Written = Type.Object({ path: Path, stat: ZnodeStat });
export type Written = Static<typeof Written>;

/** The body of `PUT /acls/{path}`. */
export const AclBody = Type.Object(
  {
    acl: Type.Array(AclEntry, { minItems: 1, description: 'A digest id user:x keeps its hash' }),
    lockOut: Type.Optional(Type.Boolean({ description: 'Accepts that you lose READ or ADMIN' })),
  },
  noOtherFields,
);
export type AclBody = Static<typeof AclBody>;

/** The parameters of `DELETE /znodes/{path}`. */
export const DeleteQuery = Type.Object(
  {
    recursive: flag('Also deletes the descendants'),
    inParts: flag('With recursive: deletes any number of znodes'),
    dryRun: flag('Deletes nothing, and returns a preview'),
    checkPermissions: flag('With dryRun: fails if the visitor may not delete all of it'),
    digest: shownDigest,
    message: changeMessage,
    acceptChanges,
  },
  noOtherFields,
);
export type DeleteQuery = Static<typeof DeleteQuery>;

/** The answer to `DELETE /znodes/{path}`. */
export const Deleted = Type.Object({ deleted: Type.Integer(), change: Type.Optional(ChangeId) });
export type Deleted = Static<typeof Deleted>;

/** The answer to `DELETE /znodes/{path}?dryRun`. */
export const DeletePreview = Type.Object({
  znodes: Type.Integer(),
  ephemerals: Type.Integer(),
  dataBytes: Type.Integer(),
  paths: Type.Array(Path, { description: `The first ${apiLimits.listedPathsMax}` }),
  digest: PlanDigest,
});
export type DeletePreview = Static<typeof DeletePreview>;

/** An operation of `POST /multi`. */
export const MultiOperation = Type.Object(
  {
    op: Type.Enum(['create', 'set', 'delete', 'check']),
    path: Path,
    ...ZnodeBody.properties,
    data: Type.Optional(data),
    version: Type.Optional(
      Type.Integer({
        minimum: -(2 ** 31),
        maximum: 2 ** 31 - 1,
        description: 'Required except for create; -1 matches every version',
      }),
    ),
  },
  noOtherFields,
);
export type MultiOperation = Static<typeof MultiOperation>;

/** The body of `POST /multi`. */
export const MultiBody = Type.Array(MultiOperation, {
  minItems: 1,
  maxItems: apiLimits.multiOperationsMax,
});

/** The answer to `POST /multi`, with a result for each operation. */
export const MultiResults = Type.Object({
  results: Type.Array(
    Type.Object({ op: MultiOperation.properties.op, path: Path, stat: Type.Optional(ZnodeStat) }),
  ),
});
export type MultiResults = Static<typeof MultiResults>;
