/**
 * Formats a value as JSON with the spaces and line ends of Jackson's default pretty printer, which
 * scripts that use `grep` depend on. Lists and `Entries` are read only as the pieces are consumed.
 */
export function* jackson(value: JsonValue, indent = ''): Generator<string, void> {
  if (typeof value === 'bigint') yield String(value);
  else if (typeof value !== 'object' || value === null) yield JSON.stringify(value);
  else if (value instanceof NumberText) yield value.text;
  else if (value instanceof Entries) yield* object(value.entries, indent);
  else if (Symbol.iterator in value) yield* list(value, indent);
  else yield* object(Object.entries(value), indent);
}

/** Formats the response to a command: the payload, then `command` and `error`. */
export function commandResponse(command: string, payload: JsonObject): Generator<string, void> {
  return jackson({ ...payload, command, error: payload.error ?? null });
}

/** A value for `jackson`. */
export type JsonValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | NumberText
  | Entries
  | Iterable<JsonValue>
  | JsonObject;

/** An object whose keys are known in advance. */
export interface JsonObject {
  readonly [key: string]: JsonValue;
}

/** A number that is already formatted, like `0.0`. */
export class NumberText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** An object with any number of keys. */
export class Entries {
  readonly entries: Iterable<readonly [string | number | bigint, JsonValue]>;

  constructor(entries: Entries['entries']) {
    this.entries = entries;
  }
}

function* object(entries: Entries['entries'], indent: string): Generator<string, void> {
  const inner = `${indent}  `;
  let separator = '{';
  for (const [key, value] of entries) {
    yield `${separator}\n${inner}${JSON.stringify(String(key))} : `;
    yield* jackson(value, inner);
    separator = ',';
  }
  yield separator === '{' ? '{ }' : `\n${indent}}`;
}

function* list(values: Iterable<JsonValue>, indent: string): Generator<string, void> {
  let separator = '[ ';
  for (const value of values) {
    yield separator;
    yield* jackson(value, indent);
    separator = ', ';
  }
  yield separator === '[ ' ? '[ ]' : ' ]';
}
