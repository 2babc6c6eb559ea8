import { dialTimedOut } from './ports.ts';

/**
 * Why a member stopped leading, following or observing, as data. The shell has the text and the
 * advice for each code.
 */
export type RoleEndReason =
  | LearnerEndReason
  | LeaderEndReason
  /** A voter has accepted a loss by itself, or withdrawn that, so the voters elect again. */
  | { readonly code: 'lossAccepted' };

/** Why a member stopped following or observing `leader`. */
export type LearnerEndReason =
  | StuckDisk
  /** No connection could be opened. `cause` is the system's error code. */
  | { readonly code: 'leaderUnreachable'; readonly leader: number; readonly cause: string }
  | { readonly code: 'leaderDisconnected'; readonly leader: number; readonly cause: string }
  /** No sign of life came for this many ticks: `syncLimit` once the member is in sync. */
  | { readonly code: 'leaderSilent'; readonly leader: number; readonly ticks: number }
  /** A quorum of voters has told each other that they do not hear the leader. */
  | { readonly code: 'leaderSilentToQuorum'; readonly leader: number; readonly silentMs: number }
  | { readonly code: 'packetMalformed'; readonly leader: number; readonly cause: string }
  /** A packet that the protocol does not allow in this phase. */
  | { readonly code: 'packetUnexpected'; readonly type: number; readonly phase: string }
  /** The leader's epoch is earlier than the one that this member has accepted. */
  | { readonly code: 'epochOutdated'; readonly epoch: number; readonly acceptedEpoch: number }
  | { readonly code: 'epochInvalid'; readonly epoch: number }
  /** The zxid of a TRUNC or SNAP packet is not one that this member can go to. */
  | { readonly code: 'syncInvalid'; readonly sync: 'TRUNC' | 'SNAP'; readonly zxid: number }
  /** The snapshot is larger, or takes longer, than the limits allow. */
  | { readonly code: 'snapshotTooLarge'; readonly leader: number }
  /** The leader sent a DIFF, and this member's own log or snapshots are damaged. */
  | { readonly code: 'historyDamaged' }
  /** After a TRUNC to `zxid` the tree differs from the leader's. */
  | { readonly code: 'historyDifferent'; readonly zxid: number }
  /** The tree contradicts the leader's digests since transaction `zxid`. */
  | { readonly code: 'snapshotNeeded'; readonly leader: number; readonly zxid: number }
  /** The log has no record that ends at the leader's zxid. */
  | { readonly code: 'truncateFailed' }
  /** The disk did not take the leader's history. */
  | { readonly code: 'historyNotWritten'; readonly cause: string }
  | { readonly code: 'proposalsMissing'; readonly lastZxid: number; readonly zxid: number }
  /** The commit is not for the oldest proposal; `oldestZxid` is -1 when there is none. */
  | { readonly code: 'commitUnexpected'; readonly zxid: number; readonly oldestZxid: number }
  /** The leader proposes and does not commit: the limit of uncommitted bytes is reached. */
  | { readonly code: 'commitsMissing' }
  /** A reconfiguration whose text cannot be parsed. */
  | { readonly code: 'configurationInvalid' }
  /** A reconfiguration has changed the leader or this member's role. */
  | { readonly code: 'membersChanged' }
  /** The leader has named its successor. */
  | { readonly code: 'handedOver'; readonly leader: number; readonly successor: number };

/** Why a member stopped leading, or never began to serve. */
export type LeaderEndReason =
  | ListenFailure
  | StuckDisk
  /** No quorum connected in time to agree on an epoch. */
  | { readonly code: 'epochTimeout' }
  /** The synchronisation of a quorum made no progress. */
  | { readonly code: 'syncTimeout' }
  /** Fewer than a quorum of followers are in sync. */
  | { readonly code: 'quorumLost' }
  /** A packet has waited too long for a quorum that is heard, although it commits little. */
  | { readonly code: 'leaderTooSlow' }
  /** A voter looks for a leader while this one waits for its quorum. */
  | { readonly code: 'voterLooking'; readonly voter: number }
  /** A voter has a longer history than this member. */
  | {
      readonly code: 'voterAhead';
      readonly voter: number;
      readonly epoch: number;
      readonly zxid: number;
    }
  /** A voter has accepted a later epoch and can only join that one. */
  | { readonly code: 'laterEpoch'; readonly voter: number; readonly epoch: number }
  /** A voter knows that this member has had more than its files contain, or does not list it. */
  | { readonly code: 'historyLost' }
  /** The tree has another digest than transaction `zxid` of this member's own log. */
  | { readonly code: 'treeDifferent'; readonly zxid: number }
  /** A reconfiguration has designated another leader. */
  | { readonly code: 'resigned' }
  /** An operator has asked for another leader. */
  | { readonly code: 'steppedDown' }
  /** A follower has a higher `leaderPriority`. */
  | { readonly code: 'followerPreferred'; readonly follower: number }
  /** The epoch's 32-bit counter is used up: an election begins the next epoch. */
  | { readonly code: 'zxidsExhausted' }
  | { readonly code: 'epochsExhausted' };

/** The log has waited for one operation of its disk for `waitedMs`, or is too far behind. */
export interface StuckDisk {
  readonly code: 'diskStuck';
  readonly waitedMs: number;
}

/**
 * One of a member's own addresses cannot be listened on. `cause` is the system's error code, such
 * as `EADDRINUSE`.
 */
export interface ListenFailure {
  readonly code: 'listenFailed';
  /** The connections that it is for: votes, learners, or the observers of a follower. */
  readonly purpose: 'election' | 'learners' | 'observers';
  readonly host: string;
  readonly port: number;
  readonly cause: string;
}

/** Why the process of a member must exit. `cause` is the message of a DiskError or StorageError. */
export type MemberFailure =
  ListenFailure | { readonly code: 'storageFailed'; readonly cause: string };

/** Returns the leader whose silence has ended a role; null if the reason is another one. */
export function silentLeaderOf(reason: RoleEndReason | null): number | null {
  if (reason?.code === 'leaderUnreachable' && reason.cause === dialTimedOut) return reason.leader;
  const isSilent = reason?.code === 'leaderSilent' || reason?.code === 'leaderSilentToQuorum';
  return isSilent ? reason.leader : null;
}
