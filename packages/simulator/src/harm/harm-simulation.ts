/**
 * Checks that a fault does no needless harm. A seed gives a healthy ensemble one fault
 * (`single-faults.ts`), while each member has lock holders that behave like the real libraries. It
 * then compares the lost sessions and connections, the elections and the time without writes with
 * `allowed-costs.ts`. All checkers of safety run meanwhile. With the faults of `crowd-faults.ts`,
 * the members run an event loop, and some have a crowd of readers.
 */
import { defaultEnsembleConfig } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import {
  demand,
  ProcessClock,
  pick,
  SeededRandom,
  type SimulatedPeerNetwork,
} from '@meerkat/world';
import { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { drawLibrary } from '../liveness/client-libraries.ts';
import { LockHolder } from '../liveness/lock-holder.ts';
import { Writer } from '../liveness/writer.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import {
  drawEarlyCommits,
  type EnsembleSettings,
  quietSettings,
} from '../members/ensemble-settings.ts';
import { superCredentials, superDigest } from '../model/model-reconfig.ts';
import { Crowd, type CrowdScale, drawCrowdScale } from './crowd.ts';
import { HarmRecord } from './harm-record.ts';
import { allDirections, clientsHost, permanentMs, type SingleFault } from './single-faults.ts';

export class HarmSimulation extends EnsembleWorld {
  readonly faultName: string;
  readonly #fault: SingleFault;
  readonly #random: SeededRandom;
  readonly #network: SimulatedPeerNetwork;
  /** The additional latency between two members, ms. */
  readonly #distanceMs: number;
  readonly #syncLimitMs: number;
  readonly #holders: LockHolder[] = [];
  readonly #crowds: Crowd[] = [];
  /** The first one writes through a healthy follower. */
  #writers: readonly Writer[] = [];

  /** @param overrides settings that are not drawn */
  constructor(
    seed: number,
    table: Readonly<Record<string, SingleFault>>,
    overrides: Partial<EnsembleSettings> = {},
  ) {
    const random = new SeededRandom(seed);
    const drawn = { ...drawSettings(random), earlyCommits: drawEarlyCommits(seed) };
    super({ ...drawn, ...overrides }, random, { backsOff: true, resetMs: 20 });
    // Seeds take the faults in turn, so that a short series has them all.
    const faults = Object.entries(table);
    [this.faultName, this.#fault] = faults[seed % faults.length] as [string, SingleFault];
    this.#random = random;
    this.#network = this.fabric.networkOf(clientsHost, new ProcessClock(this.clock));
    this.#distanceMs = pick(random, [0, 0, 0, 20, 20, 50]);
    for (const [from, to] of allDirections(this)) this.fabric.setSlow(from, to, this.#distanceMs);
    const { syncLimitTicks } = { ...defaultEnsembleConfig, ...this.settings.rare?.ensemble };
    this.#syncLimitMs = syncLimitTicks * this.tickTimeMs;
    this.logEvent(`seed ${seed}: ${JSON.stringify(this.settings)}`);
  }

  /** @throws Violation when a guarantee was broken */
  run(): HarmRecord {
    const random = this.#random;
    const scale = this.#fault.crowdAt === undefined ? null : drawCrowdScale(random);
    for (const member of this.members) member.loopOptions = scale;
    const faulty = this.#startMembers();
    this.#connectClients();
    if (scale !== null) this.#connectCrowds(faulty, scale);
    // Only writes keep a preferred follower behind.
    const load = this.#fault.leaderPriority ? 'busy' : pick(random, loads);
    if (load === 'busy') this.#startWriters(faulty);
    this.#passTime(2000 + random.below(2000));
    if (load === 'idle until the fault') this.#startWriters(faulty);
    this.logEvent(`the members are ${load}, and ${this.#distanceMs} ms apart`);
    const harm = this.#sufferFault(faulty, scale?.roundMs ?? 0);
    this.#finish();
    return harm;
  }

  get #belonging(): EnsembleMember[] {
    return this.members.filter(({ id }) => this.configurations.has(id));
  }

  /** Returns the member that will have the fault. */
  #startMembers(): EnsembleMember {
    for (const member of this.#belonging) this.start(member);
    this.#untilAllServe();
    const { of, leaderPriority } = this.#fault;
    const candidates = this.#belonging.filter(({ role }) => roles[of].includes(role));
    const faulty = pick(this.#random, candidates);
    const { config } = faulty;
    if (leaderPriority === undefined || config.ensemble === null) return faulty;
    this.crash(faulty, 'kill');
    faulty.config = { ...config, ensemble: { ...config.ensemble, leaderPriority } };
    this.start(faulty);
    this.#untilAllServe();
    return faulty;
  }

  #connectClients(): void {
    const random = this.#random;
    const credentials = { auth: superCredentials, digestId: superDigest };
    for (const admin of this.clients) {
      admin.open({ sessionTimeoutMs: 30_000, credentials });
      this.sessions.watch(admin.record);
    }
    for (const member of this.#belonging) {
      for (const timeoutMs of sessionTimeoutsMs) {
        this.#addHolder(member, timeoutMs);
        this.#passTime(random.below(400));
      }
    }
  }

  #connectCrowds(faulty: EnsembleMember, scale: CrowdScale): void {
    this.logEvent(`crowds: ${JSON.stringify(scale)}`);
    const others = this.#belonging.filter((each) => each !== faulty);
    for (const member of this.#fault.crowdAt === 'it' ? [faulty] : others) {
      const connect = (): LockHolder =>
        this.#addHolder(member, pick(this.#random, readerTimeoutsMs));
      this.#crowds.push(new Crowd(member, scale, connect));
    }
  }

  #addHolder(member: EnsembleMember, timeoutMs: number): LockHolder {
    const random = this.#random;
    // Each client shuffles the members once, and then tries them in turn.
    const order: EnsembleMember[] = [];
    for (const each of this.#belonging) order.splice(random.below(order.length + 1), 0, each);
    const next = (last: EnsembleMember): EnsembleMember =>
      order[(order.indexOf(last) + 1) % order.length] ?? last;
    const timing = drawLibrary(random, timeoutMs, order.length);
    const holder = new LockHolder(this, this.#network, member, timing, next);
    this.#holders.push(holder);
    return holder;
  }

  #startWriters(faulty: EnsembleMember): void {
    const healthy = this.members.filter((each) => each.role === 'following' && each !== faulty);
    assert(healthy.length > 0, 'the ensemble has three voters');
    this.#writers = [pick(this.#random, healthy), pick(this.#random, this.#belonging)].map(
      (member) => new Writer(this, this.#network, member, this.#random, writePauseMsMax),
    );
  }

  #sufferFault(member: EnsembleMember, crowdMs: number): HarmRecord {
    const [random, syncLimitMs, beganMs] = [this.#random, this.#syncLimitMs, this.nowMs()];
    const { inject, cost, drawDurationMs = drawAnyDurationMs } = this.#fault;
    const durationMs = drawDurationMs(random);
    const areConnected = this.#holders.every(({ isConnected }) => isConnected);
    demand(areConnected, 'all clients are served without faults', () => this.describeMembers());
    const harm = new HarmRecord(this, member, this.#holders);
    this.logEvent(`fault of ${member.id} for ${durationMs} ms: ${this.faultName}`);
    const endFault = inject({ world: this, member, random, durationMs, crowds: this.#crowds });
    const isPassing = durationMs < permanentMs;
    let silenceMs = Infinity;
    this.#passTime(durationMs, harm);
    if (isPassing) {
      endFault();
      silenceMs = Math.max(this.nowMs(), this.fabric.delayedUntilMs) - beganMs;
      this.logEvent(`the fault ends, and TCP has resumed ${silenceMs} ms after its start`);
      this.#passTime(silenceMs - durationMs + syncLimitMs + 3000, harm);
    }
    const roundTripsMs = electionRoundTrips * 2 * this.#distanceMs;
    const { tickTimeMs } = this;
    const allowed = cost({ silenceMs, syncLimitMs, tickTimeMs, roundTripsMs, crowdMs });
    harm.check(this.faultName, allowed, roundTripsMs);
    if (!isPassing) endFault();
    return harm;
  }

  /** Demands that all members serve again, and reach the same state. */
  #finish(): void {
    this.onMoment = () => {};
    for (const client of [...this.#writers, ...this.#holders]) client.close();
    for (const admin of this.clients) admin.crash();
    this.runFor(Math.max(0, this.fabric.delayedUntilMs - this.nowMs()));
    for (let count = -1; count !== this.agreed.length; this.runFor(this.tickTimeMs)) {
      count = this.agreed.length;
      this.#untilAllServe();
    }
    this.checkEnd();
  }

  #passTime(ms: number, harm?: HarmRecord): void {
    const clients = [...this.#writers, ...this.#holders];
    const [writer] = this.#writers;
    for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
      for (const client of clients) client.step();
      if (writer !== undefined) harm?.noteLastWrite(writer.succeededMs.any);
      this.runFor(stepMs);
    }
  }

  #untilAllServe(): void {
    const isSo = (): boolean => this.#belonging.every(({ isServing }) => isServing);
    const describe = (): string => this.describeMembers();
    this.runUntil(isSo, 2 * this.#syncLimitMs, 'all members serve without faults', describe);
  }
}

/** Most seeds have the usual `tickTime=2000`, `initLimit=10` and `syncLimit=5`. */
function drawSettings(random: SeededRandom): EnsembleSettings {
  return {
    ...quietSettings,
    voters: pick(random, [3, 3, 5]),
    observers: pick(random, [0, 0, 1]),
    // A spare member enables reconfigurations, and the client asks for them.
    spares: 1,
    clients: 1,
    latencyMs: [1, 1 + random.below(3)],
    diskLatencyMs: random.below(3) / 4,
    electionHoldMs: defaultEnsembleConfig.electionHoldMs,
    rare: { ensemble: { initLimitTicks: 10, syncLimitTicks: pick(random, [5, 5, 5, 10]) } },
  };
}

function drawAnyDurationMs(random: SeededRandom): number {
  if (random.percent(40)) return 200 + random.below(8000);
  return pick(random, [1000, 3000, 6000, 12_000, permanentMs]);
}

const roles = { leader: ['leading'], follower: ['following'], learner: ['following', 'observing'] };
const loads = ['idle', 'idle until the fault', 'busy'] as const;
const sessionTimeoutsMs = [4000, 6000, 10_000, 18_000, 30_000];
/** A reader has to outwait a round of its crowd. */
const readerTimeoutsMs = [10_000, 18_000, 30_000];
/**
 * Those of the votes, the connection to the winner, its epoch and history, a session and a write.
 */
const electionRoundTrips = 12;
const writePauseMsMax = 300;
/** The interval in which the clients act, ms. */
const stepMs = 20;
