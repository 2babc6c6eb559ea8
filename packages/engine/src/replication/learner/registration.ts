/** A learner's two packets before the history (`Learner.registerWithLeader`). */

import { asZxid, counterOf } from '@meerkat/protocol';
import { isVoter } from '../../quorum/quorum-config.ts';
import type { TreeDigest } from '../../transactions/transaction-bytes.ts';
import type { Needs } from '../state/needs.ts';
import { plainLearner } from '../wire/additions.ts';
import { schemeList } from '../wire/scheme-list.ts';
import { type AckEpoch, type LearnerInfo, zabVersion } from '../wire/sync-packets.ts';

type Context = Needs<
  'epochs' | 'lastZxid' | 'recent' | 'state' | 'backoff' | 'trust' | 'extensions'
>;

/** Returns FOLLOWERINFO or OBSERVERINFO. */
export function learnerInfoOf(context: Context, isObserver: boolean): LearnerInfo {
  const { ensemble, epochs, view, state, backoff, trust, extensions } = context;
  const capabilities = { ...plainLearner, commitsEarly: ensemble.earlyCommits };
  for (const { inLearnerInfo } of extensions) Object.assign(capabilities, inLearnerInfo);
  return {
    sid: ensemble.myId,
    type: isObserver ? 'observer' : 'participant',
    acceptedEpoch: epochs.acceptedEpoch,
    protocolVersion: zabVersion,
    configVersion: view.current.config.version,
    schemes: schemeList(state),
    addition: {
      claim: trust.claim,
      capabilities,
      priority: ensemble.leaderPriority,
      neededZxid: backoff.isActive ? backoff.neededZxid(context.lastZxid) : undefined,
    },
  };
}

/** @param isNew whether the epoch was accepted just now. Counted twice, it could get two leaders */
export function ackEpochOf(context: Context, isNew: boolean): AckEpoch {
  const { config, epochs, lastZxid, view, ensemble } = context;
  // A voter whose history ends at the start of its epoch has everything that the epoch began with.
  // A Java leader whose last transaction is older would take that for a longer history and refuse
  // the voter, unless its answer is one that does not count.
  const mayCount = isVoter(view.current.config, ensemble.myId) || counterOf(lastZxid) !== 0;
  return {
    lastZxid,
    currentEpoch: isNew && mayCount ? epochs.currentEpoch : -1,
    digest: config.digestEnabled ? lastDigestOf(context) : null,
  };
}

/** The ACKEPOCH of a learner without a database, which every leader answers with a snapshot. */
export const snapshotRequest: AckEpoch = { lastZxid: asZxid(-1), currentEpoch: -1, digest: null };

/**
 * The digest at the end of a history. A proposal has its own, which is compared with the tree when
 * it is applied. Null if its leader has logged none.
 */
function lastDigestOf({ recent, state }: Context): TreeDigest | null {
  const digest = recent.proposedDigest;
  if (digest === 'unknown') return state.tree.digest;
  return digest === 'off' ? null : digest;
}
