/**
 * Knows how far the logs of Java followers have no gap.
 *
 * A Java follower applies commits without waiting for its log. Before 3.9.3, it drops the proposals
 * that still wait for the disk when its link ends, and then reports the zxid of its tree
 * [ZOOKEEPER-4409, 4712]. A DIFF would leave that gap for its next start. A snapshot closes it:
 * Java syncs it to disk before it acknowledges NEWLEADER.
 */

import { asZxid, counterOf, epochOf, type Zxid } from '@meerkat/protocol';
import type { Needs } from '../state/needs.ts';
import { type LearnerHandler, LearnerStage } from './learner-handler.ts';

type Context = Needs<'state' | 'epochs'>;

export class JavaLogs {
  readonly #context: Context;
  /** By voter: the end of its log, as it has acknowledged it to this leader. */
  readonly #ends = new Map<number, Zxid>();
  /**
   * By connection: the zxid that is certainly on the learner's disk once it has acknowledged
   * NEWLEADER; null when its log may keep a gap.
   */
  readonly #durable = new Map<LearnerHandler, Zxid | null>();

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Whether a learner needs a snapshot, and can take it now. Java keeps its log beside a snapshot,
   * so it would replay the proposals that it has beyond the snapshot's zxid. Such a learner has to
   * cut them first.
   */
  needsSnapshot(link: LearnerHandler): boolean {
    return this.#mayHaveGap(link) && link.peerLastZxid <= this.#context.state.lastProcessedZxid;
  }

  /** Records that a learner is sent this member's history, as a snapshot or not. */
  onSynchronising(link: LearnerHandler, isSnapshot: boolean): void {
    const syncedZxid = asZxid(this.#context.state.lastProcessedZxid);
    const isAhead = link.peerLastZxid > syncedZxid;
    const keepsGap = (isAhead || !isSnapshot) && this.#mayHaveGap(link);
    const durableZxid = isAhead || isSnapshot ? syncedZxid : link.peerLastZxid;
    this.#durable.set(link, keepsGap ? null : durableZxid);
  }

  /** Whether a learner's log may have a gap that its synchronisation does not close. */
  keepsGap(link: LearnerHandler): boolean {
    return this.#durable.get(link) === null;
  }

  /** Keeps what a learner has acknowledged, for its next connection. */
  onDisconnected(link: LearnerHandler): void {
    const { sid, stage, ackedZxid } = link;
    const durableZxid = this.#durable.get(link) ?? null;
    this.#durable.delete(link);
    if (stage < LearnerStage.synced || durableZxid === null) return;
    if (!this.#context.view.isVoter(sid)) return;
    // Java 3.8 acknowledges NEWLEADER before a DIFF is on disk, so only later ACKs count.
    const loggedZxid = counterOf(ackedZxid) === 0 ? 0 : ackedZxid;
    this.#ends.set(sid, asZxid(Math.max(durableZxid, loggedZxid)));
  }

  #mayHaveGap({ isJava, type, sid, peerLastZxid }: LearnerHandler): boolean {
    const { ensemble, view, epochs, state } = this.#context;
    if (!ensemble.repairJavaFollowers || !isJava || peerLastZxid <= 0) return false;
    // An uncommitted proposal of this leader reaches the tree only from the log, behind all others.
    const isOfEpoch =
      epochOf(peerLastZxid) === epochs.currentEpoch && counterOf(peerLastZxid) !== 0;
    if (isOfEpoch && peerLastZxid > state.lastProcessedZxid) return false;
    if (type === 'participant' || view.isVoter(sid)) return this.#ends.get(sid) !== peerLastZxid;
    // The log of an observer sends no ACKs, so the end of a link does not stop it. But until the
    // last reconfiguration, it may have been a follower.
    const { version } = view.current.config;
    return counterOf(asZxid(version)) !== 0 && peerLastZxid <= version;
  }
}
