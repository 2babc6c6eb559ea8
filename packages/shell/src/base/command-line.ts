import { type CliError, UsageError } from './cli-error.ts';

/** One option of a command. */
export interface OptionDescription {
  /** Without the hyphen. */
  readonly name: string;
  readonly takesValue?: boolean;
  readonly description: string;
}

/** The options of a command. */
export interface OptionTable {
  readonly options: readonly OptionDescription[];
  /** Whether the options exclude each other. */
  readonly isExclusive?: boolean;
  /** Whether one of the options is required. */
  readonly isRequired?: boolean;
}

/** A parsed command line. */
export interface ParsedCommandLine {
  /** The command and its arguments, without options and their values. */
  readonly args: readonly string[];
  /** The options with their first value, `''` for options without a value. */
  readonly options: ReadonlyMap<string, string>;
}

/**
 * Parses the words of a command as zkCli does (commons-cli, `DefaultParser`): options are allowed
 * anywhere, `-se` is `-s -e`, `-v5` and `-v=5` are `-v 5`, and `--` ends the options.
 *
 * @throws CliError for an unknown option, a missing value, and options that exclude each other
 */
export function parseCommandLine(table: OptionTable, words: readonly string[]): ParsedCommandLine {
  const parser = new Parser(table);
  for (const word of words) parser.parseWord(word);
  return parser.finish();
}

/** Formats the descriptions of options as commons-cli's `HelpFormatter` does, one per line. */
export function describeOptions({ options }: OptionTable): string {
  const rows = options
    .toSorted((a, b) => compareNames(a.name, b.name))
    .map(({ name, takesValue, description }) => {
      return { left: ` -${name}${takesValue === true ? ' <arg>' : ''}`, description };
    });
  const width = Math.max(...rows.map(({ left }) => left.length)) + 3;
  return rows.map(({ left, description }) => `${left.padEnd(width)}${description}\n`).join('');
}

class Parser {
  readonly #table: OptionTable;
  readonly #args: string[] = [];
  readonly #options = new Map<string, string>();
  /** The option that the next word is the value of. */
  #optionWithoutValue: OptionDescription | undefined;
  #onlyArgs = false;
  #chosen: string | undefined;

  constructor(table: OptionTable) {
    this.#table = table;
  }

  parseWord(word: string): void {
    const awaiting = this.#optionWithoutValue;
    if (this.#onlyArgs) this.#args.push(word);
    else if (word === '--') this.#onlyArgs = true;
    else if (awaiting !== undefined && !this.#isOption(word)) this.#setValue(awaiting, word);
    else if (word.startsWith('-') && word !== '-') this.#parseOption(word);
    else this.#args.push(word);
  }

  finish(): ParsedCommandLine {
    this.#checkNoValueMissing();
    const { isRequired, options } = this.#table;
    if (isRequired === true && this.#chosen === undefined) {
      const choices = options.map(({ name, description }) => `-${name} ${description}`).join(', ');
      throw usageError('MissingOption', `Missing required option: [${choices}]`);
    }
    return { args: this.#args, options: this.#options };
  }

  #parseOption(word: string): void {
    const text = word.startsWith('--') ? '' : word.slice(1);
    const equals = text.indexOf('=');
    const whole = this.#find(text);
    if (whole !== undefined) {
      this.#choose(whole);
      return;
    }
    if (equals === -1) {
      this.#parseCombinedOptions(word, text);
      return;
    }
    const option = this.#find(text.slice(0, equals));
    if (option?.takesValue !== true || equals !== 1) throw unrecognized(word);
    this.#choose(option);
    this.#setValue(option, text.slice(equals + 1));
  }

  /**
   * Parses several one-letter options in one word. The rest of the word after an option with a
   * value is the value.
   */
  #parseCombinedOptions(word: string, text: string): void {
    if (text === '') throw unrecognized(word);
    for (let i = 0; i < text.length; i++) {
      const option = this.#find(text[i] as string);
      if (option === undefined) throw unrecognized(word);
      this.#choose(option);
      if (option.takesValue === true && i + 1 < text.length) {
        this.#setValue(option, text.slice(i + 1));
        return;
      }
    }
  }

  #choose(option: OptionDescription): void {
    this.#checkNoValueMissing();
    const { name } = option;
    if (this.#table.isExclusive === true && this.#chosen !== undefined && this.#chosen !== name) {
      throw usageError(
        'AlreadySelected',
        `The option '${name}' was specified but an option from this group has already been ` +
          `selected: '${this.#chosen}'`,
      );
    }
    this.#chosen = name;
    if (option.takesValue === true) this.#optionWithoutValue = option;
    else this.#options.set(name, '');
  }

  /** When an option is repeated, the first value is used. */
  #setValue(option: OptionDescription, value: string): void {
    this.#optionWithoutValue = undefined;
    const isQuoted = value.length > 1 && value.startsWith('"') && value.endsWith('"');
    if (!this.#options.has(option.name)) {
      this.#options.set(option.name, isQuoted ? value.slice(1, -1) : value);
    }
  }

  #checkNoValueMissing(): void {
    if (this.#optionWithoutValue === undefined) return;
    throw usageError(
      'MissingArgument',
      `Missing argument for option: ${this.#optionWithoutValue.name}`,
    );
  }

  /** A word that begins like an option is not a value, unless it is a negative number. */
  #isOption(word: string): boolean {
    if (!word.startsWith('-') || word.length === 1) return false;
    if (Number.isFinite(Number(word))) return false;
    const name = word.slice(1).split('=')[0] ?? '';
    return this.#find(name) !== undefined || this.#find(name.slice(0, 1)) !== undefined;
  }

  #find(name: string): OptionDescription | undefined {
    return this.#table.options.find((option) => option.name === name);
  }
}

function unrecognized(word: string): CliError {
  return usageError('UnrecognizedOption', `Unrecognized option: ${word}`);
}

/** zkCli prints the class of the parser's exception, which scripts may depend on. */
function usageError(kind: string, message: string): CliError {
  return new UsageError(message, `org.apache.commons.cli.${kind}Exception: ${message}`);
}

function compareNames(a: string, b: string): number {
  const [lowerA, lowerB] = [a.toLowerCase(), b.toLowerCase()];
  return lowerA < lowerB ? -1 : lowerA > lowerB ? 1 : 0;
}
