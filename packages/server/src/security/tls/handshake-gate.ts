import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { serverLimits } from '../../base/limits.ts';
import { type FedTls, HandFedTls, type StartTls } from '../../runtime/hand-fed-tls.ts';
import { RelayedTls } from './relayed-tls.ts';

/**
 * Controls how many bytes of a handshake OpenSSL gets, and when. By itself, Node would read and
 * check a chain of 100 KB without any callback. After the handshake, the gate is out of the way.
 * A TLS connection cannot change its thread, so a forged chain would delay all clients there. The
 * gate is always on, so that its limits hold for the first attacker too. Windows has no socket
 * descriptors, so only the first message is rationed there.
 *
 * Node cannot report that a socket is readable without reading it, so the gate polls. The intervals
 * grow with the wait, so that a silent peer costs less than the first step of its handshake.
 */
export class HandshakeGate {
  /** Number of bytes that OpenSSL has received during the handshake. */
  fedBytes = 0;
  readonly secured: TLSSocket;
  readonly #tls: FedTls;
  /** Null after the handshake. */
  #guard: GateGuard | null;
  /** Bytes that OpenSSL has not seen. No more are read while there are some. */
  #held: Buffer;
  #timer: NodeJS.Timeout | undefined;

  /** @param received the bytes that were read from the socket before */
  constructor(plain: Socket, startTls: StartTls, received: Uint8Array, guard: GateGuard) {
    this.#guard = guard;
    // Node would pass the bytes that the socket has read ahead to OpenSSL by itself.
    const ahead =
      plain.readableLength > 0 ? [plain.pause().read(plain.readableLength) as Buffer] : [];
    this.#held = Buffer.concat([received, ...ahead]);
    this.#tls = HandFedTls.supports(plain)
      ? new HandFedTls(plain, startTls)
      : new RelayedTls(plain, startTls);
    this.secured = this.#tls.secured;
    this.secured.once('secure', () => this.#open()).once('close', () => clearTimeout(this.#timer));
    process.nextTick(() => this.#poll(0));
  }

  /** Passes the waiting bytes to OpenSSL, which does all its work on them during the call. */
  feed(): void {
    if (this.secured.destroyed || this.#guard === null) return;
    // Requests may follow the handshake in the same read, so more bytes are no error yet.
    const allowed = this.#held.subarray(0, this.#guard.bytesMax - this.fedBytes);
    this.#held = this.#held.subarray(allowed.length);
    this.fedBytes += allowed.length;
    this.#tls.feed(allowed);
    if (this.#held.length > 0) this.#guard?.onTooLong();
    else this.#pollLater(0);
  }

  #pollLater(waitedMs: number): void {
    const { share, intervalMsMax } = serverLimits.tlsPoll;
    const delayMs = Math.min(Math.ceil(waitedMs * share) || 1, intervalMsMax);
    clearTimeout(this.#timer);
    if (this.#guard === null || this.secured.destroyed) return;
    this.#timer = setTimeout(() => this.#poll(waitedMs + delayMs), delayMs);
  }

  #poll(waitedMs: number): void {
    if (this.secured.destroyed) return;
    let bytes: Buffer | null;
    try {
      bytes = this.#held.length > 0 ? this.#held : this.#tls.read();
    } catch (error) {
      return void this.secured.destroy(error as Error);
    }
    if (bytes === null) return this.#pollLater(waitedMs);
    // The socket reports the end of the connection itself.
    if (bytes.length === 0) return this.#tls.release();
    this.#held = bytes;
    this.#guard?.onWaiting();
  }

  #open(): void {
    this.#guard = null;
    clearTimeout(this.#timer);
    // OpenSSL may still be at work on earlier bytes.
    process.nextTick(() => {
      if (this.secured.destroyed) return;
      this.#tls.feed(this.#held);
      this.#held = noBytes;
      this.#tls.release();
    });
  }
}

/** Decides about the bytes of a handshake. */
export interface GateGuard {
  /** Includes the bytes that were read before. */
  readonly bytesMax: number;
  /** Bytes wait for a call of `feed`, now or later. */
  onWaiting(): void;
  /** The handshake needs more bytes than it may have. */
  onTooLong(): void;
}

const noBytes = Buffer.alloc(0);
