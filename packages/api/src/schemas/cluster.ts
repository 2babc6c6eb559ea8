import { type Static, Type } from 'typebox';
import { flag, noOtherFields, nullable, TimeMs } from './common.ts';
import { Cost } from './costs.ts';
import { ClusterMember } from './members.ts';

/** The urgency of a finding. */
export const Level = Type.Enum(['ok', 'warning', 'critical']);
export type Level = Static<typeof Level>;

/** The health of the ensemble. */
export const ClusterHealth = Type.Object({
  state: Type.Enum(['standalone', 'healthy', 'slow', 'degraded', 'noLeader', 'notServing']),
  level: Level,
  voters: Type.Integer(),
  votersAnswering: Type.Integer(),
  votersNeeded: nullable(Type.Integer(), 'The size of a quorum; null with groups and weights'),
  spare: Type.Integer({ description: 'Serving voters that can be stopped together' }),
  leaderlessSinceMs: nullable(TimeMs, 'The time at which the answering member lost its leader'),
  access: Type.Optional(
    Type.Enum(['noUsers', 'removedMember', 'publicPasswords'], {
      description:
        'Present if the data has lost the users of meerkat init, a key of a removed member may still work, or sessions have public passwords although no member is known to need them',
    }),
  ),
  wait: Type.Optional(
    Type.Object(
      {
        text: Type.String({
          description: 'The voters that it needs, why, and the remedy, in English',
        }),
        seemsUnlisted: Type.Boolean({ description: 'Whether the others seem not to list it' }),
        founding: Type.Optional(
          Type.Object(
            {
              awaited: Type.Array(Type.String(), { description: 'The names of the absent voters' }),
              obstacles: Type.String({ description: 'In English; empty if they only do not run' }),
            },
            { description: 'Present while a new ensemble waits for all its voters' },
          ),
        ),
      },
      { description: 'Present while the answering member waits for a leader, or to be added' },
    ),
  ),
});
export type ClusterHealth = Static<typeof ClusterHealth>;

/** A resource of the answering member that can run out. */
export const ClusterLimit = Type.Object({
  kind: Type.Enum(['descriptors', 'disk', 'childList', 'epoch']),
  level: Level,
  used: Type.Number({ description: 'Descriptors, bytes, bytes or transactions' }),
  max: Type.Number(),
  path: nullable(Type.String(), 'The directory, or the znode if the visitor can read it'),
  children: nullable(Type.Integer(), 'The length of the child list'),
});
export type ClusterLimit = Static<typeof ClusterLimit>;

/** The size of all data, or of the distinct ACLs, beside its quota. */
export const ClusterQuota = Type.Object({
  kind: Type.Enum(['data', 'acl']),
  level: Level,
  used: Type.Number({ description: 'Bytes' }),
  max: Type.Number({ description: 'Above it, writes that add data are refused' }),
  isFull: Type.Optional(Type.Boolean({ description: 'Present while it refuses writes' })),
  largestSubtree: Type.Optional(
    Type.String({
      description: 'Its path, if the data nears the memory quota and the visitor can read it',
    }),
  ),
});
export type ClusterQuota = Static<typeof ClusterQuota>;

/** The memory or the JavaScript heap of a member. */
export const MemberMemory = Type.Object({
  member: Type.String({ description: 'Its name' }),
  kind: Type.Enum(['memory', 'heap']),
  level: Level,
  used: Type.Number({ description: 'An estimate, bytes' }),
  max: Type.Number(),
  refusalBytes: Type.Number({ description: 'The memory quota that follows from `max`' }),
});
export type MemberMemory = Static<typeof MemberMemory>;

/** A certificate that the ensemble, or a connected client, depends on. */
export const ClusterCertificate = Type.Object({
  kind: Type.Enum(['member', 'authority', 'client']),
  level: Level,
  member: Type.String({ description: 'The name of the member that uses it, or has the client' }),
  subject: nullable(
    Type.String(),
    'Null if the member does not tell, and for a client if the visitor may not list sessions',
  ),
  expiresMs: TimeMs,
});
export type ClusterCertificate = Static<typeof ClusterCertificate>;

/** The recent refusals of one address or subtree for one reason, over all members. */
export const ClientRefusal = Type.Object({
  reason: Type.String({
    description:
      'The key of a limit or hard quota, such as maxClientCnxns or countHardLimit; or descriptors, certificate, blocked, watches, treeBytes, treeZnodes or treeAcls',
  }),
  level: Level,
  address: nullable(
    Type.String(),
    'Null for a write, for a limit of the whole member, and if the visitor may not list sessions',
  ),
  path: Type.Optional(
    Type.String({ description: 'The subtree of a hard quota, if the visitor may read it' }),
  ),
  members: Type.Array(Type.String(), { description: 'The names of the members that refused it' }),
  count: Type.Integer(),
  firstAgeMs: Type.Number({ description: 'The time since the first of the counted refusals' }),
  lastAgeMs: Type.Number({ description: 'The time since the last one' }),
  max: Type.Optional(
    Type.Number({ description: 'The limit; for descriptors, the connections that were open' }),
  ),
  requestBytes: Type.Optional(Type.Number({ description: 'The size of the last refused request' })),
  code: Type.Optional(
    Type.String({ description: 'The defect of the certificate, such as CERT_HAS_EXPIRED' }),
  ),
});
export type ClientRefusal = Static<typeof ClientRefusal>;

/** The backup of the ensemble, according to the archivers of its Meerkat members. */
export const ClusterBackup = Type.Object(
  {
    level: Level,
    state: Type.Enum(['current', 'starting', 'tooOld'], {
      description: 'starting: not current, but all members that back up have just started',
    }),
    ageMs: nullable(Type.Number(), 'The time since the store last had all transactions'),
    drill: Type.Enum(['none', 'passed', 'failed', 'overdue']),
    drillAgeMs: nullable(Type.Number(), 'The time since the end of the last restore test'),
    reportedBy: Type.String({
      description: 'The name of the member that tells of the restore test',
    }),
    failing: Type.Array(Type.String(), {
      description: 'The names of the members whose archiver does not run, or has a problem',
    }),
    isFailing: Type.Optional(Type.Boolean({ description: 'True if no archiver works at all' })),
    problems: Type.Optional(
      Type.Array(Type.Object({ member: Type.String(), text: Type.String() }), {
        description: 'The reasons that those archivers give, in English',
      }),
    ),
    drillProblem: Type.Optional(
      Type.String({ description: 'Why the last restore test has failed' }),
    ),
    onDataDisk: Type.Optional(
      Type.Array(Type.String(), {
        description: 'The names of the members whose data is on the file system of the store',
      }),
    ),
    explanation: Type.String({ description: 'The state in English' }),
  },
  { description: 'Absent if no member that answers has a continuous backup' },
);
export type ClusterBackup = Static<typeof ClusterBackup>;

/** Why a member has closed a connection in an election. */
export const HoldEndReason = Type.Enum([
  'timeout',
  'history',
  'epoch',
  'configuration',
  'leader',
  'session',
  'connecting',
  'notServing',
]);
export type HoldEndReason = Static<typeof HoldEndReason>;

/** The fate of a member's connections in an election. */
export const HeldConnections = Type.Object({
  kept: Type.Integer(),
  closed: Type.Array(Type.Object({ reason: HoldEndReason, count: Type.Integer() })),
});
export type HeldConnections = Static<typeof HeldConnections>;

/** An event that the answering member has seen, or the loss of a member at its leader. */
export const ClusterEvent = Type.Object({
  kind: Type.Enum([
    'started',
    'leaderElected',
    'leaderLost',
    'memberJoined',
    'memberLost',
    'membersChanged',
    'sessionExpired',
    'slowSync',
    'stall',
    'snapshotFailed',
  ]),
  timeMs: TimeMs,
  count: Type.Integer({ description: 'Events of a burst are one entry, with the last time' }),
  member: nullable(Type.String(), 'The id of the member that the event is about'),
  session: nullable(Type.String()),
  durationMs: nullable(Type.Number(), 'Of the election, sync or stall; the longest of a burst'),
  // The commands of earlier releases refuse unknown kinds, but not unknown fields.
  handedOver: Type.Optional(
    Type.Boolean({ description: 'Of leaderLost and leaderElected: the change was planned' }),
  ),
  wasAway: Type.Optional(
    Type.Boolean({
      description: 'Of leaderLost: this member has returned to that leader, which kept leading',
    }),
  ),
  joined: Type.Optional(
    Type.Boolean({
      description: 'Of leaderElected: this member has found a leader, and knows of no election',
    }),
  ),
  reason: Type.Optional(
    Type.Object(
      { code: Type.String(), text: Type.String() },
      { description: 'Of leaderLost: why the role of this member has ended, as in its log' },
    ),
  ),
  connections: Type.Optional(HeldConnections),
});
export type ClusterEvent = Static<typeof ClusterEvent>;

/** The parameters of `GET /cluster`. */
export const ClusterQuery = Type.Object({
  fresh: flag('Uses only evidence from after the request, like /health/safe-to-stop'),
});
export type ClusterQuery = Static<typeof ClusterQuery>;

/** The answer to `GET /cluster`. */
export const Cluster = Type.Object({
  name: nullable(Type.String(), 'The value of admin.clusterName'),
  color: nullable(Type.String(), 'The value of admin.clusterColor'),
  nowMs: TimeMs,
  checkedMs: Type.Number({ description: 'The time at which the members were asked' }),
  selfId: Type.String(),
  leaderId: nullable(Type.String()),
  connectString: Type.String(),
  level: Type.Optional(
    Type.Enum(['ok', 'warning', 'critical'], {
      description: 'The worst of all levels in this answer',
    }),
  ),
  health: ClusterHealth,
  explanation: Type.String({ description: 'The health in English' }),
  backup: Type.Optional(ClusterBackup),
  members: Type.Array(ClusterMember),
  limits: Type.Array(ClusterLimit, { description: 'The fullest first' }),
  // The commands of earlier releases refuse unknown kinds of limits, but not unknown fields.
  quotas: Type.Optional(Type.Array(ClusterQuota)),
  memory: Type.Optional(Type.Array(MemberMemory, { description: 'The fullest first' })),
  certificates: Type.Optional(
    Type.Array(ClusterCertificate, {
      description:
        'Those of members and their authorities, and of up to ten users that need attention. The first to expire comes first. They count in health.level',
    }),
  ),
  refusals: Type.Optional(
    Type.Array(ClientRefusal, {
      description: 'Those whose last is at most five minutes old; up to three for each reason',
    }),
  ),
  heavyClients: Type.Optional(
    Type.Array(Cost, { description: 'The address and the user that may slow others down' }),
  ),
  events: Type.Array(ClusterEvent, { description: 'The last 20, newest first' }),
});
export type Cluster = Static<typeof Cluster>;

/** The body of `POST /cluster/step-down`. */
export const StepDownBody = Type.Object(
  {
    to: Type.Optional(
      Type.Union([Type.String({ maxLength: 255 }), Type.Integer()], {
        description: 'The id or name of the next leader. Default: the first follower that is ready',
      }),
    ),
  },
  noOtherFields,
);
export type StepDownBody = Static<typeof StepDownBody>;

/** The answer to `POST /cluster/step-down`. */
export const LeaderChange = Type.Object({
  formerLeaderId: Type.String(),
  wantedId: nullable(Type.String(), 'The member that `to` has named'),
  leaderId: Type.String({ description: 'The leader that serves now' }),
  asWanted: Type.Boolean({
    description: 'The wanted member leads; without `to`, any member but the former leader',
  }),
  durationMs: Type.Number({ description: 'Until the answering member served with that leader' }),
  explanation: Type.String({ description: 'The result in English' }),
});
export type LeaderChange = Static<typeof LeaderChange>;
