/**
 * Finds out through a store whether the servers that write to it still run. A copy can have their
 * host names, paths and `server.N` lines, and no other way to reach them.
 *
 * The caller stores `calls/<id>.json`, and an archiver adds `calls/<id>.answer.json`. Neither needs
 * a common clock, or the right to remove an object.
 */
import { backupLimits } from '../base/limits.ts';
import { beginPhase } from '../base/phases.ts';
import type { CheckedStore } from './checked-store.ts';
import { type Writer, writerShape } from './documents.ts';
import type { ObjectStore } from './ports.ts';

/**
 * Calls the archivers. Returns one that has answered; null if none has done so in time.
 *
 * @param writers the records of the store
 * @param pause waits for the given time
 */
export async function callArchivers(
  objects: CheckedStore,
  writers: readonly (Writer | null)[],
  pause: (ms: number) => Promise<void>,
): Promise<Writer | null> {
  const { callCheckMsMax, callGraceMs, answerCheckMs } = backupLimits;
  // A damaged record may be that of the slowest archiver.
  const periods = writers.map((each) => (each === null ? callCheckMsMax : (each.callCheckMs ?? 0)));
  const periodMs = Math.min(callCheckMsMax, Math.max(0, ...periods));
  if (periodMs === 0) return null;
  beginPhase({ name: 'Checking that the servers of the backup have stopped' });
  const call = `${folder}${objects.codec.randomHex(16)}.json`;
  await objects.putDocument(call, { format: 1 });
  for (let leftMs = 2 * periodMs + callGraceMs; leftMs > 0; leftMs -= answerCheckMs) {
    await pause(answerCheckMs);
    for await (const key of objects.store.list(answerTo(call)))
      return objects.document(key, writerShape);
  }
  return null;
}

/** Returns the keys of the calls without an answer. */
export async function openCalls(store: ObjectStore): Promise<string[]> {
  const keys = new Set<string>();
  for await (const key of store.list(folder)) keys.add(key);
  return [...keys].filter((key) => !key.endsWith(answerSuffix) && !keys.has(answerTo(key)));
}

/** Tells the author of a call that this archiver runs, and that its member serves. */
export async function answerCall(
  objects: CheckedStore,
  call: string,
  { host, path }: Pick<Writer, 'host' | 'path'>,
): Promise<void> {
  await objects.putDocument(answerTo(call), { format: 1, host, path } satisfies Writer);
}

function answerTo(call: string): string {
  return call.replace(/(\.json)?$/, answerSuffix);
}

const folder = 'calls/';
const answerSuffix = '.answer.json';
