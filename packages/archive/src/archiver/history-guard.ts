import { listSnapshots } from '@meerkat/engine';
import { asZxid, counterOf, epochOf, formatZxid, type Zxid } from '@meerkat/protocol';
import type { Election } from '../base/gaps.ts';
import type { Chain } from '../store/chain.ts';
import { segmentReader } from '../store/segment.ts';
import { hasStartedEmpty } from './empty-start.ts';
import { type ArchivedMember, ForkError, forkAt, type MemberProgress } from './member.ts';
import type { MemberLog } from './member-log.ts';
import {
  compareIds,
  refuseUnrestored,
  requireSameZnodes,
  type StoredHistory,
} from './same-history.ts';

/** Keeps an archiver from adding another history to a line. Its checks throw `ForkError`. */
export class HistoryGuard {
  readonly #member: ArchivedMember;
  readonly #log: MemberLog;
  readonly #stored: StoredHistory;
  #lineId: string | null = null;
  /** Describes the files that were compared last, since that reads two snapshots. */
  #compared = '';
  /** The stored elections up to this zxid are compared. */
  #electionsZxid: Zxid | null = null;

  constructor(member: ArchivedMember, log: MemberLog, stored: StoredHistory) {
    this.#member = member;
    this.#log = log;
    this.#stored = stored;
  }

  /** Compares the history ids, if both sides have one. */
  async requireSameId(progress: MemberProgress): Promise<void> {
    const { history } = progress;
    if (history === undefined || (history.id ?? history.formerId) === null) return;
    this.#lineId ??= await this.#stored.line.historyId();
    if (this.#lineId === null) await refuseUnrestored(this.#member, history, this.#stored);
    this.requireKnownId(progress);
  }

  /** Like `requireSameId`, without access to the store. Returns whether the ids are equal. */
  requireKnownId({ history }: MemberProgress): boolean {
    return history !== undefined && compareIds(history, this.#stored.line, this.#lineId);
  }

  /** Gives a line without an id that of a member that begins it, or has its last transaction. */
  async recordId(progress: MemberProgress): Promise<void> {
    const id = progress.history?.id ?? null;
    if (id === null || this.#lineId !== null) return;
    await this.#stored.line.recordHistoryId(id);
    await this.requireSameId(progress);
  }

  /** Compares the trees, for a member that has no transaction in common with the end of a chain. */
  async requireSameTree(chain: Chain, endZxid: Zxid, progress: MemberProgress): Promise<void> {
    const files = this.#describe(chain.number, endZxid);
    // A copy of a data directory has the id of its original, but an empty start has not.
    const hasSameId = this.requireKnownId(progress);
    const isCurrent = (zxid: Zxid) => this.#log.isCurrent(zxid, progress);
    if (
      !hasSameId &&
      (await hasStartedEmpty(this.#member, this.#stored.line, chain, endZxid, isCurrent))
    ) {
      throw forkAt(endZxid, true);
    }
    if (files !== this.#compared) await requireSameZnodes(this.#member, this.#stored, isCurrent);
    this.#compared = files;
  }

  /** Notes that a range begins with a snapshot of this member, which needs no comparison. */
  onOwnRange(number: number, baseZxid: Zxid): void {
    this.#compared = this.#describe(number, baseZxid);
  }

  /** Checks that no other archiver has left out the end of an epoch since the last full backup. */
  async requireSameElections(chain: Chain, endZxid: Zxid, progress: MemberProgress): Promise<void> {
    const { line } = this.#stored;
    this.#electionsZxid ??= (await line.fullBackups()).at(-1)?.zxid ?? chain.baseZxid;
    if (epochOf(endZxid) <= epochOf(this.#electionsZxid) || progress.zxid < endZxid) return;
    for await (const election of electionsAfter(chain, this.#electionsZxid, endZxid)) {
      const after = { zxid: asZxid(election.lastZxid), record: null };
      const own = await this.#log.segments(after, progress).next();
      if (own.done || own.value.firstZxid >= election.firstZxid) continue;
      throw new ForkError(
        `The history has forked: ${line.address} goes from ${formatZxid(after.zxid)} to ` +
          `${formatZxid(election.firstZxid)}, but this member has ${formatZxid(own.value.firstZxid)} ` +
          'in between. The log of another member has a gap: run the doctor on each member.',
      );
    }
    this.#electionsZxid = endZxid;
  }

  #describe(chainNumber: number, endZxid: Zxid): string {
    const { disk, folders } = this.#member;
    return `${chainNumber} ${endZxid} ${listSnapshots(disk, folders.snapshots).at(-1)?.name}`;
  }
}

/** Reads only the segments in which an epoch begins. */
async function* electionsAfter(
  chain: Chain,
  afterZxid: Zxid,
  endZxid: Zxid,
): AsyncGenerator<Election> {
  let previous: { key: string; firstZxid: Zxid } | undefined;
  const keys: string[] = [];
  const close = (nextZxid: Zxid) => {
    if (previous === undefined || nextZxid <= afterZxid) return;
    const { key, firstZxid } = previous;
    if (counterOf(firstZxid) === 1 || epochOf(firstZxid) < epochOf(nextZxid)) keys.push(key);
  };
  for await (const listed of chain.list()) {
    if (listed.firstZxid > endZxid) break;
    close(listed.firstZxid);
    previous = listed;
  }
  close(endZxid);
  for (const key of keys) {
    const { bytes, previousZxid } = await chain.read(key);
    let lastZxid = previousZxid;
    for (const reader = segmentReader(bytes); reader.next(false); lastZxid = reader.zxid) {
      if (reader.zxid > lastZxid + 1 && lastZxid >= afterZxid) {
        yield { lastZxid, firstZxid: reader.zxid };
      }
    }
  }
}
