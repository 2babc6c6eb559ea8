import type { SignInEvents } from '../access/sign-in-events.ts';
import type { LeaderWait } from '../base/leader-wait.ts';
import type { ConnectionId, DiskDone, DiskError } from '../base/ports.ts';
import type { ReachedLimit } from '../base/reached-limit.ts';
import type { ListenFailure, MemberFailure, RoleEndReason } from '../base/role-end-reason.ts';
import type { PasswordState } from '../sessions/session-passwords.ts';
import type { RecoveryReport, WrittenSnapshot } from '../storage/index.ts';

/**
 * Receives the events of a replica. The server logs and counts them, and ends the process if
 * necessary.
 */
export interface ReplicaEvents {
  /** The database was recovered. `orphans` ephemeral znodes of unknown sessions were removed. */
  onRecovered(report: RecoveryReport, orphans: number): void;
  /** The session passwords have another state. */
  onPasswordsChanged?(state: PasswordState, before: PasswordState): void;
  /** The log cannot be written any more. Nothing more is acknowledged, and the process must end. */
  onLogFailed(error: DiskError): void;
  /** A log group took longer than `fsync.warningthresholdms`. */
  onSlowSync(elapsedMs: number): void;
  onSnapshotWritten(snapshot: WrittenSnapshot): void;
  /** The disk has failed or is full. The replica continues to serve. */
  onSnapshotFailed(error: DiskError): void;
  /** A client was refused or cut. `kind` is the same for similar causes. */
  onClientRefused(
    kind: string,
    connection: ConnectionId,
    address: string,
    detail: string,
    limit?: ReachedLimit,
  ): void;
  /** A client has used up its quota and waits. Can happen every millisecond. */
  onClientOverQuota?(connection: ConnectionId, address: string): void;
  /** A session has expired. */
  onSessionExpired(idHi: number, idLo: number, timeoutMs: number): void;
  /** A write has exceeded the soft quota of the subtree at `path`, and was applied. */
  onSoftQuotaExceeded(path: string): void;
  /** A write has failed for a reason that the client cannot know. */
  onWriteRefused(reason: string, limit?: ReachedLimit): void;
  /** A standalone server has set files aside, or accepted them. A member reports to `ensemble`. */
  onStorageNotice?(text: string): void;
  readonly signIns?: SignInEvents;
  /** Receives the events of an ensemble; not used by a standalone replica. */
  readonly ensemble?: EnsembleEvents;
}

/** The role of a member. Clients are served in the last three. */
export type MemberRole = 'looking' | 'leading' | 'following' | 'observing';

/** Receives the events of a member of an ensemble. */
export interface EnsembleEvents {
  /**
   * The role has changed. `leading`, `following` and `observing` are reported when the member
   * starts to serve.
   */
  onRole(role: MemberRole, detail: RoleDetail): void;
  /** An event of another member that deserves a log line. `kind` is the same for similar events. */
  onEnsembleNotice(kind: string, peer: number | null, text: string): void;
  /** One of this member's own addresses cannot be listened on. */
  onListenFailed(failure: ListenFailure): void;
  /** This member has failed: the process must exit with this code (`ExitCode.java`). */
  onEnsembleFailed(exitCode: number, failure: MemberFailure): void;
  /** Another configuration is in force: `text` is that of the config node, `version` its zxid. */
  onMembersChanged(text: string, version: number): void;
  /**
   * The file `<dynamicFile>.<version>` has a committed configuration. Makes the next start find it,
   * and then calls `done`.
   */
  selectMembers?(text: string, version: number, done: DiskDone): void;
  /** The member has lost its leader while it had connections, and has kept or closed them all. */
  onHoldEnded?(report: HoldReport): void;
  /** The member has started, and looks for a leader. Later elections follow an `onRole`. */
  onFirstElection?(): void;
  /** The member still has no leader. Repeated at growing intervals. */
  onWaiting?(wait: LeaderWait): void;
}

/** Why a connection was not kept through an election. */
export type HoldEndReason =
  /** No leader served within `electionHoldMs`, or before the lease has run out. */
  | 'timeout'
  /** The member has had to cut, replace or reload its history. */
  | 'history'
  /** The member has returned to the same leader, or an epoch has passed without it. */
  | 'epoch'
  /** The election has put another configuration in force. */
  | 'configuration'
  /** The lost leader did not log moves: it ran ZooKeeper, or without a hold. */
  | 'leader'
  /** The session has ended or moved, its client has left, or its replies exceeded a limit. */
  | 'session'
  /** The session was still being created, or its client was signing in. */
  | 'connecting'
  /** The member stops, enters read-only mode, or leads with `leaderServes=no`. */
  | 'notServing';

/** The fate of the connections of a member in one election. */
export interface HoldReport {
  readonly kept: number;
  readonly closed: Readonly<Partial<Record<HoldEndReason, number>>>;
  readonly durationMs: number;
}

/** Details of a role. */
export interface RoleDetail {
  /** The leader's id; null while looking. */
  readonly leader: number | null;
  readonly epoch: number;
  /** Duration of the election, ms; 0 while looking. */
  readonly electionMs: number;
  /** Time between the election and serving, ms. */
  readonly syncMs: number;
  /** How the leader's history was received: not at all, or by `DIFF`, `TRUNC` or `SNAP`. */
  readonly sync: 'none' | 'DIFF' | 'TRUNC' | 'SNAP';
  /** Why the last role ended; null at the start. */
  readonly reason: RoleEndReason | null;
}
