import { errorText } from '@meerkat/protocol';
import { hasInstance } from '../base/shared-classes.ts';
import { formatIssues, type StandardIssue, type StandardSchema } from '../base/standard-schema.ts';
import type { Data } from '../operations/values.ts';

/**
 * Converts values to the bytes of a znode and back: `json()`, `utf8()`, `bytes()`, or your own.
 * `Input` is the type of values to write, `Value` of those that are read. They differ if a
 * validator adds defaults or transforms values.
 */
export interface Codec<Value, Input = Value> {
  /**
   * Returns the bytes, or text to store as UTF-8. The client wraps errors in a `CodecError` with
   * the path.
   */
  encode(value: Input): Data | Promise<Data>;
  /**
   * Returns the value; `data` is null when null was stored. The client wraps errors in a
   * `CodecError` with the path.
   */
  decode(data: Uint8Array | null): Value | Promise<Value>;
}

/** Bytes without conversion, as in a client without a codec. */
export function bytes(): Codec<Uint8Array | null, Data> {
  return { encode: (value) => value, decode: (data) => data };
}

/** Text as UTF-8. Null and malformed UTF-8 are errors. An optional validator checks the text. */
export function utf8(): Codec<string>;
export function utf8<Input, Output>(schema: StandardSchema<Input, Output>): Codec<Output, Input>;
export function utf8(schema?: StandardSchema): Codec<unknown> {
  const codec: Codec<unknown> = { encode: encodeText, decode: decodeText };
  return schema === undefined ? codec : checked(codec, schema);
}

/**
 * JSON. An optional Standard Schema validator (zod, valibot, ArkType, …) checks values before they
 * are written and after they are read. Without one, values that are read are assumed to be a
 * `Value`.
 *
 * ```ts
 * const schema = z.object({ port: z.number(), host: z.string().default('localhost') });
 * const settings = zk.typed(json(schema));
 * await settings.create('/app/settings', { port: 80 });
 * const { value } = await settings.getData('/app/settings'); // { port: 80, host: 'localhost' }
 * ```
 */
export function json<Value = unknown>(): Codec<Value>;
export function json<Input, Output>(schema: StandardSchema<Input, Output>): Codec<Output, Input>;
export function json(schema?: StandardSchema): Codec<unknown> {
  const codec: Codec<unknown> = { encode: encodeJson, decode: decodeJson };
  return schema === undefined ? codec : checked(codec, schema);
}

/**
 * Adds a validator to a codec. It checks values before they are written, and checks and transforms
 * them after they are read.
 */
export function checked<Input, Output>(
  codec: Codec<unknown>,
  schema: StandardSchema<Input, Output>,
): Codec<Output, Input> {
  return {
    async encode(value) {
      await validate(schema, value);
      return codec.encode(value);
    },
    async decode(data) {
      return validate(schema, await codec.decode(data));
    },
  };
}

/** A validator rejected a value. The cause of a `CodecError`. */
export class ValidationError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'ValidationError';
  override readonly name: string = 'ValidationError';
  readonly issues: readonly StandardIssue[];

  constructor(issues: readonly StandardIssue[]) {
    super(formatIssues(issues));
    this.issues = issues;
  }
}

/** Details of a `CodecError`. */
export interface CodecErrorDetails {
  /** Default: `decode` if there is `data`, else `encode`. */
  readonly action?: 'encode' | 'decode';
  readonly path: string;
  /** The bytes that could not be decoded; undefined when encoding failed. */
  readonly data?: Uint8Array | null;
  /** The codec's error. */
  readonly cause: unknown;
}

/**
 * A value could not be encoded, in which case nothing was sent, or the bytes of a znode could not
 * be decoded. The client does not put the value into the message, because it may be a secret.
 */
export class CodecError extends Error {
  static override readonly [Symbol.hasInstance]: (value: unknown) => boolean = hasInstance;
  protected static readonly meerkatClass: string = 'CodecError';
  override readonly name: string = 'CodecError';
  readonly action: 'encode' | 'decode';
  /** The znode. */
  readonly path: string;
  /** The bytes that could not be decoded, for a repair; undefined when encoding failed. */
  readonly data: Uint8Array | null | undefined;
  /** The validator's issues; empty when the codec failed for another reason. */
  readonly issues: readonly StandardIssue[];

  constructor(details: CodecErrorDetails) {
    const { path, data, cause } = details;
    const action = details.action ?? (data === undefined ? 'encode' : 'decode');
    const reason = errorText(cause);
    // The value itself may be a secret.
    const size = action === 'encode' ? '' : ` (${sizeOf(data)})`;
    super(`Cannot ${action} the data of ${path}${size}: ${reason}`, { cause });
    this.action = action;
    this.path = path;
    this.data = data;
    this.issues = cause instanceof ValidationError ? cause.issues : [];
  }
}

async function validate<Output>(
  schema: StandardSchema<unknown, Output>,
  value: unknown,
): Promise<Output> {
  const result = await schema['~standard'].validate(value);
  if (result.issues !== undefined) throw new ValidationError(result.issues);
  return result.value;
}

const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function decodeText(data: Uint8Array | null): string {
  if (data === null) throw new Error('the data is null, expected text');
  try {
    return strictDecoder.decode(data);
  } catch (error) {
    throw new Error('the data is not UTF-8', { cause: error });
  }
}

function encodeText(value: unknown): string {
  if (typeof value !== 'string')
    throw new Error(`the type of the value is ${typeof value}, expected a string`);
  if (/\p{Surrogate}/u.test(value))
    throw new Error('the text contains a lone surrogate, which UTF-8 cannot encode');
  return value;
}

function encodeJson(value: unknown): string {
  const text = JSON.stringify(value) as string | undefined;
  if (text === undefined) throw new Error(`JSON cannot represent a value of type ${typeof value}`);
  return text;
}

function decodeJson(data: Uint8Array | null): unknown {
  const text = decodeText(data);
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    // The rest of the parser's message may quote the text, which may be a secret.
    const where = / at position \d+/u.exec(error instanceof Error ? error.message : '')?.[0] ?? '';
    throw new Error(`the data is not JSON${where}`);
  }
}

function sizeOf(data: Uint8Array | null | undefined): string {
  return data === null || data === undefined ? 'null' : `${data.length} bytes`;
}
