/**
 * An *inquiry* is a stream to the election port of another member on which this one asks questions,
 * one at a time. It has the TLS and SASL of the members' other links, so it needs no further port
 * or certificate. Being separate from those links, a long answer never delays a vote or a proposal.
 *
 * After the engine's first message, both sides send frames: a length, then UTF-8 text. A question
 * that takes time is first confirmed with an empty frame. `null` is the answer to an unknown one.
 */
import type { PeerNetwork, PeerStreamEvents, PeerStreamId } from '@meerkat/engine';
import { FrameDecoder } from '@meerkat/protocol';

/** One end of an inquiry. */
export class Inquiry implements PeerStreamEvents {
  stream: PeerStreamId = 0;
  onOpened: () => void = () => {};
  onText: (text: string) => void = () => {};
  onClosed: (reason: string) => void = () => {};
  readonly #network: PeerNetwork;
  readonly #decoder: FrameDecoder;

  /** @param frameBytesMax the length of a received frame */
  constructor(network: PeerNetwork, frameBytesMax: number) {
    this.#network = network;
    this.#decoder = new FrameDecoder(frameBytesMax);
  }

  send(text: string): void {
    const frame = Buffer.allocUnsafe(4 + Buffer.byteLength(text));
    frame.writeInt32BE(frame.write(text, 4));
    this.#network.send(this.stream, frame, 0, frame.length);
  }

  close(): void {
    this.onText = () => {};
    this.#network.destroy(this.stream);
  }

  onPeerOpened(): void {
    this.onOpened();
  }

  onPeerBytes(_stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void {
    this.#decoder.push(bytes, start, end, {
      onFrame: (frame, from, to) => {
        this.onText(Buffer.from(frame.buffer, frame.byteOffset + from, to - from).toString());
        return true;
      },
      onBadLength: () => this.close(),
    });
  }

  onPeerDrained(): void {}

  onPeerClosed(_stream: PeerStreamId, reason: string): void {
    this.onClosed(reason);
  }
}

/**
 * The result of a question. `unsupported`: the member cannot be asked in this way, like one that
 * runs ZooKeeper, or does not know the question.
 */
export type InquiryResult<Answer = string> = { answer: Answer } | 'unsupported' | 'unreachable';

/** The answer to an unknown question. */
export const noAnswer = 'null';

/** Asks for the backup store that a member has joined. Earlier releases expect JSON. */
export const backupQuestion = '["backup"]';

/** Asks how much data fits into the memory of a member. */
export const roomQuestion = '["room"]';

/** Asks for the zxid of the rules that a member enforces. */
export const rulesQuestion = '["rules"]';

/** Asks for the data from which a member would accept a loss. */
export const lossQuestion = '["loss"]';
