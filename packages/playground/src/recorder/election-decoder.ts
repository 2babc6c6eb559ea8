import { decodeNotification, type Notification } from '@meerkat/engine';
import { JuteError } from '@meerkat/protocol';
import type { MessageContent } from '../recording/events.ts';
import type { Vote } from '../recording/states.ts';
import { Frames, type StreamDecoder } from './stream-decoder.ts';

/** Decodes a stream to an election port. */
export class ElectionDecoder implements StreamDecoder {
  readonly #frames = new Frames();
  readonly #explain: ExplainVote;
  #isIntroduced = false;

  constructor(explain: ExplainVote) {
    this.#explain = explain;
  }

  decode(chunk: Uint8Array, isFromDialler: boolean): MessageContent[] {
    // The dialler's first write has its id and its address, and nothing else.
    if (isFromDialler && !this.#isIntroduced) {
      this.#isIntroduced = true;
      return [];
    }
    return this.#frames.split(chunk, isFromDialler).map(({ bytes }) => {
      const notification = decodeNotification(bytes, 0, bytes.length);
      if ('malformed' in notification) throw new JuteError(notification.malformed);
      const vote = this.#explain(notification, isFromDialler);
      return { channel: 'election', type: 'VOTE', ...(vote !== null && { vote }) };
    });
  }
}

/** Adds the reason to a vote, which depends on the state of its sender. */
type ExplainVote = (notification: Notification, isFromDialler: boolean) => Vote | null;
