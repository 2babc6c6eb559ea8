/**
 * Decides when a learner gets the epoch and the history.
 *
 * A leader can be replaced without knowing it. A voter that has accepted the later epoch refuses
 * it, unless it has lost that promise with its files. So such a voter gets the history only when
 * the others have answered a question that was asked after it has connected: the proposal of the
 * epoch, or a PING (row 6.1 of `standings.ts`).
 */

import type { Zxid } from '@meerkat/protocol';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import type { Needs } from '../state/needs.ts';
import type { RunningEpoch } from '../trust/trust.ts';
import { mayVote } from './discovery.ts';
import type { LeaderHistory } from './leader-history.ts';

type Context = Needs<'trust' | 'membership'>;

/** The leader that admits the learners. */
export interface AdmittingLeader extends Pick<RunningEpoch, 'confirmQuorum' | 'epoch'> {
  readonly isDiscovering: boolean;
  readonly epochZxid: Zxid;
  readonly isEstablished: boolean;
  readonly isActive: boolean;
  readonly broadcast: { settleOffers(link: LearnerHandler, isActive: boolean): boolean };
}

export class LearnerAdmission {
  readonly #context: Context;
  readonly #master: LearnerMaster;
  readonly #history: LeaderHistory;
  readonly #leader: AdmittingLeader;
  readonly #beforeProposal = new WeakSet<LearnerHandler>();
  /** By voter: the link that waits until the leader is established. */
  readonly #early = new Map<number, LearnerHandler>();
  /** The voters that wait until the leader has committed its offers to them (`EarlyCommits`). */
  readonly #ahead = new Set<LearnerHandler>();

  constructor(
    context: Context,
    master: LearnerMaster,
    history: LeaderHistory,
    leader: AdmittingLeader,
  ) {
    this.#context = context;
    this.#master = master;
    this.#history = history;
    this.#leader = leader;
  }

  /** Notes the learners that are connected when the epoch is proposed. */
  onProposed(): void {
    for (const link of this.#master.learners) {
      if (link.stage === LearnerStage.epoch) this.#beforeProposal.add(link);
    }
  }

  /**
   * Sends the epoch to the learners that wait for it. One without a vote gets it only after a
   * quorum has: if the epoch failed, it would be shut out of the next one, which may have a lower
   * number.
   */
  sendEpoch(): void {
    const { isDiscovering, epoch } = this.#leader;
    for (const link of this.#master.learners) {
      const mayAccept = !isDiscovering || mayVote(link, this.#context);
      if (link.stage === LearnerStage.epoch && mayAccept) link.sendEpoch(epoch);
    }
  }

  /** Admits a learner that has accepted the epoch, as a quorum has. */
  admit(link: LearnerHandler): void {
    if (this.#beforeProposal.has(link) || !this.#mayHaveForgotten(link)) this.#synchronise(link);
    else if (this.#leader.isEstablished) this.#leader.confirmQuorum(() => this.#synchronise(link));
    else this.#early.set(link.sid, link);
  }

  /** Asks the quorum for the voters that have come before there was one. */
  onEstablished(): void {
    for (const link of this.#early.values()) this.admit(link);
    this.#early.clear();
  }

  /** Admits the voters whose offers are committed by now. */
  onTurnEnd(): void {
    if (this.#ahead.size === 0) return;
    const links = [...this.#ahead];
    this.#ahead.clear();
    for (const link of links) this.#context.attempt(() => this.#synchronise(link));
  }

  #mayHaveForgotten({ sid, claim, peerLastZxid }: LearnerHandler): boolean {
    return this.#context.trust.mayHaveForgotten(sid, claim, peerLastZxid);
  }

  #synchronise(link: LearnerHandler): void {
    if (link.stage === LearnerStage.closed) return;
    if (!this.#leader.broadcast.settleOffers(link, this.#leader.isActive)) {
      this.#ahead.add(link);
      return;
    }
    this.#history.takeFinalId(link);
    // A proposed configuration comes with its proposal: it must not be in force anywhere before it
    // is committed.
    this.#master.synchronise(link, this.#leader.epochZxid, () => {
      const { current, lastSeen } = this.#context.membership;
      return this.#leader.isEstablished ? current : lastSeen;
    });
  }
}
