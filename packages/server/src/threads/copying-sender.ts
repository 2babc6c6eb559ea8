import { suitsChunk, takeChunk } from '../base/chunks.ts';
import type { ClientStream } from '../base/client-stream.ts';

/**
 * Sends bytes that are valid only during the call. Node allocates each long `Buffer` separately,
 * which costs more than encrypting it, so one buffer is reused until a stream keeps it.
 */
export class CopyingSender {
  #buffer: Buffer | null = null;

  /** Sends a copy of `bytes[0, end)`. */
  send(stream: Pick<ClientStream, 'send' | 'unsentBytes'>, bytes: Uint8Array, end: number): void {
    const source = bytes.subarray(0, end);
    this.#buffer ??= takeChunk();
    // A stream with unsent bytes would keep a whole buffer for each further short write.
    const isShort = end < Buffer.poolSize / 2 || (stream.unsentBytes > 0 && !suitsChunk(end));
    if (isShort || end > this.#buffer.length) {
      stream.send(Buffer.from(source));
      return;
    }
    this.#buffer.set(source);
    if (!stream.send(this.#buffer.subarray(0, end))) this.#buffer = null;
  }
}
