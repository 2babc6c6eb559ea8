/**
 * A value in the Distinguished Encoding Rules (X.690). It is a view of the input and decodes only
 * the requested parts. All methods throw `DerError` for malformed input.
 */
export class DerValue {
  readonly tag: number;
  readonly #source: Buffer;
  readonly #start: number;
  readonly #contentStart: number;
  readonly #end: number;

  /** Reads the value at the beginning of `source[start, limit)`. */
  constructor(source: Buffer, start = 0, limit: number = source.length) {
    const first = source[start + 1] ?? 0;
    const lengthBytes = first > 0x80 ? first - 0x80 : 0;
    this.#contentStart = start + 2 + lengthBytes;
    if (first === 0x80 || lengthBytes > 4 || this.#contentStart > limit)
      throw new DerError('a length is invalid');
    const length = lengthBytes === 0 ? first : source.readUIntBE(start + 2, lengthBytes);
    this.#end = this.#contentStart + length;
    if (this.#end > limit) throw new DerError('a value is incomplete');
    this.tag = source.readUInt8(start);
    this.#source = source;
    this.#start = start;
  }

  /** The encoding with tag and length. */
  get bytes(): Buffer {
    return this.#source.subarray(this.#start, this.#end);
  }

  /** The encoding without tag and length. */
  get content(): Buffer {
    return this.#source.subarray(this.#contentStart, this.#end);
  }

  /** Iterates over the values in the content. */
  *[Symbol.iterator](): Generator<DerValue> {
    for (let at = this.#contentStart; at < this.#end;) {
      const child = new DerValue(this.#source, at, this.#end);
      at = child.#end;
      yield child;
    }
  }

  /** Returns a required value in the content. */
  child(index: number): DerValue {
    let position = 0;
    for (const child of this) if (position++ === index) return child;
    throw new DerError('a value is missing');
  }

  /** Returns the first value in the content that has a tag. */
  find(tag: number): DerValue | undefined {
    for (const child of this) if (child.tag === tag) return child;
    return undefined;
  }

  /** Decodes an object identifier, such as `2.5.4.3`. */
  oid(): string {
    const { content } = this;
    if (this.tag !== Tag.oid || content.length > oidBytesMax || (content.at(-1) ?? 0x80) >= 0x80)
      throw new DerError('an object identifier is invalid');
    const arcs: bigint[] = [];
    let arc = 0n;
    for (const byte of content) {
      arc = (arc << 7n) | BigInt(byte & 0x7f);
      if (byte >= 0x80) continue;
      if (arcs.length > 0) arcs.push(arc);
      else if (arc < 80n) arcs.push(arc / 40n, arc % 40n);
      else arcs.push(2n, arc - 80n);
      arc = 0n;
    }
    return arcs.join('.');
  }

  /** Decodes an integer that is not negative. */
  integer(): number {
    const { content } = this;
    if (this.tag !== Tag.integer || (content[0] ?? 0x80) >= 0x80)
      throw new DerError('a number is invalid');
    return content.reduce((number, byte) => number * 256 + byte, 0);
  }

  /** Decodes a time (RFC 5280, 4.1.2.5) to ms since 1970. */
  timeMs(): number {
    let text = this.content.toString('latin1');
    if (this.tag === Tag.utcTime) text = (text < '50' ? '20' : '19') + text;
    const iso = text.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z');
    const ms = Date.parse(iso);
    if (iso === text || Number.isNaN(ms)) throw new DerError('a time is invalid');
    return ms;
  }
}

/** Bytes are not the expected DER. */
export class DerError extends Error {
  override readonly name: string = 'DerError';
}

/** The first byte of a value. `fieldN` is `[N]` around other values. */
export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  octetString: 0x04,
  oid: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  teletexString: 0x14,
  ia5String: 0x16,
  utcTime: 0x17,
  generalString: 0x1b,
  bmpString: 0x1e,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  uri: 0x86,
  ipAddress: 0x87,
  field0: 0xa0,
  field3: 0xa3,
} as const;

/** Three times the length of an identifier that contains a UUID. */
const oidBytesMax = 64;
