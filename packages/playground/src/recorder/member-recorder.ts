import { type Candidate, noCandidate, PeerState, type Replica, votersOf } from '@meerkat/engine';
import { type EnsembleMember, fullDisk } from '@meerkat/simulator/browser';
import { isDeepEqual } from '@meerkat/world';
import type { EventBody } from '../recording/events.ts';
import { memberName } from '../recording/names.ts';
import type { MemberState, Vote } from '../recording/states.ts';
import type { ZnodeTree } from '../recording/world-state.ts';
import type { Transactions } from './transactions.ts';
import { copyTree } from './znodes.ts';

/** Records the changes of one member and of its tree. */
export class MemberRecorder {
  readonly member: EnsembleMember;
  readonly #transactions: Transactions;
  readonly #add: (event: EventBody) => void;
  #state: MemberState | null = null;
  #sync: MemberState['sync'] = null;
  #tree: ZnodeTree = new Map();

  constructor(member: EnsembleMember, transactions: Transactions, add: (event: EventBody) => void) {
    this.member = member;
    this.#transactions = transactions;
    this.#add = add;
  }

  /** Records the changes since the last call. */
  sample(): void {
    const { replica } = this.member;
    if (replica !== null) this.#transactions.follow(replica);
    if (replica === null || replica.member?.phase === 'election') this.#sync = null;
    const before = this.#state;
    const state = this.#read();
    if (isDeepEqual(state, before)) return;
    this.#state = state;
    this.#add({ kind: 'member', member: state });
    const hasMoved = state.appliedZxid !== before?.appliedZxid || state.phase !== before.phase;
    if (replica !== null && hasMoved) this.#sampleTree(replica);
  }

  /** Notes the type of a message that is sent to the member. */
  onMessage(type: string): void {
    if (type === 'DIFF' || type === 'TRUNC' || type === 'SNAP') this.#sync = type;
  }

  /** Adds the reason to a vote of the member; null if it names no candidate. */
  explain(vote: Candidate & { electionEpoch: number; state?: PeerState }): Vote | null {
    if (vote.leader === noCandidate) return null;
    const isLooking = (vote.state ?? PeerState.looking) === PeerState.looking;
    return {
      leaderId: vote.leader,
      epoch: vote.peerEpoch,
      zxid: this.#transactions.lastAt(vote.zxid),
      round: vote.electionEpoch,
      reason: isLooking ? this.#reasonFor(vote) : 'established',
    };
  }

  #reasonFor({ leader, peerEpoch, zxid }: Candidate): Vote['reason'] {
    const { id, replica } = this.member;
    const { epochs, lastZxid = 0 } = replica?.member?.context ?? {};
    if (leader === id) return 'self';
    if (peerEpoch !== epochs?.currentEpoch) return 'epoch';
    return zxid === epochs.historyEnd(lastZxid) ? 'id' : 'zxid';
  }

  #read(): MemberState {
    const { id, replica, members, config, isPaused, role, diskFault } = this.member;
    const peer = replica?.member;
    const proposal = peer?.proposal;
    // A joining member is only in the configuration that it has started with.
    const own = members?.members.get(id) ?? config.ensemble?.members.members.get(id);
    const { epoch, durableZxid, appliedZxid } = this.#readHistory();
    return {
      id,
      name: memberName(id),
      status: replica === null ? 'down' : isPaused ? 'paused' : 'running',
      isObserver: own?.type === 'observer',
      // A standalone server is its own leader.
      role: peer === null ? 'leading' : role,
      phase: replica === null ? null : (peer?.phase ?? 'broadcast'),
      leaderId: peer?.leaderId ?? null,
      vote: proposal ? this.explain(proposal) : null,
      epoch,
      durableZxid,
      appliedZxid,
      sync: this.#sync,
      voters: members === null ? [id] : votersOf(members),
      isDiskFull: diskFault === fullDisk,
    };
  }

  #readHistory(): Pick<MemberState, 'epoch' | 'durableZxid' | 'appliedZxid'> {
    const { replica, lastProcessedZxid } = this.member;
    if (replica === null) return this.#state ?? { epoch: 0, durableZxid: 0, appliedZxid: 0 };
    const context = replica.member?.context;
    return {
      epoch: context?.epochs.currentEpoch ?? 0,
      durableZxid: this.#transactions.lastAt(context?.durableZxid ?? lastProcessedZxid),
      appliedZxid: this.#transactions.lastAt(lastProcessedZxid),
    };
  }

  #sampleTree({ state }: Replica): void {
    const before = this.#tree;
    const tree = copyTree(state.tree, before);
    const changed = [...tree.values()].filter(
      (znode) => !isDeepEqual(znode, before.get(znode.path)),
    );
    const deleted = [...before.keys()].filter((path) => !tree.has(path));
    this.#tree = tree;
    if (changed.length + deleted.length > 0)
      this.#add({ kind: 'tree', memberId: this.member.id, changed, deleted });
  }
}
