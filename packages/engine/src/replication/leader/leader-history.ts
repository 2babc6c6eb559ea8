/**
 * The identity of a leader's history: chooses the id, records which voters have joined, and makes
 * the id final when a quorum has stored it.
 */

import { assert } from '@meerkat/protocol';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { voterListOf } from '../../quorum/voter-list.ts';
import type { HistoryIdentity } from '../../storage/files/history-id.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import type { Needs } from '../state/needs.ts';
import type { NewEpoch } from '../trust/trust.ts';

type Context = Needs<'trust' | 'epochs' | 'storage'>;

export class LeaderHistory {
  readonly #context: Context;
  readonly #master: LearnerMaster;
  /** The configurations by which the voters were last recorded. */
  #view: QuorumView | null = null;

  constructor(context: Context, master: LearnerMaster) {
    this.#context = context;
    this.#master = master;
  }

  /** Chooses the identity for a new epoch. */
  choose(epoch: NewEpoch): HistoryIdentity {
    const promised = this.#master.learners.filter(({ stage }) => stage >= LearnerStage.promised);
    return this.#context.trust.chooseIdentity(
      promised.flatMap(({ claim }) => claim ?? []),
      epoch,
    );
  }

  /**
   * Replaces a provisional id by the final one of a learner. A leader lacks that one only if it has
   * got its history from ZooKeeper.
   */
  takeFinalId(link: LearnerHandler): void {
    const { claim } = link;
    const { trust } = this.#context;
    if (trust.claim.isFinal || claim?.isFinal !== true) return;
    if (trust.refusalOf(claim, false) !== null) return;
    const { id, formerId, keepers } = claim;
    this.#change({ id, isFinal: true, formerId, keepers });
  }

  /**
   * Records the voters that are in sync, once they are a quorum, and before their acknowledgements
   * count: nothing is committed until that is durable. Followers store it before they log any
   * later proposal.
   */
  recordJoined(): void {
    const { trust, view, ensemble, epochs } = this.#context;
    this.#view = view;
    const own = trust.claim;
    const all = this.#master.learners.filter(({ stage }) => stage >= LearnerStage.synced);
    const synced = all.filter(({ sid }) => view.isVoter(sid));
    const withId = [ensemble.myId, ...synced.flatMap(({ claim, sid }) => (claim ? sid : []))];
    const joined = [ensemble.myId, ...synced.map(({ sid }) => sid)];
    const told = new Set([ensemble.myId, ...all.map(({ sid }) => sid)]);
    assert(trust.isListKnown(told), 'a list is dropped when its quorum knows the next');
    const epoch = epochs.currentEpoch;
    this.#change({
      isFinal: own.isFinal || view.isQuorum(withId),
      joined: sorted([...own.joined, ...joined]),
      keepers: sorted([...own.keepers, ...withId]),
      lists: [voterListOf(view.current)],
      quorumEpoch: epoch,
      memory: { ...own.memory, ...Object.fromEntries(joined.map((sid) => [sid, epoch])) },
    });
  }

  /** Records the learners that a reconfiguration makes voters. */
  followView(): void {
    if (this.#view !== this.#context.view) this.recordJoined();
  }

  #change(change: Partial<HistoryIdentity>): void {
    const { history } = this.#context.storage;
    const before = history.record;
    history.updateLater(change);
    if (history.record !== before) this.#master.announceHistory();
  }
}

function sorted(sids: readonly number[]): number[] {
  return [...new Set(sids)].sort((a, b) => a - b);
}
