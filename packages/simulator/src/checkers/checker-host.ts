import type { ServedConnection } from './expiry-checker.ts';
import type { ModelHistory } from './model-history.ts';
import type { ReplayReach } from './replay-checker.ts';

/** The state that the checkers of all connections share. */
export interface CheckerHost {
  readonly history: ModelHistory;
  /** Whether members create local sessions. */
  readonly hasLocalSessions: boolean;
  /** Whether members refuse forbidden writes without a transaction. */
  readonly hasEagerAclCheck?: boolean;
  /**
   * Whether there is one server, whose transactions are predicted. Then no outcome is unknown,
   * every read is current, and no events are replayed.
   */
  readonly isPredicted?: boolean;
  /** The zxid of the newest write that was acknowledged to any client. */
  acknowledgedZxid: number;
  /** The newest zxid that a linearizable read has shown, or that a serving member has applied. */
  readZxid?: number;
  /** The zxid of the newest transaction that a leader has proposed. */
  proposedZxid?(): number;
  /** Whether all reads of a member are linearizable. */
  hasLinearizableReads?(host: string): boolean;
  /** Whether a voter cannot lead with Keeper's writes, for the whole run. */
  readonly hasVoterWithoutKeeper?: boolean;
  /** Whether a member is an observer that follows a follower. */
  isBehindFollower(host: string): boolean;
  /** Undefined when the member does not serve, or is unknown. */
  replayReach?(host: string): ReplayReach | undefined;
  /** A `sync` or a linearizable read that was sent at `sentMs` has succeeded. */
  onSynced?(connection: string, sentMs: number): void;
  /** A packet that was sent at `sentMs` has been answered. */
  onAnswered?(connection: ServedConnection, sentMs: number): void;
  nowMs(): number;
  /** Counts the checked replies and events. */
  readonly counts: { replies: number; writes: number; events: number; readOnlyReplies: number };
  logEvent(text: string): void;
}
