import {
  isKeeperWrite,
  JuteError,
  type JuteReader,
  type JuteWriter,
  OpCode,
  skipKeeperFields,
  skipRaiseHeader,
} from '@meerkat/protocol';
import { skipAclVector, skipOpenAcl } from '../access/acl-wire.ts';
import { AuditField, beginAuditRecord, endAuditRecord, unknownOutcome } from './audit-records.ts';

/**
 * Appends the records of a write, with an unknown outcome: one change, or a multi and its changes.
 * A request that does not decode gets a record without a path.
 *
 * @param request positioned at the request's record
 */
export function recordRequest(writer: JuteWriter, type: OpCode, request: JuteReader): void {
  const start = writer.length;
  try {
    if (type === OpCode.multi) recordMulti(writer, request);
    else if (type === OpCode.reconfig) beginChange(writer, type);
    else recordOperation(writer, type, request);
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    writer.length = start;
    beginChange(writer, type);
  }
}

/** Appends a change without a path, and returns its offset. */
export function beginChange(writer: JuteWriter, type: number): number {
  const at = beginAuditRecord(writer, type, AuditField.path);
  const { view } = writer;
  view.setInt32(at + AuditField.size, AuditField.path);
  view.setInt32(at + AuditField.error, unknownOutcome);
  view.setInt32(at + AuditField.detail, -1);
  view.setFloat64(at + AuditField.zxid, 0);
  view.setInt32(at + AuditField.pathLength, -1);
  return at;
}

function recordMulti(writer: JuteWriter, request: JuteReader): void {
  const at = beginChange(writer, OpCode.multi);
  for (let count = 0; ; count++) {
    const type = request.readInt();
    const isDone = request.readBoolean();
    request.readInt();
    if (isDone) return writer.view.setInt32(at + AuditField.detail, count);
    recordOperation(writer, skipRaiseHeader(request, type), request);
  }
}

function recordOperation(writer: JuteWriter, type: number, request: JuteReader): void {
  const at = beginChange(writer, type);
  copyPath(writer, at, request);
  switch (type) {
    case OpCode.setData:
      request.skipBuffer();
      request.readInt();
      break;
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
    case OpCode.createIfNotExists:
      request.skipBuffer();
      copyAcl(writer, request);
      writer.view.setInt32(at + AuditField.detail, request.readInt());
      if (type === OpCode.createTTL) request.readLongAsDouble();
      break;
    case OpCode.setACL:
      copyAcl(writer, request);
      request.readInt();
      break;
    case OpCode.delete:
    case OpCode.check:
      request.readInt();
      break;
    default:
      if (!isKeeperWrite(type)) throw new JuteError(`A multi contains operation code ${type}`);
      skipKeeperFields(request, type);
  }
  endAuditRecord(writer, at);
}

/** Copies four bytes at a time. In every request, at least four more bytes follow the path. */
function copyPath(writer: JuteWriter, at: number, request: JuteReader): void {
  const length = request.skipBuffer();
  const end = request.position;
  if (length < 0) return;
  const to = writer.reserve((length + 3) & ~3);
  const { view } = writer;
  view.setInt32(at + AuditField.pathLength, length);
  request.position = end - length;
  for (let i = 0; i < length; i += 4) view.setInt32(to + i, request.readInt());
  request.position = end;
}

function copyAcl(writer: JuteWriter, request: JuteReader): void {
  if (skipOpenAcl(request)) return;
  const start = request.position;
  skipAclVector(request);
  writer.writeBytes(request.bytes, start, request.position);
}
