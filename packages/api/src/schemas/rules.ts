/** Schemas of `/rules`. */
import { type Static, Type } from 'typebox';
import { noOtherFields, nullable, Path, TimeMs } from './common.ts';

const positive = (description: string) => Type.Optional(Type.Integer({ minimum: 1, description }));
const subtrees = (description: string) => Type.Optional(Type.Array(Path, { description }));
const dryRun = Type.Optional(
  Type.Boolean({ description: 'Checks the change, and writes nothing' }),
);

/** A rule. A client has at most one of each kind. */
export const Rule = Type.Object({
  kind: Type.Enum(['block', 'limit', 'confine']),
  client: Type.String({
    maxLength: 1024,
    description: 'An address or a user, as in `ip:10.0.3.0/24` or `x509:CN=orders`',
  }),
  untilMs: positive('Of block: its end, ms since 1970. Default: none'),
  requestsPerSecond: positive('Of limit: on each member'),
  bytesPerSecond: positive('Of limit: requests and replies on each member'),
  write: subtrees('Of confine: the subtrees that it may read and write'),
  read: subtrees('Of confine: further subtrees that it may read'),
});
export type Rule = Static<typeof Rule>;

const expected = Type.Optional(
  nullable(Rule, 'The rule of this kind that the client must have now; null for none'),
);

/** The body of `POST /rules`. */
export const RuleBody = Type.Object(
  { ...Rule.properties, durationMs: positive('Of block, in place of `untilMs`'), expected, dryRun },
  noOtherFields,
);
export type RuleBody = Static<typeof RuleBody>;

/** The body of `POST /rules/remove`. */
export const RuleRemoval = Type.Object(
  { client: Rule.properties.client, kind: Type.Optional(Rule.properties.kind), expected, dryRun },
  noOtherFields,
);
export type RuleRemoval = Static<typeof RuleRemoval>;

/** A member that does not apply the table to its clients. */
export const LaxMember = Type.Object({
  id: Type.String(),
  name: Type.String(),
  reason: Type.Enum(['unsupported', 'no-answer', 'behind'], {
    description: 'unsupported: it runs ZooKeeper',
  }),
});
export type LaxMember = Static<typeof LaxMember>;

/** The answer of all routes of `/rules`. */
export const RuleList = Type.Object({
  nowMs: TimeMs,
  rules: Type.Array(Rule, { description: 'Those in force; of a dry run, those that would be' }),
  problem: nullable(Type.String(), 'Why a part of the stored table is ignored'),
  notEnforcedBy: Type.Array(LaxMember),
  connections: Type.Optional(
    Type.Integer({ description: 'Those of the client of a new rule, if they could be counted' }),
  ),
  isChange: Type.Optional(Type.Boolean({ description: 'Of a change: whether the table differs' })),
});
export type RuleList = Static<typeof RuleList>;
