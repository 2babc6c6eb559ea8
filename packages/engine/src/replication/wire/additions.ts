/**
 * The fields that a learner and its leader add to their claims (`history-claim.ts`). Fields and
 * claim share one JSON object, so a member that does not know a field ignores it.
 */
import type { JuteReader, JuteWriter } from '@meerkat/protocol';
import {
  onlyPublic,
  type PasswordState,
  passwordStateIn,
} from '../../sessions/session-passwords.ts';
import {
  type ClaimFields,
  claimIn,
  type HistoryClaim,
  readClaimFields,
  writeClaimFields,
} from './history-claim.ts';

/** The extensions of ZooKeeper's protocol that depend on a learner's keys. */
export interface LearnerCapabilities {
  /** The learner would prepare Keeper's writes as a leader. */
  readonly takesKeeperWrites: boolean;
  /** The learner takes offers of early commits (`EarlyCommits`). */
  readonly commitsEarly: boolean;
  /** The learner resumes sessions with secret passwords (`PasswordMembers`). */
  readonly takesSecretPasswords: boolean;
}

/** The extensions that a leader supports. */
export interface LeaderCapabilities {
  /** The members that can lead with Keeper's writes (`KeeperMembers`); absent without the key. */
  readonly keeperMembers: readonly number[] | undefined;
  /** The leader logs the moves of sessions (`ElectionHold`). */
  readonly logsMoves: boolean;
  /** The key with which this learner opens its second stream; absent if it gets no lease. */
  readonly leaseKey: number | undefined;
  /** The session passwords of the ensemble. */
  readonly passwords: PasswordState;
  /** The time that is left of a change of the passwords, ms; absent if none has been counted. */
  readonly passwordChangeMs: number | undefined;
  /** `PasswordMembers.expectedMs`; absent for 0. */
  readonly publicLearnerMs: number | undefined;
}

/** The capabilities of a master without extensions, in the order in which a CLAIM has them. */
export const plainLeader: LeaderCapabilities = {
  keeperMembers: undefined,
  logsMoves: false,
  leaseKey: undefined,
  passwords: onlyPublic,
  passwordChangeMs: undefined,
  publicLearnerMs: undefined,
};

export const plainLearner: LearnerCapabilities = {
  takesKeeperWrites: false,
  commitsEarly: false,
  takesSecretPasswords: false,
};

/** The end of FOLLOWERINFO or OBSERVERINFO. */
export interface LearnerAddition {
  readonly claim: HistoryClaim;
  readonly capabilities: LearnerCapabilities;
  /** The learner's `leaderPriority`. */
  readonly priority: number;
  /** While the learner backs off: the end of the history that its leader needs (`backoff.ts`). */
  readonly neededZxid: number | undefined;
}

/** The start of a CLAIM. */
export interface LeaderAddition {
  readonly claim: HistoryClaim;
  readonly capabilities: LeaderCapabilities;
}

/** Every learner announces this, because a leader refuses it otherwise (`isOutdatedLearner`). */
const learnerExtensions = { answersEarly: true } as const;

/**
 * Every leader and observer master answers a sync only after a quorum has confirmed the leader. An
 * observer of 0.8.0 relies on that only if it is announced, and else adds a write to each sync.
 */
const leaderExtensions = { confirmsSyncs: true } as const;

/** Leaves out the fields that are empty, false or 0. */
export function writeLearnerAddition(
  writer: JuteWriter,
  { claim, capabilities, priority, neededZxid }: LearnerAddition,
  isPadded: boolean,
): void {
  const fields = {
    ...claim,
    ...learnerExtensions,
    ...Object.fromEntries(Object.entries(capabilities).filter(([, isSet]) => isSet)),
    ...(priority > 0 && { priority }),
    neededZxid,
  };
  writeClaimFields(writer, fields, isPadded);
}

/**
 * Whether a learner runs Meerkat before 0.7.0, the release that has added `answersEarly`. Such a
 * learner would misread packets, and is refused.
 */
export function isOutdatedLearner(fields: ClaimFields): boolean {
  return Object.keys(fields).length > 0 && fields.answersEarly !== true;
}

/** Returns null unless the fields have a valid claim. */
export function learnerAdditionIn(fields: ClaimFields): LearnerAddition | null {
  const claim = claimIn(fields);
  if (claim === null) return null;
  const { priority, neededZxid } = fields;
  return {
    claim,
    capabilities: {
      takesKeeperWrites: fields.takesKeeperWrites === true,
      commitsEarly: fields.commitsEarly === true,
      takesSecretPasswords: fields.takesSecretPasswords === true,
    },
    priority: typeof priority === 'number' ? priority : 0,
    neededZxid: typeof neededZxid === 'number' ? neededZxid : undefined,
  };
}

export function writeLeaderAddition(
  writer: JuteWriter,
  { claim, capabilities }: LeaderAddition,
  isPadded: boolean,
): void {
  writeClaimFields(writer, { ...claim, ...leaderExtensions, ...capabilities }, isPadded);
}

/**
 * Returns null unless the packet starts with a valid claim that has `passwords`. Only a leader
 * before 0.8.0 lacks that field. Such a leader must not be followed: it waits for capabilities that
 * learners no longer announce, and so would grant no lease, and ask for no confirmed epoch.
 */
export function readLeaderAddition(reader: JuteReader): LeaderAddition | null {
  const fields = readClaimFields(reader);
  const claim = claimIn(fields);
  const passwords = passwordStateIn(fields.passwords);
  if (claim === null || passwords === null) return null;
  const { keeperMembers: ids, logsMoves } = fields;
  const capabilities = {
    keeperMembers: Array.isArray(ids) ? ids.filter(Number.isInteger) : undefined,
    logsMoves: logsMoves === true,
    leaseKey: integerIn(fields.leaseKey),
    passwords,
    passwordChangeMs: integerIn(fields.passwordChangeMs),
    publicLearnerMs: integerIn(fields.publicLearnerMs),
  };
  return { claim, capabilities };
}

function integerIn(field: unknown): number | undefined {
  return Number.isSafeInteger(field) ? Number(field) : undefined;
}
