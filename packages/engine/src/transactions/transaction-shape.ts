/**
 * Checks that a transaction can be applied (`SerializeUtils.deserializeTxn`, which a Java follower
 * runs before it logs). A transaction that cannot be read must not reach the log, because no later
 * start could get past it.
 */
import { JuteError, JuteReader, OpCode } from '@meerkat/protocol';
import { type EphemeralTypeOptions, nodeKindOf, ttlOwner } from '../tree/znodes/ephemeral-type.ts';
import { hasPathList } from './transaction-bytes.ts';
import { type TransactionCode, unknownTransaction } from './transaction-codes.ts';

/** Skips through transactions. One object is reused for all of them. */
export class TransactionShape {
  readonly #reader = new JuteReader();
  readonly #ephemeralTypes: EphemeralTypeOptions;
  #sessionHi = 0;
  #sessionLo = 0;

  constructor(ephemeralTypes: EphemeralTypeOptions) {
    this.#ephemeralTypes = ephemeralTypes;
  }

  /**
   * Checks the header and record in `bytes[start, end)`. Ignores the digest after them.
   *
   * @throws JuteError when they are malformed or of an unknown type
   */
  check(bytes: Uint8Array, start: number, end: number): void {
    const reader = this.#reader.reset(bytes, start, end);
    this.#sessionHi = reader.readInt();
    this.#sessionLo = reader.readInt();
    // The client's xid, the zxid and the time.
    reader.readInt();
    reader.readSafeLong();
    reader.readSafeLong();
    const type = reader.readInt() as TransactionCode;
    if (type === OpCode.multi) this.#skipMulti();
    else this.#skipRecord(type);
  }

  #skipMulti(): void {
    const reader = this.#reader;
    const { bytes, end } = reader;
    const count = reader.readVectorCount(8);
    for (let i = 0; i < count; i++) {
      const type = reader.readInt() as TransactionCode;
      const length = Math.max(0, reader.skipBuffer());
      const next = reader.position;
      reader.reset(bytes, next - length, next);
      this.#skipRecord(type);
      reader.reset(bytes, next, end);
    }
  }

  #skipRecord(type: TransactionCode): void {
    const reader = this.#reader;
    switch (type) {
      case OpCode.setData:
      case OpCode.reconfig:
        this.#skipString();
        reader.skipBuffer();
        reader.readInt();
        return;
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
        return this.#skipCreate(type);
      case OpCode.delete:
      case OpCode.deleteContainer:
        this.#skipString();
        return;
      case OpCode.setACL:
        this.#skipString();
        this.#skipAcl();
        reader.readInt();
        return;
      case OpCode.check:
        this.#skipString();
        reader.readInt();
        return;
      case OpCode.error:
      case OpCode.createSession:
        reader.readInt();
        return;
      case OpCode.closeSession:
        return this.#skipPaths();
      case OpCode.multi:
        throw new JuteError('A multi contains another multi');
      default:
        throw unknownTransaction(type);
    }
  }

  #skipPaths(): void {
    const reader = this.#reader;
    if (!hasPathList(reader)) return;
    const count = reader.readVectorCount(4);
    for (let i = 0; i < count; i++) this.#skipString();
  }

  #skipCreate(type: OpCode): void {
    const reader = this.#reader;
    this.#skipString();
    reader.skipBuffer();
    this.#skipAcl();
    if (type === OpCode.createContainer || type === OpCode.createTTL) reader.readInt();
    else if (reader.readBoolean())
      nodeKindOf(this.#sessionHi, this.#sessionLo, this.#ephemeralTypes);
    if (type === OpCode.createTTL && ttlOwner(reader.readInt(), reader.readInt()) === null) {
      throw new JuteError('The TTL of a createTTL is out of range');
    }
  }

  #skipAcl(): void {
    const count = this.#reader.readVectorCount(12);
    for (let i = 0; i < count; i++) {
      this.#reader.readInt();
      this.#skipString();
      this.#skipString();
    }
  }

  #skipString(): void {
    if (this.#reader.skipBuffer() === -1) throw new JuteError('A path or an id is null');
  }
}
