/** A login module in a section of a JAAS file. */
export interface JaasModule {
  /** The name of its Java class. */
  readonly name: string;
  readonly options: ReadonlyMap<string, string>;
}

/** A JAAS file cannot be used. The message never quotes a value, which may be a password. */
export class JaasError extends Error {
  override readonly name: string = 'JaasError';
}

/** Returns the value for `${name}`; undefined when there is none. */
export type PropertyLookup = (name: string) => string | undefined;

/**
 * Parses a JAAS file like Java's `ConfigFile`: `Section { module flag option="value"; };`.
 *
 * @param text with U+FFFD for bytes that are not UTF-8, which only comments may have
 * @param onPasted receives each line with a blank or punctuation outside ASCII and outside quotes
 * @returns the modules of each section
 * @throws JaasError with the line and the expected token
 */
export function parseJaas(
  text: string,
  property: PropertyLookup,
  onPasted: (line: number) => void = () => {},
): ReadonlyMap<string, readonly JaasModule[]> {
  const tokens = new Tokens(text, onPasted);
  const sections = new Map<string, JaasModule[]>();
  while (!tokens.isAtEnd) {
    const name = tokens.readText('the name of a section');
    if (sections.has(name)) throw tokens.error(`the section ${name} is repeated`);
    tokens.expect('{');
    const modules: JaasModule[] = [];
    while (!tokens.skip('}')) modules.push(readModule(tokens, property));
    tokens.expect(';');
    sections.set(name, modules);
  }
  return sections;
}

function readModule(tokens: Tokens, property: PropertyLookup): JaasModule {
  const name = tokens.readText('a login module or "}"');
  const flags = 'required, requisite, sufficient or optional';
  if (!/^(required|requisite|sufficient|optional)$/i.test(tokens.readText(flags))) {
    throw tokens.error(`expected ${flags}`);
  }
  const expand = (whole: string, reference: string, end: string): string => {
    const value = end === '' || reference.startsWith('{') ? whole : property(reference);
    if (value === undefined) throw tokens.error('a value refers to a property that is not set');
    return value;
  };
  const options = new Map<string, string>();
  while (!tokens.skip(';')) {
    const key = tokens.readText('an option or ";"');
    tokens.expect('=');
    const value = tokens.readText('a value in double quotes');
    const expanded = value.replace(/\$\{([^}]*)(\}?)/g, expand);
    if (expanded === '' && value !== '') throw tokens.error('a value refers to an empty property');
    options.set(key, expanded);
  }
  return { name, options };
}

/** Reads words, strings and punctuation by the rules of Java's `StreamTokenizer`. */
class Tokens {
  readonly #text: string;
  readonly #onPasted: (line: number) => void;
  #at = 0;
  #line = 1;

  constructor(text: string, onPasted: (line: number) => void) {
    this.#text = text;
    this.#onPasted = onPasted;
  }

  get isAtEnd(): boolean {
    this.#skipBlanks();
    return this.#at === this.#text.length;
  }

  /** Reads a word or a string. */
  readText(expected: string): string {
    const isString = this.skip('"');
    const text = isString ? this.#readString() : this.#match(word);
    if (text === null) throw this.error(`expected ${expected}`);
    if (text.includes('\ufffd'))
      throw new JaasError(`line ${this.#line} is not in UTF-8; save the file as UTF-8`);
    if (!isString) this.#notePasted(text);
    return text;
  }

  /** Reads `punctuation` if it comes next. */
  skip(punctuation: string): boolean {
    this.#skipBlanks();
    if (this.#text[this.#at] !== punctuation) return false;
    this.#at++;
    return true;
  }

  expect(punctuation: string): void {
    if (this.skip(punctuation)) return;
    this.#notePasted(this.#text.charAt(this.#at));
    throw this.error(`expected "${punctuation}"`);
  }

  error(problem: string): JaasError {
    return new JaasError(`line ${this.#line}: ${problem}`);
  }

  #notePasted(text: string): void {
    if (/[^\0-\x7f\p{L}\p{M}\p{N}\ufffd]/u.test(text)) this.#onPasted(this.#line);
  }

  /** A string ends at the next quote, or else with its line. */
  #readString(): string {
    let text = '';
    for (let part = this.#match(stringPart); part !== null; part = this.#match(stringPart)) {
      text += part.startsWith('\\') ? resolveEscape(part.slice(1)) : part;
    }
    if (this.#text[this.#at] === '"') this.#at++;
    else this.#notePasted(text);
    return text;
  }

  #skipBlanks(): void {
    while (this.#match(blank) !== null);
  }

  #match(pattern: RegExp): string | null {
    pattern.lastIndex = this.#at;
    const text = pattern.exec(this.#text)?.[0] ?? null;
    this.#at += text?.length ?? 0;
    if (text?.includes('\n')) this.#line += text.split('\n').length - 1;
    return text;
  }
}

function resolveEscape(code: string): string {
  if (/^[0-7]/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
  return '\x07\b\f\n\r\t\v'['abfnrtv'.indexOf(code)] ?? code;
}

/** White space or a comment. A single slash also begins a comment. */
const blank = /[^!-\uffff]+|\/\*.*?(?:\*\/|$)|\/[^\r\n]*/sy;
const word = /[A-Za-z$_*\u00a0-\uffff][\w$*.\u00a0-\uffff-]*/y;
const stringPart = /[^"\\\r\n]+|\\(?:[0-3][0-7]{2}|[0-7]{1,2}|.)/sy;
