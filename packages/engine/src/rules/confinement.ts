import {
  CreateFlag,
  hasSequentialFlag,
  JuteError,
  type JuteReader,
  OpCode,
  skipKeeperFields,
  utf8,
} from '@meerkat/protocol';
import { skipAclVector } from '../access/acl-wire.ts';
import type { ConfineRule } from './rule-format.ts';

/**
 * The subtrees of one rule; see `ClientRules`. It decides by the path alone, so a refusal does not
 * show whether a znode exists, and the member of the client needs no help from the leader.
 *
 * Clients look for the ancestors of their znodes and create them, so both are allowed. Some also
 * read the members of the ensemble.
 */
export class Confinement {
  /** See `ClientRules`. */
  readonly readable: string;
  /** The root is the empty path here. */
  readonly #writable: readonly Uint8Array[];
  readonly #readable: readonly Uint8Array[];

  constructor({ write, read }: ConfineRule) {
    const encode = (path: string): Uint8Array => utf8(path === '/' ? '' : path);
    this.readable = JSON.stringify([...write, ...read].sort());
    this.#writable = write.map(encode);
    this.#readable = [...write, ...read, '/zookeeper/config'].map(encode);
  }

  mayRead(bytes: Uint8Array, start: number, end: number): boolean {
    return placeAmong(this.#readable, bytes, start, end) >= Place.root;
  }

  mayChange(bytes: Uint8Array, start: number, end: number): boolean {
    return placeAmong(this.#writable, bytes, start, end) >= Place.root;
  }

  maySee(bytes: Uint8Array, start: number, end: number): boolean {
    return placeAmong(this.#readable, bytes, start, end) >= Place.above;
  }

  mayWrite(type: OpCode, reader: JuteReader): boolean {
    if (type === OpCode.closeSession || type === OpCode.sync) return true;
    const record = reader.position;
    try {
      if (type !== OpCode.multi) return this.#allows(type, reader);
      for (;;) {
        const part = reader.readInt() as OpCode;
        const isDone = reader.readBoolean();
        reader.readInt();
        if (isDone) return true;
        // No leader accepts it in a multi, and its record is not read to its end.
        if (part === OpCode.setACL || !this.#allows(part, reader)) return false;
      }
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      return false;
    } finally {
      reader.position = record;
    }
  }

  /** Reads one operation. */
  #allows(type: OpCode, reader: JuteReader): boolean {
    const length = Math.max(0, reader.skipBuffer());
    const { bytes, position: end } = reader;
    const place = placeAmong(this.#writable, bytes, end - length, end);
    switch (type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
      case OpCode.createIfNotExists:
        return allowsCreate(type, reader, place);
      case OpCode.setData:
        reader.skipBuffer();
        reader.readInt();
        return place >= Place.root;
      case OpCode.setACL:
        return place >= Place.root;
      case OpCode.delete:
      case OpCode.tryRemove:
      case OpCode.removeRecursive:
        reader.readInt();
        return place >= Place.root;
      case OpCode.check:
      case OpCode.checkNotExists:
      case OpCode.checkStat:
        if (!skipKeeperFields(reader, type)) reader.readInt();
        return this.maySee(bytes, end - length, end);
      default:
        return false;
    }
  }
}

/** Reads the fields of a create after its path. */
function allowsCreate(type: OpCode, reader: JuteReader, place: number): boolean {
  const hasData = reader.skipBuffer() > 0;
  skipAclVector(reader);
  const flags = reader.readInt();
  if (type === OpCode.createTTL) reader.readLongAsDouble();
  // With its number, the root would be a sibling of the subtree.
  if (place === Place.root) return !hasSequentialFlag(flags);
  if (place !== Place.above) return place === Place.below;
  return !hasData && (flags === CreateFlag.persistent || flags === CreateFlag.container);
}

/** Where a path is, as seen from a subtree. */
const Place = { outside: 0, above: 1, root: 2, below: 3 } as const;

/** Returns the highest `Place` of a path for any of the subtrees. */
function placeAmong(
  roots: readonly Uint8Array[],
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  const length = end - start === 1 && bytes[start] === slash ? 0 : end - start;
  let highest: number = Place.outside;
  for (const root of roots) {
    let at = 0;
    while (at < length && at < root.length && bytes[start + at] === root[at]) at++;
    if (at < root.length) {
      if (at === length && root[at] === slash) highest = Math.max(highest, Place.above);
    } else if (at === length) highest = Place.root;
    else if (bytes[start + at] === slash) return Place.below;
  }
  return highest;
}

const slash = 0x2f;
