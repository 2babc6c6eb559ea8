import { pick, type SeededRandom } from '@meerkat/world';
import type { OpenOptions, SimulatedClient } from '../clients/simulated-client.ts';
import { clientPort, clientPortCount, type EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';
import { Electorate } from '../model/electorate.ts';
import { linesOf, type ModelMembers } from '../model/model-members.ts';
import type { ModelRead } from '../model/model-reads.ts';
import {
  configPath,
  type ModelReconfig,
  superCredentials,
  superDigest,
} from '../model/model-reconfig.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/**
 * Simulates the operators of an ensemble with changing members: a client requests reconfigurations,
 * new members are started, and removed ones are stopped or left running. Records the requests and
 * which members must run.
 */
export class MembershipChanges {
  /** How often each kind of change was asked for. */
  readonly counts: Map<string, number> = new Map();
  readonly #random: SeededRandom;
  readonly #world: EnsembleWorld;
  readonly #kinds: readonly string[];
  readonly #startLater: (member: EnsembleMember) => void;
  /** Members outside the ensemble that must keep running. */
  readonly #kept = new Set<EnsembleMember>();
  #isOver = false;
  /**
   * Whether a final change must succeed. Without one, an abandoned proposal must not block any
   * member.
   */
  readonly #changesInTheEnd: boolean;

  /**
   * @param startLater starts a member that is down, sooner or later
   * @param drawnKinds the changes that are asked for
   */
  constructor(
    random: SeededRandom,
    world: EnsembleWorld,
    startLater: (member: EnsembleMember) => void,
    drawnKinds: readonly string[] = kinds,
  ) {
    this.#kinds = drawnKinds;
    this.#random = random;
    this.#changesInTheEnd = random.percent(60);
    this.#world = world;
    this.#startLater = startLater;
  }

  /** Whether a member should be running. */
  wants(member: EnsembleMember): boolean {
    const { configurations } = this.#world;
    const mayBelong = configurations.possible.some((voters) => voters.has(member.id));
    return configurations.has(member.id) || mayBelong || this.#kept.has(member);
  }

  /** Handles removed members, every few ticks. */
  begin(): void {
    if (this.#isOver) return;
    for (const member of this.#world.members) {
      if (!this.#world.configurations.has(member.id)) this.#handleRemoved(member);
    }
    this.#world.after((1 + this.#random.below(4)) * this.#world.tickTimeMs, () => this.begin());
  }

  /** Ends the reconfigurations. Removed members that run continue to run. */
  stop(): void {
    this.#isOver = true;
    this.#world.after(10 * this.#world.tickTimeMs, () => this.#rescue());
  }

  /**
   * Acts as the operator: starts stopped processes, and writes new addresses for members that know
   * none.
   */
  #rescue(): void {
    const { configurations, members } = this.#world;
    for (const member of members) {
      if (member.isServing || !configurations.has(member.id)) continue;
      if (member.isUp && !this.#isStranded(member)) continue;
      const line = configurations.inForce.lines.get(member.id) ?? '';
      if (member.isUp) {
        this.#world.logEvent(`${member.id} has moved to unknown addresses`);
        this.#world.crash(member, 'kill');
        this.#writeFiles(member, line);
      }
      this.#startLater(member);
    }
    this.#world.after(10 * this.#world.tickTimeMs, () => this.#rescue());
  }

  /**
   * Whether all addresses that the member knows are stale, or the others do not know its new
   * address.
   */
  #isStranded({ id, members }: EnsembleMember): boolean {
    const { inForce } = this.#world.configurations;
    const isRight = (each: number): boolean => {
      const [known] = members?.members.get(each)?.addresses ?? [];
      const [host, quorumPort, electionPort] = inForce.lines.get(each)?.split(':') ?? [];
      return (
        known?.host === host &&
        String(known?.quorumPort) === quorumPort &&
        String(known?.electionPort) === electionPort
      );
    };
    // It contacts the voters that it knows. One with a higher id answers by dialling back.
    const isAsked = (each: number): boolean => members?.members.get(each)?.type === 'participant';
    return ![...inForce.lines.keys()].some(
      (each) => each !== id && isAsked(each) && isRight(each) && (each < id || isRight(id)),
    );
  }

  /** Prepares a member for starting. Returns false if it knows no address of its own. */
  makeReady(member: EnsembleMember): boolean {
    const { configurations } = this.#world;
    const stored = member.files.read(member.disk);
    const members = stored?.members ?? member.config.ensemble?.members;
    const { id } = member;
    if (members?.members.has(id) !== false || stored?.proposed?.members.has(id)) return true;
    const line = configurations.lineOf(id);
    const isRemoved = member.files.readRemoved(member.disk, id) !== null;
    if (isRemoved && (line === undefined || this.#random.percent(50))) return true;
    if (line === undefined) return false;
    this.#writeFiles(member, line);
    return true;
  }

  /** Draws the session options of the admin client, which sometimes omits its credentials. */
  drawOpening(opening: OpenOptions): OpenOptions {
    const isKnown = this.#isOver || this.#random.percent(92);
    const credentials = { auth: superCredentials, digestId: superDigest };
    return { ...opening, credentials: isKnown ? credentials : null };
  }

  /** Whether the admin client has been served since the faults ended. */
  isServed(client: SimulatedClient): boolean {
    return this.#changesInTheEnd ? client.successes > 0 : client.isConnected;
  }

  /** Runs one action of the admin client. */
  act(client: SimulatedClient): void {
    const random = this.#random;
    if (client.underWay > 2) return;
    // The last reconfiguration must succeed, so a client with the permission requests it.
    if (this.#isOver && client.record.digestId !== superDigest) return client.close();
    if (random.percent(40) || (this.#isOver && client.successes > 0))
      return this.#readConfig(client);
    const request = this.#isOver ? this.#last() : this.#draw();
    if (request === null) return this.#readConfig(client);
    // A reconfiguration is refused while another one is in progress.
    const next = !this.#isOver && random.percent(20) ? this.#draw() : null;
    client.submit(next === null ? [request] : [request, next]);
  }

  /** Requested after the faults, so it must succeed. */
  #last(): ModelReconfig | null {
    return this.#changesInTheEnd ? unchanged(this.#world.configurations.inForce) : null;
  }

  #readConfig(client: SimulatedClient): void {
    const read: ModelRead = { kind: 'getData', path: configPath, watch: this.#random.percent(40) };
    client.submit(this.#random.percent(50) ? [read] : [{ kind: 'sync', path: configPath }, read]);
  }

  /** Draws a change; null if it would leave too few members. */
  #draw(): ModelReconfig | null {
    const random = this.#random;
    const { inForce } = this.#world.configurations;
    // With groups, only a non-incremental reconfiguration is possible.
    const isWhole = inForce.groups !== null && random.percent(80);
    const kind = isWhole ? 'all members' : pick(random, this.#kinds);
    const next: Draft = { version: 0, lines: new Map(inForce.lines), groups: inForce.groups };
    const request = drawers[kind]?.(this, random, next) ?? null;
    if (request === null || !this.#mayBe(next)) return null;
    this.#world.configurations.noteAsked(next, this.#world.nowMs());
    const name = `asked: ${kind}`;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    this.#world.logEvent(`planned reconfiguration: ${kind} ${JSON.stringify(request)}`);
    const choice = random.below(100);
    if (choice < 65) return request;
    // A conditional change: an old or unknown version is refused.
    const fromConfig = choice < 90 ? inForce.version : inForce.version + random.below(3) - 1;
    return { ...request, fromConfig };
  }

  /** Three voters tolerate one failure. Only a few voters may have lost their data. */
  #mayBe(members: ModelMembers): boolean {
    const voters = new Electorate(members);
    if (voters.ids.size < 3 && !this.#random.percent(25)) return false;
    const { configurations } = this.#world;
    const damaged = this.#world.members.filter(({ id, isDamaged, isEmpty }) => {
      return voters.has(id) && (isDamaged || isEmpty || configurations.isObserver(id));
    });
    return voters.canMiss(damaged.map(({ id }) => id));
  }

  /** Picks a member outside the ensemble and starts it, with an empty disk or its old one. */
  recruit(): EnsembleMember | null {
    const { configurations, members } = this.#world;
    const free = members.filter(({ id }) => !configurations.has(id));
    if (free.length === 0) return null;
    const member = pick(this.#random, free);
    const isNew = member.lives === 0;
    const mayForget = configurations.possible.every((voters) => !voters.has(member.id));
    if (!member.isUp && (isNew || mayForget)) {
      if (isNew || this.#random.percent(50)) this.#world.replaceDisk(member);
      this.#writeFiles(member, memberLine(member.id, 'participant'));
    }
    if (!member.isUp) this.#startLater(member);
    this.#kept.add(member);
    return member;
  }

  /** Picks a member to remove, the leader more often than the others. */
  victim(): number {
    const { leader, configurations } = this.#world;
    if (leader !== undefined && this.#random.percent(30)) return leader.id;
    return pick(this.#random, [...configurations.inForce.lines.keys()]);
  }

  /** A removed member keeps running for a while, is stopped, or is restarted unchanged. */
  #handleRemoved(member: EnsembleMember): void {
    const random = this.#random;
    if (member.isUp && random.percent(12)) {
      this.#kept.delete(member);
      this.#world.logEvent(`${member.id} is not needed any more`);
      if (random.percent(50)) this.#world.stop(member);
      else this.#world.crash(member, 'power');
    } else if (!member.isUp && member.lives > 0 && random.percent(6)) {
      this.#kept.add(member);
      this.#startLater(member);
    } else if (member.isUp) this.#kept.add(member);
  }

  /** Writes the configuration files of a new member: its own line and those of the others. */
  #writeFiles(member: EnsembleMember, line: string): void {
    const lines = new Map(this.#world.configurations.inForce.lines).set(member.id, line);
    const texts = [...lines].map(([id, each]) => `server.${id}=${each}`);
    member.files.write(member.disk, `${texts.join('\n')}\n`);
    member.toldVersion = -1;
    member.isGivenMembers = true;
  }
}

/** The next membership, while it is being drawn. */
interface Draft extends ModelMembers {
  readonly lines: Map<number, string>;
  groups: ModelMembers['groups'];
}

/** Builds a request from the members, and updates them to the requested membership. */
type Drawer = (
  changes: MembershipChanges,
  random: SeededRandom,
  next: Draft,
) => ModelReconfig | null;

const drawers: Readonly<Record<string, Drawer>> = {
  add: (changes, random, { lines }) => {
    const member = changes.recruit();
    if (member === null) return null;
    return put(lines, member.id, memberLine(member.id, drawType(random), drawShift(random)));
  },
  remove: (changes, _random, { lines }) => {
    const id = changes.victim();
    lines.delete(id);
    return reconfig({ leaving: String(id) });
  },
  replace: (changes, random, { lines }) => {
    const id = changes.victim();
    lines.delete(id);
    const member = changes.recruit();
    if (member === null) return null;
    const joining = put(lines, member.id, memberLine(member.id, drawType(random)));
    return { ...joining, leaving: String(id) };
  },
  'another role': (changes, _random, { lines }) => {
    const id = changes.victim();
    const line = lines.get(id);
    if (line === undefined) return null;
    const [from, to] = line.includes('participant')
      ? (['participant', 'observer'] as const)
      : (['observer', 'participant'] as const);
    return put(lines, id, line.replace(from, to));
  },
  'other ports': (changes, random, { lines }) => {
    const id = changes.victim();
    const type = lines.get(id)?.includes('participant') ? 'participant' : 'observer';
    return put(lines, id, memberLine(id, type, 10 * (1 + random.below(3))));
  },
  'another host name': (changes, random, { lines }) => {
    const id = changes.victim();
    const line = lines.get(id);
    const name = `host${id}.${pick(random, ['a', 'b'])}`;
    return line === undefined ? null : put(lines, id, line.replace(/^[^:]+/, name));
  },
  'another client port': (changes, random, { lines }) => {
    const id = changes.victim();
    const line = lines.get(id);
    const port = clientPort + random.below(clientPortCount);
    return line === undefined ? null : put(lines, id, line.replace(/\d+$/, String(port)));
  },
  'all members': (changes, random, next) => {
    const { lines } = next;
    if (random.percent(50)) lines.delete(changes.victim());
    const member = random.percent(50) ? changes.recruit() : null;
    if (member !== null) lines.set(member.id, memberLine(member.id, drawType(random)));
    next.groups = random.percent(30) ? drawGroups(random, next) : null;
    return reconfig({ newMembers: linesOf(next).join(random.percent(50) ? ',' : '\n') });
  },
  'the same': (_changes, _random, next) => unchanged(next),
  'invalid change': (_changes, random, { lines }) => {
    const [id, line] = pick(random, [...lines]);
    const voters = [...new Electorate({ version: 0, lines, groups: null }).ids];
    return pick(random, [
      reconfig({ joining: 'server.99' }),
      reconfig({ joining: 'server.99=host99:2888:3888:participant' }),
      reconfig({ joining: `server.99=${line}` }),
      reconfig({ leaving: `server.${id}` }),
      reconfig({ leaving: voters.slice(1).join() }),
      reconfig({ newMembers: `server.${id}=${line.replace('participant', 'observer')}` }),
      reconfig({ newMembers: 'invalid' }),
    ]);
  },
};

/** Some kinds are more likely than others. */
const kinds = [
  'add',
  'add',
  'add',
  'remove',
  'remove',
  'replace',
  'another role',
  'another role',
  'other ports',
  'another host name',
  'another client port',
  'all members',
  'all members',
  'the same',
  'invalid change',
];

function put(lines: Map<number, string>, id: number, line: string): ModelReconfig {
  lines.set(id, line);
  return reconfig({ joining: `server.${id}=${line}` });
}

/** A change of nothing but the version. */
function unchanged(members: ModelMembers): ModelReconfig {
  if (members.groups === null) return reconfig({ leaving: '9999' });
  return reconfig({ newMembers: linesOf(members).join() });
}

/** Puts the voters into groups, some of them without a weight. */
export function drawGroups(random: SeededRandom, members: ModelMembers): ModelMembers['groups'] {
  const count = 1 + random.below(3);
  const groups = [...new Electorate(members).ids].map((id) => {
    const weight = random.percent(15) ? 0 : 1 + random.below(2);
    return [id, { group: 1 + random.below(count), weight }] as const;
  });
  // At least one group must have a weight.
  return groups.some(([, { weight }]) => weight > 0) ? new Map(groups) : null;
}

function drawType(random: SeededRandom): 'participant' | 'observer' {
  return random.percent(70) ? 'participant' : 'observer';
}

function drawShift(random: SeededRandom): number {
  return random.percent(80) ? 0 : 10;
}

function reconfig(parts: Partial<ModelReconfig>): ModelReconfig {
  const nothing = { joining: null, leaving: null, newMembers: null, fromConfig: -1 };
  return { kind: 'reconfig', ...nothing, ...parts };
}
