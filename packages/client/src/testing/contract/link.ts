import { OpCode } from '@meerkat/protocol';
import type { Clock, HostPort, Stream, StreamHandler, Transport } from '../../base/ports.ts';

/** The network between one client and any server. It can delay replies, hold them up, and fail. */
export class Link implements Transport {
  /** The size of the replies and events so far. */
  receivedBytes = 0;
  /** The delay of replies and watch events. */
  delayMs = 0;
  /** The number of replies and events that still get through. The others wait for `restore`. */
  framesLeft = Infinity;
  /** Whether the last request may delete a znode. */
  isDeleting = false;
  /** Set whenever the client dials or writes. */
  isUsed = false;
  readonly #transport: Transport;
  readonly #clock: Clock;
  #stream: LinkStream | null = null;
  #isDown = false;

  constructor(transport: Transport, clock: Clock) {
    this.#transport = transport;
    this.#clock = clock;
  }

  dial(server: HostPort, handler: StreamHandler): Stream {
    const stream = new LinkStream(this, this.#clock, handler);
    if (this.#isDown) queueMicrotask(() => stream.cut());
    else stream.open(this.#transport, server);
    this.isUsed = true;
    this.#stream = stream;
    return stream;
  }

  /** Breaks the connection, and refuses new ones. */
  cut(): void {
    this.#isDown = true;
    this.#stream?.cut();
  }

  /** Ends an outage. The client gets the replies that were held up before this call returns. */
  restore(): void {
    this.#isDown = false;
    this.framesLeft = Infinity;
    this.#stream?.deliver();
  }

  /** Waits until the link has everything that the server has to send so far. */
  async drain(): Promise<void> {
    await this.#stream?.drain();
  }
}

class LinkStream implements Stream {
  readonly unsentBytes = 0;
  readonly #link: Link;
  readonly #clock: Clock;
  readonly #handler: StreamHandler;
  readonly #frames: { readonly bytes: Uint8Array; readonly dueMs: number }[] = [];
  #inner: Stream | null = null;
  #input = Buffer.alloc(0);
  #phase: 'handshake' | 'open' | 'closed' = 'handshake';
  #onDrained = (): void => {};

  constructor(link: Link, clock: Clock, handler: StreamHandler) {
    this.#link = link;
    this.#clock = clock;
    this.#handler = handler;
  }

  open(transport: Transport, server: HostPort): void {
    this.#inner = transport.dial(server, {
      onOpen: () => this.#handler.onOpen(),
      onBytes: (bytes) => this.#onBytes(bytes),
      onDrained: () => {},
      onClosed: () => this.cut(),
    });
  }

  write(bytes: Uint8Array): boolean {
    this.#link.isUsed = true;
    const frames = Buffer.from(bytes);
    for (let at = 0; at + 12 <= frames.length; at += 4 + frames.readInt32BE(at)) {
      const opcode = frames.readInt32BE(at + 8);
      if (opcode === OpCode.ping) continue;
      this.#link.isDeleting = opcode === OpCode.multi || opcode === OpCode.delete;
    }
    this.#inner?.write(frames);
    return true;
  }

  close(): void {
    this.#phase = 'closed';
    this.#frames.length = 0;
    this.#inner?.close();
    this.#onDrained();
  }

  cut(): void {
    if (this.#phase === 'closed') return;
    this.close();
    this.#handler.onClosed(new Error('the link is down'));
  }

  /** Sends a read of its own: a server answers in order, and sends earlier events first. */
  async drain(): Promise<void> {
    if (this.#phase === 'closed') return;
    if (this.#phase === 'open') this.#inner?.write(probe);
    await new Promise<void>((resolve) => {
      this.#onDrained = resolve;
    });
  }

  deliver(): void {
    for (let frame = this.#frames[0]; frame !== undefined; frame = this.#frames[0]) {
      if (this.#link.framesLeft === 0 || frame.dueMs > this.#clock.nowMs()) return;
      this.#link.framesLeft -= 1;
      this.#link.receivedBytes += frame.bytes.length;
      this.#frames.shift();
      this.#handler.onBytes(frame.bytes);
    }
  }

  #onBytes(bytes: Uint8Array): void {
    if (this.#phase === 'closed') return;
    const { delayMs } = this.#link;
    this.#input = Buffer.concat([this.#input, bytes]);
    while (this.#input.length >= 4 && this.#input.length >= 4 + this.#input.readInt32BE(0)) {
      const frame = this.#input.subarray(0, 4 + this.#input.readInt32BE(0));
      this.#input = this.#input.subarray(frame.length);
      const isProbe = frame.readInt32BE(4) === probeXid;
      if (isProbe || this.#phase === 'handshake') this.#onDrained();
      this.#phase = 'open';
      if (isProbe) continue;
      const dueMs = this.#clock.nowMs() + delayMs;
      const hasTimer = delayMs === 0 || this.#frames.at(-1)?.dueMs === dueMs;
      if (!hasTimer) this.#clock.startTimer(delayMs, () => this.deliver());
      this.#frames.push({ bytes: new Uint8Array(frame), dueMs });
    }
    this.deliver();
  }
}

const probeXid = 0x7fffffff;

/** `exists('/')`: the length, the xid, the opcode, the path with its length, and no watch. */
const probe = Buffer.alloc(18);
for (const [at, value] of [14, probeXid, OpCode.exists, 1].entries())
  probe.writeInt32BE(value, 4 * at);
probe.write('/', 16);
