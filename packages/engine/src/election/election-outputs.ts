import type { ElectionConfig } from '../base/ensemble-config.ts';
import type { ElectionNotice } from './election-notice.ts';
import type { PeerState, Vote } from './vote.ts';

/** Times and limits of an election. */
export type ElectionTiming = Pick<
  ElectionConfig,
  'finalizeWaitMs' | 'notificationIntervalMinMs' | 'notificationIntervalMaxMs' | 'limits'
>;

/** The result of an election. */
export interface Election {
  readonly vote: Vote;
  /** The new state of this member. */
  readonly state: PeerState;
  /** Whether the former leader has designated this one, without votes. */
  readonly isDesignated: boolean;
  /** The voters that have decided the election. */
  readonly supporters: ReadonlySet<number>;
}

/**
 * The worth of a vote to the member that receives it. With `answerAndIgnore`, the member's claim in
 * the answer tells the voter why it is ignored.
 */
export type Weight = 'count' | 'ignore' | 'answerAndIgnore';

/** The outputs of an election. */
export interface ElectionOutputs {
  /** Sends a frame to a server, replacing a waiting one. */
  send(sid: number, frame: Uint8Array): void;
  /** Returns the servers to which there is a link. */
  linkedServers(): number[];
  /** Returns whether there is no link to a server and the last attempt has failed. */
  isUnreachable(sid: number): boolean;
  /** Returns whether no message waits for at least one server. */
  hasEmptyQueue(): boolean;
  /** Removes all messages that wait or would be sent again. */
  clearMessages(): void;
  /** Connects to all servers without a link. */
  connectAll(): void;
  /** Returns what this member's votes say about its files; undefined for nothing. */
  claimText(): string | undefined;
  /** Returns whether these voters, which are a quorum, are enough to begin an epoch. */
  areEnough(sids: ReadonlySet<number>): boolean;
  /** Whether a voter runs ZooKeeper. Default: none does. */
  isMixed?(): boolean;
  /** Is the last action of a step, so the receiver may start the next election. */
  onElected(election: Election): void;
  onNotice(notice: ElectionNotice): void;
}
