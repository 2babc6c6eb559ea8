/** Proves that no change of the tree is missing at the end of an epoch. */

import { createCounterAfter, logsFrom, versionAfter, wrapsCounter } from '@meerkat/engine';
import { asZxid, formatZxid, makeZxid, OpCode, parentOf, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { type Election, linkBetween } from '../base/gaps.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import {
  type Change,
  decodeDigest,
  decodeTransaction,
  hasUnlistedChanges,
} from '../base/transaction.ts';
import { isDigested, znodeDigest } from '../base/znode-digest.ts';
import { hasCounterWrapped, snapshotDigest } from './digests.ts';
import { isSuccess, lastRecordThrough, openLogs } from './read-records.ts';
import { replaySubtree } from './replay-subtree.ts';
import { nullIfIncomplete, type Source } from './source.ts';
import { Subtree } from './subtree-state.ts';

/** `unverified`: the source lacks reliable digests, or the files from before the election. */
export type ElectionResult = 'proved' | 'gap' | 'unverified';

/**
 * The digest of a tree is a sum over its znodes, and each transaction has the leader's sum. So the
 * digest before an election, and the few znodes that the first transaction after it changes, must
 * give the digest of that transaction. The rest of the tree is never in memory.
 */
export async function checkElection(source: Source, election: Election): Promise<ElectionResult> {
  const known = results.get(source) ?? new Map<string, ElectionResult>();
  results.set(source, known);
  const key = `${election.lastZxid} ${election.firstZxid}`;
  const result = known.get(key) ?? (await assess(source, election).catch(nullIfIncomplete));
  // A log that grows may decide an unverified election later.
  if (result !== null && result !== 'unverified') known.set(key, result);
  return result ?? 'unverified';
}

/**
 * Checks elections, and passes the unverified ones to `Source.onUnverified`.
 *
 * @throws ArchiveError when transactions are missing before one
 */
export async function requireElections(
  source: Source,
  elections: readonly Election[],
): Promise<void> {
  for (const election of elections) {
    const result = await checkElection(source, election);
    if (result === 'unverified') source.onUnverified?.(election);
    if (result !== 'gap') continue;
    const [last, first] = [election.lastZxid, election.firstZxid].map(formatZxid);
    throw new ArchiveError(
      `${source.name} lacks transactions between ${last} and ${first}: the second does not ` +
        `continue the tree of the first. Choose a zxid up to ${last}, a state after a later ` +
        'snapshot, or another source.',
    );
  }
}

const results = new WeakMap<Source, Map<string, ElectionResult>>();

async function assess(source: Source, election: Election): Promise<ElectionResult> {
  const result = await compareDigests(source, election);
  if (result !== 'gap') return result;
  return (await hasCounterWrapped(source, election.lastZxid)) ? 'unverified' : 'gap';
}

async function compareDigests(source: Source, election: Election): Promise<ElectionResult> {
  const record = await firstSuccess(source, election.firstZxid);
  const after = record && decodeDigest(record);
  // No epoch lies before the first one.
  const isFirst = election.lastZxid === 0 && election.firstZxid === makeZxid(1, 1);
  if (record === null || after === null) return isFirst ? 'proved' : 'unverified';
  const before = await digestThrough(source, election.lastZxid);
  if (before === null || wrapsCounter(record, 0, record.length)) return 'unverified';
  const transaction = decodeTransaction(record, 0, record.length);
  const { changes, type } = transaction;
  if (changes.length === 0) {
    if (before.digest === after) return 'proved';
    return hasUnlistedChanges(record) ? 'unverified' : 'gap';
  }
  const paths = new Set(changes.flatMap(({ path }) => [path, parentOf(path)]));
  const subtree = new Subtree('/', { paths });
  await replaySubtree(source, subtree, before.zxid);
  const rest = before.digest - sumOf(subtree);
  let hasJump = false;
  for (const change of changes) {
    hasJump ||= skipsNumber(subtree, change, transaction.zxid);
    subtree.applyChange(change, transaction);
  }
  if (BigInt.asUintN(64, rest + sumOf(subtree)) !== after) return 'gap';
  // A tag records that a tool of Meerkat has written the multi, and these tools raise numbers.
  if (!hasJump || transaction.tag !== undefined) return 'proved';
  // Only a multi can raise a number.
  return type === OpCode.multi ? 'unverified' : 'gap';
}

/**
 * Returns the first successful transaction from a zxid on; null if a gap or the end comes first.
 */
async function firstSuccess(source: Source, firstZxid: number): Promise<Uint8Array | null> {
  const snapshots = await source.snapshots();
  let last = firstZxid - 1;
  for await (const { log, reader } of openLogs(logsFrom(await source.logs(), asZxid(last)))) {
    const evidence = { snapshots, previousZxid: log.previousZxid };
    while (reader.next()) {
      if (isPauseDue()) await pause();
      if (reader.zxid <= last) continue;
      if (linkBetween(last, reader.zxid, evidence) === 'gap') return null;
      if (isSuccess(reader)) return new Uint8Array(reader.bytes.subarray(reader.start, reader.end));
      last = reader.zxid;
    }
  }
  return null;
}

/** Returns the digest of the newest record or snapshot up to a zxid; null if that has none. */
async function digestThrough(
  source: Source,
  throughZxid: number,
): Promise<{ zxid: Zxid; digest: bigint } | null> {
  const record = await lastRecordThrough(await source.logs(), throughZxid, isSuccess);
  const snapshot = (await source.snapshots()).findLast(({ zxid }) => zxid <= throughZxid);
  const zxid = asZxid(Math.max(record?.zxid ?? 0, snapshot?.zxid ?? 0));
  const logged = record?.zxid === zxid ? decodeDigest(record.bytes) : null;
  const digest = logged ?? (snapshot?.zxid === zxid ? await snapshotDigest(snapshot) : null);
  return digest === null ? null : { zxid, digest };
}

/**
 * A change that overwrites the missing ones leads to the right digest, but not by one step. Only
 * the first step of a number shows that: once the transaction has created the znode, or has set its
 * data, a jump is a `raise`.
 */
function skipsNumber(before: Subtree, change: Change, zxid: Zxid): boolean {
  if (change.type === 'delete' || !isDigested(change.path)) return false;
  const znode = before.get(change.type === 'create' ? parentOf(change.path) : change.path);
  if (znode?.czxid === zxid || (change.type === 'set' && znode?.mzxid === zxid)) return false;
  if (change.type === 'create') {
    return change.parentCreateCounter !== createCounterAfter(znode?.createCounter ?? 0);
  }
  const from = (change.type === 'set' ? znode?.version : znode?.aversion) ?? 0;
  // Before ZOOKEEPER-4743, a version could be -1.
  return change.version !== versionAfter(from) && change.version !== from + 1;
}

function sumOf(subtree: Subtree): bigint {
  return subtree.list().reduce((sum, znode) => sum + znodeDigest(znode), 0n);
}
