import type { Entry, Opened } from './entries.ts';
import type { Trial } from './trial.ts';

/** Checks one recipe. Returns early if it has nothing to which the rule applies. */
export type Rule = (trial: Trial, entry: Entry, name: string) => Promise<void>;

export type Rules = Readonly<Record<string, Rule>>;

/** Longer than a reconnection, and than the longest pause before a request is repeated. */
export const recoveryMs = 8000;

export const limitMs = 1000;

export function open(trial: Trial, entry: Entry): Promise<Opened> {
  return trial.run(entry.open(trial.zk, trial.path, {}));
}

export async function closeAndCheck(trial: Trial, opened: Opened): Promise<void> {
  await trial.run(opened.close?.());
  await trial.assertNothingLeft('closing');
}

/** Creates the znode that a recipe follows, or with a suffix a sibling. Its number is 1. */
export async function createFollowed(
  { other, path }: Trial,
  { follows }: Entry,
  suffix: string,
): Promise<void> {
  if (follows)
    await other.create(path + follows.znode + suffix, follows.encode(1), { parents: 'persistent' });
}

export async function setFollowed(
  { other, path }: Trial,
  { follows }: Entry,
  suffix: string,
  number: number,
): Promise<void> {
  if (follows) await other.setData(path + follows.znode + suffix, follows.encode(number));
}
