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
  /** The only voter that the list of the leader lacks; null for any other list. */
  readonly unlisted: number | null;
}

/** Returns the voters that have the leader of `vote`; null unless that is decided. */
export function supportersOf(
  vote: Vote,
  votes: ReadonlyMap<number, Vote>,
  joiner: Joiner,
): ReadonlySet<number> | null {
  // The leader has made sure of its quorums. A configuration proposed here may be unknown to the
  // others, and its members may not exist. Java waits for them in any case.
  const tracker = new QuorumView(joiner.view.current).newTracker();
  for (const [sid, other] of votes) if (isSameVote(vote, other)) tracker.addAck(sid);
  if (joiner.isSupporter) tracker.addAck(joiner.myId);
  const isDecided = tracker.hasAllQuorums() || isQuorumOfFormerList(tracker.acks, joiner);
  return isDecided && hasLeaderConfirmed(vote, votes, joiner) ? tracker.acks : null;
}

/**
 * Whether these voters are a majority of their leader's list, which lacks one voter. Java waits for
 * a majority of its own list, so an ensemble can grow only if its leader restarts last.
 */
function isQuorumOfFormerList(followers: ReadonlySet<number>, { view, unlisted }: Joiner): boolean {
  const listed = view.current.voters.filter((sid) => sid !== unlisted);
  return unlisted !== null && 2 * listed.filter((sid) => followers.has(sid)).length > listed.length;
}

/**
 * Whether the leader itself has said that it leads. Otherwise a dead leader could be elected again
 * and again.
 */
function hasLeaderConfirmed(vote: Vote, votes: ReadonlyMap<number, Vote>, joiner: Joiner): boolean {
  if (vote.leader === joiner.myId) return vote.electionEpoch === joiner.electionEpoch;
  return votes.get(vote.leader)?.state === PeerState.leading;
}
