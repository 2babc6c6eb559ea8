/**
 * Turns the candidacy of a member into its votes (`FastLeaderElection.getInitId`,
 * `getInitLastLoggedZxid`). `candidacyOf` in `replication/trust/standings.ts` decides the
 * candidacy.
 */
import { assert } from '@meerkat/protocol';
import { isVoter } from '../quorum/quorum-config.ts';
import type { QuorumView } from '../quorum/quorum-view.ts';
import { type Candidate, isBetter, noCandidate, PeerState, type Vote } from './vote.ts';

/**
 * Why a member is a *reserve*. A reserve votes for any candidate with at least its history. If the
 * others have less, it becomes a candidate, except as a `failedLeader`.
 */
export type ReserveReason = 'failedLeader' | 'notYetVoter' | 'unlisted';

/** The state with which a member enters an election. */
export interface CandidateState {
  /** `participant`, unless the configuration has the member as an observer. */
  readonly learnerType: 'participant' | 'observer';
  /** The last zxid in the log; -1 without a database. The member's vote does not count then. */
  readonly lastZxid: number;
  /** The last epoch that the member took part in. */
  readonly currentEpoch: number;
  /** Absent for a member that is a candidate from the start. */
  readonly reserve?: ReserveReason | undefined;
  /** The leader that has just been silent to it. */
  readonly silentLeader?: number | null;
}

/** Returns the last zxid of a member that votes; `noCandidate` for an observer. */
export function votingZxid({ learnerType, lastZxid }: CandidateState): number {
  return learnerType === 'participant' ? lastZxid : noCandidate;
}

/**
 * Returns the first candidate of member `myId`: itself, unless it is a reserve. A member without a
 * vote names no candidate and supports any, because others may count its vote by a configuration
 * that it does not know.
 */
export function initialCandidate(myId: number, view: QuorumView, state: CandidateState): Candidate {
  const zxid = votingZxid(state);
  if (zxid === noCandidate || !view.isVoter(myId)) return noVote;
  const isCandidate = state.reserve === undefined;
  assert(
    !isCandidate || isVoter(view.current.config, myId),
    'a voter that is only proposed is a reserve',
  );
  return { leader: isCandidate ? myId : noCandidate, zxid, peerEpoch: state.currentEpoch };
}

/** Whether this is the vote of a reserve that has found no candidate yet. */
export function isReserveCandidate({ leader, zxid }: Candidate): boolean {
  return leader === noCandidate && zxid !== noCandidate;
}

/**
 * Returns the vote of a reserve candidate `myId`: a candidate with at least as much history, or
 * itself. Otherwise the ensemble would wait for a candidate that does not exist. A member that has
 * taken part in an epoch has everything that the epoch began with, regardless of its last
 * transaction.
 *
 * @param weight see `weightOfCandidate`
 * @returns `own` if it has more, and backs off
 */
export function voteOfReserve(
  myId: number,
  { reserve }: CandidateState,
  own: Candidate,
  candidate: Candidate,
  weight: number,
): Candidate {
  assert(reserve !== undefined && isReserveCandidate(own), 'only a reserve has no candidate');
  const zxid = Math.max(candidate.zxid, candidate.peerEpoch * zxidsOfEpoch);
  const hasLess = isBetter({ ...own, leader: candidate.leader }, { ...candidate, zxid }, 1);
  if (weight > 0 && !hasLess) return candidate;
  return reserve === 'failedLeader' ? own : { ...own, leader: myId };
}

/**
 * Returns the weight of a candidate. A voter without weight is no candidate. But a proposed
 * configuration or another member's list may give it one, and then needs its vote. A member that
 * knows neither learns of it when a voter with a weight votes for such a candidate.
 *
 * @param support the weight of that voter, and that of the candidate in the voter's own list
 */
export function weightOfCandidate(
  { leader }: Candidate,
  support: number,
  { current, lastSeen }: QuorumView,
): number {
  const isProposed = lastSeen !== null && isVoter(lastSeen.config, leader);
  return current.weightOf(leader) + (isProposed ? lastSeen.weightOf(leader) : 0) + support;
}

/**
 * Whether member `myId` prefers the candidate of a vote to its own. One without weight in the
 * current configuration gives way to every candidate with the same history.
 *
 * All voters must rank two candidates alike. Lists without a version can differ in their weights,
 * so there a candidate with support has a weight.
 *
 * @param support see `weightOfCandidate`
 */
export function isPreferred(
  vote: Candidate,
  support: number,
  own: Candidate,
  myId: number,
  view: QuorumView,
): boolean {
  const { current } = view;
  const hasWeight = ({ leader }: Candidate, itsSupport: number): boolean =>
    current.weightOf(leader) > 0 || (current.config.version === 0 && itsSupport > 0);
  const isWeighty = hasWeight(vote, support);
  const isTie = vote.peerEpoch === own.peerEpoch && vote.zxid === own.zxid;
  if (isTie && isWeighty !== hasWeight(own, current.weightOf(myId))) return isWeighty;
  return isBetter(vote, own, weightOfCandidate(vote, support, view));
}

/** Whether a vote is for member `myId`, with more history than it has in round `electionEpoch`. */
export function isForLostHistory(
  vote: Candidate & { readonly electionEpoch: number },
  myId: number,
  { learnerType, lastZxid: zxid, currentEpoch: peerEpoch }: CandidateState,
  electionEpoch: number,
): boolean {
  if (vote.leader !== myId || learnerType === 'observer') return false;
  if (zxid === -1) return vote.zxid !== -1;
  return (
    vote.electionEpoch >= electionEpoch && isBetter(vote, { leader: myId, zxid, peerEpoch }, 1)
  );
}

/**
 * Whether the vote of `sid` says that a candidate has no database any more. Where other voters
 * ignore the votes for it, it is never elected, and nothing else would end the round.
 */
export function hasLostData(candidate: Candidate, sid: number, vote: Vote): boolean {
  const isWithoutData = vote.state === PeerState.looking && vote.leader === sid && vote.zxid === -1;
  return isWithoutData && candidate.leader === sid && candidate.zxid !== -1;
}

/** Number of zxids in an epoch. */
const zxidsOfEpoch = 2 ** 32;
/** The vote of a member that names no candidate. */
const noVote: Candidate = { leader: noCandidate, zxid: noCandidate, peerEpoch: noCandidate };
