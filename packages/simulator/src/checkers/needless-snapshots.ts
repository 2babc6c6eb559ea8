import { PacketType, type ReceivedPacket } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { LinkListener } from './promise-checker.ts';

/**
 * Checks that a learner with its leader's history gets neither a snapshot nor a cut. Either would
 * cost it its connections, and could make it set its files aside and warn of them.
 */
export class NeedlessSnapshots implements LinkListener {
  readonly #learner: EnsembleMember;
  readonly #leader: EnsembleMember;
  readonly #lastBefore: (zxid: number) => number;
  readonly #allowances: Allowances;
  #lastZxid = -1;

  /** @param lastBefore see `LeadershipChecker.lastBefore` */
  constructor(
    learner: EnsembleMember,
    leader: EnsembleMember,
    lastBefore: (zxid: number) => number,
    allowances: Allowances,
  ) {
    this.#learner = learner;
    this.#leader = leader;
    this.#lastBefore = lastBefore;
    this.#allowances = allowances;
  }

  fromLearner({ type, zxid }: ReceivedPacket): void {
    if (type === PacketType.ackEpoch) this.#lastZxid = zxid;
  }

  fromLeader({ type, zxid }: ReceivedPacket): void {
    if (type !== PacketType.snap && type !== PacketType.trunc) return;
    const [learner, leader, lastZxid] = [this.#learner, this.#leader, this.#lastZxid];
    // Only members that run Meerkat make the promise. The zxids of a wrong disk prove nothing.
    if (learner.runsJava || leader.runsJava || learner.isDamaged || lastZxid <= 0) return;
    // A tree that an operator has accepted of damaged files lacks transactions before its zxid.
    const acceptedZxid = leader.replica?.member?.context.storage.history.record?.acceptedZxid ?? -1;
    if (leader.hasDamagedFiles && acceptedZxid >= lastZxid) return;
    const end = this.#lastBefore(lastZxid);
    const leaderEnd = this.#lastBefore(leader.lastProcessedZxid);
    if (end === -1 || end !== leaderEnd) return;
    const hasWrongDigests = (leader.replica?.applier.digestMismatches ?? 0) > 0;
    const isAllowed =
      ((this.#hasMissedEpoch || this.#hasUnknownFork) &&
        this.#allowances.allow('snapshot-of-missed-epoch')) ||
      (this.#hasUnknownFiles && this.#allowances.allow('snapshot-without-digests')) ||
      (hasWrongDigests && this.#allowances.allow('snapshot-after-wrong-digest'));
    demand(isAllowed, 'a learner with the history of its leader keeps its files', () => {
      const kind = type === PacketType.snap ? 'SNAP' : 'TRUNC';
      return `${learner.id} at ${formatZxid(lastZxid)} gets a ${kind} at ${formatZxid(zxid)} from ${leader.id}`;
    });
  }

  /** Whether the learner is at the start of an epoch, in a fork that the leader has not stored. */
  get #hasUnknownFork(): boolean {
    const [own, leader] = [this.#learner, this.#leader].map(
      ({ replica }) => replica?.member?.context.trust.claim.marks.at(-1)?.[1],
    );
    return this.#lastZxid % 2 ** 32 === 0 && own !== undefined && own !== leader;
  }

  /** Whether neither a history id, nor a witness, nor a digest shows whose the files are. */
  get #hasUnknownFiles(): boolean {
    const { id, config, replica } = this.#learner;
    const isVoter = this.#leader.replica?.member?.view.isVoter(id) === true;
    const files = replica?.member?.context.trust.claim.files;
    return !config.digestEnabled && !isVoter && files === 'unidentified';
  }

  /** Whether the leader has only a snapshot of the start of an epoch that the learner missed. */
  get #hasMissedEpoch(): boolean {
    const [own, leader] = [this.#learner, this.#leader].map(
      (each) => each.replica?.member?.context,
    );
    if (own === undefined || leader === undefined || leader.recent.hasCommitted) return false;
    const epoch = leader.storage.openedZxid / 2 ** 32;
    const { ownEpoch, quorumEpoch } = own.trust.claim;
    return Number.isInteger(epoch) && Math.min(ownEpoch, quorumEpoch) < epoch;
  }
}
