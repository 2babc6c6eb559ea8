import { BadArgumentsError } from './errors.ts';

/**
 * Rejects options that were written for another client of ZooKeeper. Without types, the call would
 * ignore them, and so write without a check of the version, or wait without a limit. Other unknown
 * keys are harmless, and so are -1 and false, with which those clients say "none".
 *
 * @throws BadArgumentsError that names our spelling
 */
export function validateOptions(options: unknown, spellings: Spellings = ofCalls): void {
  if (isNone(options)) return;
  const wrongShape = wrongShapeOf(
    options,
    spellings === ofClients ? '{ sessionTimeoutMs }' : numberKeys,
  );
  if (wrongShape !== null) throw badOptions(`they are ${wrongShape}`);
  const given = options as Readonly<Record<string, unknown>>;
  for (const key in given) {
    const ours = spellings.get(key);
    if (ours === undefined || isNone(given[key]) || given[ours.key] !== undefined) continue;
    throw badOptions(`the key ${key} has no effect here, expected ${ours.example}`);
  }
}

/** Our options, by the keys of Java, Curator, kazoo and the other clients for Node.js. */
export type Spellings = ReadonlyMap<string, { readonly key: string; readonly example: string }>;

type Row = readonly [key: string, example: string, ...others: string[]];

const callRows: readonly Row[] = [
  ['mode', "mode: 'ephemeral'", 'ephemeral'],
  ['mode', "mode: 'persistentSequential' or 'ephemeralSequential'", 'sequence', 'sequential'],
  ['mode', "mode, such as 'ephemeral'", 'flags', 'createMode'],
  ['parents', "parents: 'persistent'", 'makepath', 'createParents', 'creatingParentsIfNeeded'],
  ['version', 'version', 'expectedVersion'],
  ['acl', 'acl', 'acls'],
  ['ttlMs', 'ttlMs', 'ttl'],
  ['timeoutMs', 'timeoutMs', 'timeout'],
  ['signal', 'signal', 'abortSignal'],
  ['leasesMax', 'leasesMax', 'maxLeases', 'max_leases'],
];

const numberKeys = '{ version } or { timeoutMs }, or { mode } for a create';

const ofCalls: Spellings = spellingsOf(callRows);

/** `removeWatches` has an option `watcher`. */
export const ofReads: Spellings = spellingsOf([...callRows, ['watch', 'watch', 'watcher']]);

export const ofClients: Spellings = spellingsOf([
  ['sessionTimeoutMs', 'sessionTimeoutMs', 'sessionTimeout', 'timeout'],
  ['connectTimeoutMs', 'connectTimeoutMs', 'connectTimeout', 'connectionTimeoutMs'],
  ['tls', 'tls', 'ssl', 'secure', 'use_ssl'],
  ['auth', 'auth', 'auth_data'],
  ['sasl', 'sasl', 'sasl_options'],
  ['defaultAcl', 'defaultAcl', 'default_acl', 'acl'],
  ['session', 'session: { id, password }', 'sessionId', 'client_id'],
]);

function spellingsOf(rows: readonly Row[]): Spellings {
  return new Map(
    rows.flatMap(([key, example, ...others]) => others.map((other) => [other, { key, example }])),
  );
}

function isNone(value: unknown): boolean {
  return value === undefined || value === null || value === false || value === -1;
}

/** Names no text, which may be a password. */
function wrongShapeOf(options: unknown, forNumber: string): string | null {
  if (typeof options === 'number' || typeof options === 'bigint')
    return `the number ${options}, expected ${forNumber}`;
  if (typeof options === 'function' || options === true)
    return `a ${typeof options}, expected { watch: (event) => … }. The result is a promise`;
  if (typeof options !== 'object') return `a ${typeof options}, expected an object`;
  if (Array.isArray(options)) return 'an array, expected { acl }';
  if (options instanceof Uint8Array) return 'bytes, expected { data }';
  return options instanceof AbortSignal ? 'a signal, expected { signal }' : null;
}

function badOptions(problem: string): BadArgumentsError {
  return new BadArgumentsError({ message: `Cannot use the options: ${problem}` });
}
