/**
 * The fields that a learner and its leader add to their claims (`history-claim.ts`). They share one
 * JSON object with the claim, so a member that does not know a field ignores it.
 */
import type { JuteReader, JuteWriter } from '@meerkat/protocol';
import { claimIn, type HistoryClaim, readClaimFields, writeClaimFields } from './history-claim.ts';

/** The extensions of ZooKeeper's protocol that a learner supports. */
export interface LearnerCapabilities {
  /** It understands the packet of a handover. */
  readonly takesHandover: boolean;
  /** It answers the packet that asks whether it still holds the new epoch. */
  readonly confirmsEpoch: boolean;
  /** It would prepare Keeper's writes as a leader. */
  readonly takesKeeperWrites: boolean;
  /** It opens a second stream for a lease (`SessionLease`). */
  readonly renewsLease: boolean;
  /** It leaves a silent leader together with a quorum (`LearnerWatch`). */
  readonly leavesEarly: boolean;
  /** It takes offers of early commits (`EarlyCommits`). */
  readonly commitsEarly: boolean;
  /** It answers a handshake when the move is confirmed, before its commit (`SessionOpening`). */
  readonly answersEarly: boolean;
}

/** The extensions that a leader supports. */
export interface LeaderCapabilities {
  /** The members that can lead with Keeper's writes (`KeeperMembers`); absent without the key. */
  readonly keeperMembers: readonly number[] | undefined;
  /** It logs the moves of sessions (`ElectionHold`). */
  readonly logsMoves: boolean;
  /** It understands the packet that reports progress. */
  readonly takesProgress: boolean;
  /** The key with which this learner opens its second stream; absent if it gets no lease. */
  readonly leaseKey: number | undefined;
}

/** The end of FOLLOWERINFO or OBSERVERINFO. */
export interface LearnerAddition {
  readonly claim: HistoryClaim;
  readonly capabilities: LearnerCapabilities;
  /** Its `leaderPriority`. */
  readonly priority: number;
  /** While it backs off: the end of the history that its leader must have (`backoff.ts`). */
  readonly neededZxid: number | undefined;
}

/** The start of a CLAIM. */
export interface LeaderAddition {
  readonly claim: HistoryClaim;
  readonly capabilities: LeaderCapabilities;
}

/** Leaves out the fields that are empty, false or 0. */
export function writeLearnerAddition(
  writer: JuteWriter,
  { claim, capabilities, priority, neededZxid }: LearnerAddition,
  isPadded: boolean,
): void {
  const fields = {
    ...claim,
    ...Object.fromEntries(Object.entries(capabilities).filter(([, isSet]) => isSet)),
    ...(priority > 0 && { priority }),
    neededZxid,
  };
  writeClaimFields(writer, fields, isPadded);
}

/** Returns null unless the rest of the packet starts with a valid claim. */
export function readLearnerAddition(reader: JuteReader): LearnerAddition | null {
  const fields = readClaimFields(reader);
  const claim = claimIn(fields);
  if (claim === null) return null;
  const { priority, neededZxid } = fields;
  return {
    claim,
    capabilities: {
      takesHandover: fields.takesHandover === true,
      confirmsEpoch: fields.confirmsEpoch === true,
      takesKeeperWrites: fields.takesKeeperWrites === true,
      renewsLease: fields.renewsLease === true,
      leavesEarly: fields.leavesEarly === true,
      commitsEarly: fields.commitsEarly === true,
      answersEarly: fields.answersEarly === true,
    },
    priority: typeof priority === 'number' ? priority : 0,
    neededZxid: typeof neededZxid === 'number' ? neededZxid : undefined,
  };
}

/** Returns null unless the packet starts with a valid claim. */
export function readLeaderAddition(reader: JuteReader): LeaderAddition | null {
  const fields = readClaimFields(reader);
  const claim = claimIn(fields);
  const { keeperMembers: ids, logsMoves, takesProgress, leaseKey } = fields;
  const capabilities = {
    keeperMembers: Array.isArray(ids) ? ids.filter(Number.isInteger) : undefined,
    logsMoves: logsMoves === true,
    takesProgress: takesProgress === true,
    leaseKey: Number.isSafeInteger(leaseKey) ? Number(leaseKey) : undefined,
  };
  return claim && { claim, capabilities };
}
