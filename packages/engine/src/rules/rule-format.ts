/**
 * The rules for users and addresses, as the znode `rulesPath` stores them
 * (`docs/internals/formats.md`).
 */
import { checkPath, decodeUtf8, errorText, unknownFormatText, utf8 } from '@meerkat/protocol';
import { isValidAddressExpression } from '../access/addresses.ts';
import { ruleLimits } from '../base/limits.ts';

/** Only superusers change this subtree. */
export const rulesRoot = '/zookeeper/rules';

/** The znode with all rules. It has a parent of its own, whose ACL protects it in ZooKeeper too. */
export const rulesPath: string = `${rulesRoot}/table`;

/** A client has at most one rule of each kind. */
export type Rule = BlockRule | LimitRule | ConfineRule;

interface RuleOfClient {
  /** `ip:` and an address or network, or a scheme and a user name, as in `x509:CN=orders`. */
  readonly client: string;
}

export interface BlockRule extends RuleOfClient {
  readonly kind: 'block';
  /** Its end, ms since 1970. Default: none. */
  readonly untilMs?: number;
}

/** The rates of all connections of the client to one member. It has at least one. */
export interface LimitRule extends RuleOfClient {
  readonly kind: 'limit';
  readonly requestsPerSecond?: number;
  readonly bytesPerSecond?: number;
}

export interface ConfineRule extends RuleOfClient {
  readonly kind: 'confine';
  /** The subtrees that it may read and write. */
  readonly write: readonly string[];
  /** Further subtrees that it may only read. */
  readonly read: readonly string[];
}

/** The content of the znode. */
export interface StoredRules {
  /** The valid rules. */
  readonly rules: readonly Rule[];
  /** Why the table or a rule is invalid; null if all is valid. */
  readonly problem: string | null;
}

export function formatRules(rules: readonly Rule[]): Uint8Array {
  return utf8(`${JSON.stringify({ format: 1, rules }, null, 2)}\n`);
}

export function parseRules(data: Uint8Array): StoredRules {
  const invalid = (problem: string): StoredRules => ({ rules: [], problem });
  let table: Fields;
  try {
    table = { ...(JSON.parse(decodeUtf8(data, 0, data.length)) as object) };
  } catch (error) {
    return invalid(`the table is not JSON: ${errorText(error)}`);
  }
  const { format = null, rules } = table;
  const unknown = unknownFormatText(format);
  if (unknown !== null) return invalid(`the table ${unknown}`);
  if (!Array.isArray(rules) || rules.length > ruleLimits.rulesMax) {
    return invalid(`expected a list of up to ${ruleLimits.rulesMax} rules`);
  }
  const problems = rules.map(ruleProblem);
  return {
    rules: rules.filter((_, index) => problems[index] === null),
    problem: problems.find((problem) => problem !== null) ?? null,
  };
}

/** Returns why a value is no rule; null for a rule. */
export function ruleProblem(value: unknown): string | null {
  const { kind, client, ...rest }: Fields = { ...(value as object) };
  if (!isClient(client)) {
    return `the client is ${JSON.stringify(client)}, expected ip: with an address or a network, or a user such as x509:CN=orders, sasl:orders or digest:orders`;
  }
  if (kind !== 'block' && kind !== 'limit' && kind !== 'confine') {
    return `the kind is ${JSON.stringify(kind)}, expected block, limit or confine`;
  }
  const { names, isValid, expected } = kinds[kind];
  const other = Object.keys(rest).find((name) => !names.includes(name));
  if (other !== undefined) return `a rule to ${kind} has no field ${JSON.stringify(other)}`;
  return isValid(rest) ? null : `a rule to ${kind} needs ${expected}`;
}

type Fields = Readonly<Record<string, unknown>>;

interface Kind {
  readonly names: readonly string[];
  readonly isValid: (fields: Fields) => boolean;
  readonly expected: string;
}

const kinds: Readonly<Record<Rule['kind'], Kind>> = {
  block: {
    names: ['untilMs'],
    isValid: (fields) => Object.values(fields).every(isPositive),
    expected: 'a time in ms since 1970 as its end, or none',
  },
  limit: {
    names: ['requestsPerSecond', 'bytesPerSecond'],
    isValid: (fields) => Object.keys(fields).length > 0 && Object.values(fields).every(isPositive),
    expected: 'a positive number of requests or bytes per second',
  },
  confine: {
    names: ['write', 'read'],
    isValid: ({ write, read }) => [write, read].every(isSubtreeList),
    expected: `two lists, write and read, of up to ${ruleLimits.subtreesMax} paths of znodes each`,
  },
};

/** A name with the hash of a password would match no client, and show the hash to all. */
function isClient(value: unknown): boolean {
  const [, scheme, name] = /^([\w.-]+):(.+)$/.exec(typeof value === 'string' ? value : '') ?? [];
  if (name === undefined || scheme === 'world' || scheme === 'auth' || scheme === 'super') {
    return false;
  }
  if (scheme === 'ip') return isValidAddressExpression(name);
  return scheme !== 'digest' || !name.includes(':');
}

function isPositive(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

function isSubtreeList(value: unknown): boolean {
  const isPath = (path: unknown): boolean => {
    const bytes = utf8(typeof path === 'string' ? path : '');
    return checkPath(bytes, 0, bytes.length) === 0;
  };
  return Array.isArray(value) && value.length <= ruleLimits.subtreesMax && value.every(isPath);
}
