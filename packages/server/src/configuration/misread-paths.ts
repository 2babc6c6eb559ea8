import { existsSync } from 'node:fs';
import type { Property } from '@meerkat/engine';
import { hasData } from './garbled-paths.ts';
import { findKey, withoutPrefix } from './key-table.ts';
import type { PropertiesFile } from './properties-file.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import { javaTrim } from './values/java-trim.ts';

/**
 * Warns about paths of a zoo.cfg that do not exist and are probably not those that the user means.
 * They are read as in Java.
 *
 * @param properties those of the file, with the paths in use
 * @throws ConfigurationError if the server would start without its data because of such a path
 */
export function checkMisreadPaths(file: PropertiesFile, properties: readonly Property[]): string[] {
  const lines = file.javaText.split('\n');
  const last = new Map(properties.map((one) => [withoutPrefix(javaTrim(one.key)), one]));
  const dataDir = javaTrim(last.get('dataDir')?.value ?? '');
  return [...last].flatMap(([key, { value, line }]) => {
    const path = javaTrim(value);
    if (findKey(key)?.type !== 'path' || existsSync(path)) return [];
    const problem = problemOf(key, lines[line - 1] ?? '', path);
    if (problem === null) return [];
    if (key !== 'dataDir' && !(key === 'dataLogDir' && hasData(dataDir)))
      return [`${file.path}:${line}: ${problem}`];
    throw new ConfigurationError(
      { file: file.path, line },
      `Cannot start: ${problem}. If the name is right, create the directory`,
    );
  });
}

function problemOf(key: string, line: string, path: string): string | null {
  const unescaped = line.replaceAll('\\\\', '');
  // The next line is a part of this path, and may have a password.
  if (/\\\r?$/.test(unescaped))
    return `the path of ${key} does not exist; a backslash at the end joins the next line to it, so remove that`;
  const cause = causeOf(unescaped, path);
  return cause && `${key} is read as ${path}, which does not exist; ${cause}`;
}

/** @param line without its escaped backslashes */
function causeOf(line: string, path: string): string | null {
  if (/["'\p{Pi}\p{Pf}]$|\s[#;]/u.test(path))
    return 'quotes and a comment are part of a value, so remove them';
  if (/(?! )[\p{Z}\p{Cf}]/u.test(path)) return 'it has an invisible character, so type it again';
  if (path.includes('\ufffd')) return 'an editor has replaced one of its letters, so type it again';
  if (/\\[^u:= ]/.test(line)) return 'a backslash begins an escape, so write / or \\\\';
  const twin = ['NFC', 'NFD'].find((form) => existsSync(path.normalize(form)));
  return twin === undefined
    ? null
    : `the name exists in the Unicode form ${twin}, so copy it from there`;
}
