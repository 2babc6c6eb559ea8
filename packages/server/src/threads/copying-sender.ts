import type { ClientStream } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';

/**
 * Sends bytes that are valid only during the call. Node allocates each long `Buffer` separately,
 * which costs more than encrypting it, so one buffer is reused until a stream keeps it.
 */
export class CopyingSender {
  #buffer: Buffer | null = null;

  /** Sends a copy of `bytes[0, end)`. */
  send(stream: Pick<ClientStream, 'send' | 'unsentBytes'>, bytes: Uint8Array, end: number): void {
    const source = bytes.subarray(0, end);
    // A stream with unsent bytes would keep a whole buffer for each further write.
    if (end < Buffer.poolSize / 2 || end > bufferBytes || stream.unsentBytes > 0) {
      stream.send(Buffer.from(source));
      return;
    }
    this.#buffer ??= Buffer.allocUnsafeSlow(bufferBytes);
    this.#buffer.set(source);
    if (!stream.send(this.#buffer.subarray(0, end))) this.#buffer = null;
  }
}

const bufferBytes = serverLimits.ioCreditBytes;
