import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { PeerCertificate, Refusal } from '@meerkat/security/tls';
import { type ClientStream, type StreamReceiver, tlsFirstByte } from '../../base/client-stream.ts';
import { clientOfCertificate } from '../../base/init-certificates.ts';
import { serverLimits } from '../../base/limits.ts';
import type { DeadlineQueue } from '../../listener/deadline-queue.ts';
import type { Negotiation } from '../../listener/negotiating-stream.ts';
import { SocketStream } from '../../listener/socket-stream.ts';
import { clientExpiryOf } from './expiry-rules.ts';
import type { HandshakeSteps, SteppedHandshake } from './handshake-steps.ts';
import type { Handshaker } from './handshaker.ts';
import { refusalFor, refusalForPlain, refusals } from './refusals.ts';
import { TlsStream } from './tls-stream.ts';

/**
 * Takes a connection from its first byte to a verified peer, or closes it. No byte of a TLS client
 * reaches the engine before its certificate is verified.
 */
export class ClientHandshake implements Negotiation, StreamReceiver, SteppedHandshake {
  readonly address: string;
  /** The plain socket, and TLS over it from the start of the handshake. */
  stream: ClientStream;
  readonly #host: HandshakeHost;
  readonly #socket: Socket;
  #receiver: StreamReceiver | null = null;
  #phase: 'hello' | 'queued' | 'handshake' | 'open' | 'closed' = 'hello';
  #hello: Buffer;
  #nextStep = (): void => this.#start();

  /** @param received the bytes that were read from the socket before */
  constructor(host: HandshakeHost, socket: Socket, address: string, received: Buffer) {
    this.#host = host;
    this.#socket = socket;
    this.stream = new SocketStream(socket);
    this.address = address;
    this.#hello = received;
  }

  /** Waits for the first byte. The receiver gets only the bytes of an admitted client. */
  listen(receiver: StreamReceiver): void {
    this.#receiver = receiver;
    this.#host.unfinished.add(this);
    this.#host.deadlines.add(this);
    this.stream.start(this);
    if (this.#hello.length > 0) this.#checkHello({ isPrompt: true });
  }

  /** Reading continues in the queue, so that no work is done for a client that has left. */
  onBytes(bytes: Uint8Array, end: number): void {
    if (this.#phase !== 'hello' && this.#phase !== 'queued') return;
    this.#hello = Buffer.concat([this.#hello, bytes.subarray(0, end)]);
    this.#checkHello({ isPrompt: false });
  }

  onDrain(): void {}

  onClose(): void {
    this.#end();
    this.#receiver?.onClose();
  }

  #start(): void {
    // The client has just left, and `onClose` follows.
    if (!this.#socket.readable) return;
    if (this.#host.handshaker.refuses(this.address)) return this.refuse(refusals.penalty);
    this.#phase = 'handshake';
    this.#host.deadlines.add(this);
    const socket = this.#host.handshaker.accept(this.#socket, this.#hello, {
      address: this.address,
      schedule: (step) => {
        this.#nextStep = step;
        this.#host.steps.onReady(this);
      },
    });
    const stream = new TlsStream(socket);
    this.#hello = noBytes;
    this.stream = stream;
    socket.on('error', (error: Error) => this.refuse(refusalFor(error)));
    socket.once('secure', () => void this.#verify(socket, stream));
    stream.start(this);
  }

  step(): void {
    this.#nextStep();
  }

  /** Closes the connection and reports the reason, unless the handshake has ended. */
  refuse(refusal: Refusal, subject?: string): void {
    if (this.#phase === 'open' || this.#phase === 'closed') return;
    this.#end();
    this.#host.onRefused(this.address, refusal, subject);
    this.stream.destroy();
  }

  #checkHello({ isPrompt }: { isPrompt: boolean }): void {
    if (this.#hello[0] !== tlsFirstByte) return this.refuse(refusalForPlain(this.#hello));
    if (this.#hello.length > serverLimits.tlsHelloBytesMax) return this.refuse(refusals.longHello);
    if (this.#phase === 'queued' || !hasWholeRecord(this.#hello)) return;
    this.#phase = 'queued';
    this.#host.deadlines.remove(this);
    if (!this.#host.steps.add(this, isPrompt)) this.refuse(refusals.queueFull);
  }

  async #verify(socket: TLSSocket, stream: TlsStream): Promise<void> {
    // Revocation checks have their own time limit.
    this.#leaveQueues();
    const { certificate, refusal } = await this.#host.handshaker.verify(socket);
    const subject = certificate?.subject;
    if (refusal !== null) return this.refuse(refusal, subject);
    if (!this.#fitsAddress(certificate)) return this.refuse(refusals.otherHost, subject);
    if (this.#phase === 'closed') return;
    this.#phase = 'open';
    const lifetime = certificate && this.#host.handshaker.context.lifetimeOf(socket, certificate);
    if (lifetime !== null) stream.expiry = clientExpiryOf(lifetime, Date.now());
    stream.certificateClient = clientOfCertificate(certificate);
    stream.admit(this.#receiver, subject === undefined ? [] : [{ scheme: 'x509', id: subject }]);
  }

  #fitsAddress(certificate: PeerCertificate | null): boolean {
    const { hostnameVerification, clientHostnameVerification } = this.#host.handshaker.settings;
    if (certificate === null || !hostnameVerification || !clientHostnameVerification) return true;
    return certificate.hasHost(this.address);
  }

  #end(): void {
    if (this.#phase === 'handshake') this.#host.onFailed();
    this.#phase = 'closed';
    this.#leaveQueues();
  }

  #leaveQueues(): void {
    this.#host.unfinished.delete(this);
    this.#host.steps.remove(this);
    this.#host.deadlines.remove(this);
  }
}

/** The parts that all handshakes share. */
export interface HandshakeHost {
  readonly handshaker: Handshaker;
  readonly steps: HandshakeSteps;
  readonly deadlines: DeadlineQueue<ClientHandshake>;
  /** The handshakes that may still need processor time. */
  readonly unfinished: Set<ClientHandshake>;
  /** A handshake has started, and has ended without an admitted client. */
  onFailed(): void;
  /** @param subject the name that the client's certificate claims */
  onRefused(address: string, refusal: Refusal, subject: string | undefined): void;
}

const noBytes = Buffer.alloc(0);

/** A record begins with its type, two bytes of version and two of length (RFC 8446, 5.1). */
function hasWholeRecord(bytes: Buffer): boolean {
  return bytes.length >= 5 && bytes.length >= 5 + bytes.readUInt16BE(3);
}
