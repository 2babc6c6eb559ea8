/**
 * All settings of a member of an ensemble, validated and with units. `packages/server` reads them
 * from zoo.cfg.
 */

import type { QuorumMember } from '../quorum/member.ts';
import type { QuorumConfig } from '../quorum/quorum-config.ts';
import type { Oracle } from '../quorum/quorum-verifier.ts';
import {
  defaultElectionLimits,
  defaultEnsembleLimits,
  type ElectionLimits,
  type EnsembleLimits,
} from './limits.ts';

/** Settings of elections (`QuorumCnxManager.java`, `FastLeaderElection.java`). */
export interface ElectionConfig {
  /** Time to open a connection, ms. `cnxTimeout`. */
  readonly connectTimeoutMs: number;
  /**
   * Time for the first message of a connection, ms. `quorumCnxnTimeoutMs`, else `syncLimit` ticks.
   */
  readonly helloTimeoutMs: number;
  /** Time to wait for a better vote after a quorum has agreed, ms. ZooKeeper uses 200. */
  readonly finalizeWaitMs: number;
  /**
   * Time without messages after which the vote is sent again, ms.
   * `fastleader.minNotificationInterval`.
   */
  readonly notificationIntervalMinMs: number;
  /** Limit for this time, which doubles, ms. `fastleader.maxNotificationInterval`. */
  readonly notificationIntervalMaxMs: number;
  /** Number of attempts to open the election port; 0 for no limit. `electionPortBindRetry`. */
  readonly listenAttemptsMax: number;
  /** Whether members may have several addresses. `multiAddress.enabled`. */
  readonly multiAddressEnabled: boolean;
  /** Limits for what other servers may send to the election port. */
  readonly limits: ElectionLimits;
}

/** All settings of a member. Ticks have the length of `ReplicaConfig.tickTimeMs`. */
export interface EnsembleConfig {
  /** The id of this member: the N of its `server.N` line, and the file `myid`. */
  readonly myId: number;
  /** The configuration in zoo.cfg or in the dynamic file. */
  readonly members: QuorumConfig;
  /**
   * A proposed configuration that may not be committed, from the file `.dynamic.next`; else null.
   */
  readonly proposedMembers: QuorumConfig | null;
  /**
   * The last line of this member if it has stored its own removal; else null. It then has no vote,
   * but its votes tell the voters that have missed the removal, and still wait for it.
   */
  readonly removedSelf: QuorumMember | null;
  /** The tie-breaker of two voters, `oraclePath`; else null. */
  readonly oracle: Oracle | null;
  /** Time for learners to connect and get the history, ticks. `initLimit`. */
  readonly initLimitTicks: number;
  /** Time without a message after which leader and learner disconnect, ticks. `syncLimit`. */
  readonly syncLimitTicks: number;
  /**
   * Time for learners to reach the leader, ticks; 0 for `initLimit`. `connectToLearnerMasterLimit`.
   */
  readonly connectLimitTicks: number;
  /**
   * Time to agree on an epoch, ms. Afterwards a leader steps down as soon as one of its voters
   * looks for a leader again. -1 for `initLimit`. `leader.maxTimeToWaitForEpoch`.
   */
  readonly epochWaitMs: number;
  /** Pause between two attempts to reach the leader, ms. `leaderConnectDelayDuringRetryMs`. */
  readonly redialDelayMs: number;
  /**
   * Time for which a member without a leader keeps its connections, ms. 0 closes them at once, and
   * gives ZooKeeper's behaviour at a stop as well. `electionHoldMs`.
   */
  readonly electionHoldMs: number;
  /**
   * Silence of this member as the leader after which a quorum of its followers elects another, ms.
   * With 0, they wait for `syncLimit`. `leaderTimeoutMs`.
   */
  readonly leaderTimeoutMs: number;
  /** A leader hands over to a healthy follower with a higher one. `leaderPriority`. */
  readonly leaderPriority: number;
  /** Whether to listen for other members on every interface. `quorumListenOnAllIPs`. */
  readonly listenOnAllIps: boolean;
  readonly election: ElectionConfig;
  /**
   * Whether a reconfiguration must leave at least two voters, because one would be a standalone
   * server. `standaloneEnabled`.
   */
  readonly standaloneEnabled: boolean;
  /**
   * Whether a member refuses writes without permission before they are proposed.
   * `enableEagerACLCheck`.
   */
  readonly eagerAclCheck: boolean;
  /** Whether each read of a client waits for a round with a quorum. */
  readonly linearizableReads: boolean;
  /** Whether a follower commits before its leader's COMMIT (`EarlyCommits`). */
  readonly earlyCommits: boolean;
  /** Whether empty voters elect their first leader only when all of them run. */
  readonly bootstrapNeedsAllVoters: boolean;
  /** Whether the leader serves clients. `leaderServes`. */
  readonly leaderServes: boolean;
  /**
   * Whether a leader sends a snapshot to a Java follower whose log may have a gap.
   * `repairJavaFollowers`.
   */
  readonly repairJavaFollowers: boolean;
  /**
   * Number of committed transactions that are kept in memory for learners that reconnect.
   * `commitLogCount`.
   */
  readonly commitLogCount: number;
  /**
   * Size of the logs that are sent instead of a snapshot, as a fraction of the last snapshot.
   * `snapshotSizeFactor`.
   */
  readonly snapshotSizeFactor: number;
  /**
   * Number of transactions after which a leader starts a new epoch. Pending ones still get zxids,
   * while there are any. Not in ZooKeeper: Java continues up to 2^32 - 1, and loses the
   * transactions that arrive together with the last one.
   */
  readonly epochTransactionsMax: number;
  /** Number of observers that get a snapshot at the same time. `leader.maxConcurrentSnapSyncs`. */
  readonly snapSyncsMax: number;
  /** Number of observers that get a DIFF at the same time. `leader.maxConcurrentDiffSyncs`. */
  readonly diffSyncsMax: number;
  /** Whether new sessions are local. `localSessionsEnabled`. */
  readonly localSessionsEnabled: boolean;
  /** Whether a local session becomes global when it needs to. `localSessionsUpgradingEnabled`. */
  readonly localSessionsUpgradingEnabled: boolean;
  /** Whether an observer that serves continues to write logs and snapshots. `syncEnabled`. */
  readonly observerLogs: boolean;
  /** Pause before an observer looks for a leader again, ms. `observer.reconnectDelayMs`. */
  readonly observerReconnectDelayMs: number;
  /** Limit for the random pause before an observer's election, ms. `observer.election.DelayMs`. */
  readonly observerElectionDelayMs: number;
  /**
   * The port where followers listen for observers, and which observers dial; 0 for none.
   * `observerMasterPort`.
   */
  readonly observerMasterPort: number;
  /** Bytes that may wait to be sent to one of these observers. `observerMaster.sizeLimit`. */
  readonly observerMasterBytesMax: number;
  /**
   * Path of the dynamic configuration file without its version; null when reconfigurations are not
   * written.
   */
  readonly dynamicFile: string | null;
  /** Limits between leader and learners. */
  readonly limits: EnsembleLimits;
}

/** ZooKeeper's defaults with initLimit 10, syncLimit 5 and tickTime 2000. */
export const defaultEnsembleConfig: Omit<EnsembleConfig, 'myId' | 'members'> = {
  proposedMembers: null,
  removedSelf: null,
  oracle: null,
  initLimitTicks: 10,
  syncLimitTicks: 5,
  connectLimitTicks: 0,
  epochWaitMs: -1,
  redialDelayMs: 100,
  electionHoldMs: 2000,
  leaderTimeoutMs: 2000,
  leaderPriority: 0,
  listenOnAllIps: false,
  election: {
    connectTimeoutMs: 5000,
    helloTimeoutMs: 10_000,
    finalizeWaitMs: 200,
    notificationIntervalMinMs: 200,
    notificationIntervalMaxMs: 60_000,
    listenAttemptsMax: 3,
    multiAddressEnabled: false,
    limits: defaultElectionLimits,
  },
  standaloneEnabled: true,
  eagerAclCheck: false,
  linearizableReads: false,
  earlyCommits: false,
  bootstrapNeedsAllVoters: false,
  leaderServes: true,
  repairJavaFollowers: true,
  commitLogCount: 500,
  snapshotSizeFactor: 0.33,
  epochTransactionsMax: 0xffff0000,
  snapSyncsMax: 10,
  diffSyncsMax: 100,
  localSessionsEnabled: false,
  localSessionsUpgradingEnabled: false,
  observerLogs: true,
  observerReconnectDelayMs: 0,
  observerElectionDelayMs: 200,
  observerMasterPort: 0,
  observerMasterBytesMax: 33_554_432,
  dynamicFile: null,
  limits: defaultEnsembleLimits,
};

/** Returns the `server.N` line with which a member has started; null if it is only proposed. */
export function initialLineOf(
  ensemble: Pick<EnsembleConfig, 'myId' | 'members' | 'removedSelf'>,
): QuorumMember | null {
  return ensemble.members.members.get(ensemble.myId) ?? ensemble.removedSelf;
}
