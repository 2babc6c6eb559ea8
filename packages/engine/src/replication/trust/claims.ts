/** Makes this member's claim about its files. */
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import { type HistoryRecord, identityOf, noIdentity, noRecord } from '../../storage/index.ts';
import type { HistoryClaim } from '../wire/history-claim.ts';

/** The member whose claims these are. */
export interface Claimant {
  readonly ensemble: { readonly myId: number };
  readonly epochs: { readonly currentEpoch: number; readonly storedEpoch: number };
  readonly storage: ReplicaStorage;
  readonly state: {
    readonly lastProcessedZxid: number;
    readonly tree: { readonly isUnchanged: boolean };
  };
  readonly durableZxid: number;
  readonly ownAddress: string;
}

/** The claim of a server that sends none, like ZooKeeper, when it shows an empty database. */
export const emptyClaim: HistoryClaim = {
  ...noIdentity,
  files: 'empty',
  epoch: 0,
  ownEpoch: 0,
  acceptsLoss: false,
};

const claimKeys = Object.keys(emptyClaim) as (keyof HistoryClaim)[];

export class Claims {
  /** Whether a loss is accepted on this member, for the present wait. */
  isLossDecided = false;
  readonly #member: Claimant;
  #own: HistoryClaim = emptyClaim;

  constructor(member: Claimant) {
    this.#member = member;
  }

  /** The claim of this member: the same object while nothing changes. */
  get own(): HistoryClaim {
    const { storage, epochs } = this.#member;
    const claim = this.#claim(storage.history.record ?? noRecord, epochs.currentEpoch);
    if (claimKeys.some((key) => claim[key] !== this.#own[key])) this.#own = claim;
    return claim === emptyClaim ? claim : this.#own;
  }

  /** The claim without the changes that are being written. */
  get stored(): HistoryClaim {
    const { storage, epochs } = this.#member;
    if (!storage.files.isBusy) return this.own;
    return this.#claim(storage.history.stored ?? noRecord, epochs.storedEpoch);
  }

  #claim(record: HistoryRecord, currentEpoch: number): HistoryClaim {
    const { durableZxid, ensemble, state, ownAddress } = this.#member;
    const hasData = durableZxid >= 0;
    // The id of a standalone server protects nothing while it has only had sessions. The tree does
    // not show that for proposals that wait for a leader.
    const isUnchanged = state.tree.isUnchanged && durableZxid <= state.lastProcessedZxid;
    if (hasData && currentEpoch === 0 && (durableZxid === 0 || isUnchanged)) return emptyClaim;
    const epoch = Math.max(record.epoch, currentEpoch);
    // Under a ZooKeeper leader a member gets no id, so its address has to show that the files are
    // its own.
    const isIdentified = record.isFinal || (record !== noRecord && record.address === ownAddress);
    const isOwner = (record.owner ?? ensemble.myId) === ensemble.myId;
    return Object.assign(identityOf(record), {
      // Files that were copied from another member, or changed outside of their ensemble, may begin
      // an ensemble with other ids.
      lists: isOwner ? record.lists : noIdentity.lists,
      files: !hasData ? 'none' : isIdentified ? 'identified' : 'unidentified',
      epoch,
      ownEpoch: isOwner ? epoch : 0,
      acceptsLoss: hasData && this.isLossDecided,
    } as const);
  }
}
