import type { Socket } from 'node:net';
import type { Id } from '@meerkat/protocol';

/**
 * The bytes between the server and one client. The code above this interface knows neither sockets
 * nor TLS. No method calls the receiver before it returns.
 */
export interface ClientStream {
  /** Whether the bytes are encrypted on the way. Final when the receiver gets the first ones. */
  readonly secure: boolean;
  /** The identities that the transport has proved. Final at the same time. */
  readonly identities: readonly Id[];
  /** Of the certificate behind these identities, if one can expire. Final at the same time. */
  readonly expiry?: Expiry | undefined;
  /** See `clientOfCertificate`. Final at the same time. */
  readonly certificateClient?: string | undefined;
  /**
   * Number of bytes that wait to be sent. It includes those in an I/O thread, so that a client that
   * does not read is disconnected wherever its socket is.
   */
  readonly unsentBytes: number;
  /** Whether a sender of much data has to wait for `onDrain`. Stays true when it is closed. */
  readonly isFull: boolean;
  /** The socket, if another thread can take it over now: plain, open, without buffered bytes. */
  readonly idleSocket?: Socket | null;
  /** Starts reading. */
  start(receiver: StreamReceiver): void;
  /** Returns true when the bytes can be reused at once; otherwise they must never change. */
  send(bytes: Buffer): boolean;
  /** Pauses or resumes calls of `onBytes`. */
  setReading(reading: boolean): void;
  /** Closes the stream after everything was sent. */
  close(): void;
  /** Closes the stream at once and drops unsent bytes. */
  destroy(): void;
}

/** The end of a certificate, in ms since 1970. */
export interface Expiry {
  readonly endMs: number;
  /** The time from which an operator has to act; null if that cannot be known. */
  readonly dueMs: number | null;
}

/** Receives the events of a stream. */
export interface StreamReceiver {
  /** `bytes[0, end)` have arrived. They are valid only during the call. */
  onBytes(bytes: Uint8Array, end: number): void;
  /** A full stream has sent everything. */
  onDrain(): void;
  /**
   * The client has closed its half of the connection, and the receiver has to close the stream
   * after its last reply. Without this method, the stream closes itself.
   */
  readonly onEnd?: (() => void) | undefined;
  /** The I/O thread of the stream has stopped responding, or responds again. May be repeated. */
  onStuck?(isStuck: boolean): void;
  /** The stream is closed. Called once, for every cause. */
  onClose(): void;
}

/** The first byte of a TLS connection. Neither a word nor a connect request begins with it. */
export const tlsFirstByte = 0x16;
