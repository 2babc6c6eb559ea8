/**
 * Checks that the time in a member's queue costs no client its session. A seed kills one member or
 * all, so that their clients have to connect again. One client dies too, and its session has to
 * end in time. Seeds take three kinds of members in turn:
 *
 * - `slow`: their handshakes take so long that the clients need several timeouts to return.
 * - `fast`: they keep up, so the dead client gets no grace.
 * - `flooded`: anonymous connections keep their queues full, which gives no grace either.
 */
import { defaultEnsembleConfig } from '@meerkat/engine';
import {
  demand,
  ProcessClock,
  pick,
  SeededRandom,
  type SimulatedPeerNetwork,
} from '@meerkat/world';
import { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { drawPatientLibrary } from '../liveness/client-libraries.ts';
import { LockHolder } from '../liveness/lock-holder.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { type EnsembleSettings, quietSettings } from '../members/ensemble-settings.ts';
import { clientsHost } from './single-faults.ts';

const kinds = ['slow', 'fast', 'flooded'] as const;

export class HandshakeSimulation extends EnsembleWorld {
  readonly kind: (typeof kinds)[number];
  readonly #random: SeededRandom;
  readonly #network: SimulatedPeerNetwork;
  readonly #holders: LockHolder[] = [];
  #flood: ClusterConnection[] = [];

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    super(drawSettings(random), random, { backsOff: true, resetMs: 20 });
    this.kind = kinds[seed % kinds.length] ?? 'slow';
    this.#random = random;
    this.#network = this.fabric.networkOf(clientsHost, new ProcessClock(this.clock));
    this.logEvent(`seed ${seed}: ${this.kind} members, ${JSON.stringify(this.settings)}`);
  }

  /**
   * Returns the time until the last client was back, ms.
   * @throws Violation when a guarantee was broken
   */
  run(): number {
    const [random, { members, kind }] = [this.#random, this];
    for (const member of members) this.start(member);
    this.#untilServing(members);
    const victims = members.length === 1 || random.percent(30) ? members : [pick(random, members)];
    const open = victims === members ? members : members.filter((each) => each !== victims[0]);
    const handshakeMs = 120 + random.below(80);
    const count = (open.length * (15_000 + random.below(15_000))) / handshakeMs;
    const dead = this.#connect(pick(random, victims), deadTimeoutMs);
    for (let i = 0; i < (kind === 'flooded' ? 0 : count); i++)
      this.#connect(pick(random, victims), pick(random, [10_000, 18_000]));
    this.#passTime(1000 + random.below(4000));
    const name = dead.sessionName ?? '';
    this.#holders.shift();
    for (const member of members) member.handshakeMs = kind === 'fast' ? 1 : handshakeMs;
    for (const member of victims) this.crash(member, 'kill');
    dead.close();
    if (victims === members) for (const member of members) this.start(member);
    this.#untilServing(open);
    const beganMs = this.nowMs();
    const returnMs = this.#untilAllReturn(name);
    const sinceMs = kind === 'slow' ? this.nowMs() : beganMs;
    // A learner reports with the next round, and an observer's master with the one after that.
    const reportMs = kind === 'slow' ? this.tickTimeMs : 0;
    this.#untilExpired(name, sinceMs + reportMs + deadTimeoutMs + this.tickTimeMs + commitMs);
    return returnMs;
  }

  #connect(member: EnsembleMember, timeoutMs: number): LockHolder {
    const order: EnsembleMember[] = [];
    for (const each of this.members) order.splice(this.#random.below(order.length + 1), 0, each);
    const next = (last: EnsembleMember): EnsembleMember =>
      order[(order.indexOf(last) + 1) % order.length] ?? last;
    const timing = drawPatientLibrary(this.#random, timeoutMs, order.length);
    const holder = new LockHolder(this, this.#network, member, timing, next);
    holder.onSessionLost = (text) =>
      demand(false, 'a client that waits for its handshake keeps its session', () => text);
    this.#holders.push(holder);
    return holder;
  }

  #untilAllReturn(dead: string): number {
    const beganMs = this.nowMs();
    do {
      this.#passTime(200);
      const away = this.#holders.filter(({ isConnected }) => !isConnected).length;
      if (away === 0) break;
      if (this.kind === 'slow') this.deadlines.onHeard({ name: dead }, this.nowMs());
      demand(this.nowMs() - beganMs < returnMsMax, 'each client returns', () => `${away} have not`);
    } while (this.#holders.length > 0);
    return this.nowMs() - beganMs;
  }

  #untilExpired(session: string, endMs: number): void {
    while (!this.history.hasEnded(session)) {
      const rule = `the session of a dead client ends in time (${this.kind} members)`;
      demand(this.nowMs() <= endMs, rule, () => `${session} lives`);
      if (this.kind === 'flooded') this.#floodMembers();
      this.#passTime(100);
    }
  }

  /** Opens a connection without a session to each member, and closes those of two seconds ago. */
  #floodMembers(): void {
    const added = this.members.map(({ host }) => new ClusterConnection(this.#network, host));
    this.#flood = [...added, ...this.#flood];
    for (const connection of this.#flood.splice(20 * added.length)) connection.close();
  }

  #passTime(ms: number): void {
    for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
      for (const holder of this.#holders) holder.step();
      this.runFor(stepMs);
    }
  }

  #untilServing(members: readonly EnsembleMember[]): void {
    const endMs = this.nowMs() + 20_000;
    do {
      demand(this.nowMs() < endMs, 'the members serve', () => this.describeMembers());
      this.#passTime(100);
    } while (!members.every(({ isServing }) => isServing));
  }
}

function drawSettings(random: SeededRandom): EnsembleSettings {
  const voters = pick(random, [1, 3, 3, 3]);
  return {
    ...quietSettings,
    voters,
    observers: voters === 1 ? 0 : pick(random, [0, 1]),
    observerMasters: random.percent(50),
    latencyMs: [1, 1 + random.below(3)],
    electionHoldMs: defaultEnsembleConfig.electionHoldMs,
  };
}

const deadTimeoutMs = 10_000;
/** The time for the next beat of the leader, and for the commit. */
const commitMs = 500;
const returnMsMax = 100_000;
/** The interval in which the clients act, ms. */
const stepMs = 50;
