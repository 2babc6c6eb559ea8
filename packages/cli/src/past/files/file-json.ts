/** The objects that `meerkat log` and `meerkat snapshot` print with `--json`. */
import { isUtf8 } from 'node:buffer';
import type { PastZnode, Transaction } from '@meerkat/archive';
import {
  errorName,
  formatAcl,
  formatZxid,
  JuteReader,
  OpCode,
  readMultiTxn,
} from '@meerkat/protocol';
import { stampJson } from '../../base/time-text.ts';
import { afterHeader, transactionNames } from './transaction-text.ts';

/** Describes a transaction, which was decoded from `body`. */
export function transactionJson(transaction: Transaction, body: Uint8Array): object {
  const { session, cxid, type, changes } = transaction;
  return {
    ...stampJson(transaction),
    session,
    cxid,
    op: transactionNames[type],
    timeoutMs: type === OpCode.createSession ? afterHeader(body).readInt() : undefined,
    error: errorOf(transaction, body),
    changes: changes.map((change) => ({
      ...change,
      ...('data' in change && dataJson(change.data)),
      ...('acl' in change && { acl: change.acl.map(formatAcl) }),
    })),
  };
}

/** Describes a znode. */
export function znodeJson(znode: PastZnode): object {
  return {
    ...znode,
    ...dataJson(znode.data),
    acl: znode.acl.map(formatAcl),
    czxid: formatZxid(znode.czxid),
    mzxid: formatZxid(znode.mzxid),
    pzxid: formatZxid(znode.pzxid),
    ctime: new Date(znode.ctime),
    mtime: new Date(znode.mtime),
  };
}

/** Returns the name of the error of a failed request, which may be a multi. */
export function errorOf({ type }: Transaction, body: Uint8Array): string | undefined {
  if (type === OpCode.error) return errorName(afterHeader(body).readInt());
  if (type !== OpCode.multi) return undefined;
  return (readMultiTxn(afterHeader(body)).txns ?? [])
    .filter((part) => part.type === OpCode.error)
    .map(({ data }) => new JuteReader(data ?? undefined).readInt())
    .filter((code) => code !== 0)
    .map(errorName)[0];
}

function dataJson(data: Uint8Array | null): object {
  if (data === null) return { data };
  const encoding = isUtf8(data) ? 'utf8' : 'base64';
  return { data: Buffer.from(data).toString(encoding), encoding };
}
