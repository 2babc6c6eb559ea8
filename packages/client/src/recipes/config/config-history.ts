import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { BadVersionError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import { type Attempt, retry, untimed } from '../../requests/retry.ts';
import type { PreparedWrite } from '../primitives/conditional-writer.ts';
import { createParents, readZnode, unlessMissing, uuid } from '../primitives/znodes.ts';
import { parseConfig } from './config-keys.ts';

/** A current or former value of a key. */
export interface ConfigVersion {
  readonly version: number;
  /** The stored JSON value, not validated. */
  readonly stored: unknown;
  /** When it was stored, ms since 1970 by the clock of the server. */
  readonly timeMs: number;
  /** The comment of the change; null if there is none. */
  readonly comment: string | null;
}

/** A value to store. */
export interface ConfigWrite {
  readonly path: string;
  readonly stored: unknown;
  /** The version to replace; -1 if the key must be missing. Default: any. */
  readonly version?: number;
}

/** Options of `prepareConfigWrite`. */
export interface ConfigWriteOptions {
  /** The number of versions to keep per key. */
  readonly historyMax: number;
  readonly comment?: string;
  readonly acl?: Acl;
  readonly signal: AbortSignal;
}

/**
 * Prepares the transaction that stores values, and keeps the last versions of each.
 *
 * Guarantee: the values are stored once, in one transaction, each as the next version of its key.
 * If the answer is lost, the id in the record tells whether that happened. Only if that record has
 * been deleted in the meantime does the call fail with `mayHaveHappened`.
 *
 * Layout: a persistent znode per key with the value as JSON; the version of the value is that of
 * the znode. Its children are the kept versions, as in `0000000007` with `{"value": …, "id": …,
 * "comment": …, "key": …}`. The next write adds the record of a value that was stored by other
 * tools, and deletes the records that a copy or an import has brought from another znode.
 *
 * @returns as its result the new versions, in the order of `writes`
 * @throws BadVersionError if the server has another version than a given one; ZooKeeperError; or
 *   the signal's reason
 */
export async function prepareConfigWrite(
  zk: ZooKeeper,
  writes: readonly ConfigWrite[],
  options: ConfigWriteOptions,
): Promise<PreparedWrite<number[]>> {
  const id = uuid(zk);
  const { acl, signal } = options;
  const present = await Promise.all(writes.map(({ path }) => readKey(zk, path, signal)));
  for (const [index, { path, version }] of writes.entries()) {
    const found = present[index]?.version ?? -1;
    if (version === undefined || version === found) continue;
    const message = `Cannot replace version ${version} of ${path}: the server has version ${found}`;
    throw new BadVersionError({ path, message });
  }
  const result = present.map(({ version }) => version + 1);
  const path = writes[0]?.path;
  if (path === undefined) return { result, write: null };
  const operations = writes.flatMap((write, index) =>
    operationsFor(write, present[index] as PresentKey, id, options),
  );
  const write = {
    send: () => zk.multi(operations, { ...untimed, signal }),
    wasApplied: () => wasStored(zk, path, result[0] as number, id, signal),
    createParents: () =>
      Promise.all(
        writes.map((one) =>
          createParents(zk, one.path, { ...(acl && { acl }), signal, mode: 'persistent' }),
        ),
      ),
  };
  return { result, write };
}

/** The kept versions of a key, latest first; empty if the key is missing. */
export async function readHistory(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal,
): Promise<ConfigVersion[]> {
  const { own } = await readKey(zk, path, signal);
  return own.toReversed().map(({ entry }) => entry);
}

interface PresentKey {
  /** -1 if the key is missing. */
  readonly version: number;
  readonly data: Uint8Array | null;
  /** Tells this znode from each copy of it, also in another ensemble. */
  readonly identity?: string;
  /** The records of values that this znode has had, oldest first. */
  readonly own: readonly StoredRecord[];
  /** The other records. */
  readonly strays: readonly StoredRecord[];
}

async function readKey(zk: ZooKeeper, path: string, signal: AbortSignal): Promise<PresentKey> {
  // Pipelined. The transaction checks the version that was read first.
  const read: Attempt<[NodeData, string[]]> = (request) =>
    Promise.all([zk.getData(path, request), zk.getChildren(path, request)]);
  const found = await unlessMissing(retry(zk, read, signal));
  if (found === null) return { version: -1, data: null, own: [], strays: [] };
  const [{ data, stat }, children] = found;
  const names = children.filter((name) => /^\d{10}$/.test(name)).sort();
  const results = await Promise.all(names.map((name) => readRecord(zk, path, name, signal)));
  const records = results.filter((record) => record !== null);
  const identity = `${stat.czxid.toString(16)}@${stat.ctimeMs}`;
  // A record that is created with its key cannot name the key, and those of 0.8.0 do not. Such a
  // record counts unless another tool has written records of this key.
  const hasForeign = records.some(
    ({ key = identity, isOverwritten }) => isOverwritten || key !== identity,
  );
  const isOwn = ({ key, entry }: StoredRecord): boolean =>
    entry.version <= stat.version && (key === undefined ? !hasForeign : key === identity);
  const strays = records.filter((record) => !isOwn(record));
  return { version: stat.version, data, identity, own: records.filter(isOwn), strays };
}

interface StoredRecord {
  readonly entry: ConfigVersion & { readonly id: string | null };
  /** The `identity` of the znode that the record was written for. */
  readonly key: string | undefined;
  readonly isOverwritten: boolean;
}

/** Reads a kept version; null if it was deleted in the meantime. */
async function readRecord(
  zk: ZooKeeper,
  path: string,
  name: string,
  signal: AbortSignal,
): Promise<StoredRecord | null> {
  const znode = await readZnode(zk, childPath(path, name), signal);
  if (znode === null) return null;
  const record = parseOrUndefined(znode.data) as RecordFields | null | undefined;
  const { value: stored = null, comment = null, id = null, key } = record ?? {};
  const entry = { version: Number(name), stored, timeMs: znode.stat.ctimeMs, comment, id };
  return { entry, key, isOverwritten: znode.stat.version !== 0 || record === undefined };
}

interface RecordFields {
  readonly value?: unknown;
  readonly id?: string;
  readonly comment?: string;
  readonly key?: string;
}

function operationsFor(
  { path, stored }: ConfigWrite,
  { version, data, identity: key, own, strays }: PresentKey,
  id: string,
  { historyMax, comment, acl }: ConfigWriteOptions,
): MultiOperation[] {
  const json = JSON.stringify(stored);
  const record = JSON.stringify({ value: stored, id, comment, key });
  const create = (at: string, text: string): MultiOperation => {
    return { op: 'create', path: at, data: text, ...(acl && { acl }) };
  };
  const recordOf = (of: number): string => childPath(path, nameOfVersion(of));
  if (version === -1) return [create(path, json), create(recordOf(0), record)];
  const operations: MultiOperation[] = [{ op: 'setData', path, data: json, version }];
  const remove = ({ entry }: StoredRecord): void => {
    operations.push({ op: 'delete', path: recordOf(entry.version) });
  };
  strays.forEach(remove);
  const lacksRecord = historyMax > 1 && own.at(-1)?.entry.version !== version;
  const value = lacksRecord ? parseOrUndefined(data) : undefined;
  if (value !== undefined)
    operations.push(create(recordOf(version), JSON.stringify({ value, key })));
  operations.push(create(recordOf(version + 1), record));
  const count = own.length + (value === undefined ? 0 : 1) + 1;
  own.slice(0, Math.max(0, count - historyMax)).forEach(remove);
  return operations;
}

/** Returns undefined for bytes that are not JSON, which another tool may have stored. */
function parseOrUndefined(data: Uint8Array | null): unknown {
  try {
    return parseConfig(data, '');
  } catch {
    return undefined;
  }
}

/** Whether the transaction with this id has stored a version of a key. */
async function wasStored(
  zk: ZooKeeper,
  path: string,
  version: number,
  id: string,
  signal: AbortSignal,
): Promise<boolean | 'unknown'> {
  // The server of the new connection may be behind the one that received the write.
  await retry(zk, (request) => zk.sync(path, request), signal);
  const record = await readRecord(zk, path, nameOfVersion(version), signal);
  if (record !== null) return record.entry.id === id;
  return (await readKey(zk, path, signal)).version < version ? false : 'unknown';
}

function nameOfVersion(version: number): string {
  return `${version}`.padStart(10, '0');
}
