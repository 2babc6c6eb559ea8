import { PacketType, PeerState } from '@meerkat/engine';
import type { PeerFabric } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Configurations } from './configurations.ts';
import { type LinkListener, MemberWire } from './member-wire.ts';
import { checkVote, LinkPromises } from './promise-checker.ts';
import type { ReplacedFiles } from './replaced-files.ts';
import { SyncQuorums } from './sync-quorums.ts';

/** A message by which a member binds itself. */
export type Pledge = 'vote' | 'accepted epoch' | 'acknowledged history';

/** Connects the rules about the messages between members to the network. */
export class WireRules {
  readonly files: ReplacedFiles;
  readonly syncs: SyncQuorums;
  readonly #onPledge: (member: EnsembleMember, pledge: Pledge) => void;

  constructor(
    members: readonly EnsembleMember[],
    configurations: Configurations,
    files: ReplacedFiles,
    fabric: PeerFabric,
    onPledge: (member: EnsembleMember, pledge: Pledge) => void,
  ) {
    this.files = files;
    this.syncs = new SyncQuorums(members, configurations);
    this.#onPledge = onPledge;
    const wire = new MemberWire(members, {
      onVote: (member, vote) => {
        checkVote(member, vote);
        if (vote.state === PeerState.looking) onPledge(member, 'vote');
      },
      onLink: (learner, leader) => this.#onLink(learner, leader),
    });
    fabric.onWritten = (departure, bytes) => wire.onWritten(departure, bytes);
    fabric.onDelivered = (route, sentMs) => this.syncs.onDelivered(route, sentMs);
  }

  #onLink(learner: EnsembleMember, leader: EnsembleMember): LinkListener {
    const rules = [new LinkPromises(learner, leader), this.files.onLink(learner)];
    return {
      fromLeader: (packet) => {
        for (const rule of rules) rule.fromLeader(packet);
      },
      fromLearner: (packet) => {
        for (const rule of rules) rule.fromLearner(packet);
        if (packet.type === PacketType.ackEpoch) this.#onPledge(learner, 'accepted epoch');
        if (packet.type === PacketType.ack && !learner.isServing) {
          this.#onPledge(learner, 'acknowledged history');
        }
      },
    };
  }
}
