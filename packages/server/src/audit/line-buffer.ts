import { JuteWriter } from '@meerkat/protocol';

/** Collects lines as UTF-8. Its methods for paths and numbers create no strings. */
export class LineBuffer extends JuteWriter {
  /** Appends encoded text. */
  append(bytes: Uint8Array): void {
    const at = this.reserve(bytes.length);
    this.bytes.set(bytes, at);
  }

  appendText(text: string): void {
    this.append(Buffer.from(text));
  }

  /**
   * Appends `source[start, end)` and returns true, if no format has to escape any of it. The source
   * must be padded to a multiple of four bytes.
   */
  appendPlain(source: DataView, start: number, end: number): boolean {
    const length = end - start;
    const at = this.reserve(length + 3);
    const { view } = this;
    let special = 0;
    for (let i = 0; i < length; i += 4) {
      const word = source.getInt32(start + i, true);
      view.setInt32(at + i, word, true);
      const paddingBits = 8 * Math.max(0, i + 4 - length);
      special |= specialBytes(word) << paddingBits;
    }
    this.length = special === 0 ? at + length : at;
    return special === 0;
  }

  /** Appends a signed 32-bit integer. */
  appendDecimal(value: number): void {
    if (value < 0) return this.appendText(String(value));
    let count = 1;
    for (let rest = value; rest >= 10; rest = (rest / 10) | 0) count++;
    const at = this.reserve(count);
    for (let rest = value; count > 0; rest = (rest / 10) | 0) {
      this.bytes[at + --count] = 0x30 + (rest % 10);
    }
  }

  /** Appends the hexadecimal digits of a positive zxid. */
  appendZxid(zxid: number): void {
    const epoch = (zxid / 2 ** 32) | 0;
    this.#appendHex(epoch, 0);
    this.#appendHex(zxid | 0, epoch === 0 ? 1 : 8);
  }

  #appendHex(value: number, digitsMin: number): void {
    let count = Math.max(digitsMin, (35 - Math.clz32(value)) >> 2);
    const at = this.reserve(count);
    for (let rest = value; count > 0; rest >>>= 4) {
      const digit = rest & 15;
      this.bytes[at + --count] = digit + (digit < 10 ? 0x30 : 0x57);
    }
  }
}

/**
 * Returns the top bit of each byte that is a quote, a backslash or no printable ASCII character.
 * Bytes above a marked one may be marked too.
 */
function specialBytes(word: number): number {
  const control = word - 0x20202020;
  const high = word | (word + 0x01010101);
  const quote = (word ^ 0x22222222) - 0x01010101;
  const backslash = (word ^ 0x5c5c5c5c) - 0x01010101;
  return (control | high | quote | backslash) & 0x80808080;
}
