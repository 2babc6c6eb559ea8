import { openAclUnsafe } from '@meerkat/protocol';
import { demand, SeededRandom } from '@meerkat/world';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { clientPort, type EndOfLife, type EnsembleMember } from '../members/ensemble-member.ts';
import { type EnsembleSettings, quietSettings } from '../members/ensemble-settings.ts';
import type { ModelRead } from '../model/model-reads.ts';
import type { ModelWrite } from '../model/model-tree.ts';

const quiet: EnsembleSettings = {
  ...quietSettings,
  clients: 3,
  latencyMs: [1, 3],
  diskLatencyMs: 0.1,
  preAllocSizeKb: 0,
};

/**
 * An ensemble that is driven only by a script, with all checkers enabled: acknowledged writes must
 * survive, histories must agree, and clients must see them in order.
 */
export class ScriptedEnsemble extends EnsembleWorld {
  constructor(settings: Partial<EnsembleSettings> = {}, seed = 1) {
    super({ ...quiet, ...settings }, new SeededRandom(seed));
  }

  /** Starts these members, by default all, and waits until they serve. */
  begin(members: readonly EnsembleMember[] = this.members): this {
    for (const member of members) if (!member.isUp) this.start(member);
    this.untilServing(members);
    return this;
  }

  /** Waits until these members serve. */
  untilServing(members: readonly EnsembleMember[] = this.members): void {
    const isSo = (): boolean =>
      this.leader !== undefined && members.every(({ isServing }) => isServing);
    this.runUntil(isSo, waitMsMax, 'a connected majority serves', () => this.describeMembers());
  }

  /** Returns the leader. */
  theLeader(): EnsembleMember {
    const { leader } = this;
    if (leader === undefined) throw new Error(`no member leads: ${this.describeMembers()}`);
    return leader;
  }

  /** The voters that do not lead, the one with the lowest id first. */
  theFollowers(): readonly [EnsembleMember, EnsembleMember, ...EnsembleMember[]] {
    return this.theOthers(this.theLeader());
  }

  /** The voters besides this one, the one with the lowest id first. */
  theOthers(
    member: EnsembleMember,
  ): readonly [EnsembleMember, EnsembleMember, ...EnsembleMember[]] {
    const [first, second, ...others] = this.members.filter(
      (each) => each.isVoter && each !== member,
    );
    if (first === undefined || second === undefined)
      throw new Error('an ensemble of less than three');
    return [first, second, ...others];
  }

  /** A client opens a session with one member, or with any. */
  client(number: number, member?: EnsembleMember, sessionTimeoutMs = 20_000): SimulatedClient {
    const client = this.clients[number - 1];
    if (client === undefined) throw new Error(`there are ${this.clients.length} clients`);
    const servers = member === undefined ? {} : { servers: `${member.host}:${clientPort}` };
    client.open({ sessionTimeoutMs, credentials: null, ...servers });
    this.sessions.watch(client.record);
    this.untilConnected(client);
    return client;
  }

  untilConnected(client: SimulatedClient): void {
    this.runUntil(
      () => client.isConnected,
      waitMsMax,
      'a client is served',
      () => client.name,
    );
  }

  /** Sends requests in one turn and waits for all the answers. Returns how long that took, ms. */
  ask(client: SimulatedClient, ...requests: readonly (ModelRead | ModelWrite)[]): number {
    client.submit(requests);
    const isSo = (): boolean => client.underWay === 0;
    return this.runUntil(isSo, waitMsMax, 'a client is answered', () => client.name);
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

  /** Isolates a member from the other members. */
  cutOff(member: EnsembleMember): void {
    for (const other of this.members) {
      this.fabric.setBlocked(member.host, other.host, true);
      this.fabric.setBlocked(other.host, member.host, true);
    }
  }

  /** Crashes these members at the same moment. */
  crashAll(members: readonly EnsembleMember[], how: EndOfLife = 'power'): void {
    for (const member of members) this.crash(member, how);
  }

  /** A member loses its disk, and is down. */
  wipe(member: EnsembleMember): void {
    this.loseDisk(member, () => member.wipe());
  }

  /** Heals all faults, starts all members, and checks that they reach the same state. */
  finish(): void {
    this.fabric.heal();
    for (const member of this.members) {
      member.crashAfter(0, 'kill');
      member.diskFault = () => null;
    }
    this.begin();
    this.runFor(5 * this.tickTimeMs);
    this.checkEnd();
  }
}

/** A create of a persistent znode that any client may change. */
export function create(path: string, data = 'x'): ModelWrite & { readonly kind: 'create' } {
  return { kind: 'create', type: 1, path, data, acl: openAclUnsafe, flags: 0 };
}

export function setData(path: string, data: string, version = -1): ModelWrite {
  return { kind: 'setData', path, data, version };
}

export function remove(path: string): ModelWrite {
  return { kind: 'delete', path, version: -1 };
}

export function getData(path: string, watch = false): ModelRead {
  return { kind: 'getData', path, watch };
}

export function sync(path = '/'): ModelRead {
  return { kind: 'sync', path };
}

/** Timeout of each wait in a script, ms. */
const waitMsMax = 120_000;
