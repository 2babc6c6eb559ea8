/** Explains lines that look like a setting, but are none for Java and so for this server. */
import type { Property } from '@meerkat/engine';
import { nearestKey } from '@meerkat/protocol/node';
import { findKey, keyGroups, withoutPrefix } from './key-table.ts';
import { isMembershipKey } from './membership.ts';
import type { PropertiesFile } from './properties-file.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import { javaTrim } from './values/java-trim.ts';

/** A line that does not set the key for which it is meant. */
interface MisreadKey {
  readonly meant: string;
  /** The cause and the remedy. */
  readonly cause: string;
}

/** The cause and the remedy for a key that fails `isAscii`. */
export const notAsciiText =
  'the key has a character outside ASCII, such as a no-break space; type the line again';

/** Warns about keys that are not in ASCII, and values with a pasted character at an end. */
export function pastedLineWarnings({ path, properties }: PropertiesFile): string[] {
  return properties.flatMap(({ key, value, line }) => {
    if (!isAscii(key)) return `${path}:${line}: the line has no effect: ${notAsciiText}`;
    const name = javaTrim(key);
    const ends = javaTrim(value).slice(0, 1) + javaTrim(value).slice(-1);
    if (!isKey(name) || !/[\p{Z}\p{Cf}\p{Pi}\p{Pf}]/u.test(ends)) return [];
    return `${path}:${line}: the value of ${name} begins or ends with an invisible character or a typographic quote, which is a part of it`;
  });
}

/** Adds to a refusal the lines that may have caused it. */
export function explainRefusal(
  error: ConfigurationError,
  file: PropertiesFile,
): ConfigurationError {
  const warnings = pastedLineWarnings(file);
  let refusal = error;
  for (const property of file.properties) {
    if (!isAscii(property.key) || isKey(javaTrim(property.key))) continue;
    const place = { file: file.path, line: property.line };
    const misread = misspeltKey(property);
    if (misread !== null && misread.meant === refusal.missingKey) {
      refusal = new ConfigurationError(
        place,
        `Cannot start without ${misread.meant}: ${misread.cause}`,
      );
    }
    const unknown = `${unknownKeyText(property)} is an unknown key; check its spelling`;
    warnings.push(`${place.file}:${place.line}: ${misread?.cause ?? unknown}`);
  }
  refusal.warnings.push(...warnings);
  return refusal;
}

/** Names an unknown key in a message, unless it may contain a password. */
export function unknownKeyText({ key, value, line }: Property): string {
  // A word without a value may be a password that has slipped into a line of its own.
  const isWord = /^=*$/.test(javaTrim(value));
  return isWord || !isAscii(key) ? `the word in line ${line}` : javaTrim(key);
}

/** Cuts a key at a separator that Java does not know, because the rest may be a password. */
export function shownKey(key: string): string {
  return javaTrim(key).replace(/(?<=\w)[\s\uff1a\uff1d].*/s, '...');
}

/** All keys are in ASCII. Text from a web page or a word processor may only look so. */
export function isAscii(key: string): boolean {
  return !/[^\0-\x7f]/.test(key);
}

/** Finds the key that an unknown one is a misspelling of. */
export function misspeltKey(property: Property): MisreadKey | null {
  const name = javaTrim(property.key);
  if (unknownKeyText(property) !== name) return null;
  const known = keyGroups.flatMap(({ keys }) => keys.map((key) => key.name));
  const nearest = nearestKey(withoutPrefix(name), known);
  if (!nearest?.isMisspelt) return null;
  return { meant: nearest.key, cause: `${name} is an unknown key; write ${nearest.key}` };
}

function isKey(name: string): boolean {
  return isMembershipKey(name) || findKey(name) !== null;
}
