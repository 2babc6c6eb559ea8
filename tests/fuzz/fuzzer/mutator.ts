import { SeededRandom } from '#packages/world/src/ports/seeded-random.ts';

/** Limit for the length of an input. */
export const inputBytesMax = 16 * 1024;

/** An input with its result. */
export interface Sample {
  readonly input: Buffer;
  readonly isAccepted: boolean;
  /** The work that it takes. */
  readonly steps: number;
}

/** Makes new inputs from those that have reached new code, with the mutations of AFL. */
export class Mutator {
  readonly #random: SeededRandom;
  readonly #words: readonly Buffer[];
  readonly #corpus: Sample[] = [];
  /** The accepted part of the corpus. Most of the rest fails at an early check. */
  readonly #accepted: Sample[] = [];

  constructor(seed: number, words: readonly string[]) {
    this.#random = new SeededRandom(seed);
    this.#words = words.map((word) => Buffer.from(word, 'latin1'));
  }

  /** Adds an input to the corpus. */
  keep(sample: Sample): void {
    this.#corpus.push(sample);
    if (sample.isAccepted) this.#accepted.push(sample);
  }

  /** Returns an input of the corpus with a few mutations. Prefers accepted and cheap inputs. */
  next(): Buffer {
    const from =
      this.#accepted.length > 0 && this.#random.percent(60) ? this.#accepted : this.#corpus;
    const [one, other] = [this.#pick(from), this.#pick(from)];
    let { input } = one.steps <= other.steps ? one : other;
    do input = this.#mutate(input);
    while (this.#random.percent(50));
    return input.subarray(0, inputBytesMax);
  }

  #mutate(input: Buffer): Buffer {
    const random = this.#random;
    const at = random.below(input.length + 1);
    const replace = (length: number, bytes: Buffer): Buffer =>
      Buffer.concat([input.subarray(0, at), bytes, input.subarray(at + length)]);
    const kind = random.below(100);
    if (kind < 15) return replace(1, Buffer.of(random.below(256)));
    if (kind < 25) return replace(1, Buffer.of((input[at] ?? 0) ^ (1 << random.below(8))));
    if (kind < 40) return replace(1, Buffer.of((input[at] ?? 0) + random.below(17) - 8));
    if (kind < 50) return replace(this.#length(), Buffer.of());
    if (kind < 52) return input.subarray(0, at);
    const piece = this.#piece(input);
    if (kind < 75) return replace(piece.length, piece);
    if (kind < 90) return replace(0, piece);
    if (kind < 99) return replace(this.#length(), piece);
    return replace(0, Buffer.from(piece.toString('latin1').repeat(this.#length()), 'latin1'));
  }

  /** A word, a boundary value, or a part of this or another input. */
  #piece(input: Buffer): Buffer {
    const kind = this.#random.below(4);
    if (kind === 0 && this.#words.length > 0) return this.#pick(this.#words);
    if (kind <= 1) return this.#pick(boundaries);
    const source = kind === 2 ? input : this.#pick(this.#corpus).input;
    const start = this.#random.below(source.length + 1);
    return source.subarray(start, start + this.#length());
  }

  /** From 1 to 256, mostly small. */
  #length(): number {
    return 1 + this.#random.below(1 << this.#random.below(9));
  }

  #pick<T>(from: readonly T[]): T {
    return from[this.#random.below(from.length)] as T;
  }
}

/** Values at which parsers tend to fail: big-endian and decimal numbers, special characters. */
const boundaries = [
  ...'00 7f 80 ff 00000000 00000001 000fffff 00100000 7fffffff 80000000 fffffffe ffffffff'
    .concat(' 0000000000000000 001fffffffffffff 7fffffffffffffff 8000000000000000 ffffffffffffffff')
    .split(' ')
    .map((hex) => Buffer.from(hex, 'hex')),
  ...[
    '0',
    '-1',
    '65536',
    '2147483648',
    '9007199254740993',
    '__proto__',
    '\n',
    '\\',
    '"',
    '/',
    '😀',
  ].map((text) => Buffer.from(text)),
];
