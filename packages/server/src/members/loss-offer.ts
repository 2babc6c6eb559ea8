/**
 * Finds out whether `meerkat accept-loss` on this member would end its wait, and how good the data
 * is that the ensemble would then continue from. The rules of voting are those of the engine.
 */
import {
  isAcceptable,
  lastLoggedZxid,
  listSnapshots,
  type Member,
  needsSalvage,
  noOwner,
  type StorageError,
  versionDirectory,
} from '@meerkat/engine';

/** The data of a member that could end a wait. */
export interface LossOffer {
  readonly id: number;
  /** False for files that contradict each other, as after the loss of a log. */
  readonly isUndamaged: boolean;
  /** 0 for damaged files, whose epoch says nothing about their tree. */
  readonly epoch: number;
  readonly zxid: number;
  /** Whether its files are its own latest ones, and the `server.N` lines of all voters have it. */
  readonly isPreferred: boolean;
}

/** Whether an offer has better data than another one. Of two members, exactly one has. */
function isBetter(offer: LossOffer, other: LossOffer): boolean {
  const key = rankedKeys.find((each) => offer[each] !== other[each]);
  return key !== undefined && offer[key] > other[key];
}

/** Returns the best of some offers; null without any. */
export function bestOf(offers: readonly (LossOffer | null)[]): LossOffer | null {
  return offers.reduce(
    (best, each) => (each && (!best || isBetter(each, best)) ? each : best),
    null,
  );
}

/** Returns the offer in the answer of another member; null if there is no valid one. */
export function offerIn(value: unknown): LossOffer | null {
  const fields: Partial<Record<keyof LossOffer, unknown>> = { ...(value as object) };
  const areNumbers = [fields.id, fields.epoch, fields.zxid].every(Number.isSafeInteger);
  const areFlags = [fields.isUndamaged, fields.isPreferred].every(
    (flag) => typeof flag === 'boolean',
  );
  return areNumbers && areFlags ? (fields as LossOffer) : null;
}

/**
 * Returns null unless this member has data, and is part of a quorum that may not begin an epoch.
 *
 * @param others the other voters that run
 * @throws DiskError, StorageError when damaged files cannot be read
 */
export function offerOf(member: Member, others: readonly number[]): LossOffer | null {
  const { trust, storage, epochs, ensemble, lastZxid } = member.context;
  const id = ensemble.myId;
  if (member.role !== 'looking' || !member.view.isVoter(id)) return null;
  const canJoin = (other: number): boolean =>
    trust.refusalOf(member.context.voters.get(other).claim, false) === null;
  const voters = [id, ...others.filter(canJoin)];
  if (!member.view.isQuorum(voters) || trust.admit(voters) !== 'refused') return null;
  const { doubt } = storage;
  if (doubt !== null) {
    if (!isAcceptable(doubt) || needsSalvage(doubt)) return null;
    return damagedOffer(id, endOfFiles(member, doubt));
  }
  if (trust.claim.files === 'none' || trust.claim.files === 'empty') return null;
  const { record } = storage.history;
  // No leader has taken or replaced the tree since it was accepted.
  if (record?.owner === noOwner && record.acceptedZxid >= lastZxid)
    return damagedOffer(id, lastZxid);
  const [epoch, zxid] = [epochs.currentEpoch, lastZxid];
  const isPreferred = trust.mayLead && trust.candidacy(false).reserve !== 'unlisted';
  return { id, isUndamaged: true, epoch, zxid, isPreferred };
}

function damagedOffer(id: number, zxid: number): LossOffer {
  return { id, isUndamaged: false, epoch: 0, zxid, isPreferred: false };
}

/** The engine keeps no tree of damaged files. They stay as they are while it doubts them. */
function endOfFiles({ context: { disk, config } }: Member, doubt: StorageError): number {
  const zxid =
    endsOfFiles.get(doubt) ??
    Math.max(
      lastLoggedZxid(disk, `${config.dataLogDir}/${versionDirectory}`),
      ...listSnapshots(disk, `${config.dataDir}/${versionDirectory}`).map((file) => file.zxid),
    );
  endsOfFiles.set(doubt, zxid);
  return zxid;
}

const endsOfFiles = new WeakMap<StorageError, number>();

const rankedKeys = ['isUndamaged', 'epoch', 'zxid', 'isPreferred', 'id'] as const;
