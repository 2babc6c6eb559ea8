import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { findKey } from './key-table.ts';
import type { PropertiesFile } from './properties-file.ts';
import { withResolvedPaths } from './relative-paths.ts';
import { javaTrim } from './values/java-trim.ts';

/**
 * Warns about paths of a zoo.cfg that do not exist and are probably not those that the user means.
 * They are read as in Java, so a server would start with a new data directory.
 */
export function misreadPathWarnings(file: PropertiesFile): string[] {
  const lines = file.javaText.split('\n');
  return withResolvedPaths(file.properties, file.path).flatMap(({ key, value, line }) => {
    const path = javaTrim(value);
    if (findKey(key)?.type !== 'path' || existsSync(path)) return [];
    const cause = causeOf(lines[line - 1] ?? '', path);
    if (cause === null) return [];
    return [`${file.path}:${line}: ${key} is read as ${path}, which does not exist; ${cause}`];
  });
}

/** @param line with one character for each byte */
function causeOf(line: string, path: string): string | null {
  if (!isUtf8(Buffer.from(line, 'latin1')))
    return 'the line is not in UTF-8, so save the file as UTF-8 if that name is garbled';
  if (/["']$|\s#/.test(path)) return 'quotes and a comment are part of a value, so remove them';
  if (/\\[^u:= ]/.test(line.replaceAll('\\\\', '')))
    return 'a backslash begins an escape, so write / or \\\\';
  const twin = ['NFC', 'NFD'].find((form) => existsSync(path.normalize(form)));
  return twin === undefined
    ? null
    : `the name exists in the Unicode form ${twin}, so copy it from there`;
}
