import { decodeUtf8, utf8 } from '@meerkat/protocol';

/**
 * The text of a quota's znodes: `count=4,bytes=5=;byteHardLimit=10;countHardLimit=10`. Source:
 * `StatsTrack.java`. The additional `=` makes parsers from before 3.7 skip the rest.
 *
 * New text must pass `isValid`, but the data of earlier versions can have any text. A malformed
 * pair is therefore ignored. Text longer than `statsTextBytesMax` is ignored as well, because it is
 * parsed for each write below the quota.
 */
export class StatsTrack {
  readonly #values = new Map<string, number>();

  /** Parses the data of a limits or stats znode. Null is the same as an empty text. */
  static parse(data: Uint8Array | null): StatsTrack {
    const track = new StatsTrack();
    if (data === null || data.length > statsTextBytesMax) return track;
    for (const pair of pairsOf(data)) {
      const [key, value] = pair.split('=');
      if (key === undefined || key === '' || value === undefined) continue;
      const number = value === '' ? -1 : Number(value);
      if (/^[+-]?\d*$/.test(value) && Number.isSafeInteger(number)) track.#values.set(key, number);
    }
    return track;
  }

  /** Whether a limits or stats znode may get this data (`StatsTrack.isValidStatsData`). */
  static isValid(data: Uint8Array): boolean {
    return data.length <= statsTextBytesMax && pairsOf(data).every(isValidPair);
  }

  /** Number of znodes, or the soft limit for it; -1 for none. */
  get count(): number {
    return this.#get('count');
  }

  set count(value: number) {
    this.#values.set('count', value);
  }

  /** Size of the data, or the soft limit for it, bytes; -1 for none. */
  get bytes(): number {
    return this.#get('bytes');
  }

  set bytes(value: number) {
    this.#values.set('bytes', value);
  }

  /** Hard limit for the number of znodes; -1 for none. */
  get countHardLimit(): number {
    return this.#get('countHardLimit');
  }

  set countHardLimit(value: number) {
    this.#values.set('countHardLimit', value);
  }

  /** Hard limit for the size of the data, bytes; -1 for none. */
  get byteHardLimit(): number {
    return this.#get('byteHardLimit');
  }

  set byteHardLimit(value: number) {
    this.#values.set('byteHardLimit', value);
  }

  /** Returns count and bytes first, then the other pairs sorted by name. */
  toString(): string {
    const others = [...this.#values.keys()].filter((key) => key !== 'count' && key !== 'bytes');
    const rest = others.sort().map((key) => `;${key}=${this.#values.get(key)}`);
    return `count=${this.count},bytes=${this.bytes}${rest.length === 0 ? '' : '='}${rest.join('')}`;
  }

  /** Returns the text as data of a znode. */
  toBytes(): Uint8Array {
    return utf8(this.toString());
  }

  #get(key: string): number {
    return this.#values.get(key) ?? -1;
  }
}

/** Size of the longest valid text, bytes. Four pairs need about 120. */
export const statsTextBytesMax = 1024;

/** Splits like Java's `String.split`, which drops empty parts at the end. */
function split(text: string, separator: RegExp): string[] {
  const parts = text.split(separator);
  while (parts.at(-1) === '') parts.pop();
  return parts;
}

function pairsOf(data: Uint8Array): string[] {
  return split(decodeUtf8(data, 0, data.length), /[,;]+/);
}

function isValidPair(pair: string): boolean {
  const [key, value] = split(pair, /=/);
  if (key === '' || value === undefined) return false;
  if (value === '') return true;
  return /^[+-]?\d+$/.test(value) && BigInt.asIntN(64, BigInt(value)) === BigInt(value);
}
