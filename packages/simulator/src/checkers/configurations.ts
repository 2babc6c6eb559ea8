import { formatQuorumConfig } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { Electorate, type ModelOracle } from '../model/electorate.ts';
import {
  isSameMembersText,
  linesOf,
  type ModelMembers,
  readMembers,
} from '../model/model-members.ts';

/** A configuration and its starting point: its transaction, or the start of an epoch. */
interface InForce {
  readonly from: number;
  readonly members: ModelMembers;
  readonly voters: Electorate;
}

/**
 * The members of the ensemble, seen from outside: the committed configurations one after the other,
 * and requested ones that may still be committed. Decides which members form a quorum. Does not
 * depend on how members agree.
 */
export class Configurations {
  /** The lists that members have got by restarts, beside that of the ensemble. */
  readonly otherLists: Electorate[] = [];
  /** By epoch: the list of its leader, if that was one of those. */
  readonly #otherListOf = new Map<number, Electorate>();
  readonly #otherListByText = new Map<string, Electorate>();
  readonly #history: InForce[];
  readonly #oracle: ModelOracle | null;
  /** By version: configurations that members reported as active before the commit was known. */
  readonly #claims = new Map<number, string>();
  #asked: { readonly atMs: number; readonly members: ModelMembers }[] = [];
  readonly #byVersion = new Map<number, string>();
  /** The configuration with which each epoch began. */
  readonly #byEpoch = new Map<number, ModelMembers>();

  /**
   * @param text the initial configuration of all members
   * @param oracle counts in each configuration with two voters
   */
  constructor(text: string, oracle: ModelOracle | null = null) {
    this.#oracle = oracle;
    const members = readMembers(text);
    this.#history = [{ from: 0, members, voters: new Electorate(members, oracle) }];
    this.#byVersion.set(members.version, text);
  }

  /** The members of the committed configuration. */
  get inForce(): ModelMembers {
    return this.#newest.members;
  }

  /** How often it has changed. */
  get changes(): number {
    return this.#history.length - 1;
  }

  /** The voters of the committed configuration. */
  get voters(): ReadonlySet<number> {
    return this.#newest.voters.ids;
  }

  /** Whether a member belongs to it. */
  has(id: number): boolean {
    return this.inForce.lines.has(id);
  }

  isVoter(id: number): boolean {
    return this.#newest.voters.has(id);
  }

  /** Whether a member has voted in the previous configuration, and that one has this version. */
  hasJustLeft(id: number, version: number | undefined): boolean {
    const previous = this.#history.at(-2);
    return previous?.voters.has(id) === true && previous.members.version === version;
  }

  /**
   * Whether a member belongs to it and does not vote: it learns of a change only when it is
   * committed.
   */
  isObserver(id: number): boolean {
    return this.has(id) && !this.isVoter(id);
  }

  /** Whether these members are a quorum. */
  isQuorum(ids: Iterable<number>): boolean {
    return this.#newest.voters.isQuorum(ids);
  }

  /**
   * The electorates whose quorums a transaction needs: of the configuration before it, and of the
   * one that it activates.
   */
  neededFor(zxid: number): readonly Electorate[] {
    const other = this.#otherListOf.get(Math.floor(zxid / 2 ** 32));
    if (other !== undefined) return [other];
    const before = this.#history.findLastIndex(({ from }) => from < zxid);
    const needed = this.#history.slice(Math.max(0, before)).filter(({ from }) => from <= zxid);
    return needed.map(({ voters }) => voters);
  }

  /** Voters of all the configurations that are in force or may be soon. */
  get possible(): readonly Electorate[] {
    const claims = [...this.#claims].filter(([version]) => version > this.inForce.version);
    return [
      this.#newest.voters,
      ...this.otherLists,
      ...claims.map(([, text]) => new Electorate(readMembers(text))),
      ...this.#asked.map(({ members }) => new Electorate(members)),
    ];
  }

  /** The value of a member's `server.N` line, now or after the newest request. */
  lineOf(id: number): string | undefined {
    const asked = this.#asked.findLast(({ members }) => members.lines.has(id));
    return this.inForce.lines.get(id) ?? asked?.members.lines.get(id);
  }

  /** Returns the voters of these lines, and adds them to `otherLists` the first time. */
  otherListOf(text: string): Electorate {
    const list = this.#otherListByText.get(text) ?? new Electorate(readMembers(text));
    this.#otherListByText.set(text, list);
    if (!this.otherLists.includes(list)) this.otherLists.push(list);
    return list;
  }

  /** Records the leader of an epoch, with its `EnsembleMember.otherList`. */
  onLeading(epoch: number, otherList: Electorate | null): void {
    if (otherList !== null) this.#otherListOf.set(epoch, otherList);
  }

  /** Records a request for these members. */
  noteAsked(members: ModelMembers, atMs: number): void {
    this.#asked.push({ atMs, members });
  }

  /** Records that no request is under way any more. */
  forgetAsked(): void {
    this.#asked = [];
  }

  /**
   * Records a committed reconfiguration, with a text that the model has confirmed.
   *
   * @throws Violation when a member has activated another text with this version
   */
  onCommitted(zxid: number, text: string, atMs: number): void {
    this.#learn(zxid, text);
    this.#add(zxid, text);
    // An old request is committed by now, or never will be: its version would be too low.
    this.#asked = this.#asked.filter((asked) => atMs - asked.atMs < unknownForMs);
  }

  /**
   * A leader begins an epoch with this configuration. Returns whether it is a new one: the first of
   * all, which gets the epoch's version, or one that was proposed and whose transaction was lost.
   *
   * @throws Violation when it is none of these
   */
  onEpoch(epochZxid: number, text: string): boolean {
    const members = readMembers(text);
    const { version } = members;
    this.#byEpoch.set(epochZxid / 2 ** 32, members);
    if (version === this.inForce.version) return false;
    demand(version > this.inForce.version, 'configurations do not go back', () => {
      return `the leader of ${formatZxid(epochZxid)} has version ${formatZxid(version)}, in force is ${formatZxid(this.inForce.version)}`;
    });
    const isFirst = version % 2 ** 32 === 0 && this.inForce.version === 0;
    const isAsked = this.#asked.some((asked) => isSameMembers(asked.members, members));
    const isSame = isSameMembers(this.inForce, members);
    demand(isFirst ? isSame : isAsked, 'every configuration was requested', () => {
      return `the leader of ${formatZxid(epochZxid)} has ${text}`;
    });
    this.#learn(version, text);
    this.#add(epochZxid, text);
    return true;
  }

  /**
   * A member says that a configuration is in force.
   *
   * @throws Violation when another one has its version
   */
  onTold(id: number, text: string): void {
    const { version } = readMembers(text);
    const known = this.#byVersion.get(version) ?? this.#claims.get(version);
    if (known === undefined) {
      demand(version > this.inForce.version, 'an active configuration was committed', () => {
        return `${id} says that ${text} is in force, which never was`;
      });
      this.#claims.set(version, text);
      return;
    }
    demand(isSameMembersText(known, text), 'a version is one configuration', () => {
      return `${id} says that it is ${text}, others ${known}`;
    });
  }

  /**
   * Checks a restarted member.
   *
   * @param epoch the newest epoch that it has taken part in, according to its disk
   * @throws Violation when it has forgotten its active configuration, or the one with which its
   * epoch began
   */
  onRecovered(member: EnsembleMember, epoch: number): void {
    const { id, members, config, toldVersion, isGivenMembers } = member;
    const proposed = config.ensemble?.proposedMembers ?? null;
    const version = Math.max(members?.version ?? 0, proposed?.version ?? 0);
    demand(version >= toldVersion, 'a member remembers its active configuration', () => {
      return `${id} restarts with ${formatZxid(version)}, but had activated ${formatZxid(toldVersion)}`;
    });
    const needed = this.#byEpoch.get(epoch);
    if (isGivenMembers || needed === undefined || version >= needed.version || members === null)
      return;
    const own = readMembers(formatQuorumConfig(members));
    demand(isSameMembers(own, needed), 'an epoch on disk comes with its configuration', () => {
      return `${id} restarts with epoch ${epoch} and version ${formatZxid(version)}, but the epoch began with ${formatZxid(needed.version)}`;
    });
  }

  /**
   * Records that a member serves with this version.
   *
   * @throws Violation when the version is not committed
   */
  onServing(id: number, version: number): void {
    demand(this.#byVersion.has(version), 'an active configuration was committed', () => {
      return `${id} serves with version ${formatZxid(version)}, in force is ${formatZxid(this.inForce.version)}`;
    });
  }

  get #newest(): InForce {
    return this.#history.at(-1) as InForce;
  }

  #learn(version: number, text: string): void {
    const claim = this.#claims.get(version);
    this.#claims.delete(version);
    demand(
      claim === undefined || isSameMembersText(claim, text),
      'a version is one configuration',
      () => {
        return `committed is ${text}, a member had activated ${claim}`;
      },
    );
    this.#byVersion.set(version, text);
  }

  #add(from: number, text: string): void {
    const members = readMembers(text);
    this.#history.push({ from, members, voters: new Electorate(members, this.#oracle) });
  }
}

/** Whether two configurations differ only in their versions. */
function isSameMembers(a: ModelMembers, b: ModelMembers): boolean {
  return linesOf(a).join() === linesOf(b).join();
}

/** Maximum time that a request is in flight, ms. */
const unknownForMs = 60_000;
