import type { ElectionLimits } from '../base/limits.ts';
import type { QuorumConfig } from '../quorum/quorum-config.ts';
import type { ElectionNotice } from './election-notice.ts';
import type { Notification } from './notification.ts';
import type { Candidate, PeerState, Vote } from './vote.ts';

/** Times and limits of an election. */
export interface ElectionTiming {
  /** Time to wait for a better vote after a quorum has agreed, ms. ZooKeeper uses 200. */
  readonly finalizeWaitMs: number;
  /**
   * Time without messages after which the vote is sent again, ms:
   * `fastleader.minNotificationInterval`, 200.
   */
  readonly notificationIntervalMinMs: number;
  /** Limit for this time, which doubles, ms: `fastleader.maxNotificationInterval`, 60,000. */
  readonly notificationIntervalMaxMs: number;
  readonly limits: ElectionLimits;
}

/** The result of an election. */
export interface Election {
  readonly vote: Vote;
  /** The new state of this member. */
  readonly state: PeerState;
  /**
   * The voters that have decided the election; empty when the former leader has designated this
   * one.
   */
  readonly supporters: ReadonlySet<number>;
}

/** Adds to each vote what a member says about its files, and decides which votes count. */
export interface VoterClaims {
  /** Returns the text for this member's votes. */
  ownText(): string;
  /** Takes the claim in a voter's message. It may start the election again. */
  onMessage(sid: number, notification: Notification): void;
  /** Returns whether a message has no effect on this member. */
  isIgnored(sid: number, notification: Notification): boolean;
}

/** The outputs of an election. */
export interface ElectionOutputs {
  /** Sends a frame to a server, replacing a waiting one. */
  send(sid: number, frame: Uint8Array): void;
  /** Returns whether there is a link to a server. */
  isLinked(sid: number): boolean;
  /** Returns whether there is no link to a server and the last attempt has failed. */
  isUnreachable(sid: number): boolean;
  /** Returns whether no message waits for at least one server. */
  hasEmptyQueue(): boolean;
  /** Removes all messages that wait or would be sent again. */
  clearMessages(): void;
  /** Connects to all servers without a link. */
  connectAll(): void;
  onElected(election: Election): void;
  /** A server has a newer configuration. The receiver may call `setView`. */
  onNewerConfig(config: QuorumConfig, from: number): void;
  /** A voter is looking for a leader and votes for `candidate` (`Leader.reportLookingSid`). */
  onVoterLooking(sid: number, candidate: Candidate): void;
  /** Returns whether a candidate has the history of another ensemble. Votes for it are ignored. */
  isForeign(candidate: Candidate): boolean;
  /** Default: every voter counts. */
  readonly claims?: VoterClaims | undefined;
  onNotice(notice: ElectionNotice): void;
}
