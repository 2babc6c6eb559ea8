import { ErrorCode, hasSequentialFlag, type JuteWriter, OpCode } from '@meerkat/protocol';
import { AuditField } from './audit-records.ts';

/**
 * Completes the records of a write from its reply.
 *
 * @param at offset of its first record
 * @param reply the body of the reply; not read after an error
 */
export function recordOutcome(
  records: DataView,
  at: number,
  error: ErrorCode,
  zxid: number,
  reply: JuteWriter,
): void {
  records.setInt32(at + AuditField.error, error);
  records.setFloat64(at + AuditField.zxid, zxid);
  if (error !== ErrorCode.ok) return;
  const type = records.getInt32(at + AuditField.type);
  if (type === OpCode.multi) recordResults(records, at, zxid, reply.view);
  else recordNumber(records, at, type, reply.view, 0);
}

/** Returns the offset after the records of the write at `at`. */
export function endOfWrite(records: DataView, at: number): number {
  let end = at + records.getInt32(at + AuditField.size);
  if (records.getInt32(at + AuditField.type) !== OpCode.multi) return end;
  for (let left = records.getInt32(at + AuditField.detail); left > 0; left--) {
    end += records.getInt32(end + AuditField.size);
  }
  return end;
}

/** The reply to a failed multi has no error of its own. Its record gets the first one. */
function recordResults(records: DataView, multi: number, zxid: number, reply: DataView): void {
  let at = multi;
  let from = 0;
  let firstError: number = ErrorCode.ok;
  for (let left = records.getInt32(multi + AuditField.detail); left > 0; left--) {
    const isDone = reply.getUint8(from + 4) !== 0;
    if (isDone) break;
    const error = reply.getInt32(from + 5);
    at += records.getInt32(at + AuditField.size);
    records.setInt32(at + AuditField.error, error);
    records.setFloat64(at + AuditField.zxid, zxid);
    if (firstError === ErrorCode.ok) firstError = error;
    from = recordNumber(records, at, reply.getInt32(from), reply, from + multiHeaderBytes);
  }
  records.setInt32(multi + AuditField.error, firstError);
}

/** Takes the version or counter from the result at `from`. Returns the offset after the result. */
function recordNumber(
  records: DataView,
  at: number,
  resultType: number,
  reply: DataView,
  from: number,
): number {
  switch (resultType) {
    case OpCode.setData:
      records.setInt32(at + AuditField.number, reply.getInt32(from + versionInStat));
      return from + statBytes;
    case OpCode.setACL:
      records.setInt32(at + AuditField.number, reply.getInt32(from + aclVersionInStat));
      return from + statBytes;
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL: {
      const end = from + 4 + reply.getInt32(from);
      if (hasSequentialFlag(records.getInt32(at + AuditField.detail))) {
        const start = from + 4 + records.getInt32(at + AuditField.pathLength);
        records.setInt32(at + AuditField.number, readCounter(reply, start, end));
      }
      return resultType === OpCode.create ? end : end + statBytes;
    }
    case OpCode.createIfNotExists:
      return from + 4 + reply.getInt32(from);
    case OpCode.error:
      return from + 4;
    default:
      return from;
  }
}

/** Reads the suffix of a sequential znode: decimal digits, after a minus sign if it has wrapped. */
function readCounter(reply: DataView, start: number, end: number): number {
  let sign = 1;
  let counter = 0;
  for (let at = start; at < end; at++) {
    const digit = reply.getUint8(at) - 0x30;
    if (digit < 0) sign = -1;
    else counter = 10 * counter + digit;
  }
  return sign * counter;
}

/** Type, done and error. */
const multiHeaderBytes = 9;
const statBytes = 68;
const versionInStat = 32;
const aclVersionInStat = 40;
