import { JuteError, type JuteReader } from '@meerkat/protocol';
import type { SessionId, Zxid } from './ids.ts';

/** Size of an encoded Stat in bytes. */
export const statBytes = 68;

/** A Stat as a plain object, returned by `Stat.toObject`. */
export interface StatFields {
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly ephemeralOwner: SessionId;
  readonly dataLength: number;
  readonly numChildren: number;
  readonly pzxid: Zxid;
}

/** The metadata of a znode. It has plain fields, so it can be compared, spread and cloned. */
export class Stat {
  /** Zxid of the transaction that created the znode. */
  readonly czxid: Zxid;
  /** Zxid of the transaction that last set the data. */
  readonly mzxid: Zxid;
  /** Creation time, ms since 1970 by the server's clock. */
  readonly ctimeMs: number;
  /** Time of the last change of the data, ms since 1970 by the server's clock. */
  readonly mtimeMs: number;
  /** Number of changes of the data. */
  readonly version: number;
  /** Number of changes of the list of children. */
  readonly cversion: number;
  /** Number of changes of the ACL. */
  readonly aversion: number;
  /** Session that owns an ephemeral znode; 0 for other znodes. */
  readonly ephemeralOwner: SessionId;
  /** Size of the data in bytes. */
  readonly dataLength: number;
  /** Number of children. */
  readonly numChildren: number;
  /** Zxid of the transaction that last created or deleted a child. */
  readonly pzxid: Zxid;

  /** @param offset of the encoded Stat in `bytes` */
  constructor(bytes: Uint8Array, offset: number) {
    this.czxid = longAt(bytes, offset);
    this.mzxid = longAt(bytes, offset + 8);
    this.ctimeMs = timeAt(bytes, offset + 16);
    this.mtimeMs = timeAt(bytes, offset + 24);
    this.version = intAt(bytes, offset + 32);
    this.cversion = intAt(bytes, offset + 36);
    this.aversion = intAt(bytes, offset + 40);
    this.ephemeralOwner = longAt(bytes, offset + 44);
    this.dataLength = intAt(bytes, offset + 52);
    this.numChildren = intAt(bytes, offset + 56);
    this.pzxid = longAt(bytes, offset + 60);
  }

  /** An equal Stat. */
  copy(): Stat {
    return Object.assign(new Stat(new Uint8Array(statBytes), 0), this);
  }

  /** All fields as a plain object. */
  toObject(): StatFields {
    return { ...(this as StatFields) };
  }

  /** All fields for JSON, with 64-bit ids as hexadecimal text (`0x…`), as ZooKeeper prints them. */
  toJSON(): Record<string, number | string> {
    const fields: Record<string, number | string> = {};
    for (const [name, value] of Object.entries<number | bigint>({ ...this.toObject() })) {
      fields[name] = typeof value === 'bigint' ? toHex(value) : value;
    }
    return fields;
  }
}

function intAt(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16);
  return high | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number);
}

/** Joins two halves without allocating a bigint for each. */
const halves = new DataView(new ArrayBuffer(8));

function longAt(bytes: Uint8Array, at: number): bigint {
  halves.setInt32(0, intAt(bytes, at));
  halves.setInt32(4, intAt(bytes, at + 4));
  return halves.getBigInt64(0);
}

function timeAt(bytes: Uint8Array, at: number): number {
  return intAt(bytes, at) * 4294967296 + (intAt(bytes, at + 4) >>> 0);
}

function toHex(value: bigint): string {
  return `0x${BigInt.asUintN(64, value).toString(16)}`;
}

/** Reads a Stat from a reply. */
export function readStat(reader: JuteReader): Stat {
  if (reader.remaining < statBytes) {
    throw new JuteError(`Cannot read a Stat: ${reader.remaining} bytes are left of ${statBytes}`);
  }
  const stat = new Stat(reader.bytes, reader.position);
  reader.position += statBytes;
  return stat;
}
