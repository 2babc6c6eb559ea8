import { type MemberRole, type RoleDetail, readHistoryRecord } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand, textOf } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Electorate } from '../model/electorate.ts';
import type { AgreedHistory } from './agreed-history.ts';
import type { Configurations } from './configurations.ts';

/**
 * Leaders and epochs of ZAB: an epoch has at most one leader, epochs only increase, and a leader
 * has everything that was committed before its epoch. So has every member with that epoch on its
 * disk.
 */
export class LeadershipChecker {
  readonly #history: AgreedHistory;
  readonly #configurations: Configurations;
  readonly #allowances: Allowances;
  readonly #leaders = new Map<number, number>();
  /** By epoch: the last committed transaction when it was established. */
  readonly #committedBefore = new Map<number, number>();
  /** The newest epoch that each member served in, until its disk is lost. */
  readonly #servedIn = new Map<number, number>();
  /** The voters that have elected the leaders whose history ended with `lastZxid`. */
  #electors = { lastZxid: -1, ids: new Set<number>() };
  /** The `otherList` of the newest leader. */
  #lastList: Electorate | null = null;
  /** The version of the configuration with which each member has last begun to look. */
  readonly #lookedWith = new Map<number, number>();

  constructor(history: AgreedHistory, configurations: Configurations, allowances: Allowances) {
    this.#allowances = allowances;
    this.#history = history;
    this.#configurations = configurations;
  }

  /**
   * Returns the last transaction of a history that ends at `zxid`, which may be the start of an
   * epoch; -1 when it is unknown, because that epoch had no leader.
   */
  lastBefore(zxid: number): number {
    if (zxid <= 0) return 0;
    if (zxid % 2 ** 32 !== 0) return zxid;
    return this.#committedBefore.get(zxid / 2 ** 32) ?? -1;
  }

  /** How many epochs had a leader. */
  get epochs(): number {
    return this.#leaders.size;
  }

  /** @throws Violation when the role is impossible */
  onRole(member: EnsembleMember, role: MemberRole, { epoch }: RoleDetail): void {
    if (role === 'looking') return this.#onLooking(member);
    if (role === 'leading') this.#onLeading(member, epoch);
    demand(this.#leaders.has(epoch), 'learners serve when their leader does', () => {
      return `${member.id} is ${role} in epoch ${epoch}, which has no leader yet`;
    });
    const last = this.#servedIn.get(member.id) ?? 0;
    demand(epoch >= last, 'epochs only grow', () => {
      return `${member.id} serves in epoch ${epoch} after ${last}`;
    });
    this.#servedIn.set(member.id, epoch);
  }

  /**
   * Records that a member starts to lead.
   * It may activate a configuration that excludes it, and then step down. So may a later one, if
   * the leader that has activated it has crashed before any transaction or learner showed that.
   * Each former voter may do so once. So may one that has missed the commit of the last change.
   *
   * @param voters those before the initial history of its epoch was committed
   * @throws Violation when it is not a voter
   */
  checkVote(member: EnsembleMember, voters: ReadonlySet<number>): void {
    const { id, epoch, historyZxid, otherList } = member;
    const lastZxid = this.lastBefore(historyZxid);
    if (lastZxid === -1 || lastZxid !== this.#electors.lastZxid) {
      this.#electors = { lastZxid, ids: new Set() };
    }
    for (const voter of voters) this.#electors.ids.add(voter);
    const wasVoter =
      this.#electors.ids.delete(id) ||
      this.#configurations.hasJustLeft(id, this.#lookedWith.get(id));
    if (otherList?.has(id) ?? this.#configurations.isVoter(id)) return;
    demand(wasVoter && this.#allowances.allow('former-voter-leads'), 'a leader is a voter', () => {
      return `${id} leads in epoch ${epoch}, voters are ${[...this.#configurations.voters].join()}`;
    });
  }

  /**
   * Checks a new leader whose `server.N` lines differ from those of the last one. A quorum of the
   * old lines that knows nothing of it could elect a second leader in a later partition.
   *
   * @throws Violation
   */
  checkList(leader: EnsembleMember, members: readonly EnsembleMember[]): void {
    const [{ id, epoch, otherList, replica }, before] = [leader, this.#lastList];
    if (epoch < Math.max(...this.#leaders.keys())) return;
    this.#lastList = otherList;
    const isLossAccepted = replica?.member?.context.trust.claim.marks.at(-1)?.[0] === epoch;
    if (otherList === before || this.#leaders.size === 0) return;
    const voters = [...(otherList?.ids ?? this.#configurations.voters)]
      .sort((a, b) => a - b)
      .join();
    const servedEpoch = Math.max(...this.#leaders.keys());
    const told = members.filter((each) => {
      const entered = readEpoch(each, 'currentEpoch');
      // An earlier leader with these lines may have told it, and have failed before it served.
      return entered >= epoch || (entered > servedEpoch && storedVoters(each).includes(voters));
    });
    const ids = told.map((each) => each.id);
    demand(
      (before ?? this.#configurations).isQuorum(ids) ||
        (isLossAccepted && this.#allowances.allow('new-lines-after-accepted-loss')),
      'old lines elect no second leader',
      () => {
        return `${id} leads in epoch ${epoch} with new lines, which only ${ids.join()} know`;
      },
    );
  }

  /** Forgets the promises of a member whose disk was lost. */
  onDiskLost(member: EnsembleMember): void {
    this.#servedIn.delete(member.id);
  }

  /** Checks a member that has recovered from its disk. */
  onRecovered(member: EnsembleMember): void {
    this.#onLooking(member);
    if (member.config.ensemble === null || member.isDamaged) return;
    const zxid = Math.max(0, member.historyZxid);
    const current = readEpoch(member, 'currentEpoch');
    const accepted = readEpoch(member, 'acceptedEpoch');
    const served = this.#servedIn.get(member.id) ?? 0;
    demand(accepted >= current, 'an epoch is accepted before it is current', () => {
      return `${member.id} has currentEpoch ${current} and acceptedEpoch ${accepted}`;
    });
    this.#configurations.onRecovered(member, current);
    if (!member.isVoter) return;
    demand(current >= served, 'an epoch that was served in is on disk', () => {
      return `${member.id} restarts with currentEpoch ${current}, and served in ${served}`;
    });
    const needed = this.#committedBefore.get(current) ?? 0;
    demand(zxid >= needed, 'an epoch on disk comes with its history', () => {
      return `${member.id} restarts with epoch ${current} at ${formatZxid(zxid)}, which began after ${formatZxid(needed)}`;
    });
  }

  #onLooking({ id, members }: EnsembleMember): void {
    this.#lookedWith.set(id, members?.version ?? 0);
  }

  #onLeading(member: EnsembleMember, epoch: number): void {
    const other = this.#leaders.get(epoch);
    demand(other === undefined, 'an epoch has one leader, once', () => {
      return `${member.id} leads in epoch ${epoch}, which ${other} led`;
    });
    const last = this.lastBefore(member.historyZxid);
    // An older epoch that is reported late does not contain the commits of later epochs.
    const isNewest = epoch > Math.max(0, ...this.#leaders.keys());
    demand(
      last === -1 ||
        last >= this.#history.lastKeptZxid ||
        (!isNewest && this.#allowances.allow('late-leader-of-old-epoch')),
      'committed transactions are never lost',
      () => {
        return `${member.id} leads in epoch ${epoch} at ${formatZxid(last)}, committed is ${formatZxid(this.#history.lastZxid)}`;
      },
    );
    this.#leaders.set(epoch, member.id);
    this.#committedBefore.set(epoch, last === -1 ? this.#history.lastZxid : last);
  }
}

/** Returns the number in an epoch file of a member; 0 without that file. */
export function readEpoch(member: EnsembleMember, name: string): number {
  const path = `${member.snapshotDirectory}/${name}`;
  if (member.disk.sizeBytes(path) < 0) return 0;
  return Number(textOf(member.disk.contentOf(path)).trim());
}

/** Returns the voters of each list in a member's durable `historyId`. */
function storedVoters({ disk, snapshotDirectory }: EnsembleMember): string[] {
  const readSmallFile = (path: string): Uint8Array | null => disk.durableContent(path) ?? null;
  const lists = readHistoryRecord({ readSmallFile }, snapshotDirectory)?.lists ?? [];
  return lists.map(({ voters }) => voters.join());
}
