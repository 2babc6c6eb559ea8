import type { Stream, StreamHandler } from '@meerkat/client';
import type { SimulatedConnection } from '@meerkat/world';
import type { EnsembleTime } from './ensemble-time.ts';
import type { Member } from './member.ts';
import type { LinkOwner } from './partition.ts';

/** The two ends of a link and its state at the start. */
export interface ClientLinkOptions {
  readonly time: EnsembleTime;
  readonly member: Member;
  /** The client, by which partitions distinguish links. */
  readonly owner: LinkOwner;
  /** The client's address, for ACLs. */
  readonly address: string;
  readonly isBlocked: boolean;
  readonly onReleased: (link: ClientLink) => void;
}

/**
 * The stream of one client to one member. While a partition blocks the link, bytes of both sides
 * wait, neither side learns that the other has closed, and connecting is not answered.
 */
export class ClientLink implements Stream {
  readonly member: Member;
  readonly owner: LinkOwner;
  readonly #options: ClientLinkOptions;
  readonly #handler: StreamHandler;
  #connection: SimulatedConnection | null = null;
  #isBlocked: boolean;
  /** Whether the client has closed the link. */
  #isClosed = false;
  /** Whether the member has closed the connection. */
  #isDisconnected = false;
  #isReading = true;
  /** Bytes written while the link was blocked. */
  #pendingWrites: Uint8Array[] = [];
  #pendingBytes = 0;

  constructor(options: ClientLinkOptions, handler: StreamHandler) {
    this.member = options.member;
    this.owner = options.owner;
    this.#options = options;
    this.#handler = handler;
    this.#isBlocked = options.isBlocked;
    if (!this.#isBlocked) this.#schedule(() => this.#connect());
  }

  /** The id of the connection at the member; null before it is connected. */
  get connectionId(): number | null {
    return this.#connection?.id ?? null;
  }

  /** Whether a partition blocks the link. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  get unsentBytes(): number {
    return this.#pendingBytes;
  }

  /** Number of bytes that the member has not read. */
  get unreadBytes(): number {
    return this.#pendingBytes + (this.#connection?.unreadBytes ?? 0);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#isClosed) return true;
    if (this.#isBlocked || this.#connection === null) {
      this.#pendingWrites.push(bytes);
      this.#pendingBytes += bytes.length;
      return false;
    }
    this.#connection.send(bytes);
    this.#options.time.wake();
    return true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#connection === null || this.#isDisconnected) this.#release();
    else if (!this.#isBlocked) this.#closeConnection();
  }

  /** Pauses and resumes reading from the member. */
  setReading(isReading: boolean): void {
    this.#isReading = isReading;
    this.#connection?.setReading(isReading && !this.#isBlocked);
    this.#options.time.wake();
  }

  /** Blocks the link, or unblocks it and delivers the waiting bytes. */
  setBlocked(isBlocked: boolean): void {
    if (isBlocked === this.#isBlocked) return;
    this.#isBlocked = isBlocked;
    if (isBlocked) this.#connection?.setReading(false);
    else this.#schedule(() => this.#resume());
  }

  /** Closes the connection for both sides. */
  disconnect(): void {
    this.#connection?.cut();
  }

  #connect(): void {
    if (this.#isClosed || this.#isBlocked) return;
    const connection = this.member.connect(this.#options.address);
    if (connection === null) {
      this.#reportClosed(systemError('ECONNREFUSED', this.member));
      return;
    }
    this.#connection = connection;
    connection.onBytes = (bytes) => {
      if (!this.#isClosed) this.#handler.onBytes(bytes);
    };
    connection.onClosed = () => {
      this.#isDisconnected = true;
      this.#schedule(() => this.#onDisconnected());
    };
    connection.setReading(this.#isReading);
    this.#handler.onOpen();
    if (this.#pendingWrites.length > 0) this.#resume();
  }

  /** Continues after a partition, or after connecting. */
  #resume(): void {
    if (this.#isBlocked) return;
    if (this.#connection === null) return this.#connect();
    if (this.#isDisconnected) return this.#onDisconnected();
    const hadHeld = this.#pendingWrites.length > 0;
    for (const bytes of this.#pendingWrites.splice(0)) this.#connection.send(bytes);
    this.#pendingBytes = 0;
    this.#connection.setReading(this.#isReading);
    this.#options.time.wake();
    if (this.#isClosed) this.#closeConnection();
    else if (hadHeld) this.#handler.onDrained();
  }

  #onDisconnected(): void {
    if (this.#isClosed) return this.#release();
    // The client does not learn this while a partition blocks the link.
    if (!this.#isBlocked)
      this.#reportClosed(this.member.isUp ? null : systemError('ECONNRESET', this.member));
  }

  #closeConnection(): void {
    this.#connection?.close();
    this.#release();
    this.#options.time.wake();
  }

  #reportClosed(cause: Error | null): void {
    this.#release();
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#handler.onClosed(cause);
  }

  #release(): void {
    this.#pendingWrites = [];
    this.#pendingBytes = 0;
    this.#options.onReleased(this);
  }

  #schedule(action: () => void): void {
    this.#options.time.after(0, action);
  }
}

/** Creates an error like that of a socket. */
function systemError(code: string, member: Member): Error {
  const event = code === 'ECONNREFUSED' ? 'refused the connection' : 'reset the connection';
  return Object.assign(new Error(`${member.address} ${event}: the member is ${member.state}`), {
    code,
  });
}
