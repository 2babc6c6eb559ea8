import {
  CreateFlag,
  formatLong,
  JuteReader,
  OpCode,
  readCreateTxn,
  readTxnHeader,
} from '@meerkat/protocol';
import type { ModelWrite, RecordedEntry, RecordedHistory } from '@meerkat/simulator';
import { holderTimeoutMs, lockPath } from './lock-holders.ts';

/**
 * Tells the simulator's checkers of the lock holders' writes. Their connections are not recorded,
 * but other clients see their znodes, so each of their transactions stands for its request.
 */
export class HolderWrites {
  readonly #sessions = new Set<string>();

  /** First pass: finds the holders' sessions. */
  find(entry: RecordedEntry): void {
    if (!('transaction' in entry)) return;
    const { session, type, reader } = decode(entry.bytes);
    const isHolder = type === OpCode.createSession && reader.readInt() === holderTimeoutMs;
    if (isHolder) this.#sessions.add(session);
  }

  /** Second pass: returns the entry for `gather`. */
  explain(entry: RecordedEntry, { history }: RecordedHistory): RecordedEntry {
    if (!('transaction' in entry)) return entry;
    const { session, type, reader, bytes } = decode(entry.bytes);
    if (!this.#sessions.has(session)) return entry;
    const write = writeOf(type, reader);
    if (write !== null) {
      // The checkers need rising cxids, and those of kazoo begin again with each connection.
      const cxid =
        Math.floor(entry.transaction / 2 ** 32) * 2 ** 20 + (entry.transaction % 2 ** 32);
      bytes.writeInt32BE(cxid, sessionBytes);
      history.noteSent(session, cxid, {
        write,
        caller: { session, digestId: '' },
        sentMs: 0,
        isGreedy: false,
        isBehindFollower: false,
        mayHaveMoved: () => true,
      });
    } else if (type === OpCode.error) {
      // It does not name its request. Without a session, it needs none.
      bytes.fill(0, 0, sessionBytes);
    }
    return { ...entry, bytes: bytes.toString('base64') };
  }
}

/** Returns the write of a transaction that creates or deletes a contender. */
function writeOf(type: number, reader: JuteReader): ModelWrite | null {
  let write: ModelWrite & { path: string };
  if (type === OpCode.delete) write = { kind: 'delete', path: reader.readString(), version: -1 };
  else if (type === OpCode.create || type === OpCode.create2) {
    const { path, data, acl } = readCreateTxn(reader);
    const text = data === null ? null : Buffer.from(data).toString();
    write = { kind: 'create', type, path, data: text, acl: acl ?? [], flags: CreateFlag.ephemeral };
  } else return null;
  return write.path.startsWith(`${lockPath}/`) ? write : null;
}

function decode(base64: string) {
  const bytes = Buffer.from(base64, 'base64');
  const reader = new JuteReader(bytes);
  const { clientIdHi, clientIdLo, type } = readTxnHeader(reader);
  return { session: formatLong(clientIdHi, clientIdLo), type, reader, bytes };
}

/** A transaction begins with its session and its cxid. */
const sessionBytes = 8;
