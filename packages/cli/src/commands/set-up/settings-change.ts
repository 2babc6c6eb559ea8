import { type Setting, valuesOf } from '../../folder/settings-file.ts';
import {
  isMembersKey,
  outdatedKeys,
  type SettingsRecord,
  valueText,
} from '../../folder/settings-record.ts';
import type { MemberDirectory } from './member-directory.ts';

/** The changes that the operator has named on purpose. */
export interface Consent {
  readonly restore?: boolean;
  /** The directory may lack these. */
  readonly remove?: readonly string[];
  /** It may have an earlier value of these. */
  readonly revert?: readonly string[];
  /** It may let every client change the members. */
  readonly openReconfig?: boolean;
}

/**
 * Returns why the settings of a directory must not be installed; null if they may.
 *
 * @param installed the settings that the machine has; null before a restore
 */
export function refusalOfSettings(
  { settings, base }: MemberDirectory,
  installed: readonly Setting[] | null,
  record: SettingsRecord | null,
  { remove = [], revert = [] }: Consent,
): string | null {
  const wanted = valuesOf(settings);
  const own = valuesOf(installed ?? []);
  const present = new Map([...Object.entries(record?.values ?? {}), ...own]);
  const outdated = (record === null ? [] : outdatedKeys(record, settings, base)).filter(
    (key) => !revert.includes(key) && (wanted.has(key) || !remove.includes(key)),
  );
  const removed = [...own.keys()].filter(
    (key) => !wanted.has(key) && !isMembersKey(key) && ![...remove, ...revert].includes(key),
  );
  const keys = outdated.length > 0 ? outdated : removed;
  const changes = changeLines(keys, present, wanted).join('\n');
  if (outdated.length > 0) {
    const [undone, remedy] =
      installed === null
        ? ['restored', 'Put the values of the backup into it']
        : [
            'written',
            'Run meerkat folder update on its folder, and copy the directory again, or put the present values into it',
          ];
    return `its zoo.cfg would take later changes back, so nothing was ${undone}. ${remedy}.\n${changes}\nTo go back on purpose, pass --revert ${keys.join()}`;
  }
  if (removed.length === 0) return null;
  return `its zoo.cfg lacks keys that this member has, so nothing was written. Add them, or to remove them on purpose, pass --remove ${keys.join()}\n${changes}`;
}

/** Returns a line with the old and the new value of each key. */
export function changeLines(
  keys: readonly string[],
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): string[] {
  return keys.map(
    (key) => `  ${key}: ${valueText(key, before.get(key))} -> ${valueText(key, after.get(key))}`,
  );
}
