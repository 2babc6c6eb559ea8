/**
 * Keeps clients out of the subtrees of other users (`AccessConfig.isolatesUsers`).
 *
 * The rule that confines a user reserves the subtrees that this user may write. The innermost
 * reserved subtree around a path decides: only a client whose own rule names that subtree, or a
 * part of it with the path, gets there.
 *
 * Only the rules for certificates reserve a subtree, or open one. Several programs share an
 * address, and every client can sign in under any name of the scheme digest.
 */
import { type Id, isInSubtree, utf8 } from '@meerkat/protocol';
import { allowsName, type PathRule } from './path-rule.ts';
import type { ConfineRule, Rule } from './rule-format.ts';
import { Subtrees } from './subtrees.ts';

/** The reserved subtrees of a table of rules. */
export class Reservations {
  /** The roots of the reserved subtrees. */
  readonly paths: readonly string[];
  readonly #reserved: Subtrees;
  readonly #rules: ReadonlyMap<string, ConfineRule>;
  readonly #exclusions = new Map<ConfineRule | undefined, Exclusion>();

  constructor(rules: readonly Rule[]) {
    const ofUsers = rules.filter(isOfCertificate);
    this.#rules = new Map(ofUsers.map((rule) => [rule.client, rule]));
    // The znodes of a quota repeat the path that it limits.
    this.paths = reservedPaths(ofUsers).flatMap((path) => [path, `/zookeeper/quota${path}`]);
    this.#reserved = new Subtrees(this.paths);
  }

  /** Whether both reserve the same subtrees. */
  equals(other: Reservations): boolean {
    return JSON.stringify(this.paths) === JSON.stringify(other.paths);
  }

  /** Returns the rule that keeps a client out of them; null if nothing is reserved. */
  exclusionOf(ids: readonly Id[]): PathRule | null {
    if (this.paths.length === 0) return null;
    const subject = ids.find(({ scheme }) => scheme === 'x509')?.id;
    const own = subject === undefined ? undefined : this.#rules.get(`x509:${subject}`);
    const exclusion = this.#exclusions.get(own) ?? new Exclusion(this.paths, this.#reserved, own);
    this.#exclusions.set(own, exclusion);
    return exclusion;
  }
}

/** Returns the roots of the subtrees that rules reserve. `/` and `/zookeeper` belong to no user. */
export function reservedPaths(rules: readonly Rule[]): string[] {
  const paths = new Set(rules.filter(isOfCertificate).flatMap(({ write }) => write));
  return [...paths].filter((path) => path !== '/' && !isInSubtree(path, '/zookeeper')).sort();
}

function isOfCertificate(rule: Rule): rule is ConfineRule {
  return rule.kind === 'confine' && rule.client.startsWith('x509:');
}

/** The reserved subtrees as one user sees them. */
class Exclusion implements PathRule {
  readonly mayReconfigure = true;
  readonly #paths: readonly string[];
  readonly #reserved: Subtrees;
  readonly #writable: Subtrees;
  readonly #readable: Subtrees;
  /** The reserved subtrees that it may not write. Only a recursive removal needs them. */
  #foreign: Subtrees | null = null;

  constructor(paths: readonly string[], reserved: Subtrees, own: ConfineRule | undefined) {
    const { write = [], read = [] } = own ?? {};
    this.#paths = paths;
    this.#reserved = reserved;
    this.#writable = new Subtrees(write);
    this.#readable = new Subtrees([...write, ...read]);
  }

  mayRead(bytes: Uint8Array, start: number, end: number): boolean {
    return this.#isOpenedBy(this.#readable, bytes, start, end);
  }

  maySee(bytes: Uint8Array, start: number, end: number): boolean {
    return this.mayRead(bytes, start, end) || this.#readable.hasRootBelow(bytes, start, end);
  }

  mayChange(bytes: Uint8Array, start: number, end: number): boolean {
    return this.#isOpenedBy(this.#writable, bytes, start, end);
  }

  mayChangeAll(bytes: Uint8Array, start: number, end: number): boolean {
    this.#foreign ??= new Subtrees(
      this.#paths.filter((path) => {
        const root = utf8(path);
        return !this.mayChange(root, 0, root.length);
      }),
    );
    return this.mayChange(bytes, start, end) && !this.#foreign.hasRootBelow(bytes, start, end);
  }

  mayCreate(bytes: Uint8Array, start: number, end: number, flags: number): boolean {
    return allowsName(this, bytes, start, end, flags);
  }

  #isOpenedBy(own: Subtrees, bytes: Uint8Array, start: number, end: number): boolean {
    const length = this.#reserved.rootLength(bytes, start, end);
    return length < 0 || own.rootLength(bytes, start, end) >= length;
  }
}
