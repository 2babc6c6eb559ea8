import { isBytes } from './bytes.ts';
import { BadArgumentsError } from './errors.ts';
import { isNearMiss } from './near-misses.ts';

/**
 * Rejects options that are misspelt, or were written for another client of ZooKeeper. Without
 * types, the call would ignore them, and so write without a check of the version, or wait without a
 * limit. Other unknown keys are harmless, and so are -1 and false, with which those clients say
 * "none".
 *
 * @param keys the options of the call
 * @throws BadArgumentsError that names our spelling
 */
export function validateOptions(
  options: unknown,
  keys: readonly string[] = limitKeys,
  spellings: Spellings = ofCalls,
): void {
  if (isNone(options)) return;
  const wrongShape = wrongShapeOf(
    options,
    spellings === ofClients ? '{ sessionTimeoutMs }' : numberKeys,
  );
  if (wrongShape !== null) throw badOptions(`they are ${wrongShape}`);
  const given = options as Readonly<Record<string, unknown>>;
  for (const key in given) {
    if (keys.includes(key)) {
      const choices = choicesByKey.get(key);
      if (choices !== undefined) validateChoice(key, given[key], choices);
      continue;
    }
    const expected = expectedFor(key, given, keys, spellings);
    if (expected !== undefined)
      throw badOptions(`the key ${key} has no effect here, expected ${expected}`);
  }
}

/** The options of every call that waits. */
export const limitKeys: readonly string[] = ['signal', 'timeoutMs'];

export const readKeys: readonly string[] = [...limitKeys, 'linearizable'];

export const createKeys: readonly string[] = [
  ...limitKeys,
  'mode',
  'acl',
  'ttlMs',
  'protection',
  'parents',
];

/** What to write in place of an unknown key; undefined if it is harmless. */
function expectedFor(
  key: string,
  given: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  spellings: Spellings,
): string | undefined {
  const value = given[key];
  const ours = spellings.get(key);
  if (ours !== undefined) return ours.isSaid(given, value) ? undefined : ours.example;
  if (value === undefined || value === null) return undefined;
  // Beside the right key it is no misspelling: a Stat has `version` and `aversion`.
  return keys.find((name) => given[name] === undefined && isNearMiss(key, name));
}

/** The options of recipes that would take a misspelt value for their other one. */
const choicesByKey: ReadonlyMap<string, readonly string[]> = new Map([
  ['lostWhen', ['disconnected', 'expired']],
  ['lasts', ['session', 'always']],
  ['layout', ['curator', 'kazoo']],
]);

function validateChoice(key: string, value: unknown, choices: readonly string[]): void {
  if (isNone(value) || choices.includes(value as string)) return;
  throw badOptions(`${key} is ${String(value)}, expected ${choices.join(' or ')}`);
}

/** Our options, by the keys of Java, Curator, kazoo and the other clients for Node.js. */
export type Spellings = ReadonlyMap<string, Spelling>;

interface Spelling {
  readonly example: string;
  /** Whether the options do what the other library's key says, with this value. */
  readonly isSaid: (options: Readonly<Record<string, unknown>>, value: unknown) => boolean;
}

type Row = readonly [ours: string | Spelling, ...others: string[]];

const callRows: readonly Row[] = [
  ['version', 'expectedVersion'],
  ['acl', 'acls'],
  ['timeoutMs', 'timeout'],
  ['signal', 'abortSignal'],
  ['leasesMax', 'maxLeases', 'max_leases'],
];

const numberKeys = '{ version } or { timeoutMs }, or { mode } for a create';

const ofCalls: Spellings = spellingsOf(callRows);

const inCall = 'it in the options of a call that waits';

/** For an object inside of options, or a description, whose keys no other client has. */
export const ofParts: Spellings = lacking({ signal: inCall, timeoutMs: inCall }, new Map());

/**
 * For a call that lacks an option of similar calls, and would do less than that asks for.
 *
 * @param instead what to use in place of each such key
 */
export function lacking(
  instead: Readonly<Record<string, string>>,
  others: Spellings = ofCalls,
): Spellings {
  const isSaid = (_: unknown, value: unknown): boolean => isNone(value);
  const rows = Object.entries(instead).map(([key, example]) => [key, { example, isSaid }] as const);
  return new Map([...others, ...rows]);
}

export const ofUnwatchedReads: Spellings = lacking({
  watch: 'a watch of exists, getData, getChildren or addWatch',
});

/** `removeWatches` has an option `watcher`. */
export const ofReads: Spellings = spellingsOf([...callRows, ['watch', 'watcher']]);

export const ofTreeDeletions: Spellings = lacking({ version: 'a call of delete or multi' });

const onlySignal = { timeout: 'signal', timeoutMs: 'signal, such as AbortSignal.timeout(ms)' };

/** For a call that only a signal ends, such as `changes`. */
export const ofUntimedCalls: Spellings = lacking(onlySignal);

export const ofWalks: Spellings = lacking(
  { ...onlySignal, linearizable: 'a call of sync before the walk' },
  ofUnwatchedReads,
);

/** For a constructor, or another call that has nothing to wait for. */
export const ofConstructors: Spellings = lacking({
  signal: inCall,
  abortSignal: inCall,
  timeoutMs: inCall,
  timeout: inCall,
});

export const ofCreates: Spellings = spellingsOf([
  ...createRows('persistent', 0),
  ['parents', 'makepath', 'createParents', 'creatingParentsIfNeeded'],
]);

/** For the recipes that have an option `mode`, by its default. They create parents anyway. */
export const ofRecipeCreates: Readonly<Record<RecipeMode, Spellings>> = {
  ephemeral: spellingsOf(createRows('ephemeral', 1)),
  ephemeralSequential: spellingsOf(createRows('ephemeralSequential', 3)),
  container: spellingsOf(createRows('container', 4)),
};

type RecipeMode = 'ephemeral' | 'ephemeralSequential' | 'container';

export const ofClients: Spellings = spellingsOf([
  ['sessionTimeoutMs', 'sessionTimeout', 'timeout'],
  ['connectTimeoutMs', 'connectTimeout', 'connectionTimeoutMs'],
  ['tls', 'ssl', 'secure', 'use_ssl'],
  ['auth', 'auth_data'],
  ['sasl', 'sasl_options'],
  ['defaultAcl', 'default_acl', 'acl'],
  ['session', 'sessionId', 'client_id'],
]);

/** @param flags the number of `defaultMode` in the protocol */
function createRows(defaultMode: string, flags: number): Row[] {
  const modeLike = (pattern: RegExp, example: string): Spelling => ({
    example,
    isSaid: ({ mode }, value) =>
      value === false
        ? mode !== undefined || !pattern.test(defaultMode)
        : isNone(value) || pattern.test(typeof mode === 'string' ? mode : defaultMode),
  });
  return [
    ...callRows,
    [modeLike(/^ephemeral/, "mode: 'ephemeral', 'persistent' or the like"), 'ephemeral'],
    [
      modeLike(/Sequential/, "mode: 'persistentSequential', 'persistent' or the like"),
      'sequence',
      'sequential',
    ],
    [unlessDefault('mode', flags, defaultMode), 'flags', 'createMode'],
    [unlessDefault('ttlMs', 0), 'ttl'],
  ];
}

function spellingsOf(rows: readonly Row[]): Spellings {
  return new Map(
    rows.flatMap(([ours, ...others]) =>
      others.map((other) => [other, typeof ours === 'string' ? unlessDefault(ours) : ours]),
    ),
  );
}

/** @param defaults the values of the other key that ask for nothing */
function unlessDefault(key: string, ...defaults: unknown[]): Spelling {
  return {
    example: key,
    isSaid: (options, value) =>
      isNone(value) || options[key] !== undefined || defaults.includes(value),
  };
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
  if (isBytes(options)) return 'bytes, expected { data }';
  return options instanceof AbortSignal ? 'a signal, expected { signal }' : null;
}

function badOptions(problem: string): BadArgumentsError {
  return new BadArgumentsError({ message: `Cannot use the options: ${problem}` });
}
