import type { EnsembleConfig, MemberRole, ReplicaConfig } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import {
  demand,
  type HandshakeOptions,
  type ManualClock,
  type PeerFabric,
  ProcessClock,
  ScriptedClient,
  type ScriptedConnection,
  type ScriptedServer,
  SeededRandom,
  type SimulatedPeerNetwork,
} from '@meerkat/world';
import type { AllowanceId } from '../allowances/allowance-table.ts';
import type { SkippedCheckers } from '../checkers/skipped-checkers.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import { describeReason } from '../members/describe-reason.ts';
import {
  clientPort,
  type EndOfLife,
  type EnsembleMember,
  type EnsembleMemberEvents,
} from '../members/ensemble-member.ts';
import { type EnsembleSettings, quietSettings } from '../members/ensemble-settings.ts';
import type { ModelRead } from '../model/model-reads.ts';
import type { ModelWrite } from '../model/model-tree.ts';
import { create } from '../model/plain-requests.ts';
import { EnsembleWorld } from './ensemble-world.ts';

/** Options of a cluster. The settings default to `quietSettings`, with large socket buffers. */
export interface ScriptedClusterOptions extends Partial<EnsembleSettings> {
  /** Overrides the configuration of every member. */
  readonly config?: Partial<ReplicaConfig>;
  /** Overrides the settings that are specific to ensemble members. */
  readonly ensemble?: (id: number) => Partial<EnsembleConfig>;
  readonly seed?: number;
  /** Time until a member notices that another one has crashed, ms. Default: up to a second. */
  readonly resetMs?: number;
  /** Whether TCP doubles its pause after each lost packet. Default: false. */
  readonly backsOff?: boolean;
  /** Only for a script whose steps no event, such as `markDamaged` or `giveUp`, can describe. */
  readonly skipped?: SkippedCheckers;
  /** The allowances that the checkers do not grant; none by default. */
  readonly withheld?: readonly AllowanceId[];
}

/** The options for a script whose clients the model follows, on a network with jitter. */
export const withModel: ScriptedClusterOptions = {
  clients: 3,
  latencyMs: [1, 3],
  systemBytesMax: quietSettings.systemBytesMax,
  diskLatencyMs: 0.1,
  preAllocSizeKb: 0,
};

/**
 * An ensemble that is driven by a script: production replicas on simulated networks and disks. Time
 * passes only in its methods; by default, every packet takes one millisecond.
 *
 * The checkers of the simulation watch the members: their histories agree, and their commits and
 * promises are durable. A script has one of two kinds of clients:
 * - `open` returns one that may send any bytes, so only the script can check its replies.
 * - `client` returns one that the model follows, which also checks replies, watches, sessions and
 *   trees. This needs the option `clients`, as in `withModel`.
 */
export class ScriptedCluster {
  /** Has the checkers, and the faults that they must be told of. */
  readonly world: EnsembleWorld;
  readonly clock: ManualClock;
  readonly fabric: PeerFabric;
  readonly members: readonly EnsembleMember[];
  readonly tickTimeMs: number;
  /** The notices of all members, as `id: text`. */
  readonly notices: string[] = [];
  /** The roles that members have taken, as `id role`. */
  readonly roles: string[] = [];
  /** The members that have stopped themselves, as `id: reason`. */
  readonly ended: string[] = [];
  /** The clock of hosts that are not members. */
  readonly clientClock: ProcessClock;
  /** Called when a member has taken or left a role, or given up an attempt to join. */
  onRole: (member: EnsembleMember) => void = () => {};
  /** The members of `markDamaged`. */
  readonly #marked = new Set<EnsembleMember>();
  readonly #refusals: RegExp[] = [];
  readonly #clients: SimulatedPeerNetwork;

  constructor(options: ScriptedClusterOptions = {}) {
    const settings = { ...quietSettings, systemBytesMax: 1e6, ...options };
    const { seed = 1, resetMs, backsOff = false, skipped = {}, clients } = settings;
    const network = resetMs === undefined ? { backsOff } : { backsOff, resetMs };
    this.world = new EnsembleWorld(settings, new SeededRandom(seed), network, {
      hasModel: clients > 0,
      skipped,
      eventsOf: (checkers) => this.#eventsOf(checkers),
    });
    this.world.allowances.withheld = options.withheld ?? [];
    this.clock = this.world.clock;
    this.fabric = this.world.fabric;
    this.members = this.world.members;
    this.tickTimeMs = settings.tickTimeMs;
    this.clientClock = new ProcessClock(this.clock);
    this.#clients = this.fabric.networkOf('clients', this.clientClock);
    for (const member of this.members) {
      const { config, id } = member;
      const ensemble = config.ensemble && { ...config.ensemble, ...options.ensemble?.(id) };
      member.config = { ...config, ...options.config, ensemble };
      member.members = ensemble?.members ?? null;
    }
  }

  member(id: number): EnsembleMember {
    const member = this.members.find((each) => each.id === id);
    assert(member !== undefined, 'a member has this id', id);
    return member;
  }

  /** The members of the committed configuration. */
  get belonging(): readonly EnsembleMember[] {
    return this.members.filter(({ id }) => this.world.configurations.has(id));
  }

  /** The newest member that considers itself the leader. */
  get leader(): EnsembleMember {
    const { leader } = this.world;
    assert(leader !== undefined, 'a member leads');
    return leader;
  }

  /** The voters that do not lead, the one with the lowest id first. */
  get followers(): TwoOrMore {
    return this.others(this.leader);
  }

  /** The voters besides this one, the one with the lowest id first. */
  others(member: EnsembleMember): TwoOrMore {
    const [first, second, ...rest] = this.members.filter((each) => each.isVoter && each !== member);
    assert(first !== undefined && second !== undefined, 'the ensemble has three voters');
    return [first, second, ...rest];
  }

  /** The first member with this role. */
  first(role: MemberRole): EnsembleMember {
    const member = this.members.find((each) => each.isUp && each.role === role);
    assert(member !== undefined, 'a member has this role');
    return member;
  }

  /** Starts these members or ids unless they are up, by default all, and waits until they serve. */
  start(...which: readonly (EnsembleMember | number)[]): this {
    const named = which.map((each) => (typeof each === 'number' ? this.member(each) : each));
    const members = named.length === 0 ? this.belonging : named;
    for (const member of members.filter(({ isUp }) => !isUp)) this.world.start(member);
    this.untilServing(members);
    return this;
  }

  /** Crashes these members at the same moment. */
  crash(members: readonly EnsembleMember[], how: EndOfLife = 'power'): void {
    for (const member of members) this.world.crash(member, how);
  }

  /** Crashes a member, gives it an empty disk, and tells the checkers. */
  wipe(member: EnsembleMember): void {
    this.world.damageDisk(member, () => member.wipe());
  }

  /**
   * Tells the checkers that the script deletes, damages or replaces files of these members. Such a
   * member may distrust its disk until it next takes a role, and keeps a disk that it refuses.
   */
  markDamaged(...members: readonly EnsembleMember[]): void {
    for (const member of members) {
      this.world.markDamaged(member);
      this.#marked.add(member);
    }
  }

  /** Like `markDamaged`, for a member that has or writes transactions outside of its ensemble. */
  markForeign(member: EnsembleMember): void {
    this.markDamaged(member);
    member.hasOwnWrites = true;
  }

  /** Tells the checkers that the transactions committed so far in this range may be lost. */
  giveUp(firstZxid: number, lastZxid: number = Infinity): void {
    assert(this.world.clients.length === 0, 'the model follows no history with a loss');
    this.world.agreed.giveUp(firstZxid, lastZxid);
  }

  /** Gives a member that is down these `server.N` lines, and tells the checkers. */
  giveLines(member: EnsembleMember, text: string): void {
    this.world.giveLines(member, text);
  }

  /** Tells the checkers that a member may end a link to another one for this reason. */
  expectRefusal(reason: RegExp): void {
    this.#refusals.push(reason);
  }

  /** Isolates a member from the other members. Clients can still reach it. */
  isolate(member: EnsembleMember): void {
    for (const other of this.members) {
      if (other === member) continue;
      this.fabric.setBlocked(member.host, other.host, true);
      this.fabric.setBlocked(other.host, member.host, true);
    }
  }

  advance(ms: number): void {
    const { clock, world } = this;
    const untilMs = clock.monotonicMs() + ms;
    // The crash of a member interrupts the clock.
    do world.catchCrash(() => clock.advance(untilMs - clock.monotonicMs()));
    while (clock.monotonicMs() < untilMs);
  }

  advanceTicks(count: number): void {
    this.advance(count * this.tickTimeMs);
  }

  /** Advances the clock until a condition is true. Returns how long that took, ms. */
  until(isSo: () => boolean, msMax: number = waitMsMax): number {
    for (let ms = 0; ; ms++) {
      if (isSo()) return ms;
      if (ms > msMax) {
        const members = this.world.describeMembers();
        throw new Error(`Cannot wait longer than ${msMax} ms of virtual time: ${members}`);
      }
      this.advance(1);
    }
  }

  /** Waits until these members serve, and an ensemble has a leader. */
  untilServing(members: readonly EnsembleMember[] = this.belonging): void {
    const hasLeader = (): boolean => this.members.length === 1 || this.world.leader !== undefined;
    this.until(() => members.every(({ isServing }) => isServing) && hasLeader());
  }

  /** Returns the notices and forgets them. */
  takeNotices(): string[] {
    return this.notices.splice(0);
  }

  /** Where a scripted client connects to a member. */
  server({ host }: EnsembleMember): ScriptedServer {
    return {
      connect: () => new ClusterConnection(this.#clients, host),
      settle: () => this.advance(settlingMs),
      advance: (ms) => this.advance(ms),
    };
  }

  /** Opens a session at a member, for a client that may send any bytes. */
  open(member: EnsembleMember, options?: HandshakeOptions): ScriptedClient<ScriptedConnection> {
    return ScriptedClient.open(this.server(member), options);
  }

  /** Opens a session at one member or at any, for a client that the model follows. */
  client(number: number, member?: EnsembleMember, sessionTimeoutMs = 20_000): SimulatedClient {
    const client = this.world.clients[number - 1];
    assert(client !== undefined, 'the option clients includes this client', number);
    const servers = member === undefined ? {} : { servers: `${member.host}:${clientPort}` };
    client.open({ sessionTimeoutMs, credentials: null, ...servers });
    this.world.sessions.watch(client.record);
    this.untilConnected(client);
    return client;
  }

  untilConnected(client: SimulatedClient): void {
    const isSo = (): boolean => client.isConnected;
    this.world.runUntil(isSo, waitMsMax, 'a client is served', () => client.name);
  }

  /** Sends requests in one turn and waits for all the answers. Returns how long that took, ms. */
  ask(client: SimulatedClient, ...requests: readonly (ModelRead | ModelWrite)[]): number {
    client.submit(requests);
    const isSo = (): boolean => client.underWay === 0;
    return this.world.runUntil(isSo, waitMsMax, 'a client is answered', () => client.name);
  }

  /** Writes `count` znodes below `/`, one after the other, each acknowledged. */
  write(client: SimulatedClient, name: string, count = 1): void {
    // Earlier requests are answered first.
    this.ask(client);
    for (let i = 0; i < count; i++) {
      const before = client.successes;
      this.ask(client, create(`/${name}${i}`));
      demand(client.successes === before + 1, 'a write of a script succeeds', () => `${name}${i}`);
    }
  }

  /** Heals all faults, starts all members, and checks that they reach the state of the model. */
  finish(): void {
    this.fabric.heal();
    for (const member of this.members) {
      member.crashAfter(0, 'kill');
      member.diskFault = () => null;
    }
    this.start();
    this.advanceTicks(5);
    this.world.checkEnd();
  }

  /** Records the events of members for the script, and passes them on to the checkers. */
  #eventsOf(checkers: EnsembleMemberEvents): EnsembleMemberEvents {
    const note = ({ id }: EnsembleMember, text: string) => this.notices.push(`${id}: ${text}`);
    return {
      ...checkers,
      onRole: (member, role, detail) => {
        this.roles.push(`${member.id} ${role}`);
        note(member, detail.reason === null ? role : `${role} ${describeReason(detail.reason)}`);
        checkers.onRole(member, role, detail);
        this.onRole(member);
      },
      onLinkLost: (member, why) => {
        if (!this.#refusals.some((reason) => reason.test(why))) checkers.onLinkLost?.(member, why);
      },
      onSessionExpired: (member, session) => {
        note(member, `${session} expires`);
        checkers.onSessionExpired(member, session);
      },
      onNotice: (member, text) => {
        note(member, text);
        checkers.onNotice(member, text);
      },
      onEnded: (member, why, isDataLost) => {
        this.ended.push(`${member.id}: ${why}`);
        note(member, `ends: ${why}`);
        checkers.onEnded(
          member,
          why,
          isDataLost && !(member.isDamaged && this.#marked.has(member)),
        );
      },
    };
  }
}

type TwoOrMore = readonly [EnsembleMember, EnsembleMember, ...EnsembleMember[]];

/** Enough for an answer of the whole ensemble. */
const settlingMs = 20;
/** Timeout of each wait in a script, ms. */
const waitMsMax = 100_000;
