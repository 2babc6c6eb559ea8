import { type Static, Type } from 'typebox';
import { HexId, noOtherFields, nullable } from './common.ts';

/** The state of a member. It serves clients in the first four. */
export const MemberState = Type.Enum(
  [
    'standalone',
    'leader',
    'follower',
    'observer',
    'read-only',
    'looking',
    'recovering',
    'stopping',
    'stalled',
    'unreachable',
    'unknown',
  ],
  {
    description:
      'looking: runs, but has not joined a leader; stalled: has a role, but does not keep up with the leader; unknown: has no address at which it can be asked',
  },
);
export type MemberState = Static<typeof MemberState>;

/** Answers "Can I stop this member now?". */
export const StopAdvice = Type.Object({
  safe: Type.Boolean(),
  reason: Type.Enum([
    'quorumRemains',
    'causesElection',
    'noVote',
    'notServing',
    'onlyMember',
    'quorumNeedsIt',
    'noQuorum',
    'noEvidence',
  ]),
  missing: Type.Array(Type.String(), {
    description: 'The names of the other voters that are not known to serve',
  }),
  // The commands of earlier releases refuse unknown reasons, but not unknown fields.
  obstacle: Type.Optional(
    Type.Enum(['permit', 'permitNotStored', 'lastObserver'], {
      description:
        'Replaces the reason quorumNeedsIt. `missing` then has the member with the permit, or the other observers',
    }),
  ),
  hasExpired: Type.Optional(
    Type.Boolean({
      description:
        'Replaces the reason quorumNeedsIt: it could not join again. `missing` then has the members whose certificates have expired, or are about to',
    }),
  ),
  isRenewed: Type.Optional(
    Type.Boolean({
      description: 'With hasExpired: those members have valid files, but load them only at a start',
    }),
  ),
  hasUnusableFiles: Type.Optional(
    Type.Boolean({
      description: 'Replaces the reason quorumNeedsIt: it could not use its TLS files at a start',
    }),
  ),
  hasPermit: Type.Optional(
    Type.Boolean({ description: 'True while no other member may stop, because of this one' }),
  ),
});
export type StopAdvice = Static<typeof StopAdvice>;

/** Answers "Is this member slow, and why?". */
export const Slowness = Type.Object({
  cause: Type.Enum(['disk', 'load', 'network', 'loadOrNetwork']),
  lateMs: Type.Number({ description: 'The delay of its acknowledgements behind `comparedWith`' }),
  comparedWith: Type.String({ description: 'The name of a faster member' }),
});
export type Slowness = Static<typeof Slowness>;

/** The evidence about a member that does not answer. */
export const Absence = Type.Object({
  cause: Type.Optional(
    Type.Enum(['refused', 'silent', 'handshake'], {
      description:
        'refused: nothing listens at its election port; silent: the question timed out; handshake: TLS or SASL fails',
    }),
  ),
  reason: Type.Optional(Type.String({ description: 'Why the handshake fails, in English' })),
  lostMs: Type.Optional(Type.Number({ description: 'The time at which the leader lost it' })),
});
export type Absence = Static<typeof Absence>;

const measured = (description: string) => nullable(Type.Number(), description);

/** A member of the ensemble. A value is null if the member, or the leader, does not report it. */
export const ClusterMember = Type.Object({
  id: Type.String({ description: 'The N of server.N; "0" for a standalone server' }),
  name: Type.String({ description: 'For sentences: "zk2", or "server.2" if members share a host' }),
  host: Type.String(),
  address: nullable(Type.String(), 'The host and port for clients'),
  adminUrl: nullable(Type.String(), 'The origin of its admin server, without a final slash'),
  self: Type.Boolean({ description: 'Whether this member has given the answer' }),
  voter: Type.Boolean(),
  state: MemberState,
  product: nullable(Type.Enum(['Meerkat', 'ZooKeeper'])),
  version: nullable(Type.String()),
  zxid: nullable(HexId),
  lagTransactions: measured('Transactions behind the leader'),
  latencyMs: measured(
    'The typical latency of the last minute; null without requests. For ZooKeeper, the mean since its start',
  ),
  requestsPerSecond: measured('Requests and pings'),
  connections: measured('Connections of clients'),
  outstanding: measured('Requests that wait for their reply'),
  znodes: measured('Number of znodes'),
  ackMs: measured('Time from a proposal to its acknowledgement, measured by the leader'),
  pingMs: measured('Time from a ping of the leader to its answer'),
  fsyncMs: measured('Time to sync the transaction log'),
  busyRatio: measured('The share of the time in which the main thread works, 0 to 1'),
  stop: StopAdvice,
  slow: nullable(Slowness),
  absence: Type.Optional(Absence),
  wait: Type.Optional(
    Type.String({ description: 'Why it has no leader, and the remedy, in its own English words' }),
  ),
  isBehind: Type.Optional(
    Type.Boolean({ description: 'True if it serves, but lacks more than 10,000 transactions' }),
  ),
  syncOverdueMs: Type.Optional(
    Type.Number({ description: 'The duration of a sync that is overdue and has not ended' }),
  ),
  isJoining: Type.Optional(
    Type.Boolean({ description: 'True if `meerkat member` has not finished adding it' }),
  ),
  isHiddenFromCurator: Type.Optional(
    Type.Boolean({
      description:
        'True if Curator takes its servers from the server.N lines, and finds no usable address in that of this member',
    }),
  ),
  sync: Type.Optional(
    Type.Object(
      {
        znodes: Type.Optional(Type.Number({ description: 'Of a snapshot: received so far' })),
        share: Type.Optional(Type.Number({ description: "Of the leader's znodes, 0 to 1" })),
        zxid: Type.Optional(HexId),
        transactionsLeft: Type.Optional(Type.Number()),
      },
      { description: 'Present while it receives a snapshot (znodes) or transactions (zxid)' },
    ),
  ),
  certificateExpiresMs: Type.Optional(
    Type.Number({ description: 'The time at which the first of its certificates expires' }),
  ),
  usesExpired: Type.Optional(
    Type.Boolean({
      description: 'True if its certificate for new links with members has expired, or is about to',
    }),
  ),
  hasRenewedFiles: Type.Optional(
    Type.Boolean({ description: 'True if only a restart loads its newer certificate for members' }),
  ),
  hasUnusableFiles: Type.Optional(
    Type.Boolean({ description: 'True if its TLS files are damaged, missing or not valid yet' }),
  ),
  excessLoad: Type.Optional(
    Type.Object(
      { cores: Type.Number(), tlsClients: Type.Integer() },
      { description: 'The cores that it may use, if they are too few for the supported load' },
    ),
  ),
  droppedAuditEvents: Type.Optional(
    Type.Integer({
      description: 'Missing in its audit log since its start. The level ignores that',
    }),
  ),
  acceptsLoss: Type.Optional(
    Type.Boolean({ description: 'True if it has acceptLossAutomatically. The level ignores that' }),
  ),
});
export type ClusterMember = Static<typeof ClusterMember>;

/** The body of `POST /cluster/restart-permit`. */
export const PermitBody = Type.Object(
  {
    member: Type.Optional(
      Type.String({ maxLength: 255, description: 'Its id or name. Default: the answering member' }),
    ),
    force: Type.Optional(
      Type.Boolean({
        description: "Ignores another member's permit, the last observer, and the certificates",
      }),
    ),
  },
  noOtherFields,
);
export type PermitBody = Static<typeof PermitBody>;

/** The answer to `GET /cluster/settings`: the output of `conf` of all members. */
export const ClusterSettings = Type.Object({
  members: Type.Array(
    Type.Object({
      id: Type.String(),
      name: Type.String(),
      answer: Type.Enum(['settings', 'refused', 'none'], {
        description: 'refused: conf is not in its 4lw.commands.whitelist',
      }),
    }),
  ),
  settings: Type.Array(
    Type.Object({
      key: Type.String(),
      values: Type.Array(nullable(Type.String()), { description: 'In the order of `members`' }),
      differs: Type.Boolean({ description: 'The values should be equal, and are not' }),
    }),
  ),
});
export type ClusterSettings = Static<typeof ClusterSettings>;

/** A directory with snapshots or with transaction logs. */
export const StorageDirectory = Type.Object({
  path: Type.String(),
  fileCount: Type.Integer(),
  usedBytes: Type.Number({ description: 'The size of its snapshots or logs' }),
  freeBytes: measured('Free space of its file system'),
  files: Type.Array(
    Type.Object({
      name: Type.String(),
      zxid: HexId,
      sizeBytes: Type.Number(),
      modifiedMs: Type.Number(),
    }),
    { description: 'The newest files, newest first' },
  ),
});
export type StorageDirectory = Static<typeof StorageDirectory>;

/** The answer to `GET /cluster/storage`: the files of the answering member. */
export const MemberStorage = Type.Object({ snapshots: StorageDirectory, logs: StorageDirectory });
export type MemberStorage = Static<typeof MemberStorage>;
