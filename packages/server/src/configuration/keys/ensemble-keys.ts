import { type ConfigurationKey, ignored, supported } from '../values/configuration-key.ts';
import {
  atLeast,
  decodedInteger,
  integer,
  lenientBoolean,
  orDefault,
  path,
  strictBoolean,
  unlessEmpty,
  within,
  yesUnlessNo,
} from '../values/readers.ts';
import { membershipKeys } from './membership-keys.ts';

const ticks = integer({ min: 0, unit: 'ticks' });
const learners = orDefault(decodedInteger({ min: 1, unit: 'observers' }));

/** Java reads a `long`; no time needs more. */
const long = { max: Number.MAX_SAFE_INTEGER, min: Number.MIN_SAFE_INTEGER };

/** The maximum of Node's timers. */
const timerMaxMs = 0x7fffffff;

const delay = within(0, timerMaxMs, orDefault(decodedInteger({ ...long, unit: 'ms' })));

/** Members, elections and synchronisation. */
export const ensembleKeys: readonly ConfigurationKey[] = [
  ...membershipKeys,
  supported(
    'initLimit',
    ticks,
    null,
    'time within which a learner must connect to the leader and synchronise, or between Meerkat members make progress; these [give up a silent leader](guarantees.md#time-without-a-leader) sooner; required in an ensemble',
    (draft, value) => {
      draft.initLimitTicks = value === 0 ? null : value;
    },
  ),
  supported(
    'syncLimit',
    ticks,
    null,
    'time without a message after which leader and learner disconnect; required in an ensemble',
    (draft, value) => {
      draft.syncLimitTicks = value === 0 ? null : value;
    },
  ),
  supported(
    'connectToLearnerMasterLimit',
    atLeast(0, integer({ unit: 'ticks' })),
    '0',
    'time within which a learner must connect to the leader, if it does not give up sooner; 0 means `initLimit`',
    'ensemble.connectLimitTicks',
  ),
  supported(
    'electionAlg',
    integer({ min: 3, max: 3 }),
    '3',
    'election algorithm; only 3 exists',
    () => {},
  ),
  supported(
    'quorumListenOnAllIPs',
    strictBoolean,
    'false',
    'listens for other members on all addresses, not only on that of the own `server.N` line',
    'ensemble.listenOnAllIps',
  ),
  supported(
    'oraclePath',
    unlessEmpty(path),
    null,
    'in an ensemble of two, one member continues alone while the first character of this file is 1',
    'oraclePath',
  ),
  supported(
    'leaderServes',
    yesUnlessNo,
    'yes',
    'the leader serves clients; only `no` disables this',
    'ensemble.leaderServes',
  ),
  supported(
    'repairJavaFollowers',
    strictBoolean,
    'true',
    'a leader sends a snapshot to a Java follower whose log may have a [gap](differences.md#a-gap-in-the-log-of-a-java-follower); not needed from ZooKeeper 3.9.3 on; only in Meerkat',
    'ensemble.repairJavaFollowers',
  ),
  supported(
    'electionHoldMs',
    integer({ min: 0, unit: 'ms' }),
    '2000',
    'time for which a member [keeps its connections](guarantees.md#elections) and lets new ones wait without a leader, within its lease; 0 closes them at once, as ZooKeeper does; only in Meerkat',
    'ensemble.electionHoldMs',
  ),
  supported(
    'leaderTimeoutMs',
    integer({ min: 0, unit: 'ms' }),
    '2000',
    'silence after which a quorum of followers [replaces its leader](guarantees.md#a-silent-leader); it counts as at least 200, and at most `syncLimit`; 0 waits for `syncLimit`, as ZooKeeper does; only in Meerkat',
    'ensemble.leaderTimeoutMs',
  ),
  supported(
    'linearizableReads',
    strictBoolean,
    'false',
    "each read of this member's clients is [linearizable](guarantees.md#linearizable-reads); only in Meerkat",
    'ensemble.linearizableReads',
  ),
  supported(
    'earlyCommits',
    strictBoolean,
    'false',
    'as a follower, this member answers a write [one round trip earlier](guarantees.md#early-commits); only in Meerkat',
    'ensemble.earlyCommits',
  ),
  supported(
    'bootstrapNeedsAllVoters',
    strictBoolean,
    'false',
    'empty members elect their first leader only when all voters run, so a majority with [new disks](../internals/design.md#lost-and-damaged-disks) begins no empty tree; only in Meerkat',
    'ensemble.bootstrapNeedsAllVoters',
  ),
  supported(
    'leaderPriority',
    integer({ min: 0 }),
    '0',
    'a leader [hands over](guarantees.md#preferred-leaders) to a healthy follower with a higher number; only in Meerkat',
    'ensemble.leaderPriority',
  ),
  supported(
    'acceptLossAutomatically',
    strictBoolean,
    'false',
    'for throw-away ensembles: the members [end a wait by themselves](../guides/production.md#throw-away-ensembles), and may lose acknowledged writes as ZooKeeper does; only in Meerkat',
    'server.acceptsLoss',
  ),
  supported(
    'cnxTimeout',
    integer({ min: 0, unit: 'ms' }),
    '5000',
    'timeout of a connection attempt to the election port of a member; 0 means none',
    (draft, value) => {
      draft.ensemble.election.connectTimeoutMs = value === 0 ? timerMaxMs : value;
    },
  ),
  supported(
    'quorumCnxnTimeoutMs',
    orDefault(decodedInteger({ unit: 'ms' })),
    '-1',
    'time within which a connection to the election port must identify itself; below 1, it is `syncLimit`',
    (draft, value) => {
      draft.quorumCnxnTimeoutMs = value > 0 ? value : -1;
    },
  ),
  supported(
    'electionPortBindRetry',
    orDefault(decodedInteger({ min: 0, unit: 'attempts' })),
    '3',
    'number of attempts to open the election port; 0 means unlimited',
    'ensemble.election.listenAttemptsMax',
  ),
  supported(
    'tcpKeepAlive',
    lenientBoolean,
    'false',
    'enables TCP keep-alive for connections between members',
    'server.peers.keepAlive',
  ),
  supported(
    'fastleader.minNotificationInterval',
    orDefault(decodedInteger({ min: 1, unit: 'ms' })),
    '200',
    'time without a message after which a vote is sent again',
    'ensemble.election.notificationIntervalMinMs',
  ),
  supported(
    'fastleader.maxNotificationInterval',
    orDefault(decodedInteger({ min: 1, unit: 'ms' })),
    '60000',
    'maximum of this time, which doubles with each repetition',
    'ensemble.election.notificationIntervalMaxMs',
  ),
  supported(
    'leader.maxTimeToWaitForEpoch',
    atLeast(-1, orDefault(decodedInteger({ unit: 'ms' }))),
    '-1',
    'a leader that has no quorum for its epoch gives up after this time if a voter looks for a leader again; -1 leaves that to [the usual timeout](guarantees.md#time-without-a-leader)',
    'ensemble.epochWaitMs',
  ),
  supported(
    'leaderConnectDelayDuringRetryMs',
    orDefault(decodedInteger({ min: 0, unit: 'ms' })),
    '100',
    'delay between attempts to connect to the leader',
    'ensemble.redialDelayMs',
  ),
  supported(
    'leader.maxConcurrentSnapSyncs',
    learners,
    '10',
    'maximum number of observers that receive a snapshot at the same time',
    'ensemble.snapSyncsMax',
  ),
  supported(
    'leader.maxConcurrentDiffSyncs',
    learners,
    '100',
    'maximum number of observers that receive a difference at the same time',
    'ensemble.diffSyncsMax',
  ),
  supported(
    'observer.reconnectDelayMs',
    delay,
    '0',
    'delay before an observer looks for a leader again',
    'ensemble.observerReconnectDelayMs',
  ),
  supported(
    'observer.election.DelayMs',
    delay,
    '200',
    'maximum random delay before an observer takes part in an election',
    'ensemble.observerElectionDelayMs',
  ),
  supported(
    'multiAddress.enabled',
    strictBoolean,
    'false',
    'members may have several addresses',
    'ensemble.election.multiAddressEnabled',
  ),
  supported(
    'localSessionsEnabled',
    strictBoolean,
    'false',
    'new sessions are known only to the member that created them',
    'ensemble.localSessionsEnabled',
  ),
  supported(
    'localSessionsUpgradingEnabled',
    strictBoolean,
    'false',
    'a local session that creates an ephemeral znode becomes a global session',
    'ensemble.localSessionsUpgradingEnabled',
  ),
  supported(
    'syncEnabled',
    strictBoolean,
    'true',
    'observers write logs and snapshots. If disabled, each synchronisation starts from the last one that is on disk',
    'ensemble.observerLogs',
  ),
  supported(
    'observer.syncEnabled',
    lenientBoolean,
    null,
    'same as `syncEnabled`, and takes precedence',
    'observerLogs',
  ),
  supported(
    'observerMasterPort',
    atLeast(0, integer({ max: 65_535, unit: 'port' })),
    '0',
    'port on which followers accept observers, and to which observers connect; 0 disables this',
    'ensemble.observerMasterPort',
  ),
  supported(
    'observerMaster.sizeLimit',
    orDefault(decodedInteger({ min: 0, unit: 'bytes' })),
    '33554432',
    'maximum amount of data that waits for one observer, and at least 3 MB while it synchronises; beyond it, the observer is disconnected and synchronises again',
    'ensemble.observerMasterBytesMax',
  ),
  ...ignored('the server connects to addresses without probing them', {
    'multiAddress.reachabilityCheckEnabled': 'true',
    'multiAddress.reachabilityCheckTimeoutMs': '1000',
  }),
  ...ignored('one event loop serves all connections between members', {
    'leader.nodelay': 'true',
    'follower.nodelay': 'true',
    'learner.asyncSending': 'false',
    'learner.closeSocketAsync': 'false',
    'leader.closeSocketAsync': 'false',
    'follower.skipLearnerRequestToNextProcessor': 'false',
    forward_learner_requests_to_commit_processor_disabled: 'false',
    'leader.ackLoggingFrequency': '1000',
  }),
  ...ignored("for ZooKeeper's own tests", {
    'testingonly.initialZxid': null,
    'test.allowDiscontinuousProposals': 'false',
    forceSnapshotSync: 'false',
  }),
];
