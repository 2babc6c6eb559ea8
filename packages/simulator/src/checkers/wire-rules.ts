import { PacketType, PeerState } from '@meerkat/engine';
import { JuteError } from '@meerkat/protocol';
import { type Departure, type PeerFabric, Violation } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import { type EnsembleMember, observerMasterPort } from '../members/ensemble-member.ts';
import { memberStream, type StreamDecoder } from '../members/member-stream.ts';
import type { Configurations } from './configurations.ts';
import { NeedlessSnapshots } from './needless-snapshots.ts';
import { checkVote, historyTypes, type LinkListener, LinkPromises } from './promise-checker.ts';
import type { ReplacedFiles } from './replaced-files.ts';
import { SyncQuorums } from './sync-quorums.ts';

/** A message by which a member binds itself. */
export type Pledge = 'vote' | 'accepted epoch' | 'acknowledged history';

/** Applies the rules about the messages between members, at the moment at which they leave. */
export class WireRules {
  readonly files: ReplacedFiles;
  readonly syncs: SyncQuorums;
  readonly #members: ReadonlyMap<string, EnsembleMember>;
  readonly #streams = new WeakMap<object, StreamDecoder>();
  readonly #allowances: Allowances;
  readonly #onPledge: (member: EnsembleMember, pledge: Pledge) => void;
  readonly #ifSnapshotsAreChecked: (check: () => void) => void;

  constructor(
    members: readonly EnsembleMember[],
    configurations: Configurations,
    files: ReplacedFiles,
    allowances: Allowances,
    onPledge: (member: EnsembleMember, pledge: Pledge) => void,
    ifSnapshotsAreChecked: (check: () => void) => void,
  ) {
    this.#ifSnapshotsAreChecked = ifSnapshotsAreChecked;
    this.files = files;
    this.syncs = new SyncQuorums(members, configurations);
    this.#allowances = allowances;
    this.#onPledge = onPledge;
    this.#members = new Map(members.map((member) => [member.host, member]));
  }

  /** Begins to check the messages on a network. */
  watch(fabric: PeerFabric): void {
    fabric.onWritten = (departure, bytes) => this.#onWritten(departure, bytes);
    fabric.onDelivered = (route, sentMs) => this.syncs.onDelivered(route, sentMs);
  }

  #onWritten({ stream, from, to, port, isFromDialler }: Departure, bytes: Uint8Array): void {
    const sender = this.#members.get(from);
    const receiver = this.#members.get(to);
    // Scripts speak in the name of members that are down.
    if (sender?.isUp !== true || receiver === undefined || port < observerMasterPort) return;
    let decode = this.#streams.get(stream);
    if (decode === undefined) {
      decode = isFromDialler
        ? this.#open(port, sender, receiver)
        : this.#open(port, receiver, sender);
      this.#streams.set(stream, decode);
    }
    try {
      decode(bytes, isFromDialler);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      throw new Violation('votes and packets are whole', `${sender.id}: ${error.message}`);
    }
  }

  #open(port: number, dialler: EnsembleMember, acceptor: EnsembleMember): StreamDecoder {
    const rules: LinkListener[] = [
      new LinkPromises(dialler, acceptor, this.#allowances),
      this.files.onLink(dialler),
    ];
    this.#ifSnapshotsAreChecked(() => {
      rules.push(new NeedlessSnapshots(dialler, acceptor, this.files.lastBefore, this.#allowances));
    });
    let hasHistoryBegun = false;
    const decode = memberStream(port, {
      onVote: (vote, isFromDialler) => {
        const member = isFromDialler ? dialler : acceptor;
        checkVote(member, vote, this.#allowances);
        if (vote.state === PeerState.looking) this.#onPledge(member, 'vote');
      },
      onPacket: (packet, isFromLearner) => {
        if (!isFromLearner) {
          hasHistoryBegun ||= historyTypes.includes(packet.type);
          for (const rule of rules) rule.fromLeader(packet);
          return;
        }
        for (const rule of rules) rule.fromLearner(packet);
        if (packet.type === PacketType.ackEpoch) this.#onPledge(dialler, 'accepted epoch');
        if (packet.type === PacketType.ack && !dialler.isServing) {
          this.#onPledge(dialler, 'acknowledged history');
        }
      },
    });
    // No rule reads the history or the broadcast, which are most of the bytes.
    return (bytes, isFromDialler) => {
      if (isFromDialler || !hasHistoryBegun) decode(bytes, isFromDialler);
    };
  }
}
