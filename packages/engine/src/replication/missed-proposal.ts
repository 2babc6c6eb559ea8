/**
 * Passes a proposed configuration on with votes. A new voter can have the longest history. The
 * members that know the proposal then vote for that one, and may need a voter that has missed the
 * proposal, and so knows no such candidate. That voter takes the proposal as if its leader's packet
 * had arrived.
 */

import { type Candidate, type Notification, PeerState } from '../election/index.ts';
import { formatQuorumConfig, isVoter, type QuorumConfig } from '../quorum/quorum-config.ts';
import { readConfigText } from './state/membership.ts';
import type { Needs } from './state/needs.ts';
import { parseClaimFields } from './wire/history-claim.ts';

type Context = Needs<'membership' | 'epochs' | 'trust' | 'voters'>;

/** Returns the proposed configuration for this member's vote, if only that has its candidate. */
export function proposalFor({ leader }: Candidate, context: Context): string | undefined {
  const { trust, view, ensemble, voters } = context;
  const { current, lastSeen } = view;
  const isNew = view.isVoter(leader) && !isVoter(current.config, leader);
  if (lastSeen === null || !isNew) return undefined;
  // Voters that have missed a proposal without a quorum must remain free to elect without it.
  const takers = view.voters.filter((sid) => {
    const { isPresent, runs } = voters.get(sid);
    // ZooKeeper takes no proposal.
    return sid === ensemble.myId || (isPresent && runs === 'meerkat');
  });
  return trust.admit(takers) === 'refused' ? undefined : formatQuorumConfig(lastSeen.config);
}

/** Returns the proposed configuration in a voter's vote, if this member has to take it. */
export function missedProposalIn(
  sid: number,
  vote: Notification,
  { view, membership, epochs, trust }: Context,
): QuorumConfig | null {
  if (vote.state !== PeerState.looking || view.isVoter(vote.leader)) return null;
  const text = parseClaimFields(vote.claimText).proposed;
  if (typeof text !== 'string' || trust.weigh(sid, vote) !== 'count') return null;
  // The proposal must neither replace nor skip a configuration that may be in force.
  const base = readConfigText(vote.configText ?? '');
  if (membership.isChanging || base?.version !== membership.current.version) return null;
  // A later epoch than the candidate's has begun without the proposal.
  return vote.peerEpoch < epochs.currentEpoch ? null : readConfigText(text);
}
