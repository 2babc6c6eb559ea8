import { isUtf8 } from 'node:buffer';
import { PropertiesSyntaxError, type Property, readProperties } from '@meerkat/engine';
import {
  decodeText,
  FileContentError,
  fileLimits,
  plainBytes,
  readBytesSync,
} from '@meerkat/protocol/node';
import { systemErrorText } from '../base/system-error-text.ts';
import { findKey } from './key-table.ts';
import { ConfigurationError } from './settings/configuration-error.ts';
import { escapeValue } from './values/escape-value.ts';
import { javaTrim } from './values/java-trim.ts';

/** The content of a zoo.cfg or a dynamic file. */
export interface PropertiesFile {
  readonly path: string;
  readonly properties: readonly Property[];
  /** The text in ISO 8859-1, as Java reads it, without byte order marks and with LF. */
  readonly javaText: string;
}

/**
 * @param advice the remedy when the file cannot be opened
 * @throws ConfigurationError
 */
export function readPropertiesFile(
  path: string,
  advice = 'pass the path of a zoo.cfg',
): PropertiesFile {
  try {
    const bytes = readBytesSync(path, fileLimits.settingsBytesMax);
    const javaText = plainBytes(bytes).toString('latin1');
    checkPathEncodings(path, javaText);
    return { path, properties: readProperties(decodeText(bytes)), javaText };
  } catch (error) {
    if (error instanceof ConfigurationError) throw error;
    if (error instanceof PropertiesSyntaxError)
      throw new ConfigurationError({ file: path, line: error.line }, error.message);
    const reason =
      error instanceof FileContentError ? error.message : `${systemErrorText(error)}; ${advice}`;
    throw new ConfigurationError(
      { file: path, line: 0 },
      `Cannot read the configuration: ${reason}`,
    );
  }
}

/**
 * Refuses the paths that are not in UTF-8, and offers the lines that keep their meaning. Java has
 * read them as ISO 8859-1, so a file in GBK that is saved as UTF-8 would name a new directory.
 */
function checkPathEncodings(path: string, javaText: string): void {
  const lines = javaText.split('\n');
  const paths = readProperties(javaText).filter(
    ({ key, value, line }) =>
      findKey(javaTrim(key))?.type === 'path' &&
      // After a stray backslash, the value has the next setting, which may be a password.
      !value.includes('=') &&
      !isUtf8(Buffer.from(lines[line - 1] ?? '', 'latin1')),
  );
  if (paths[0] === undefined) return;
  const escaped = paths.map(({ key, value }) => `${key}=${escapeValue(javaTrim(value))}`);
  throw new ConfigurationError(
    { file: path, line: paths[0].line },
    `Cannot read the configuration: the path is not in UTF-8; to keep the files that ZooKeeper or Meerkat has used, write ${escaped.join(' and ')}; for a new server, save the file as UTF-8`,
  );
}
