/** Faults of members and of the network that last until the end of a simulation. */
import { type Obstacles, pick, type SeededRandom } from '@meerkat/world';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import {
  drawFactor,
  factorMax,
  healthyBytesPerMs,
  healthySyncMs,
  slowdowns,
} from '../faults/slowdowns.ts';
import {
  clientPort,
  clientPortCount,
  type EnsembleMember,
  electionPort,
  quorumPort,
} from '../members/ensemble-member.ts';

export class PermanentFaults implements Obstacles {
  /** The members that have a fault. */
  readonly faulty: Set<EnsembleMember> = new Set();
  readonly slow: Set<EnsembleMember> = new Set();
  /** The members with a slow link or processor. */
  readonly slowUnderLoad: Set<EnsembleMember> = new Set();
  /** Whether each member has a proxy that accepts all connections. */
  isProxied = false;
  /** How many times slower than usual the slowest part is. */
  slowestFactor = 1;
  readonly #world: EnsembleWorld;
  readonly #random: SeededRandom;
  readonly #slow: SeededRandom | null;
  readonly #syncLimitMs: number;
  /** The outcome of a dial, by `host:port`. */
  readonly #closedPorts = new Map<string, 'lost' | 'ECONNREFUSED'>();
  readonly #mends: (() => void)[] = [];
  readonly #unresolved = new Set<string>();
  /** The hosts whose large packets are lost, as `host>` for sent ones and `>host` for received. */
  readonly #narrow = new Set<string>();
  /** By port, or `host:port`: the streams that were opened before this time swallow all bytes. */
  readonly #forgottenMs = new Map<string, number>();

  /** @param slow draws slowdowns in the place of other faults; null for none */
  constructor(
    world: EnsembleWorld,
    random: SeededRandom,
    slow: SeededRandom | null,
    syncLimitMs: number,
  ) {
    this.#syncLimitMs = syncLimitMs;
    this.#slow = slow;
    this.#world = world;
    this.#random = random;
  }

  /** Gives a member a fault. */
  strike(member: EnsembleMember): void {
    this.faulty.add(member);
    if (this.#slow?.percent(15)) return this.#throttle(member);
    if (this.#slow?.percent(75)) return this.slowDown([member]);
    const [name, inject] = pick(this.#random, Object.entries(this.#faultsOf(member)));
    this.#world.logEvent(`permanent fault of ${member.id}: ${name}`);
    inject();
  }

  /** Makes the same part of some members slow; by default any part. */
  slowDown(members: readonly EnsembleMember[], part?: string): void {
    const parts = Object.entries(slowdowns).filter(([name]) => name === (part ?? name));
    const [name, slowdown] = pick(this.#random, parts);
    // Only the slowest members keep others waiting for seconds.
    let factor = this.#random.percent(30) ? factorMax : drawFactor(this.#random);
    factor = Math.min(factor, this.#promisedFactorMax(name, members.length > 1));
    this.slowestFactor = Math.max(this.slowestFactor, factor);
    for (const member of members) {
      this.#world.logEvent(`permanent fault of ${member.id}: ${name}, ${factor} times`);
      this.#mends.push(slowdown(member, factor, this.#world));
      this.slow.add(member);
      if (name !== 'syncs slowly') this.slowUnderLoad.add(member);
    }
  }

  endSlowdowns(): void {
    for (const mend of this.#mends.splice(0)) mend();
  }

  /** Lets the open streams to a port swallow all bytes, as behind a firewall that forgets them. */
  forget(port: number, host = ''): void {
    this.#forgottenMs.set(`${host}:${port}`, this.#world.nowMs());
  }

  /** Whether the streams of all hosts to a port were forgotten at that time or later. */
  isForgottenSince(port: number, sinceMs: number): boolean {
    return (this.#forgottenMs.get(`:${port}`) ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }

  onDial(from: string, to: string, port: number): ReturnType<Obstacles['onDial']> {
    if (!isMember(from)) return 'open';
    if (this.#unresolved.has(from) || this.#unresolved.has(to)) return 'EAI_AGAIN';
    return this.#closedPorts.get(`${to}:${port}`) ?? (this.isProxied ? 'proxied' : 'open');
  }

  /** The client port listens on all addresses, and so needs no name. */
  onListen(host: string, port: number): string | null {
    const isForClients = port >= clientPort && port < clientPort + clientPortCount;
    return this.#unresolved.has(host) && !isForClients ? 'EAI_AGAIN' : null;
  }

  hasWrongMtu({ host }: EnsembleMember): boolean {
    return this.#narrow.has(`${host}>`) || this.#narrow.has(`>${host}`);
  }

  passes(from: string, to: string, port: number, bytes: number, openedMs: number): boolean {
    if (!isMember(from) || !isMember(to)) return true;
    const isNarrow = this.#narrow.has(`${from}>`) || this.#narrow.has(`>${to}`);
    if (isNarrow && bytes > packetBytesMax) return false;
    return ['', from, to].every(
      (host) => openedMs > (this.#forgottenMs.get(`${host}:${port}`) ?? -1),
    );
  }

  /** Returns up to which factor `guarantees.md` promises anything for one member, or for all. */
  #promisedFactorMax(slowdown: string, isOfAll: boolean): number {
    const peers = this.#world.members.length - 1;
    if (slowdown === 'computes slowly') return factorMax;
    // A proposal may wait for three syncs, and has `syncLimit` for them. It waits for two more
    // while a new list is stored (`design.md`).
    const share = this.#world.members.some(({ otherList }) => otherList !== null) ? 0.18 : 0.3;
    if (slowdown === 'syncs slowly')
      return isOfAll ? (share * this.#syncLimitMs) / healthySyncMs : factorMax;
    // Votes need 3 bytes per millisecond for each peer. A leader needs a frame in a second.
    return healthyBytesPerMs / ((isOfAll ? 3 : 1.5) * peers);
  }

  /** Lets a member run only for a moment between pauses, as the quota of a container does. */
  #throttle(member: EnsembleMember): void {
    const { clock } = this.#world;
    const pauseMs = 100 + this.#random.below(this.#syncLimitMs);
    this.#world.logEvent(`permanent fault of ${member.id}: pauses of ${pauseMs} ms`);
    let timer = 0;
    const pause = (): void => {
      member.pause(pauseMs);
      timer = clock.after(pauseMs + 1, pause);
    };
    pause();
    this.#mends.push(() => clock.cancelTimer(timer));
    this.slow.add(member);
    this.slowUnderLoad.add(member);
  }

  #faultsOf(member: EnsembleMember): Record<string, () => void> {
    const world = this.#world;
    const random = this.#random;
    const { host } = member;
    const others = world.members.filter((each) => each !== member).map((each) => each.host);
    const block = (hosts: readonly string[], isOut: boolean, isIn: boolean): void => {
      for (const other of hosts) {
        if (isOut) world.fabric.setBlocked(host, other, true);
        if (isIn) world.fabric.setBlocked(other, host, true);
      }
    };
    const some = (): string[] => others.filter(() => random.percent(60));
    const close = (port: number): void => {
      this.#closedPorts.set(`${host}:${port}`, random.percent(70) ? 'lost' : 'ECONNREFUSED');
      if (random.percent(50)) this.forget(port, host);
    };
    return {
      crash: () => world.crash(member, 'kill'),
      'lost disk': () => {
        if (world.loseDisk(member, () => member.wipe())) world.start(member);
      },
      'frozen process': () => member.pause(foreverMs),
      'hung disk': () => {
        member.diskDelayMs = foreverMs;
      },
      'cut off': () => block(others, true, true),
      'only sends': () => block(others, false, true),
      'only receives': () => block(others, true, false),
      'reaches only some': () => block(some(), true, true),
      'some directions': () => {
        block(some(), true, false);
        block(some(), false, true);
      },
      'closed quorum port': () => close(quorumPort),
      'closed election port': () => close(electionPort),
      'sends no large packets': () => this.#narrow.add(`${host}>`),
      'receives no large packets': () => this.#narrow.add(`>${host}`),
      'unresolved name': () => this.#unresolved.add(host),
    };
  }
}

/** The largest packet that passes a wrong MTU. */
export const packetBytesMax = 1400;
const foreverMs = 1e8;

function isMember(host: string): boolean {
  return host.startsWith('host');
}
