/** How a member appears in elections: its addresses, its type, and the history in its votes. */

import { type RoleEndReason, silentLeaderOf } from '../base/role-end-reason.ts';
import type { Candidate, CandidateState, ElectorOptions } from '../election/index.ts';
import { proposalFor } from './missed-proposal.ts';
import type { Needs } from './state/needs.ts';
import { formatClaim } from './wire/history-claim.ts';

type Context = Needs<
  'membership' | 'epochs' | 'lastZxid' | 'trust' | 'backoff' | 'voters' | 'extensions'
>;

export function electorConfigOf({ ensemble, view }: Context): ElectorOptions {
  const own = (view.member(ensemble.myId) ?? ensemble.removedSelf)?.addresses ?? [];
  const ownAddresses = own.map(({ host, electionPort }) => ({ host, port: electionPort }));
  const listenAddresses = own.map(({ host, electionPort }) => ({
    host: ensemble.listenOnAllIps ? '0.0.0.0' : host,
    port: electionPort,
  }));
  return { ...ensemble.election, myId: ensemble.myId, ownAddresses, listenAddresses };
}

/**
 * Whether a member takes no part in votes. An observer that becomes a voter by a proposed
 * configuration does take part.
 */
export function isObserver({ view, ensemble, membership }: Context): boolean {
  return membership.self?.type === 'observer' && !view.isVoter(ensemble.myId);
}

/**
 * Returns a member's candidacy, with the zxid and the epoch for its votes.
 *
 * @param reason why its last role has ended; null before the first
 */
export function candidateStateOf(context: Context, reason: RoleEndReason | null): CandidateState {
  const { epochs, lastZxid, trust, backoff } = context;
  const { history, reserve } = trust.candidacy(backoff.isActive);
  const ownZxid = backoff.neededZxid(epochs.historyEnd(lastZxid));
  return {
    learnerType: isObserver(context) ? 'observer' : 'participant',
    lastZxid: { own: ownZxid, empty: 0, none: -1 }[history],
    currentEpoch: history === 'empty' ? 0 : epochs.currentEpoch,
    reserve,
    silentLeader: silentLeaderOf(reason),
  };
}

/**
 * Returns the claim for a vote. An observer adds its last transaction, which its vote does not
 * show, because it may be a former voter.
 */
export function claimTextOf(vote: Candidate, context: Context, suspectsLeader = false): string {
  const { trust, view, ensemble, lastZxid } = context;
  const observes = view.member(ensemble.myId)?.type === 'observer' && !view.isVoter(ensemble.myId);
  const fields = observes
    ? { lastZxid }
    : { proposed: proposalFor(vote, context), suspectsLeader: suspectsLeader || undefined };
  for (const { inVote } of context.extensions) Object.assign(fields, inVote);
  return formatClaim({ ...trust.storedClaim, ...fields });
}
