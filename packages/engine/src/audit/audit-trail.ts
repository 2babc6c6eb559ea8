import {
  assert,
  ErrorCode,
  type Id,
  type JuteReader,
  JuteWriter,
  OpCode,
  writeId,
} from '@meerkat/protocol';
import { publicId } from '../access/masking.ts';
import type { Schemes } from '../access/scheme.ts';
import type { SessionClient } from '../access/sign-in-events.ts';
import { auditLimits } from '../base/limits.ts';
import type { Clock } from '../base/ports.ts';
import { Queue } from '../base/queue.ts';
import { type AuditedClient, AuditFlood } from './audit-flood.ts';
import {
  AuditField,
  type AuditSink,
  AuditType,
  beginAuditRecord,
  endAuditRecord,
} from './audit-records.ts';
import { endOfWrite, recordOutcome } from './record-outcome.ts';
import { beginChange, recordRequest } from './record-request.ts';

/**
 * Records the writes of this replica's clients for the audit log (`AuditHelper.java`).
 *
 * A failed transaction has no path, and a client can gain identities while its writes are pending.
 * A record is therefore made from the request, and completed from the reply. Writes are answered in
 * the order of their submission, so the records wait in one buffer. Consecutive writes of a client
 * form a run, which shares one origin and is passed on in one copy.
 */
export class AuditTrail {
  readonly flood: AuditFlood;
  readonly #sink: AuditSink;
  readonly #schemes: Schemes;
  readonly #clock: Clock;
  /** Records: passed on before `#passedEnd`, complete before `#completeEnd`, then pending. */
  readonly #buffer = new JuteWriter();
  #passedEnd = 0;
  #completeEnd = 0;
  /** Numbers of writes since the start. */
  #submitted = 0;
  #completed = 0;
  #passed = 0;
  /** The runs without a complete write: the number of their first write, and their client. */
  readonly #runStarts = new Queue<number>();
  readonly #runClients = new Queue<Uint8Array>();
  /** The client of the complete records. */
  #client: Uint8Array = new Uint8Array(0);
  /** The identities of the newest run. A list belongs to one connection, and never changes. */
  #newestIds: readonly Id[] | null = null;
  readonly #encodedClients = new WeakMap<readonly Id[], Uint8Array>();
  /** A session id and an empty vector of ids. */
  readonly #endedSession = new JuteWriter(12);
  #isServing = false;

  constructor(sink: AuditSink, clock: Clock, schemes: Schemes) {
    this.flood = new AuditFlood(
      () => this.#isBehind,
      () => clock.monotonicMs(),
    );
    this.#sink = sink;
    this.#schemes = schemes;
    this.#clock = clock;
  }

  /** See `AuditSink`. */
  get isBlocking(): boolean {
    return this.#sink.isBlocking;
  }

  /** Size of the records of pending writes, bytes. It counts towards `pendingBytesMax`. */
  get pendingBytes(): number {
    return this.#buffer.length - this.#completeEnd;
  }

  /** The write route has accepted a request. `request` is positioned at its record. */
  onSubmitted(client: AuditedClient, type: OpCode, request: JuteReader): void {
    if (!isAudited(type) || !this.#isServing) return;
    if (client.authIds !== this.#newestIds) {
      this.#newestIds = client.authIds;
      this.#runStarts.push(this.#submitted);
      this.#runClients.push(this.#encode(client));
    }
    this.#submitted++;
    const at = this.#buffer.length;
    recordRequest(this.#buffer, type, request);
    if (this.#isBehind) this.#charge(client, this.#buffer.length - at);
  }

  /** A client asks for a sign-in, which the server records as a line of its own. */
  onSignIn(client: AuditedClient): void {
    if (this.#isBehind) this.flood.charge(client, signInLines * auditLimits.lineBytes);
  }

  /** The oldest submitted request was applied. Its connection may be closed. */
  onApplied(type: OpCode, error: ErrorCode, zxid: number, reply: JuteWriter): void {
    if (!isAudited(type) || !this.#isServing) return;
    const { view } = this.#buffer;
    const at = this.#completeEnd;
    const isOldest = at < this.#buffer.length && view.getInt32(at + AuditField.type) === type;
    assert(isOldest, 'writes are applied in their order');
    recordOutcome(view, at, error, zxid, reply);
    this.#completeOldest();
  }

  /** A write has failed without a transaction. `request` is positioned at its record. */
  onRefused(client: SessionClient, type: OpCode, request: JuteReader, error: ErrorCode): void {
    if (!isAudited(type)) return;
    this.#passOn();
    const start = this.#writeOrigin(this.#encode(client));
    const { records } = this.#sink;
    const at = records.length;
    recordRequest(records, type, request);
    records.view.setInt32(at + AuditField.error, error);
    if (this.#isBehind) this.#charge(client, records.length - at);
    this.#sink.onRecorded(start, 1);
  }

  /** The end of a session, of any member's client, has deleted the znode at `path`. */
  onEphemeralDeleted(sessionHi: number, sessionLo: number, zxid: number, path: Uint8Array): void {
    if (!this.#isServing) return;
    this.#passOn();
    this.#endedSession.clear().writeLong(sessionHi, sessionLo);
    const start = this.#writeOrigin(this.#endedSession.bytes);
    const { records } = this.#sink;
    const at = beginChange(records, AuditType.ephemeralDeleted);
    records.view.setInt32(at + AuditField.error, ErrorCode.ok);
    records.view.setFloat64(at + AuditField.zxid, zxid);
    records.view.setInt32(at + AuditField.pathLength, path.length);
    records.writeBytes(path, 0, path.length);
    records.reserve(-path.length & 3);
    endAuditRecord(records, at);
    this.#sink.onRecorded(start, 1);
  }

  /** The replica starts to serve. The transactions before were a replay of its history. */
  start(): void {
    this.#isServing = true;
  }

  /** Passes on the pending writes with an unknown outcome: another leader may still commit them. */
  stop(): void {
    this.#isServing = false;
    while (this.#completed < this.#submitted) this.#completeOldest();
    this.flush();
  }

  /** Passes on the complete records. Call it at the end of each turn. */
  flush(): void {
    this.#passOn();
    // Moved when half of the buffer is unused, so that each byte is moved once on average.
    if (this.#passedEnd <= this.pendingBytes) return;
    this.#buffer.bytes.copyWithin(0, this.#passedEnd, this.#buffer.length);
    this.#buffer.length -= this.#passedEnd;
    this.#passedEnd = 0;
    this.#completeEnd = 0;
  }

  get #isBehind(): boolean {
    return this.#buffer.length - this.#passedEnd >= this.#sink.roomBytes;
  }

  /** Each of the changes in the records can become a line with all identities of the client. */
  #charge(client: AuditedClient, recordBytes: number): void {
    const lineBytes = auditLimits.lineBytes + this.#encode(client).length;
    this.flood.charge(client, (recordBytes / AuditField.path) * lineBytes);
  }

  #completeOldest(): void {
    if (this.#runStarts.length > 0 && this.#runStarts.first === this.#completed) {
      this.#passOn();
      this.#runStarts.shift();
      this.#client = this.#runClients.shift() as Uint8Array;
    }
    this.#completed++;
    this.#completeEnd = endOfWrite(this.#buffer.view, this.#completeEnd);
  }

  #passOn(): void {
    const count = this.#completed - this.#passed;
    if (count === 0) return;
    const start = this.#writeOrigin(this.#client);
    this.#sink.records.writeBytes(this.#buffer.bytes, this.#passedEnd, this.#completeEnd);
    this.#passed = this.#completed;
    this.#passedEnd = this.#completeEnd;
    this.#sink.onRecorded(start, count);
  }

  #writeOrigin(client: Uint8Array): number {
    const { records } = this.#sink;
    const at = beginAuditRecord(records, AuditType.origin, AuditField.content);
    records.writeLongFromDouble(this.#clock.wallMs());
    records.writeBytes(client, 0, client.length);
    endAuditRecord(records, at);
    return at;
  }

  #encode({ session, authIds }: AuditedClient): Uint8Array {
    const known = this.#encodedClients.get(authIds);
    if (known !== undefined) return known;
    assert(session !== null, 'a client that writes has a session');
    const writer = new JuteWriter(64);
    writer.writeLong(session.idHi, session.idLo);
    writer.writeInt(authIds.length);
    for (const id of authIds) writeId(writer, publicId(this.#schemes, id));
    const encoded = writer.written();
    this.#encodedClients.set(authIds, encoded);
    return encoded;
  }
}

/** The line of a sign-in has long digest names. */
const signInLines = 4;

/** Whether a request that goes through the write route can change znodes by itself. */
function isAudited(type: OpCode): boolean {
  return type !== OpCode.createSession && type !== OpCode.closeSession && type !== OpCode.sync;
}
