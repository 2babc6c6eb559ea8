import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { PeerCertificate, Refusal } from '@meerkat/tls';
import { serverLimits } from '../../base/limits.ts';
import {
  type ClientStream,
  type StreamReceiver,
  tlsFirstByte,
} from '../../listener/client-stream.ts';
import type { DeadlineQueue } from '../../listener/deadline-queue.ts';
import { SocketStream } from '../../listener/socket-stream.ts';
import { setReceiver } from '../../listener/static-buffer-socket.ts';
import type { HandshakeQueue, QueuedHandshake } from './handshake-queue.ts';
import { refusalFor, refusals } from './refusals.ts';
import type { TlsEndpoint } from './tls-endpoint.ts';
import { TlsStream } from './tls-stream.ts';

/** Takes a connection from its first byte to a verified peer, or closes it. */
export class ClientHandshake implements StreamReceiver, QueuedHandshake {
  readonly address: string;
  /** The plain socket, and TLS over it from the start of the handshake. */
  stream: ClientStream;
  readonly #host: HandshakeHost;
  readonly #allowsPlain: boolean;
  #socket: Socket;
  #receiver: StreamReceiver | null = null;
  #phase: 'firstByte' | 'hello' | 'queued' | 'handshake' | 'open' | 'closed' = 'firstByte';
  #hello = noBytes;

  /** @param allowsPlain whether the client may do without TLS */
  constructor(host: HandshakeHost, socket: Socket, address: string, allowsPlain: boolean) {
    this.#host = host;
    this.#socket = socket;
    this.stream = new SocketStream(socket);
    this.address = address;
    this.#allowsPlain = allowsPlain;
  }

  /** Waits for the first byte. The receiver gets only the bytes of an admitted client. */
  listen(receiver: StreamReceiver): void {
    this.#receiver = receiver;
    if (!this.#allowsPlain) this.#host.deadlines.add(this);
    this.stream.start(this);
  }

  onBytes(bytes: Uint8Array, end: number): void {
    if (this.#phase === 'firstByte') this.#onFirstByte(bytes[0]);
    if (this.#phase === 'open') this.#receiver?.onBytes(bytes, end);
    else if (this.#phase === 'hello' || this.#phase === 'queued')
      this.#onHello(bytes.subarray(0, end));
  }

  onDrain(): void {
    this.#receiver?.onDrain();
  }

  onClose(): void {
    this.#phase = 'closed';
    this.#leaveQueues();
    this.#receiver?.onClose();
  }

  start(): void {
    // The client has just left, and `onClose` follows.
    if (!this.#socket.readable) return;
    if (this.#host.endpoint.refuses(this.address)) return this.refuse(refusals.penalty);
    this.#phase = 'handshake';
    this.#host.deadlines.add(this);
    setReceiver(this.#socket, null);
    const socket = this.#host.endpoint.accept(this.#socket, this.#hello, this.address);
    const stream = new TlsStream(socket);
    this.#hello = noBytes;
    this.#socket = socket;
    this.stream = stream;
    socket.on('error', (error: Error) => this.refuse(refusalFor(error)));
    socket.once('secure', () => void this.#verify(socket, stream));
    stream.start(this);
  }

  setReading(reading: boolean): void {
    if (reading) this.#socket.resume();
    else this.#socket.pause();
  }

  /** Closes the connection and reports the reason, unless the handshake has ended. */
  refuse(refusal: Refusal, subject?: string): void {
    if (this.#phase === 'open' || this.#phase === 'closed') return;
    this.#phase = 'closed';
    this.#leaveQueues();
    this.#host.onRefused(this.address, refusal, subject);
    this.stream.destroy();
  }

  #onFirstByte(byte: number | undefined): void {
    if (byte === tlsFirstByte) {
      this.#phase = 'hello';
      this.#host.deadlines.add(this);
    } else if (this.#allowsPlain) {
      this.#phase = 'open';
    } else {
      this.refuse(refusals.plain);
    }
  }

  /** Reading continues in the queue, so that no work is done for a client that has left. */
  #onHello(bytes: Uint8Array): void {
    if (this.#hello.length + bytes.length > serverLimits.tlsHelloBytesMax)
      return this.refuse(refusals.longHello);
    this.#hello = Buffer.concat([this.#hello, bytes]);
    if (this.#phase === 'queued' || !hasWholeRecord(this.#hello)) return;
    this.#phase = 'queued';
    this.#host.deadlines.remove(this);
    if (!this.#host.queue.add(this)) this.refuse(refusals.queueFull);
  }

  async #verify(socket: TLSSocket, stream: TlsStream): Promise<void> {
    // Revocation checks need no slot, and have their own time limit.
    this.#leaveQueues();
    const { certificate, refusal } = await this.#host.endpoint.verify(socket);
    const subject = certificate?.subject;
    if (refusal !== null) return this.refuse(refusal, subject);
    if (!this.#fitsAddress(certificate)) return this.refuse(refusals.otherHost, subject);
    if (this.#phase === 'closed') return;
    this.#phase = 'open';
    stream.admit(subject === undefined ? [] : [{ scheme: 'x509', id: subject }]);
  }

  #fitsAddress(certificate: PeerCertificate | null): boolean {
    const { hostnameVerification, clientHostnameVerification } = this.#host.endpoint.settings;
    if (certificate === null || !hostnameVerification || !clientHostnameVerification) return true;
    return certificate.hasHost(this.address);
  }

  #leaveQueues(): void {
    this.#host.queue.remove(this);
    this.#host.deadlines.remove(this);
  }
}

/** The parts that all handshakes share. */
export interface HandshakeHost {
  readonly endpoint: TlsEndpoint;
  readonly queue: HandshakeQueue;
  readonly deadlines: DeadlineQueue<ClientHandshake>;
  /** @param subject the name that the client's certificate claims */
  onRefused(address: string, refusal: Refusal, subject: string | undefined): void;
}

const noBytes = Buffer.alloc(0);

/** A record begins with its type, two bytes of version and two of length (RFC 8446, 5.1). */
function hasWholeRecord(bytes: Buffer): boolean {
  return bytes.length >= 5 && bytes.length >= 5 + bytes.readUInt16BE(3);
}
