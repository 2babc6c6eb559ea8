/** Edits a zoo.cfg. All other lines keep their place and their bytes. */
import { accessSync, constants } from 'node:fs';
import { readProperties } from '@meerkat/engine';
import { ConfigurationError, escapeValue, readPropertiesFile } from '@meerkat/server/offline';
import { InitError } from './init-error.ts';
import { writePrivateFile } from './init-folder.ts';

/** A line with its continuations. Comments and empty lines have an empty key. */
export interface Setting {
  readonly key: string;
  readonly value: string;
  /** The bytes in ISO 8859-1, without the last line break. */
  readonly text: string;
}

/** @throws InitError when the file has no properties; the error of the file system */
export function readSettings(path: string): Setting[] {
  // Callers tell a missing or forbidden file from a wrong one by the system's error.
  accessSync(path, constants.R_OK);
  try {
    return parseSettings(readPropertiesFile(path).javaText);
  } catch (error) {
    throw error instanceof ConfigurationError ? new InitError(error.message) : error;
  }
}

/** Splits a text into its settings. @param content one character for each byte of UTF-8 */
export function parseSettings(content: string): Setting[] {
  const lines = content.matchAll(/(?!$)([ \t\f]*[#!][^\n]*|(?:[^\\\n]|\\.?)*)\n?/gs);
  return Array.from(lines, ([, text = '']) => {
    const [property] = readProperties(Buffer.from(text, 'latin1').toString());
    return { key: property?.key.trim() ?? '', value: property?.value.trim() ?? '', text };
  });
}

/** Replaces a file atomically. */
export function writeSettings(path: string, settings: readonly Setting[]): Promise<void> {
  const content = settings.map(({ text }) => `${text}\n`).join('');
  return writePrivateFile(path, Buffer.from(content, 'latin1'));
}

/** The line `key=value`. */
export function settingOf(key: string, value: string): Setting {
  return { key, value, text: `${key}=${escapeValue(value)}` };
}

/** The value of each key. As for the server, the last one counts. */
export function valuesOf(settings: readonly Setting[]): Map<string, string> {
  return new Map(settings.filter(({ key }) => key !== '').map(({ key, value }) => [key, value]));
}

/** Puts `replacement` in the place of the keys that match, or at the end. */
export function replaceSettings(
  settings: readonly Setting[],
  matches: (key: string) => boolean,
  replacement: readonly Setting[],
): Setting[] {
  const first = settings.findIndex(({ key }) => matches(key));
  const others = settings.filter(({ key }) => !matches(key));
  return others.toSpliced(first < 0 ? others.length : first, 0, ...replacement);
}

/** Adds a setting, or replaces that with its key. */
export function withSetting(settings: readonly Setting[], setting: Setting): Setting[] {
  return replaceSettings(settings, (key) => key === setting.key, [setting]);
}
