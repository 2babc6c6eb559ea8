import { PropertiesSyntaxError, type Property, readProperties } from '@meerkat/engine';
import {
  decodeText,
  FileContentError,
  fileLimits,
  plainBytes,
  readBytesSync,
} from '@meerkat/protocol/node';
import { systemErrorText } from '../base/system-error-text.ts';
import { ConfigurationError } from './settings/configuration-error.ts';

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
    return { path, properties: readProperties(decodeText(bytes)), javaText };
  } catch (error) {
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
