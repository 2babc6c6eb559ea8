/**
 * The record of a member's settings. `meerkat set-up` keeps it on the machine and in the ensemble,
 * and each directory has the copy that its zoo.cfg is based on. A value is *outdated* if it is
 * still that of the copy, or a later revision has replaced it. Any other one is an operator's
 * change.
 */

import { scryptSync } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseFields } from '@meerkat/engine';
import { sideFormat, unknownFormatText } from '@meerkat/protocol';
import { fileLimits } from '@meerkat/protocol/node';
import { isPublicSetting, isSecretKey } from '@meerkat/server/offline';
import { memberChangeLimits } from '../base/limits.ts';
import { readNamedText } from '../base/read-text.ts';
import { InitError } from './init-error.ts';
import { writePrivateFile } from './init-folder.ts';
import { replaceSettings, type Setting, settingOf, valuesOf } from './settings-file.ts';

export interface SettingsRecord {
  readonly revision: number;
  /** Without the members. Secrets are hashed. */
  readonly values: Readonly<Record<string, string>>;
  /** The values that revisions have replaced, oldest first; null for a key that was absent. */
  readonly replaced: readonly (readonly [revision: number, key: string, value: string | null])[];
  /** Whether it has only the keys that every client may read, and says nothing about others. */
  readonly isPartial?: boolean | undefined;
}

/** The name of the copy beside a zoo.cfg. */
export const revisionName = 'zoo.cfg.revision';

/** Returns the next revision, with these settings; `record` itself if it has them. */
export function revised(
  record: SettingsRecord | null,
  settings: readonly Setting[],
): SettingsRecord {
  const values = recordedValues(settings);
  if (record === null) return { revision: 1, values: Object.fromEntries(values), replaced: [] };
  const before = new Map(Object.entries(record.values));
  const revision = record.revision + 1;
  const replaced = differingKeys(before, values).map(
    (key) => [revision, key, before.get(key) ?? null] as const,
  );
  if (replaced.length === 0) return record;
  return {
    revision,
    values: Object.fromEntries(values),
    replaced: [...record.replaced, ...replaced].slice(-memberChangeLimits.replacedValuesMax),
  };
}

/** Returns the keys with outdated values. @param base the copy that the settings are based on */
export function outdatedKeys(
  record: SettingsRecord,
  settings: readonly Setting[],
  base: SettingsRecord | null,
): string[] {
  const values = recordedValues(settings);
  const later = record.replaced.filter(([revision]) => revision > (base?.revision ?? 0));
  const edited = base && differingKeys(new Map(Object.entries(base.values)), values);
  return keysUnlike(record, values).filter(
    (key) =>
      edited?.includes(key) === false ||
      later.some(([, name, value]) => name === key && value === (values.get(key) ?? null)),
  );
}

/**
 * Returns the outdated keys that an operator has edited. Nothing tells whether the edit was applied
 * and then replaced, or is still waiting, so only the operator may give it up.
 */
export function conflictingKeys(
  record: SettingsRecord,
  settings: readonly Setting[],
  base: SettingsRecord | null,
): string[] {
  if (base === null) return [];
  const edited = keysUnlike(base, recordedValues(settings));
  return outdatedKeys(record, settings, base).filter((key) => edited.includes(key));
}

/** Gives keys their values of the record. A secret stays, since the record has only its hash. */
export function withRecorded(
  settings: readonly Setting[],
  record: SettingsRecord,
  keys: readonly string[] = keysUnlike(record, recordedValues(settings)),
): readonly Setting[] {
  const { values } = record;
  return keys.reduce((result, key) => {
    const value = Object.hasOwn(values, key) ? values[key] : undefined;
    if (value !== undefined && isSecretKey(key)) return result;
    const lines = value === undefined ? [] : [settingOf(key, value)];
    return replaceSettings(result, (name) => name === key, lines);
  }, settings);
}

/** The keys for which a record knows other values. */
function keysUnlike(record: SettingsRecord, values: ReadonlyMap<string, string>): string[] {
  const keys = differingKeys(new Map(Object.entries(record.values)), values);
  return record.isPartial ? keys.filter((key) => isPublicSetting(key, values.get(key))) : keys;
}

/** The values of settings as a record has them. */
export function recordedValues(settings: readonly Setting[]): Map<string, string> {
  const entries = [...valuesOf(settings)].filter(([key]) => !isMembersKey(key));
  const hashOf = (key: string, value: string) => scryptSync(value, key, 16).toString('hex');
  return new Map(
    entries.map(([key, value]) => [key, isSecretKey(key) ? hashOf(key, value) : value]),
  );
}

/** The keys that have different values, or that one side lacks. */
export function differingKeys(
  one: ReadonlyMap<string, string>,
  other: ReadonlyMap<string, string>,
): string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter(
    (key) => one.get(key) !== other.get(key),
  );
}

/** A value for a message. */
export function valueText(key: string, value: string | undefined): string {
  if (value === undefined) return 'not set';
  return isSecretKey(key) ? 'a secret' : JSON.stringify(value);
}

/** Whether a server moves this key to its dynamic file. */
export function isMembersKey(key: string): boolean {
  return /^(server\.|group|weight|dynamicConfigFile|peerType)/.test(key);
}

/** Reads the copy in a directory; null if it has none. @throws InitError */
export function readRevision(directory: string): SettingsRecord | null {
  const path = join(directory, revisionName);
  return existsSync(path)
    ? parseRevision(readNamedText(path, fileLimits.storeBytesMax), path)
    : null;
}

export function writeRevision(directory: string, record: SettingsRecord): Promise<void> {
  return writePrivateFile(join(directory, revisionName), formatRevision(record));
}

export function formatRevision({ revision, values, replaced, isPartial }: SettingsRecord): string {
  return `${JSON.stringify({ format: sideFormat, revision, values, replaced, isPartial })}\n`;
}

/** @throws InitError */
export function parseRevision(text: string, place: string): SettingsRecord {
  const { format, revision, values, replaced, isPartial } = parseFields(text) ?? {};
  const problem = unknownFormatText(format);
  if (problem !== null) throw new InitError(`${place} ${problem}. Upgrade Meerkat`);
  const isValid =
    Number.isInteger(revision) &&
    values instanceof Object &&
    Object.values(values).every((value) => typeof value === 'string') &&
    Array.isArray(replaced) &&
    replaced.every(Array.isArray);
  if (isValid)
    return {
      revision,
      values,
      replaced,
      ...(isPartial === true && { isPartial }),
    } as unknown as SettingsRecord;
  throw new InitError(`Cannot read ${place}: it is damaged. Delete it, and run the command again`);
}
