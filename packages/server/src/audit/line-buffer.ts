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

  /** Appends `source[start, end)` and returns true, if no format has to escape any of it. */
  appendPlain(source: Uint8Array, start: number, end: number): boolean {
    const at = this.reserve(end - start);
    const { bytes } = this;
    for (let from = start, to = at; from < end; from++, to++) {
      const byte = source[from] as number;
      if (byte < 0x20 || byte > 0x7e || byte === 0x22 || byte === 0x5c) {
        this.length = at;
        return false;
      }
      bytes[to] = byte;
    }
    return true;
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
