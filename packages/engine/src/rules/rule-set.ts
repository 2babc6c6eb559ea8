import { EventType, type Id, type JuteReader, type OpCode } from '@meerkat/protocol';
import { addressMatcher, parseAddress } from '../access/addresses.ts';
import { userName } from '../access/masking.ts';
import { Budget } from '../base/budget.ts';
import { ruleLimits } from '../base/limits.ts';
import type { ClientRules, Rates } from './client-rules.ts';
import { Confinement } from './confinement.ts';
import { allowsWrite, type PathRule } from './path-rule.ts';
import { ReaderZones } from './reader-zones.ts';
import { Reservations } from './reservations.ts';
import type { ConfineRule, Rule } from './rule-format.ts';

/**
 * How users are kept apart, besides by ACLs and their own rules.
 *
 * - `none`: not at all, as in ZooKeeper.
 * - `subtrees`: by `Reservations`.
 * - `everything`: the database knows no users yet, so all clients are confined to nothing.
 */
export type Isolation = 'none' | 'subtrees' | 'everything';

/** The rules that are in force, indexed by their clients. */
export class RuleSet {
  /** When the first block ends, ms since 1970; Infinity if none does. */
  readonly endMs: number;
  /** Whether a rule takes the right to read away. */
  readonly hidesZnodes: boolean;
  readonly isolation: Isolation;
  readonly reservations: Reservations;
  readonly readerZones: ReaderZones;
  /** The entries that apply to every client. */
  readonly #common: readonly Entry[];
  readonly #byUser = new Map<string, Entry[]>();
  readonly #byNetwork: (readonly [(address: readonly number[]) => boolean, Entry])[] = [];
  /** Lists of identities are never changed. */
  readonly #known = new WeakMap<readonly Id[], MatchedRules | null>();

  constructor(rules: readonly Rule[], wallMs: number, isolation: Isolation = 'none') {
    const current = rules.filter((rule) => endOf(rule) > wallMs);
    this.endMs = Math.min(...current.map(endOf));
    this.isolation = isolation;
    this.reservations = new Reservations(isolation === 'none' ? [] : current);
    this.readerZones = new ReaderZones(current, this.reservations);
    this.#common = isolation === 'everything' ? [confining({ write: [], read: [] })] : [];
    this.hidesZnodes = this.#common.length > 0 || current.some(({ kind }) => kind !== 'limit');
    for (const rule of current) {
      const { client } = rule;
      const entry = entryOf(rule);
      if (client.startsWith('ip:')) this.#byNetwork.push([addressMatcher(client.slice(3)), entry]);
      else this.#byUser.set(client, [...(this.#byUser.get(client) ?? []), entry]);
    }
  }

  /** Returns the rules for any of these identities; null for none, and for a superuser. */
  of(ids: readonly Id[]): MatchedRules | null {
    if (this.#byUser.size + this.#byNetwork.length + this.#common.length === 0) return null;
    let rules = this.#known.get(ids);
    if (rules === undefined) {
      rules = isSuperuser(ids) ? null : this.#match(ids);
      this.#known.set(ids, rules);
    }
    return rules;
  }

  #match(ids: readonly Id[]): MatchedRules | null {
    const entries = [...this.#common, ...new Set(ids.flatMap((id) => this.#find(id)))];
    const exclusion = this.reservations.exclusionOf(ids);
    if (entries.length === 0 && exclusion === null) return null;
    return new MatchedRules(entries, exclusion);
  }

  #find(id: Id): readonly Entry[] {
    if (id.scheme !== 'ip') return this.#byUser.get(`${id.scheme}:${userName(id)}`) ?? [];
    const address = parseAddress(id.id) ?? [];
    return this.#byNetwork.filter(([matches]) => matches(address)).map(([, entry]) => entry);
  }
}

/** Unlike for ACLs, `skipACL` makes no client a superuser. */
export function isSuperuser(ids: readonly Id[]): boolean {
  return ids.some(({ scheme }) => scheme === 'super');
}

/** The rules of one client. Each of them applies, so a further identity gains no right. */
export class MatchedRules implements ClientRules {
  readonly isBlocked: boolean;
  readonly isConfined: boolean;
  readonly hidesPaths: boolean;
  readonly readable: string;
  readonly limit: Rates | null;
  readonly #blocks: readonly Budget[];
  readonly #rates: readonly Rate[];
  readonly #pathRules: readonly PathRule[];

  constructor(entries: readonly Entry[], exclusion: PathRule | null) {
    this.#blocks = entries.flatMap(({ signIns }) => signIns ?? []);
    this.#rates = entries.flatMap(({ rates }) => rates ?? []);
    const confinements = entries.flatMap(({ confinement }) => confinement ?? []);
    this.#pathRules = exclusion === null ? confinements : [...confinements, exclusion];
    this.limit = lowestRates(entries.flatMap(({ limit }) => limit ?? []));
    this.isBlocked = this.#blocks.length > 0;
    this.isConfined = confinements.length > 0;
    this.hidesPaths = this.#pathRules.length > 0;
    const confined = entries.flatMap(({ readable }) => readable ?? []);
    this.readable = confined.sort().join();
  }

  mayRead(bytes: Uint8Array, start: number, end: number): boolean {
    for (const each of this.#pathRules) if (!each.mayRead(bytes, start, end)) return false;
    return true;
  }

  mayChange(bytes: Uint8Array, start: number, end: number): boolean {
    return this.#pathRules.every((each) => each.mayChange(bytes, start, end));
  }

  maySee(bytes: Uint8Array, start: number, end: number): boolean {
    for (const each of this.#pathRules) if (!each.maySee(bytes, start, end)) return false;
    return true;
  }

  mayNotify(type: EventType, bytes: Uint8Array, start: number, end: number): boolean {
    const isOfExistence = type === EventType.nodeCreated || type === EventType.nodeDeleted;
    return isOfExistence ? this.maySee(bytes, start, end) : this.mayRead(bytes, start, end);
  }

  mayWrite(type: OpCode, reader: JuteReader): boolean {
    for (const each of this.#pathRules) if (!allowsWrite(each, type, reader)) return false;
    return true;
  }

  spend(requests: number, bytes: number, nowMs: number): number {
    let waitMs = 0;
    for (const { budget, requestMs, byteMs } of this.#rates) {
      const costMs = requests * requestMs + bytes * byteMs;
      if (costMs > 0) waitMs = Math.max(waitMs, budget.spend(costMs, nowMs, ruleLimits.debtMsMax));
    }
    return waitMs;
  }

  /** Whether a blocked client may send its handshake now. */
  admitsSignIn(nowMs: number): boolean {
    return this.#blocks.every((signIns) => signIns.take(1000 / ruleLimits.signInsPerSecond, nowMs));
  }
}

/** The state of one rule, which all its connections share. */
interface Entry {
  readonly signIns?: Budget;
  readonly limit?: Rates;
  readonly rates?: readonly Rate[];
  readonly confinement?: Confinement;
  /** Names the subtrees of `confinement`. */
  readonly readable?: string;
}

interface Rate {
  readonly budget: Budget;
  /** The time in which a request, or a byte, is earned. One of them is 0. */
  readonly requestMs: number;
  readonly byteMs: number;
}

function entryOf(rule: Rule): Entry {
  if (rule.kind === 'block') return { signIns: new Budget(1000) };
  if (rule.kind === 'confine') return confining(rule);
  const { requestsPerSecond = Infinity, bytesPerSecond = Infinity } = rule;
  const { burstMs } = ruleLimits;
  return {
    limit: rule,
    rates: [
      { budget: new Budget(burstMs), requestMs: 1000 / requestsPerSecond, byteMs: 0 },
      { budget: new Budget(burstMs), requestMs: 0, byteMs: 1000 / bytesPerSecond },
    ],
  };
}

function lowestRates(limits: readonly Rates[]): Rates | null {
  if (limits.length === 0) return null;
  const requests = Math.min(...limits.map((each) => each.requestsPerSecond ?? Infinity));
  const bytes = Math.min(...limits.map((each) => each.bytesPerSecond ?? Infinity));
  return {
    ...(requests < Infinity && { requestsPerSecond: requests }),
    ...(bytes < Infinity && { bytesPerSecond: bytes }),
  };
}

function confining(rule: Pick<ConfineRule, 'write' | 'read'>): Entry {
  const readable = JSON.stringify([...rule.write, ...rule.read].sort());
  return { confinement: new Confinement(rule), readable };
}

function endOf(rule: Rule): number {
  return (rule.kind === 'block' ? rule.untilMs : undefined) ?? Infinity;
}
