/**
 * A feature that members agree on beside ZAB, such as secret session passwords. The roles call
 * these hooks for each entry of the list in `extensions/extensions.ts`, and name no feature.
 */
import type { Notification } from '../../election/index.ts';
import type { LeaderCapabilities, LearnerAddition } from '../wire/additions.ts';
import type { LeaderLink } from '../wire/quorum-packet.ts';

export interface Extension {
  /** The fields that this member adds to its votes, and to its FOLLOWERINFO or OBSERVERINFO. */
  readonly inVote?: object;
  readonly inLearnerInfo: Partial<LearnerAddition['capabilities']>;
  hearVote?(sid: number, vote: Notification): void;
  /** Takes the fields of the leader's CLAIM; null from ZooKeeper, which sends none. */
  hearLeader(capabilities: LeaderCapabilities | null): void;
  /** This member begins to serve, in any role. */
  onServing?(): void;
  /** This member begins to take learners: as the leader, or as a follower with a `leader`. */
  forMaster(master: Master, leader: LeaderLink | null): MasterExtension;
}

/** The hooks of a feature in a leader or an observer master, which end with that role. */
export interface MasterExtension {
  /** Returns the fields for a CLAIM. */
  announce(): Partial<LeaderCapabilities>;
  /** Whether a learner may get the history now. If not, each tick asks again. */
  mayJoin?(learner: JoiningLearner): boolean;
  /** A learner is about to get the history. */
  onJoining?(learner: JoiningLearner): void;
  /** A quorum has accepted this leader's epoch. */
  onEpochAccepted?(): void;
  /** A quorum has this leader's history. */
  onEstablished?(): void;
  /** Runs with each PING while the role serves. */
  onTick?(): void;
}

export interface Master {
  readonly learners: readonly JoiningLearner[];
  /** Sends a new CLAIM to all learners. */
  announceHistory(): void;
}

/** The part of a `LearnerHandler` that extensions read. */
export interface JoiningLearner {
  readonly sid: number;
  readonly stage: number;
  readonly addition: LearnerAddition | null;
  readonly hasPublicObserver: boolean;
}
