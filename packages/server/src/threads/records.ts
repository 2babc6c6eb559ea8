import type { Id } from '@meerkat/protocol';
import type { Expiry } from '../base/client-stream.ts';

/** The kinds of records between the engine's thread and an I/O thread. */
export const Kind = {
  /** Bytes of a stream. */
  bytes: 0,
  /** Another `ioCreditBytes` of a stream were consumed, by the engine or by the socket. */
  credit: 1,
  /** No more bytes follow. The other side closes the stream after the earlier ones. */
  end: 2,
  /** To the I/O thread: close the socket at once. From it: the socket is closed. */
  close: 3,
  /** A part of a message in JSON. */
  messagePart: 4,
  /** The message is complete. */
  messageEnd: 5,
  /** Asks for a lent socket. No bytes follow before the answer: `released`, `kept` or `close`. */
  recall: 6,
  /** The I/O thread has sent all bytes and closed its descriptor. The last record of a stream. */
  released: 7,
  /** The I/O thread keeps the socket, because it has unsent bytes. */
  kept: 8,
  /** No descriptor was free for the socket. The I/O thread waits for `recall` or `close`. */
  missing: 9,
  /** Bytes that the I/O thread cannot send, because the socket is missing. */
  returned: 10,
} as const;

/** The values that the program of an I/O thread exchanges with the engine's thread. */
export interface ProgramTypes {
  /** Given once, at the start. */
  readonly settings: unknown;
  /** Accompanies each socket. */
  readonly origin: unknown;
  /** State that can change. Each value replaces the previous one. */
  readonly update: unknown;
  /** Sent by the program. */
  readonly report: unknown;
}

/** A message to an I/O thread. */
export type Command<Types extends ProgramTypes> =
  /** Describes the next socket in the socket channel. */
  | { readonly type: 'open'; readonly stream: number; readonly origin: Types['origin'] }
  | { readonly type: 'update'; readonly update: Types['update'] }
  | { readonly type: 'ping' | 'exit' };

/** A message from an I/O thread. */
export type Notice<Report> =
  | { readonly type: 'ready' }
  /** Precedes the first bytes of a stream. */
  | {
      readonly type: 'peer';
      readonly stream: number;
      readonly secure: boolean;
      readonly identities: readonly Id[];
      readonly expiry?: Expiry | undefined;
      readonly certificateClient?: string | undefined;
    }
  | { readonly type: 'report'; readonly report: Report };

/** The `workerData` of an I/O thread. */
export interface ThreadData<Types extends ProgramTypes> {
  readonly toThread: SharedArrayBuffer;
  readonly fromThread: SharedArrayBuffer;
  /** The numbers that the thread publishes without waking the engine's thread, by `Gauge`. */
  readonly gauges: Int32Array;
  readonly channelPath: string;
  readonly settings: Types['settings'];
}

/** The places of the published numbers. */
export const Gauge = {
  /** The streams that the program is setting up. */
  unfinished: 0,
  /** Those of them that only wait for the processor. */
  waiting: 1,
  /** The sockets that have arrived so far, modulo 2^32. */
  received: 2,
} as const;
