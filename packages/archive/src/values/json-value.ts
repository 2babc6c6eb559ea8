import { archiveLimits } from '../base/limits.ts';

/**
 * Parses a JSON object or array without losing its text: `JSON.parse` would round 64-bit numbers.
 * Returns undefined for other texts, for repeated keys, and for a depth beyond `jsonDepthMax`.
 */
export function parseJson(text: string): JsonValue | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
    return new JsonReader(text).value(0);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** A value in a JSON text. */
export interface JsonValue {
  readonly kind: 'object' | 'array' | 'scalar';
  /** The value as it is written. */
  readonly text: string;
  readonly members: ReadonlyMap<JsonKey, JsonMember>;
}

/** A value in an object or array. */
export interface JsonMember extends JsonValue {
  /** The text between the preceding comma or bracket and the value: white space and the key. */
  readonly lead: string;
}

/** The key in an object, or the index in an array. */
export type JsonKey = string | number;

/** Whether two values differ at most in white space and in the order of keys. */
export function areEqual(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  if (a.text === b.text) return true;
  if (a.kind === 'scalar' || a.kind !== b.kind || a.members.size !== b.members.size) return false;
  return [...a.members].every(([key, member]) => areEqual(member, b.members.get(key)));
}

/** Returns the text of a value without white space. */
export function compactText({ text }: JsonValue): string {
  return (text.match(tokens) ?? []).join('');
}

/** Appends a key to a key path: `pool.hosts[0]`, or `pool["a.b"]` if the key is not a word. */
export function keyPath(parent: string, key: JsonKey): string {
  const isWord = typeof key === 'string' && /^[\p{L}\p{N}_/-]+$/u.test(key);
  if (!isWord) return `${parent}[${JSON.stringify(key)}]`;
  return parent === '' ? key : `${parent}.${key}`;
}

const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|[\w.+-]+|\S/g;
const noMembers: JsonValue['members'] = new Map();

/**
 * Reads a text that is known to be valid JSON. The tree of `jsonc-parser` has no `lead` and no
 * limit of depth, and allows repeated keys, so its conversion would be as long as this class.
 */
class JsonReader {
  readonly #text: string;
  readonly #tokens = new RegExp(tokens);
  #token = '';

  constructor(text: string) {
    this.#text = text;
    this.#next();
  }

  /** Reads the value that begins with the current token, and stops at its last one. */
  value(depth: number): JsonValue {
    if (this.#token !== '{' && this.#token !== '[') {
      return { kind: 'scalar', text: this.#token, members: noMembers };
    }
    if (depth === archiveLimits.jsonDepthMax) throw new SyntaxError('JSON is nested too deeply');
    const start = this.#start;
    const kind = this.#token === '{' ? 'object' : 'array';
    const members = new Map<JsonKey, JsonMember>();
    do {
      const leadStart = this.#start + 1;
      if ('}]'.includes(this.#next())) break;
      const key = kind === 'object' ? this.#key() : members.size;
      if (members.has(key)) throw new SyntaxError('A JSON object repeats a key');
      const lead = this.#text.slice(leadStart, this.#start);
      members.set(key, { lead, ...this.value(depth + 1) });
    } while (this.#next() === ',');
    return { kind, text: this.#text.slice(start, this.#start + 1), members };
  }

  /** Reads a key and its colon. */
  #key(): string {
    const key = JSON.parse(this.#token) as string;
    this.#next();
    this.#next();
    return key;
  }

  #next(): string {
    this.#token = this.#tokens.exec(this.#text)?.[0] ?? '';
    return this.#token;
  }

  get #start(): number {
    return this.#tokens.lastIndex - this.#token.length;
  }
}
