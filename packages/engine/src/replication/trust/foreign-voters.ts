/**
 * Finds voters whose disk holds another history, where no history id shows it: a disk that
 * ZooKeeper has written, or the voter runs ZooKeeper. Such a disk can have a later epoch than this
 * ensemble. It would win the next election, and all acknowledged writes would be lost.
 *
 * The proof: a member enters an epoch only after a quorum has accepted it, and a member that has
 * accepted an epoch follows no leader of an earlier one. So if a quorum still follows the leader of
 * epoch E after a voter has said that it is in a later epoch, that later epoch is not one of this
 * ensemble. Likewise, a voter in epoch E cannot have transactions that its leader does not have.
 *
 * The list of these voters is kept on disk, because the next leader may be elected right after a
 * restart. A voter is listed with the exact history that it stood for election with, and removed
 * when it returns with another one. This ensemble can reach the same zxid later, so a voter is also
 * removed when a leader has given it this ensemble's history id, which it lacked.
 */
import { assert, formatLine, formatZxid, utf8 } from '@meerkat/protocol';
import type { Disk, DiskChanger } from '../../base/ports.ts';
import type { Candidate } from '../../election/index.ts';
import { discardAdvice, readSideFile } from '../../storage/index.ts';
import { isProvedForeign } from './standings.ts';

/** The epoch that this member takes part in, as leader or follower. */
export interface RunningEpoch {
  readonly epoch: number;
  /**
   * The last transaction of this member, including proposals; the first zxid of the epoch before
   * there is one.
   */
  readonly newestZxid: number;
  /**
   * Calls `onConfirmed` when a quorum follows this epoch's leader at or after the time of this
   * call, and this member has all proposals that the leader had made by then. Never calls it if
   * this role ends first.
   */
  confirmQuorum(onConfirmed: () => void): void;
}

/**
 * `lacking`: the voter has said that its files have no final id. `synchronised`: they have this
 * ensemble's, from a leader. Only a change from the first to the second shows that they are new.
 */
export type VoterId = 'lacking' | 'synchronised' | 'unknown';

/** Changes files in the background, and calls `onStored` when they are durable. */
export type StoreFiles = (action: (changer: DiskChanger) => void, onStored?: () => void) => void;

export class ForeignVoters {
  readonly #disk: Disk;
  readonly #store: StoreFiles;
  readonly #onFound: (voter: Candidate, epoch: number) => void;
  readonly #voters = new Map<number, Candidate>();
  /**
   * The voters that lacked this ensemble's id when they were listed. Only those in `#voters` count.
   */
  readonly #withoutId = new Set<number>();
  /** The voter that is being stored. It counts only afterwards. */
  #found: Candidate | null = null;
  #file = '';
  /** The role whose answer is pending. */
  #asked: RunningEpoch | null = null;

  /**
   * @param onFound called when a voter is proved foreign while `epoch` runs
   * @param store default: changes the file at once
   */
  constructor(
    disk: Disk,
    onFound: (voter: Candidate, epoch: number) => void,
    store: StoreFiles = (action, onStored) => {
      action(disk);
      onStored?.();
    },
  ) {
    this.#disk = disk;
    this.#store = store;
    this.#onFound = onFound;
  }

  /**
   * Reads the list at the start. Ignores lines that cannot be read.
   *
   * @throws StorageError `formatUnknown`
   */
  load(directory: string): void {
    this.#file = `${directory}/${fileName}`;
    for (const line of readSideFile(this.#disk, this.#file)?.split('\n') ?? []) {
      const [, withoutId] = withoutIdPattern.exec(line) ?? [];
      if (withoutId !== undefined) this.#withoutId.add(Number(withoutId));
      const [, sid, epoch, zxid] = linePattern.exec(line) ?? [];
      if (sid === undefined || epoch === undefined || zxid === undefined) continue;
      const voter = { leader: Number(sid), peerEpoch: Number(epoch), zxid: Number(zxid) };
      this.#voters.set(voter.leader, voter);
    }
  }

  /** The foreign voters, each with the history that it stood for election with. */
  get listed(): ReadonlyMap<number, Candidate> {
    return this.#voters;
  }

  /** Whether a vote for this candidate would elect a foreign history. */
  isForeign(candidate: Candidate): boolean {
    return isProvedForeign(candidate, this.#voters);
  }

  /** Whether a learner is a foreign voter, by the epoch that it has accepted. */
  isForeignLearner(sid: number, acceptedEpoch: number): boolean {
    const voter = this.#voters.get(sid);
    return voter !== undefined && acceptedEpoch >= voter.peerEpoch;
  }

  /**
   * Checks a voter that votes for itself.
   *
   * @param running null while this member takes part in no epoch
   * @param id what the voter has said about its history id
   */
  onCandidate(candidate: Candidate, running: RunningEpoch | null, id: VoterId = 'unknown'): void {
    // A voter without a database cannot win an election.
    if (candidate.zxid < 0) return;
    const hasJoined = id === 'synchronised' && this.#withoutId.has(candidate.leader);
    if (this.isForeign(candidate) && !hasJoined) return;
    if (this.#voters.delete(candidate.leader)) this.#save();
    if (running === null || running === this.#asked || !isAhead(candidate, running)) return;
    this.#asked = running;
    const { leader, peerEpoch, zxid } = candidate;
    running.confirmQuorum(() => {
      this.#asked = null;
      if (!isAhead(candidate, running) || this.#found !== null) return;
      if (id === 'lacking') this.#withoutId.add(leader);
      else this.#withoutId.delete(leader);
      this.#add({ leader, peerEpoch, zxid }, running.epoch);
    });
  }

  /**
   * Starts a new epoch: a listed voter that is not ahead of it may join, and gets the leader's
   * history.
   */
  onEpoch(running: RunningEpoch): void {
    const reached = [...this.#voters.values()].filter((voter) => !isAhead(voter, running));
    for (const { leader } of reached) this.#voters.delete(leader);
    if (reached.length > 0) this.#save();
  }

  #add(voter: Candidate, epoch: number): void {
    assert(voter.peerEpoch >= epoch, 'a foreign history is not behind the running epoch', epoch);
    this.#found = voter;
    this.#save(() => {
      this.#found = null;
      this.#voters.set(voter.leader, voter);
      this.#onFound(voter, epoch);
    });
  }

  #save(onStored?: () => void): void {
    assert(this.#file !== '', 'the list is loaded before it changes');
    const voters = [...this.#voters.values(), ...(this.#found === null ? [] : [this.#found])];
    const lines = voters.flatMap(({ leader, peerEpoch, zxid }) => [
      `server ${leader} epoch ${peerEpoch} at ${formatZxid(zxid)}`,
      ...(this.#withoutId.has(leader) ? [`server ${leader} lacks the history id`] : []),
    ]);
    this.#store((disk) => {
      if (lines.length === 0) disk.remove(this.#file);
      else disk.replaceSmallFile(this.#file, utf8(`${formatLine}${lines.join('\n')}\n`));
    }, onStored);
  }
}

/** Whether a history goes beyond that of the running epoch. */
export function isAhead(
  { peerEpoch, zxid }: Candidate,
  running: { readonly epoch: number; readonly newestZxid: number },
): boolean {
  if (peerEpoch !== running.epoch) return peerEpoch > running.epoch;
  return zxid > running.newestZxid;
}

/** Stored beside the epoch files; ZooKeeper ignores it. */
const fileName = 'foreignVoters';
// Zxids have up to 53 bits, which are 14 hexadecimal digits.
const linePattern = /^server (\d{1,15}) epoch (\d{1,15}) at (0x[0-9a-f]{1,14})$/;
/** A line of its own, which releases without history ids skip. */
const withoutIdPattern = /^server (\d{1,15}) lacks the history id$/;

/** The log line for a voter that is proved foreign. */
export function foreignVoterText({ leader, peerEpoch }: Candidate, epoch: number): string {
  return (
    `the disk of server ${leader} contains the history of another ensemble: it is in epoch ` +
    `${peerEpoch}, but a quorum runs epoch ${epoch}, so it cannot join, and its vote does not count. ` +
    `${discardAdvice(null)} there. The disk may have been replaced or restored from a backup`
  );
}
