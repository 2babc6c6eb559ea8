import { schema } from '@meerkat/protocol';

/**
 * The schema with the connect request, which is not in the schema because its last field is
 * optional.
 */
const records: typeof schema = {
  ...schema,
  ConnectRequest: {
    protocolVersion: 'int',
    lastZxidSeen: 'zxid',
    timeOut: 'int',
    sessionId: 'long',
    passwd: 'buffer',
    readOnly: 'boolean',
  },
};

/** The value of a field in the schema. Nested records are objects. */
export type FieldValue =
  | string
  | number
  | boolean
  | bigint
  | null
  | Uint8Array
  | readonly FieldValue[]
  | { readonly [field: string]: FieldValue };

/** A record with one malformed value. */
export interface OddRecord {
  /** The field and its malformed value: `acl[0].id.id null`. */
  readonly text: string;
  readonly bytes: Buffer;
}

/** Encodes a valid record. */
export function encodeRecord(record: string, value: FieldValue): Buffer {
  return encode(record, value);
}

/**
 * Generates all variants of a record with one malformed value: null, empty, a negative or too large
 * length, a boolean above 1. Also truncates the record at each byte and appends bytes to it.
 * Includes nested records and the first elements of vectors.
 */
export function* oddRecords(record: string, value: FieldValue): Generator<OddRecord> {
  yield* oddValues(record, value, '');
  const whole = encode(record, value);
  for (let length = 0; length < whole.length; length++) {
    yield { text: `cut after ${length} bytes`, bytes: whole.subarray(0, length) };
  }
  yield { text: 'a byte behind the end', bytes: Buffer.concat([whole, Buffer.of(0)]) };
  yield { text: 'a length behind the end', bytes: Buffer.concat([whole, int(-1)]) };
}

function* oddValues(type: string, value: FieldValue, place: string): Generator<OddRecord> {
  if (type.endsWith('[]')) {
    yield* oddLengths(place);
    const [first, ...rest] = value as readonly FieldValue[];
    if (first === undefined) return;
    const element = type.slice(0, -2);
    const before = int(rest.length + 1);
    const after = rest.map((item) => encode(element, item));
    for (const { text, bytes } of oddValues(element, first, `${place}[0]`)) {
      yield { text, bytes: Buffer.concat([before, bytes, ...after]) };
    }
  } else if (type === 'ustring' || type === 'ustring?' || type === 'buffer') {
    yield* oddLengths(place);
  } else if (type === 'boolean') {
    for (const byte of [2, 0xff]) yield { text: `${place} ${byte}`, bytes: Buffer.of(byte) };
  } else if (type in records) {
    const fields = Object.entries(records[type] ?? {});
    const values = value as { readonly [field: string]: FieldValue };
    const parts = fields.map(([name, fieldType]) => encode(fieldType, values[name] ?? null));
    for (const [index, [name, fieldType]] of fields.entries()) {
      const fieldPlace = place === '' ? name : `${place}.${name}`;
      for (const { text, bytes } of oddValues(fieldType, values[name] ?? null, fieldPlace)) {
        yield {
          text,
          bytes: Buffer.concat([...parts.slice(0, index), bytes, ...parts.slice(index + 1)]),
        };
      }
    }
  }
}

function* oddLengths(place: string): Generator<OddRecord> {
  yield { text: `${place} null`, bytes: int(-1) };
  yield { text: `${place} empty`, bytes: int(0) };
  for (const length of [-2, -(2 ** 31), 2 ** 31 - 1, 0xffff]) {
    yield { text: `${place} of length ${length}`, bytes: int(length) };
  }
}

function encode(type: string, value: FieldValue): Buffer {
  if (type.endsWith('[]')) {
    if (value === null) return int(-1);
    const items = value as readonly FieldValue[];
    return Buffer.concat([
      int(items.length),
      ...items.map((item) => encode(type.slice(0, -2), item)),
    ]);
  }
  switch (type) {
    case 'ustring':
    case 'ustring?':
    case 'buffer': {
      if (value === null) return int(-1);
      const bytes = Buffer.from(value as Uint8Array);
      return Buffer.concat([int(bytes.length), bytes]);
    }
    case 'boolean':
      return Buffer.of(value === true ? 1 : 0);
    case 'int':
      return int(value as number);
    case 'zxid':
    case 'time':
    case 'loose':
    case 'long': {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64BE(BigInt(value as bigint));
      return bytes;
    }
    default: {
      const values = value as { readonly [field: string]: FieldValue };
      const fields = Object.entries(records[type] ?? {});
      return Buffer.concat(
        fields.map(([name, fieldType]) => encode(fieldType, values[name] ?? null)),
      );
    }
  }
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
