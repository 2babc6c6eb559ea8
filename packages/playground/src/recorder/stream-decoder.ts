import { FrameDecoder, JuteError, JuteReader } from '@meerkat/protocol';
import type { MessageContent } from '../recording/events.ts';
import { limits } from '../recording/limits.ts';

/** Turns the bytes of both directions of a stream into messages. */
export interface StreamDecoder {
  /**
   * Returns the messages that one write completes.
   * @throws JuteError if the bytes break the protocol
   */
  decode(bytes: Uint8Array, isFromDialler: boolean): MessageContent[];
}

/** Splits both directions of a stream into frames that start with their length. */
export class Frames {
  readonly #fromDialler = new FrameDecoder(limits.messageBytesMax);
  readonly #toDialler = new FrameDecoder(limits.messageBytesMax);

  /**
   * Returns the frames that the bytes complete.
   * @throws JuteError for an invalid length
   */
  split(chunk: Uint8Array, isFromDialler: boolean): JuteReader[] {
    const frames: JuteReader[] = [];
    (isFromDialler ? this.#fromDialler : this.#toDialler).push(chunk, 0, chunk.length, {
      onFrame: (bytes, start, end) => {
        frames.push(new JuteReader(bytes.slice(start, end), 0, end - start));
        return true;
      },
      onBadLength: (length) => {
        throw new JuteError(`A frame has ${length} bytes`);
      },
    });
    return frames;
  }
}
