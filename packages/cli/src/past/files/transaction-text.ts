import { type CreateChange, decodeTransaction, type Transaction } from '@meerkat/archive';
import { hasPathList, type TransactionCode } from '@meerkat/engine';
import {
  type Acl,
  decodeUtf8,
  formatLong,
  formatZxid,
  JuteError,
  JuteReader,
  OpCode,
  readMultiTxn,
  readTxnHeader,
} from '@meerkat/protocol';
import { escapeJute, formatList } from '@meerkat/shell';
import { logDate } from './java-dates.ts';
import type { ToolTerminal } from './tool-terminal.ts';

/** Formats the body of a log record like zkTxnLogToolkit of ZooKeeper 3.10, with a newline. */
export function transactionText(body: Uint8Array, terminal: ToolTerminal): string {
  try {
    const transaction = decodeTransaction(body, 0, body.length);
    const { timeMs, session, cxid, zxid, type } = transaction;
    const ids = `session ${session} cxid ${formatLong(cxid >> 31, cxid)} zxid ${formatZxid(zxid)}`;
    const details = detailsOf(transaction, body, terminal);
    const text = `${logDate(timeMs)} ${ids} ${transactionNames[type]} ${details}`;
    return text.endsWith('\n') ? text : `${text}\n`;
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return `unreadable transaction of ${body.length} bytes: ${error.message}\n`;
  }
}

/** Java's names of the transactions (`Request.op2String`). */
export const transactionNames: Readonly<Record<TransactionCode, string>> = {
  [OpCode.create]: 'create',
  [OpCode.create2]: 'create2',
  [OpCode.createContainer]: 'createContainer',
  // As in ZooKeeper 3.8.0; 3.9.6 prints `createTTL`.
  [OpCode.createTTL]: 'createTtl',
  [OpCode.delete]: 'delete',
  [OpCode.deleteContainer]: 'deleteContainer',
  [OpCode.setData]: 'setData',
  [OpCode.setACL]: 'setACL',
  [OpCode.check]: 'check',
  [OpCode.multi]: 'multi',
  [OpCode.reconfig]: 'reconfig',
  [OpCode.createSession]: 'createSession',
  [OpCode.closeSession]: 'closeSession',
  [OpCode.error]: 'error',
};

/** Returns a reader at the record of a transaction. */
export function afterHeader(body: Uint8Array): JuteReader {
  const reader = new JuteReader(body);
  readTxnHeader(reader);
  return reader;
}

function detailsOf(
  { type, changes }: Transaction,
  body: Uint8Array,
  terminal: ToolTerminal,
): string {
  const record = afterHeader(body);
  const textOf = (data: Uint8Array | null): string =>
    data === null ? '' : terminal.quote(decodeUtf8(data, 0, data.length));
  if (type === OpCode.multi) {
    const header = body.subarray(0, record.position);
    return (readMultiTxn(record).txns ?? [])
      .map(({ type: code, data }) => {
        // An operation has the record of a transaction. The header ends with the type.
        const single = Buffer.concat([header, data ?? new Uint8Array()]);
        single.writeInt32BE(code, header.length - 4);
        const part = decodeTransaction(single, 0, single.length);
        return `${transactionNames[part.type]}:${detailsOf(part, single, terminal)}`;
      })
      .join(';');
  }
  if (type === OpCode.closeSession) {
    return hasPathList(record) ? `v{${changes.map(({ path }) => quoted(path)).join(',')}}` : '';
  }
  if (type === OpCode.check) return `${terminal.quote(record.readString())},${record.readInt()}`;
  const [change] = changes;
  // The timeout of a new session, or an error code.
  if (change === undefined) return String(record.readInt());
  switch (change.type) {
    case 'create':
      return creationText(change, textOf(change.data));
    case 'set':
      return `${change.path},${textOf(change.data)},${change.version}`;
    case 'setAcl': {
      const entries = change.acl.map((entry) => `s{${entryText(entry)}}`);
      return `${quoted(change.path)},v{${entries.join(',')}},${change.version}`;
    }
    case 'delete':
      return terminal.quote(change.path);
  }
}

function creationText(
  { path, acl, kind, ttlMs, parentCreateCounter }: CreateChange,
  data: string,
): string {
  const start = `${path},${data},${formatList(acl.map((one) => `${entryText(one)}\n`))}`;
  if (kind === 'container') return `${start},${parentCreateCounter}`;
  if (kind === 'ttl') return `${start},${parentCreateCounter},${ttlMs}`;
  return `${start},${kind === 'ephemeral'},${parentCreateCounter}`;
}

function entryText({ perms, id }: Acl): string {
  return `${perms},s{${quoted(id.scheme)},${quoted(id.id)}}`;
}

function quoted(text: string): string {
  return `'${escapeJute(text)}`;
}
