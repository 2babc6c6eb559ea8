/** The position of a setting. */
export interface SettingPlace {
  /** The configuration file, or `arguments`. */
  readonly file: string;
  /** From 1; 0 when the setting is missing. */
  readonly line: number;
}

/** `file:line`, or only the file for a setting without a line. */
export function formatPlace({ file, line }: SettingPlace): string {
  return line > 0 ? `${file}:${line}` : file;
}

/** The configuration is invalid: the server does not start, exit code 2. */
export class ConfigurationError extends Error {
  override readonly name: string = 'ConfigurationError';
  /** The required key whose absence is the problem. */
  readonly missingKey: string | null;
  /** Warnings about the file, to be printed before the message. */
  readonly warnings: string[] = [];

  /** @param problem what failed, why, and what to do */
  constructor(place: SettingPlace, problem: string, missingKey: string | null = null) {
    super(`${formatPlace(place)}: ${problem}`);
    this.missingKey = missingKey;
  }
}

/**
 * The value of a key is invalid. The message continues a sentence that begins with the key:
 * `is "2 s", expected a whole number`. The reader of the file adds key, file and line.
 */
export class ValueError extends Error {
  override readonly name: string = 'ValueError';
}

/** @param expected the rule for valid values, such as `true or false` */
export function invalidValue(value: string, expected: string): ValueError {
  const hasInvisible = /(?! )[\p{Z}\p{Cf}]/u.test(value);
  const cause = hasInvisible ? '; it has an invisible character, so type it again' : '';
  return new ValueError(`is ${quoteValue(value)}, expected ${expected}${cause}`);
}

/** A value as messages show it. */
export function quoteValue(value: string): string {
  return value === '' ? 'empty' : `"${value}"`;
}
