/** Decides whether a member that looks for a leader may join the one that other voters have. */
import { QuorumView } from '../quorum/quorum-view.ts';
import { isSameVote, PeerState, type Vote } from './vote.ts';

/** The member that looks for a leader. */
export interface Joiner {
  readonly myId: number;
  readonly view: QuorumView;
  /** Its current round. */
  readonly electionEpoch: number;
  /** Whether it adds its own vote to those of the others. */
  readonly isSupporter: boolean;
  /** Whether its list is not that of the leader. */
  readonly hasOtherList: boolean;
}

/**
 * Returns the voters that have the leader of `vote`; null unless that is decided. It is when they
 * are a quorum. With another list, this member cannot count the leader's quorum, and it is enough
 * that no other leader can have one. Java never joins a leader that two of three follow, if its own
 * list has a fourth voter.
 */
export function supportersOf(
  vote: Vote,
  votes: ReadonlyMap<number, Vote>,
  joiner: Joiner,
): ReadonlySet<number> | null {
  // The leader has made sure of its quorums. A configuration proposed here may be unknown to the
  // others, and its members may not exist. Java waits for them in any case.
  const view = new QuorumView(joiner.view.current);
  const tracker = view.newTracker();
  for (const [sid, other] of votes) if (isSameVote(vote, other)) tracker.addAck(sid);
  if (joiner.isSupporter) tracker.addAck(joiner.myId);
  const isDecided =
    tracker.hasAllQuorums() || (joiner.hasOtherList && view.meetsEveryQuorum(tracker.acks));
  return isDecided && hasLeaderConfirmed(vote, votes, joiner) ? tracker.acks : null;
}

/**
 * Whether a leader's vote can be ranked against `own`, that of the member that looks for a leader.
 * A later epoch may be the one that the leader has begun since, and then names no candidate's
 * history.
 */
export function isSameElection(vote: Vote, own: Vote | undefined): boolean {
  return vote.electionEpoch === own?.electionEpoch && vote.peerEpoch === own.peerEpoch;
}

/**
 * Whether the leader itself has said that it leads. Otherwise a dead leader could be elected again
 * and again.
 */
function hasLeaderConfirmed(vote: Vote, votes: ReadonlyMap<number, Vote>, joiner: Joiner): boolean {
  if (vote.leader === joiner.myId) return vote.electionEpoch === joiner.electionEpoch;
  return votes.get(vote.leader)?.state === PeerState.leading;
}
