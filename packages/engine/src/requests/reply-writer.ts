import { ErrorCode, JuteWriter, OpCode } from '@meerkat/protocol';
import type { Network } from '../base/ports.ts';
import type { ServerCounters } from '../base/server-counters.ts';
import type { TurnClock } from '../base/turn-clock.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { ClientRequest } from '../connections/client-request.ts';
import type { FairService } from '../connections/fair-service.ts';
import { OutboxPool } from '../connections/outbox.ts';
import { writeRefusedMulti } from '../transactions/multi-reply.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { isWrite } from './operations.ts';
import { multiLength } from './writes/multi-length.ts';

/** Services of `ClientIntake` that `ReplyWriter` uses. */
export interface ReplyHost {
  readonly clock: TurnClock;
  readonly counters: ServerCounters;
  readonly fairService: FairService;
  /** Whether the replies may show uncommitted transactions, and must wait. */
  readonly isHolding: boolean;
  /** Whether the lease of this member still covers a connection. If not, it is closed. */
  checkLease(connection: ClientConnection): boolean;
  close(connection: ClientConnection): void;
  /** The network has not taken all replies of a connection. */
  onSlowClient(connection: ClientConnection): void;
}

/**
 * Collects replies for each connection, and sends them with one network operation per connection
 * and turn.
 *
 * Owns the reply buffers. `UnsentReplies` limits those that the network has not taken.
 */
export class ReplyWriter {
  /** Number of frames sent: `Sent` of `srvr`. */
  framesSent = 0;
  /** Size of the last, smallest and largest reply, bytes. */
  readonly sizes = { last: -1, min: -1, max: -1 };
  /** Number of answers that were longer than `responseBytesMax` and became an error. */
  oversizedAnswers = 0;
  readonly #state: ReplicaState;
  readonly #network: Network;
  readonly #pool: OutboxPool;
  /** Bytes of events and of answers to writes since the last flush. */
  #collectedBytes = 0;
  /** The error code of the last reply. */
  #lastError: ErrorCode = ErrorCode.ok;
  /** The connections that may have an outbox, from the index `#next` on. */
  readonly #speaking: ClientConnection[] = [];
  #next = 0;
  /** The connections with `isOutboxHeld`. */
  readonly #held = new Set<ClientConnection>();
  readonly #host: ReplyHost;

  constructor(state: ReplicaState, network: Network, host: ReplyHost) {
    this.#state = state;
    this.#network = network;
    this.#pool = new OutboxPool(state.limits);
    this.#host = host;
  }

  /** Returns the buffer for the next replies to a connection. */
  outbox(connection: ClientConnection): JuteWriter {
    if (connection.outbox === null) {
      connection.outbox = this.#pool.take();
      this.#speaking.push(connection);
    }
    return connection.outbox;
  }

  /**
   * Starts a reply: writes a frame with its ReplyHeader.
   * @returns the value for `end`
   */
  begin(writer: JuteWriter, xid: number, zxid: number): number {
    const frame = writer.reserve(replyHeadBytes);
    const view = writer.view;
    view.setInt32(frame + 4, xid);
    view.setInt32(frame + 8, Math.floor(zxid / two32));
    view.setInt32(frame + 12, zxid | 0);
    return frame;
  }

  /**
   * Ends the reply that started at `frame`. Drops the body when there is an error. A read whose
   * body is longer than `responseBytesMax` becomes MARSHALLINGERROR.
   *
   * @param isExempt whether no length makes it an error, as for an applied write
   * @returns the error code that is sent
   */
  end(writer: JuteWriter, frame: number, error: ErrorCode, isExempt = false): ErrorCode {
    const bytesMax = this.#state.limits.responseBytesMax;
    let sent = error;
    if (sent !== ErrorCode.ok) {
      writer.length = frame + replyHeadBytes;
    } else if (writer.length - frame - 4 > bytesMax && !isExempt) {
      writer.length = frame + replyHeadBytes;
      sent = ErrorCode.marshallingError;
      this.oversizedAnswers++;
    }
    this.#complete(writer, frame, sent, writer.length - frame - 4);
    return sent;
  }

  /** Writes a reply that consists of a header. */
  header(connection: ClientConnection, xid: number, zxid: number, error: ErrorCode): void {
    const writer = this.outbox(connection);
    this.end(writer, this.begin(writer, xid, zxid), error);
  }

  /**
   * Sends the replies so far, and keeps later ones in the outbox until `releaseOutbox`. So a reply
   * can come between them that is sent with `sendHead` and `sendPart`.
   */
  holdOutbox(connection: ClientConnection): void {
    this.#send(connection);
    if (connection.phase === ConnectionPhase.closed) return;
    connection.isOutboxHeld = true;
    this.#held.add(connection);
  }

  /** Lets the next flush send the outbox. */
  releaseOutbox(connection: ClientConnection): void {
    connection.isOutboxHeld = false;
    this.#held.delete(connection);
    this.#speaking.push(connection);
  }

  /** Sends the start of a reply whose body has `bodyBytes`. */
  sendHead(
    connection: ClientConnection,
    xid: number,
    zxid: number,
    error: ErrorCode,
    bodyBytes: number,
  ): void {
    const writer = new JuteWriter(replyHeadBytes);
    this.#complete(writer, this.begin(writer, xid, zxid), error, replyHeadBytes - 4 + bodyBytes);
    this.sendPart(connection, writer.bytes);
  }

  /** Sends a part of that body, which must not change afterwards. */
  sendPart(connection: ClientConnection, bytes: Uint8Array): void {
    connection.transferredBytes += bytes.length;
    this.#network.send(connection.id, bytes, 0, bytes.length);
  }

  /**
   * Answers a request with an error now. ZooKeeper reports a missing permission in the results of a
   * multi, and the C client aborts its program without them. So each operation gets that error.
   */
  answerError(connection: ClientConnection, request: ClientRequest, error: ErrorCode): void {
    const hasResults = request.type === OpCode.multi && error === ErrorCode.noAuth;
    const count = hasResults ? multiLength(request.rewind()) : 0;
    const writer = this.outbox(connection);
    const frame = this.begin(writer, request.xid, this.#state.lastProcessedZxid);
    if (count > 0) writeRefusedMulti(writer, count, error);
    this.end(writer, frame, count > 0 ? ErrorCode.ok : error);
    this.answered(connection, request);
  }

  /** Counts an answered request, after its reply was written. */
  answered(connection: ClientConnection, { xid, type, receivedMs }: ClientRequest): void {
    this.countAnswer(connection, xid, type, receivedMs);
  }

  /** Like `answered`, when the bytes of the request are gone. */
  countAnswer(connection: ClientConnection, xid: number, type: OpCode, receivedMs: number): void {
    const latencyMs = this.#host.clock.nowMs > receivedMs ? this.#host.clock.nowMs - receivedMs : 0;
    const { counters } = this.#host;
    counters.answeredAfter(latencyMs, isWrite(type));
    if (this.#lastError === ErrorCode.ok || !isWrite(type)) counters.countOperation(type);
    if (type !== OpCode.ping) counters.responseBytes += this.sizes.last;
    if (connection.rules !== null && type !== OpCode.ping) {
      this.#host.fairService.chargeRules(connection, 0, this.sizes.last);
    }
    const { stats } = connection;
    stats.sent++;
    stats.lastType = type;
    stats.lastXid = xid;
    stats.lastZxid = this.#state.lastProcessedZxid;
    stats.lastResponseMs = this.#host.clock.nowMs;
    stats.lastLatencyMs = latencyMs;
    stats.answered++;
    stats.totalLatencyMs += latencyMs;
    if (latencyMs < stats.minLatencyMs) stats.minLatencyMs = latencyMs;
    if (latencyMs > stats.maxLatencyMs) stats.maxLatencyMs = latencyMs;
  }

  /** Answers a SASL request. Unlike other replies, this one has a body even with an error. */
  saslToken(
    connection: ClientConnection,
    xid: number,
    error: ErrorCode,
    token: Uint8Array | null,
  ): void {
    const writer = this.outbox(connection);
    const frame = this.begin(writer, xid, 0);
    writer.writeBuffer(token);
    this.end(writer, frame, ErrorCode.ok);
    writer.view.setInt32(frame + 16, error);
  }

  /** Resets the counters, for `srst`. */
  reset(): void {
    this.framesSent = 0;
    this.oversizedAnswers = 0;
    this.sizes.last = -1;
    this.sizes.min = -1;
    this.sizes.max = -1;
  }

  /**
   * Counts bytes in buffers that no limit restricts. One turn may send hundreds of events to
   * thousands of clients, so the collected replies are sent in between.
   */
  collected(bytes: number): void {
    this.#collectedBytes += bytes;
    if (this.#collectedBytes > this.#state.limits.collectedBytesMax) this.flush();
  }

  /** Whether the last flush has left replies for another turn. */
  get isFlushing(): boolean {
    return this.#next < this.#speaking.length;
  }

  /**
   * Sends the collected replies. One change can wake ten thousand watchers, so the end of a turn
   * gives this a time limit.
   */
  flush(durationMs: number = Number.POSITIVE_INFINITY): void {
    // They are not sent, but have the same limits.
    if (this.#held.size > 0) for (const connection of this.#held) this.#send(connection);
    const speaking = this.#speaking;
    const { clock } = this.#host;
    const endMs = speaking.length > 1 ? clock.monotonicMs() + durationMs : Number.POSITIVE_INFINITY;
    while (this.#next < speaking.length) {
      const connection = speaking[this.#next++] as ClientConnection;
      if (connection.outbox === null) continue;
      this.#send(connection);
      if (this.#next < speaking.length && clock.monotonicMs() >= endMs) break;
    }
    if (this.#next === speaking.length) this.#collectedBytes = 0;
    if (2 * this.#next < speaking.length) return;
    speaking.copyWithin(0, this.#next).length -= this.#next;
    this.#next = 0;
  }

  /** Sends the replies of one connection. */
  sendNow(connection: ClientConnection): void {
    this.#send(connection);
  }

  /** Drops the replies of a connection that is gone. */
  forget(connection: ClientConnection): void {
    if (connection.outbox !== null) this.#pool.release(connection.outbox);
    connection.outbox = null;
  }

  #send(connection: ClientConnection): void {
    const writer = connection.outbox;
    if (writer === null) return;
    if (writer.length === 0) return this.forget(connection);
    // During a hold, only a limit of memory asks for this.
    if (this.#host.isHolding) return this.#host.close(connection);
    if (!this.#host.checkLease(connection)) return;
    if (connection.isOutboxHeld) return this.#host.onSlowClient(connection);
    connection.outbox = null;
    connection.transferredBytes += writer.length;
    connection.sendCount++;
    const reusable = this.#network.send(connection.id, writer.bytes, 0, writer.length);
    if (reusable) this.#pool.release(writer);
    if (this.#network.unsentBytes(connection.id) > 0) this.#host.onSlowClient(connection);
  }

  /** Fills in the head of a reply, and counts it. */
  #complete(writer: JuteWriter, frame: number, error: ErrorCode, length: number): void {
    writer.view.setInt32(frame, length);
    writer.view.setInt32(frame + 16, error);
    this.#lastError = error;
    this.framesSent++;
    const { sizes } = this;
    sizes.last = length;
    if (length > sizes.max) sizes.max = length;
    if (sizes.min === -1 || length < sizes.min) sizes.min = length;
  }
}

/** Length (4) and ReplyHeader: xid (4), zxid (8), err (4). */
const replyHeadBytes = 20;
const two32 = 4294967296;
