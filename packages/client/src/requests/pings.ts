import { type JuteWriter, OpCode, SpecialXid } from '@meerkat/protocol';
import { Ring } from '../base/ring.ts';
import type { Operation } from '../operations/operation.ts';
import { noTarget, type PendingRequest, Request } from './request.ts';
import type { RequestQueue } from './request-queue.ts';

/** The unanswered pings: those that keep the session alive, and those of `ZooKeeper.ping`. */
export class Pings {
  readonly #unanswered = new Ring<{ sentMs: number; request: Request<null, number> | null }>();
  /** The calls that wait for the next connection. */
  readonly #deferred: Request<null, number>[] = [];

  get inFlight(): number {
    return this.#unanswered.length;
  }

  /** Creates a call that measures the duration of a ping, for `send`. */
  request(): Request<null, number> {
    return new Request(pingOperation, noTarget, null, null);
  }

  /** Sends a ping. @param request null for a ping that only keeps the session alive */
  send(queue: RequestQueue, nowMs: number, request: Request<null, number> | null): void {
    if (request !== null) request.xid = SpecialXid.ping;
    this.#unanswered.push({ sentMs: nowMs, request });
    queue.sendPacket(writePing);
  }

  /** Handles the reply to the oldest unanswered ping. */
  onReply(nowMs: number): void {
    const ping = this.#unanswered.shift();
    ping?.request?.resolve(nowMs - ping.sentMs);
  }

  /** Keeps a call for the next connection. */
  defer(request: Request<null, number>): void {
    this.#deferred.push(request);
  }

  /** Keeps the unanswered calls for the next connection. */
  deferAll(): void {
    for (let count = this.#unanswered.length; count > 0; count--) {
      const request = this.#unanswered.shift()?.request;
      if (request !== null && request !== undefined) this.defer(request);
    }
  }

  /** Removes and returns the calls that wait for a connection. */
  takeDeferred(): Request<null, number>[] {
    return this.#deferred.splice(0);
  }

  /** Passes all pending calls to `reject`, when the connection was lost. */
  rejectAll(reject: (request: PendingRequest) => void): void {
    this.deferAll();
    for (const request of this.takeDeferred()) reject(request);
  }
}

const pingOperation: Operation<null, number> = {
  opcode: OpCode.ping,
  action: 'ping the server',
  encode() {},
  decode: () => 0,
};

function writePing(writer: JuteWriter): void {
  writer.writeInt(SpecialXid.ping);
  writer.writeInt(OpCode.ping);
}
