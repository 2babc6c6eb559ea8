/**
 * A rule that decides by the path alone. So a refusal does not show whether a znode exists, and the
 * member of the client needs no help from the leader.
 */
import {
  hasSequentialFlag,
  JuteError,
  type JuteReader,
  OpCode,
  skipKeeperFields,
  skipRaiseHeader,
} from '@meerkat/protocol';
import { skipAclVector } from '../access/acl-wire.ts';

/** See `ClientRules`. Paths are `bytes[start, end)`. */
export interface PathRule {
  readonly mayReconfigure: boolean;
  mayRead(bytes: Uint8Array, start: number, end: number): boolean;
  maySee(bytes: Uint8Array, start: number, end: number): boolean;
  mayChange(bytes: Uint8Array, start: number, end: number): boolean;
  /** Whether it may change a znode and all znodes below it. */
  mayChangeAll(bytes: Uint8Array, start: number, end: number): boolean;
  mayCreate(
    bytes: Uint8Array,
    start: number,
    end: number,
    flags: number,
    dataBytes: number,
  ): boolean;
}

/**
 * Whether a rule lets the client change the znode that a create makes. The path of a sequential
 * znode is only the start of its name, so the parent decides.
 */
export function allowsName(
  rule: PathRule,
  bytes: Uint8Array,
  start: number,
  end: number,
  flags: number,
): boolean {
  if (!hasSequentialFlag(flags)) return rule.mayChange(bytes, start, end);
  let slash = end - 1;
  while (slash >= start && bytes[slash] !== 0x2f) slash--;
  return rule.mayChange(bytes, start, slash < start ? end : slash);
}

/** See `ClientRules.mayWrite`. */
export function allowsWrite(rule: PathRule, type: OpCode, reader: JuteReader): boolean {
  if (type === OpCode.closeSession || type === OpCode.sync) return true;
  if (type === OpCode.reconfig) return rule.mayReconfigure;
  const record = reader.position;
  try {
    if (type !== OpCode.multi) return allowsOperation(rule, type, reader);
    for (;;) {
      const named = reader.readInt();
      const isDone = reader.readBoolean();
      reader.readInt();
      if (isDone) return true;
      const part = skipRaiseHeader(reader, named);
      // No leader accepts it in a multi, and its record is not read to its end.
      if (part === OpCode.setACL || !allowsOperation(rule, part, reader)) return false;
    }
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return false;
  } finally {
    reader.position = record;
  }
}

/** Reads one operation. */
function allowsOperation(rule: PathRule, type: OpCode, reader: JuteReader): boolean {
  const length = Math.max(0, reader.skipBuffer());
  const { bytes, position: end } = reader;
  const start = end - length;
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
    case OpCode.createIfNotExists: {
      const dataBytes = Math.max(0, reader.skipBuffer());
      skipAclVector(reader);
      const flags = reader.readInt();
      if (type === OpCode.createTTL) reader.readLongAsDouble();
      return rule.mayCreate(bytes, start, end, flags, dataBytes);
    }
    case OpCode.setData:
      reader.skipBuffer();
      reader.readInt();
      return rule.mayChange(bytes, start, end);
    case OpCode.setACL:
      return rule.mayChange(bytes, start, end);
    case OpCode.delete:
    case OpCode.tryRemove:
      reader.readInt();
      return rule.mayChange(bytes, start, end);
    case OpCode.removeRecursive:
      reader.readInt();
      return rule.mayChangeAll(bytes, start, end);
    case OpCode.check:
    case OpCode.checkNotExists:
    case OpCode.checkStat:
      if (!skipKeeperFields(reader, type)) reader.readInt();
      return rule.maySee(bytes, start, end);
    default:
      return false;
  }
}
