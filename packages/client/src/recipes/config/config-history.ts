import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  NotEmptyError,
  type ZooKeeperError,
} from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import { isUnanswered, untilAnswered } from '../primitives/waiting.ts';
import { createParents, uuid } from '../primitives/znodes.ts';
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

/** Options of `storeConfig`. */
export interface ConfigWriteOptions {
  /** The number of versions to keep per key. */
  readonly historyMax: number;
  readonly comment?: string;
  readonly acl?: Acl;
  readonly signal?: AbortSignal;
}

/**
 * Stores values, all or none, and keeps the last versions of each.
 *
 * Guarantee: the values are stored once, in one transaction, each as the next version of its key.
 * If the answer is lost, the id in the record tells whether that happened. Only if that record has
 * been deleted in the meantime does the call fail with `mayHaveHappened`.
 *
 * Layout: a persistent znode per key with the value as JSON; the version of the value is that of
 * the znode. Its children are the kept versions, as in `0000000007` with `{"value": …, "id": …,
 * "comment": …}`. The next write adds the record of a value that was stored by other tools.
 *
 * @returns the new versions, in the order of `writes`
 * @throws BadVersionError if the server has another version than a given one; ZooKeeperError; or
 *   the signal's reason
 */
export async function storeConfig(
  zk: ZooKeeper,
  writes: readonly ConfigWrite[],
  options: ConfigWriteOptions,
): Promise<number[]> {
  const id = uuid(zk);
  const { signal } = options;
  for (;;) {
    signal?.throwIfAborted();
    const present = await Promise.all(writes.map(({ path }) => readKey(zk, path, signal)));
    for (const [index, { path, version }] of writes.entries()) {
      const found = present[index]?.version ?? -1;
      if (version === undefined || version === found) continue;
      const message = `Cannot replace version ${version} of ${path}: the server has version ${found}`;
      throw new BadVersionError({ path, message });
    }
    const operations = writes.flatMap((write, index) =>
      operationsFor(write, present[index] as PresentKey, id, options),
    );
    try {
      await zk.multi(operations);
      return present.map(({ version }) => version + 1);
    } catch (error) {
      if (isUnanswered(error)) {
        if (await isStored(zk, writes, present, id, error, signal)) {
          return present.map(({ version }) => version + 1);
        }
      } else if (error instanceof NoNodeError) {
        for (const { path } of writes) {
          await createParents(zk, path, { ...options, mode: 'persistent' });
        }
      } else if (!isRace(error)) {
        throw error;
      }
    }
  }
}

/** The kept versions of a key, latest first; empty if the key is missing. */
export async function readHistory(
  zk: ZooKeeper,
  path: string,
  signal?: AbortSignal,
): Promise<ConfigVersion[]> {
  const { names } = await readKey(zk, path, signal);
  const versions = await Promise.all(names.map((name) => readVersion(zk, path, name, signal)));
  return versions.flatMap((one) => one ?? []).sort((a, b) => b.version - a.version);
}

interface PresentKey {
  /** -1 if the key is missing. */
  readonly version: number;
  readonly data: Uint8Array | null;
  /** The names of the kept versions, sorted. */
  readonly names: readonly string[];
}

async function readKey(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal | undefined,
): Promise<PresentKey> {
  const options = signal === undefined ? {} : { signal };
  try {
    // Pipelined. The transaction checks the version that was read first.
    const [{ data, stat }, children] = await untilAnswered(
      zk,
      () => Promise.all([zk.getData(path, options), zk.getChildren(path, options)]),
      signal,
    );
    const names = children.filter((name) => /^\d{10}$/.test(name)).sort();
    return { version: stat.version, data: data?.slice() ?? null, names };
  } catch (error) {
    if (error instanceof NoNodeError) return { version: -1, data: null, names: [] };
    throw error;
  }
}

/** Reads a kept version; null if it was deleted in the meantime. */
async function readVersion(
  zk: ZooKeeper,
  path: string,
  name: string,
  signal: AbortSignal | undefined,
): Promise<(ConfigVersion & { readonly id: string | null }) | null> {
  const recordPath = childPath(path, name);
  try {
    const { data, stat } = await untilAnswered(zk, () => zk.getData(recordPath), signal);
    const record = parseConfig(data, recordPath) as Partial<VersionRecord> | null;
    const { value: stored = null, comment = null, id = null } = record ?? {};
    return { version: Number(name), stored, timeMs: stat.ctimeMs, comment, id };
  } catch (error) {
    if (error instanceof NoNodeError) return null;
    throw error;
  }
}

interface VersionRecord {
  readonly value: unknown;
  readonly id: string;
  readonly comment: string;
}

function operationsFor(
  { path, stored }: ConfigWrite,
  { version, data, names }: PresentKey,
  id: string,
  { historyMax, comment, acl }: ConfigWriteOptions,
): MultiOperation[] {
  const json = JSON.stringify(stored);
  const record = JSON.stringify({
    value: stored,
    id,
    ...(comment === undefined ? {} : { comment }),
  });
  const create = (at: string, text: string): MultiOperation => {
    return { op: 'create', path: at, data: text, ...(acl && { acl }) };
  };
  const recordOf = (of: number): string => childPath(path, nameOfVersion(of));
  if (version === -1) return [create(path, json), create(recordOf(0), record)];
  const kept = names.filter((name) => Number(name) <= version);
  const strays = names.filter((name) => Number(name) > version);
  const operations: MultiOperation[] = [{ op: 'setData', path, data: json, version }];
  const remove = (name: string): void => {
    operations.push({ op: 'delete', path: childPath(path, name) });
  };
  strays.forEach(remove);
  const before =
    historyMax > 1 && !kept.includes(nameOfVersion(version)) ? encodeRecord(data) : null;
  if (before !== null) operations.push(create(recordOf(version), before));
  operations.push(create(recordOf(version + 1), record));
  const count = kept.length + (before === null ? 0 : 1) + 1;
  kept.slice(0, Math.max(0, count - historyMax)).forEach(remove);
  return operations;
}

/** The record for a value that was stored by other tools; null if it is not JSON. */
function encodeRecord(data: Uint8Array | null): string | null {
  try {
    return JSON.stringify({ value: parseConfig(data, '') });
  } catch {
    return null;
  }
}

/**
 * Whether a transaction without an answer happened.
 *
 * @throws `error` if that cannot be determined
 */
async function isStored(
  zk: ZooKeeper,
  writes: readonly ConfigWrite[],
  before: readonly PresentKey[],
  id: string,
  error: ZooKeeperError,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const [write] = writes;
  const version = before[0]?.version ?? -1;
  await zk.connected(signal === undefined ? {} : { signal });
  if (!error.mayHaveHappened || write === undefined) return false;
  // The server of the new connection may be behind the one that received the write.
  await untilAnswered(zk, () => zk.sync(write.path), signal);
  const record = await readVersion(zk, write.path, nameOfVersion(version + 1), signal);
  if (record !== null) return record.id === id;
  if ((await readKey(zk, write.path, signal)).version > version) throw error;
  return false;
}

/** Another client was faster: read again and retry. */
function isRace(error: unknown): boolean {
  return (
    error instanceof BadVersionError ||
    error instanceof NodeExistsError ||
    error instanceof NotEmptyError
  );
}

function nameOfVersion(version: number): string {
  return `${version}`.padStart(10, '0');
}
