import type { Socket } from 'node:net';
import { constants, getPriority, setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import type { ClientStream } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import { receiveSockets } from '../runtime/socket-channel.ts';
import { type StreamHandle, socketOver } from '../runtime/static-buffer-socket.ts';
import { Link } from './link.ts';
import { type Command, Gauge, type Notice, type ProgramTypes, type ThreadData } from './records.ts';
import { Relay } from './relay.ts';

/** The inside of an I/O thread: receives sockets, and relays the streams that a program makes. */
export class ThreadHost<Types extends ProgramTypes> {
  /** Number of records for streams so far. It changes while connected clients are served. */
  recordCount = 0;
  readonly #data = workerData as ThreadData<Types>;
  readonly #program: ThreadProgram<Types>;
  readonly #link: Link<Notice<Types['report']>, Command<Types>>;
  readonly #relays = new Map<number, Relay>();
  /** Sockets and their descriptions come separately, in the same order. One waits for the other. */
  readonly #sockets: (StreamHandle | null)[] = [];
  readonly #described: [Relay, Types['origin']][] = [];

  constructor(program: ThreadProgram<Types>) {
    this.#program = program;
    this.#link = new Link({
      outgoing: this.#data.fromThread,
      incoming: this.#data.toThread,
      receiver: this,
      // The replies to a crowd must not keep handshakes and pings waiting.
      sliceMs: serverLimits.ioReplySliceMs,
      wake: () => parentPort?.postMessage(null),
      // Immediates run after the callbacks of all sockets that are ready.
      afterBatch: setImmediate,
    });
    parentPort?.on('message', () => this.#link.onWake());
    const onReady = (): void => {
      this.#link.post({ type: 'ready' });
      if (program.hasLowPriority) lowerPriority();
    };
    receiveSockets(this.#data.channelPath, onReady, (socket) => {
      this.#sockets.push(socket);
      this.#openNext();
    });
  }

  /** See `IoThreadOptions`. */
  get settings(): Types['settings'] {
    return this.#data.settings;
  }

  /** Sends a value to the engine's thread, in order with the events of streams. */
  report(report: Types['report']): void {
    this.#link.post({ type: 'report', report });
  }

  /** Publishes the numbers of `Gauge` without waking the engine's thread. */
  setGauges(unfinished: number, waiting: number): void {
    Atomics.store(this.#data.gauges, Gauge.unfinished, unfinished);
    Atomics.store(this.#data.gauges, Gauge.waiting, waiting);
  }

  onRecord(kind: number, id: number, bytes: Uint8Array, end: number): void {
    this.recordCount += 1;
    // The stream may have closed while the record was on its way.
    this.#relays.get(id)?.onRecord(kind, bytes, end);
  }

  onMessage(command: Command<Types>): void {
    if (command.type === 'open') {
      const { stream: id, origin } = command;
      const relay = new Relay(id, this.#link, () => this.#relays.delete(id));
      this.#relays.set(id, relay);
      this.#described.push([relay, origin]);
      this.#openNext();
    } else if (command.type === 'update') {
      this.#program.onUpdate(command.update);
    } else if (command.type === 'exit') {
      // In a worker, this ends only the thread.
      process.exit();
    }
  }

  #openNext(): void {
    const [socket] = this.#sockets;
    const [described] = this.#described;
    if (socket === undefined || described === undefined) return;
    this.#sockets.shift();
    this.#described.shift();
    const [relay, origin] = described;
    if (socket === null) relay.startWithoutSocket();
    else relay.start(this.#program.open(socketOver(socket), origin));
    Atomics.add(this.#data.gauges, Gauge.received, 1);
  }
}

/** The part of an I/O thread that knows the transport. */
export interface ThreadProgram<Types extends ProgramTypes> {
  /** Whether the thread lets the engine run first when cores are scarce. */
  readonly hasLowPriority: boolean;
  /** Makes a stream of a socket that has just arrived. */
  open(socket: Socket, origin: Types['origin']): ClientStream;
  onUpdate(update: Types['update']): void;
}

/** Only Linux has a priority for each thread. */
function lowerPriority(): void {
  if (process.platform !== 'linux') return;
  try {
    setPriority(Math.min(getPriority() + serverLimits.ioNiceness, constants.priority.PRIORITY_LOW));
  } catch {
    // A sandbox may forbid the call. The thread also works at the engine's priority.
  }
}
