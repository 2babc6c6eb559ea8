import type { SeededRandom } from '@meerkat/world';
import { setBlocked } from '../faults/fault.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleWorld, Moment } from './ensemble-world.ts';

/** The simulation that faults are aimed in. */
export interface AimedHost extends EnsembleWorld {
  /** See `FaultHost`. */
  rush(ms: number): void;
  /** Starts a member that is down within a few moments, if it should run. */
  restart(member: EnsembleMember): void;
}

/**
 * Faults that wait for an event. Faults at random times seldom hit the few milliseconds in which a
 * member changes its role, so a state that is wrong only then would go unnoticed.
 */
export class AimedFaults {
  /** How often each kind happened. */
  readonly counts: Map<string, number> = new Map();
  readonly #random: SeededRandom;
  readonly #host: AimedHost;
  readonly #percent: number;
  /** Increases when the pending plan is given up. */
  #plan = 0;

  constructor(random: SeededRandom, host: AimedHost) {
    this.#random = random;
    this.#host = host;
    this.#percent = random.percent(60) ? 20 + random.below(60) : 0;
  }

  /** May make a plan, which lasts until `cancel`. */
  aim(): void {
    const random = this.#random;
    if (!random.percent(this.#percent)) return;
    if (random.percent(12)) return this.#keepClientAway();
    const moment = this.#pick(moments) as Moment;
    let passes = random.below(moment === 'vote' ? 12 : 3);
    this.#host.onMoment = (member, happened) => {
      if (happened !== moment || passes-- !== 0) return;
      this.#count(`aimed at ${moment}`);
      this.#host.logEvent(`a fault is aimed at ${member.id}: ${moment}`);
      this.#strike(member);
    };
    if (random.percent(70)) this.#provoke(moment);
  }

  /** Gives up the plan. */
  cancel(): void {
    this.#plan++;
    this.#host.onMoment = () => {};
  }

  /** Causes an election, or the return of a member that is behind. */
  #provoke(moment: Moment): void {
    const host = this.#host;
    const isOfLearner = moment === 'adopted snapshot' || this.#random.percent(30);
    const member = isOfLearner ? this.#pick(host.members) : host.leader;
    if (member === undefined) return;
    if (moment === 'adopted snapshot') host.loseDisk(member, () => member.wipe());
    else host.crash(member, 'power');
    host.restart(member);
  }

  #strike(member: EnsembleMember): void {
    const [host, random] = [this.#host, this.#random];
    const choice = random.below(4);
    // Its next operations are part of the same step.
    if (choice === 0) return member.crashAfter(1 + random.below(3), 'power');
    this.#after(random.percent(60) ? 0 : random.below(100), () => {
      if (choice === 1) this.#restartAll([member], 'power');
      else if (choice === 2) this.#restartAll(host.members, 'power');
      else this.#removeLeader(member);
    });
  }

  /** Crashes or cuts off the leader that a member has chosen, even if it does not serve yet. */
  #removeLeader(member: EnsembleMember): void {
    const host = this.#host;
    const id = member.replica?.member?.leaderId;
    const leader = host.members.find((each) => each.id === id) ?? host.leader ?? member;
    if (this.#random.percent(60)) return host.crash(leader, 'power');
    const others = host.members.filter((each) => each !== leader).map((each) => each.host);
    host.logEvent(`${leader.id} is cut off from the other members`);
    setBlocked(host, [leader.host], others, true);
    host.after(this.#random.below(8 * host.tickTimeMs), () => {
      setBlocked(host, [leader.host], others, false);
    });
  }

  /**
   * Keeps a client with a persistent watch away from the middle of a snapshot until all members
   * have recovered from it. It then asks for the events that it has missed.
   */
  #keepClientAway(): void {
    const host = this.#host;
    // The last clients may be the greedy one and the administrator.
    const client = this.#pick(host.clients.slice(0, -2));
    if (client?.isConnected !== true) return;
    this.#count('client away for a snapshot and a restart');
    client.submit([{ kind: 'addWatch', path: '/', mode: 1 }]);
    host.rush(walkMs);
    for (const { isServing, replica } of host.members) if (isServing) replica?.beginSnapshot();
    this.#after(100 + this.#random.below(walkMs / 2), () => {
      host.logEvent(`${client.name} is away`);
      client.pause(walkMs + 500);
      host.fabric.cutAllOf(client.host);
    });
    this.#after(walkMs, () => this.#restartAll(host.members, 'kill'));
  }

  #restartAll(members: readonly EnsembleMember[], how: 'power' | 'kill'): void {
    for (const member of members.filter(({ isUp }) => isUp)) {
      this.#host.crash(member, how);
      this.#host.restart(member);
    }
  }

  #after(ms: number, action: () => void): void {
    const plan = this.#plan;
    this.#host.after(ms, () => {
      if (plan === this.#plan) action();
    });
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.#random.below(Math.max(1, items.length))];
  }

  #count(kind: string): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
  }
}

const moments: readonly Moment[] = [
  'role ended',
  'role begun',
  'vote',
  'accepted epoch',
  'acknowledged history',
  'adopted snapshot',
  'small file',
];
/** Enough for most snapshots. */
const walkMs = 1500;
