import { formatZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Configurations } from './configurations.ts';
import { type DurableEnd, durableEnd, readOn } from './durable-end.ts';

/**
 * Checks that every committed transaction is on the disks of a quorum, also after power failures.
 * Reads the logs on the simulated disks with code of its own.
 */
export class DurabilityChecker {
  readonly #members: readonly EnsembleMember[];
  readonly #configurations: Configurations;
  readonly #allowances: Allowances;
  readonly #seen = new Map<EnsembleMember, DurableEnd>();

  constructor(
    members: readonly EnsembleMember[],
    configurations: Configurations,
    allowances: Allowances,
  ) {
    this.#allowances = allowances;
    this.#members = members;
    this.#configurations = configurations;
  }

  /**
   * @param cut a member that has to remove the transaction from its log, and so does not count
   * @throws Violation when a transaction that is committed now would not outlive a power cut
   */
  onCommitted(zxid: number, cut?: EnsembleMember): void {
    for (const voters of this.#configurations.neededFor(zxid)) {
      const members = this.#members.filter((each) => voters.has(each.id) && each !== cut);
      const intact = members.filter(({ isDamaged }) => !isDamaged);
      const having = intact.filter((member) => this.#hadIt(member, zxid)).map(({ id }) => id);
      // Most members have it in the log that was read last. Continuing there is cheaper than
      // finding another log.
      for (const has of [this.#hasInSameLog, this.#hasAnywhere]) {
        for (const member of intact) {
          if (voters.isQuorum(having)) break;
          if (!having.includes(member.id) && has(member, zxid)) having.push(member.id);
        }
      }
      if (voters.isQuorum(having)) continue;
      const damaged = members.filter(({ isDamaged }) => isDamaged);
      // What is read from a damaged disk is not remembered: it may belong to another history.
      for (const each of damaged)
        if (durableEnd(each, undefined).zxid >= zxid) having.push(each.id);
      if (voters.isQuorum(having)) continue;
      const ids = new Set([...having, ...damaged.map(({ id }) => id)]);
      const isAllowed =
        voters.isQuorum([...ids]) && this.#allowances.allow('damaged-disk-in-quorum');
      demand(isAllowed, 'committed transactions are durable on a quorum', () => {
        const after = cut === undefined ? '' : ` after the cut of ${cut.id}`;
        return `${formatZxid(zxid)} is on the disks of [${having.join()}]${after}, the voters are [${[...voters.ids].join()}]`;
      });
    }
  }

  /** Whether the member had the transaction on its disk earlier. */
  #hadIt(member: EnsembleMember, zxid: number): boolean {
    const end = this.#seen.get(member);
    return end?.disk === member.disk && end.zxid >= zxid;
  }

  /** Continues reading the log that was read last. */
  readonly #hasInSameLog = (member: EnsembleMember, zxid: number): boolean => {
    const { disk, logDirectory } = member;
    const before = this.#seen.get(member);
    if (before?.disk !== disk) return false;
    const log = disk.durableContent(`${logDirectory}/${before.log}`);
    if (log === undefined) return false;
    const end = readOn(before, log);
    this.#seen.set(member, end);
    return end.zxid >= zxid;
  };

  /** Reads the newest log on the disk. */
  readonly #hasAnywhere = (member: EnsembleMember, zxid: number): boolean => {
    const end = durableEnd(member, this.#seen.get(member));
    this.#seen.set(member, end);
    return end.zxid >= zxid;
  };
}
