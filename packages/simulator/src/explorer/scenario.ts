/** The steps of an operator, and their text: `3 init: start all, kill 1, wipe 1 !4`. */

/**
 * The kinds of steps. Those from `wipe` to `list` are for a member that is down, and start it:
 * until then, no other member could notice them.
 */
export const stepKinds = [
  'start',
  'kill',
  // One more write. Every step ends with a write if the ensemble serves.
  'write',
  'accept',
  'discard',
  'wipe',
  // It runs ZooKeeper on an empty disk.
  'wipe-zookeeper',
  // The files of `meerkat init`.
  'first',
  // A copy of its own disk from before its last write, or from its previous epoch.
  'older',
  'older-epoch',
  // `clone 1 2`: member 1 gets the files of member 2.
  'clone',
  'foreign',
  'zookeeper',
  // 0.3.0 has written `historyId` last.
  'release-0.3.0',
  // It changes between the two lists of the setup.
  'list',
  // It runs as a standalone server, for a client that reads or writes, and stays down.
  'alone',
  'alone-write',
  // A voter becomes an observer, or an observer a voter.
  'reconfig',
  // `restore 1 3`: all voters but 3 are restored from the files of member 1.
  'restore',
] as const;

export type StepKind = (typeof stepKinds)[number];

export interface Step {
  readonly kind: StepKind;
  /** None: all members. */
  readonly ids: readonly number[];
  /** The member that makes the step's disk write with this number, from 1, loses its power. */
  readonly crashAt?: number;
}

/** The first disks: empty with `db.autocreate=true`, or from `meerkat init` with `false`. */
export const origins = ['autocreate', 'init', 'init-0.3.0'] as const;

/** How the list of members can change: not at all, by `reconfig`, or by restarts (`listOf`). */
export const listKinds = ['fixed', 'dynamic', 'growing', 'replacing', 'shrinking'] as const;

export interface Setup {
  readonly voters: number;
  readonly observers: number;
  readonly origin: (typeof origins)[number];
  readonly lists: (typeof listKinds)[number];
}

export interface Scenario {
  readonly setup: Setup;
  readonly steps: readonly Step[];
}

export function formatStep({ kind, ids, crashAt }: Step): string {
  const members = ids.length === 0 && kind !== 'write' ? ['all'] : ids;
  return [kind, ...members, ...(crashAt === undefined ? [] : [`!${crashAt}`])].join(' ');
}

/** Whether the operator restarts members with other `server.N` lines. */
export function hasTwoLists({ lists }: Setup): boolean {
  return lists !== 'fixed' && lists !== 'dynamic';
}

/**
 * Returns the voters of the first list, or of the other one. That has a spare member with the next
 * id as well, or in the place of the last voter, or it lacks the last two voters.
 */
export function listOf({ voters, lists }: Setup, isOther: boolean): number[] {
  const first = Array.from({ length: voters }, (_, i) => i + 1);
  if (!isOther) return first;
  if (lists === 'shrinking') return first.slice(0, -2);
  return [...(lists === 'replacing' ? first.slice(0, -1) : first), voters + 1];
}

export function formatSetup({ voters, observers, origin, lists }: Setup): string {
  const size = observers === 0 ? `${voters}` : `${voters}+${observers}`;
  return [size, origin, ...(lists === 'fixed' ? [] : [lists])].join(' ');
}

export function formatScenario({ setup, steps }: Scenario): string {
  return `${formatSetup(setup)}: ${steps.map(formatStep).join(', ')}`;
}

/** Reads `3+1 init dynamic`: the voters and observers, the first disks, and the kind of lists. */
export function parseSetup(text: string): Setup {
  const [size = '', origin = 'autocreate', lists = 'fixed'] = text.trim().split(/\s+/);
  const [, voters, observers = 0] = /^([2-9])(?:\+(\d))?$/.exec(size) ?? [];
  if (voters === undefined)
    throw new Error(`Cannot read a size: it is "${size}", expected 3 or 3+1`);
  return {
    voters: Number(voters),
    observers: Number(observers),
    origin: oneOf(origins, origin),
    lists: oneOf(listKinds, lists),
  };
}

export function parseSteps(text: string): Step[] {
  const texts = text.split(',').filter((each) => each.trim() !== '');
  return texts.map((each) => {
    const [step = '', crashAt] = each.split('!');
    const [kind = '', ...ids] = step.trim().split(/\s+/);
    return {
      kind: oneOf(stepKinds, kind),
      ids: ids.filter((id) => id !== 'all').map(Number),
      ...(crashAt !== undefined && { crashAt: Number(crashAt) }),
    };
  });
}

export function parseScenario(text: string): Scenario {
  const [setup = '', steps = ''] = text.split(':');
  return { setup: parseSetup(setup), steps: parseSteps(steps) };
}

/** @throws Error when the word is none of the choices */
export function oneOf<Word extends string>(choices: readonly Word[], word: string): Word {
  const found = choices.find((each) => each === word);
  if (found !== undefined) return found;
  throw new Error(`Cannot read "${word}": expected one of ${choices.join(', ')}`);
}
