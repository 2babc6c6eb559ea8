import { childPath, znodeName } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import {
  BadVersionError,
  DataInconsistencyError,
  NodeExistsError,
  NoNodeError,
  NotEmptyError,
} from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import { isUnanswered, untilAnswered, waitForWatch } from '../primitives/waiting.ts';

/** The decision about a transaction. */
export type TransactionOutcome = 'committed' | 'aborted';

/** A transaction as its participants see it. */
export interface Transaction {
  readonly id: string;
  /** The names of the participants. */
  readonly participants: readonly string[];
  /** Any JSON value. */
  readonly payload: unknown;
  /** How long a participant waits for the votes of the others, ms. */
  readonly voteWithinMs: number;
  /** The zxid at which the transaction began. Later ones have greater tokens. */
  readonly token: bigint;
}

/** A transaction as it is on the server. */
export interface TransactionState {
  readonly transaction: Transaction;
  readonly state: 'voting' | TransactionOutcome;
  readonly children: ReadonlySet<string>;
}

/*
 * Layout of a transaction:
 *
 *   /base/<id>              persistent, JSON: state, participants, voteWithinMs, payload
 *   /base/<id>/yes-<name>   persistent: the participant is prepared. Created at version 0 of <id>
 *   only /base/<id>/done-<name>  persistent: the participant has carried out the decision
 *   /base/<id>/coordinator  ephemeral: the coordinator waits for the outcome
 *
 * The decision is a write of <id> on condition that its version is 0, so it succeeds once. The
 * decision to commit is made in one multi with checks that every yes-<name> exists.
 */

/** The operations that create the znodes of a transaction. */
export function beginOperations(
  path: string,
  transaction: Transaction,
  acl: Acl,
): MultiOperation[] {
  return [
    { op: 'create', path, data: encode(transaction, 'voting'), acl },
    { op: 'create', path: childPath(path, coordinatorName), mode: 'ephemeral', acl },
  ];
}

/**
 * Reads a transaction; null if it is missing.
 *
 * @throws DataInconsistencyError if the data has another format
 */
export async function readTransaction(
  zk: ZooKeeper,
  path: string,
  signal?: AbortSignal,
): Promise<TransactionState | null> {
  try {
    // Pipelined: the children are at least as new as the state.
    const read = (): Promise<[Awaited<ReturnType<ZooKeeper['getData']>>, string[]]> =>
      Promise.all([zk.getData(path), zk.getChildren(path)]);
    const [{ data, stat }, names] = await untilAnswered(zk, read, signal);
    return decode(path, data, stat.czxid, new Set(names));
  } catch (error) {
    if (error instanceof NoNodeError) return null;
    throw error;
  }
}

/** Votes yes. Returns false if the transaction is decided already. */
export async function voteYes(
  zk: ZooKeeper,
  path: string,
  participant: string,
  options: { readonly acl: Acl; readonly signal: AbortSignal },
): Promise<boolean> {
  const { acl, signal } = options;
  const operations: MultiOperation[] = [
    { op: 'check', path, version: 0 },
    { op: 'create', path: childPath(path, yesName(participant)), acl },
  ];
  try {
    await untilAnswered(zk, () => zk.multi(operations), signal);
    return true;
  } catch (error) {
    // The answer to an earlier attempt was lost.
    if (error instanceof NodeExistsError) return true;
    if (error instanceof BadVersionError || error instanceof NoNodeError) return false;
    throw error;
  }
}

/**
 * Decides a transaction: commit if all participants voted yes, else abort. An earlier decision
 * remains. Any number of processes can call it at any time.
 *
 * @returns the decision; `aborted` if the transaction is missing
 */
export async function decide(
  zk: ZooKeeper,
  path: string,
  request: 'commitIfAllVoted' | 'abort',
  signal?: AbortSignal,
): Promise<TransactionOutcome> {
  for (;;) {
    signal?.throwIfAborted();
    const read = await readTransaction(zk, path, signal);
    if (read === null) return 'aborted';
    if (read.state !== 'voting') return read.state;
    const { transaction } = read;
    const votes = transaction.participants.map(yesName);
    const canCommit = request !== 'abort' && votes.every((name) => read.children.has(name));
    const checks = canCommit ? votes.map((name) => checkOf(path, name)) : [];
    const data = encode(transaction, canCommit ? 'committed' : 'aborted');
    try {
      await zk.multi([...checks, { op: 'setData', path, data, version: 0 }]);
    } catch (error) {
      if (isUnanswered(error)) await zk.connected(signal === undefined ? {} : { signal });
      else if (!(error instanceof BadVersionError || error instanceof NoNodeError)) throw error;
    }
  }
}

/** Records that a participant has carried out the decision. */
export async function markDone(
  zk: ZooKeeper,
  path: string,
  participant: string,
  acl: Acl,
): Promise<void> {
  try {
    await untilAnswered(zk, () => zk.create(childPath(path, doneName(participant)), '', { acl }));
  } catch (error) {
    if (!(error instanceof NodeExistsError || error instanceof NoNodeError)) throw error;
  }
}

/**
 * Deletes the znodes of a transaction that all participants have carried out and whose coordinator
 * knows the outcome. A committed one must not be deleted earlier, because a missing transaction
 * counts as aborted.
 *
 * @returns `deleted` if they are deleted; `unacknowledged` if only the coordinator does not know
 * the outcome yet; else `unfinished`
 */
export async function deleteIfFinished(
  zk: ZooKeeper,
  path: string,
): Promise<'deleted' | 'unfinished' | 'unacknowledged'> {
  for (;;) {
    const read = await readTransaction(zk, path);
    if (read === null) return 'deleted';
    const { children, transaction, state } = read;
    const areDone = transaction.participants.every((name) => children.has(doneName(name)));
    if (state === 'voting' || !areDone) return 'unfinished';
    if (children.has(coordinatorName)) return 'unacknowledged';
    const removals = [...children].map((name) => deleteOf(childPath(path, name)));
    try {
      await zk.multi([...removals, deleteOf(path)]);
      return 'deleted';
    } catch (error) {
      const isRace = error instanceof NoNodeError || error instanceof NotEmptyError;
      if (!isRace && !isUnanswered(error)) throw error;
    }
  }
}

/** Waits until the coordinator of a transaction knows the outcome or its session has ended. */
export async function waitForCoordinator(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const coordinator = childPath(path, coordinatorName);
  for (let isThere = true; isThere; ) {
    const read = async (watch: () => void): Promise<boolean> => {
      isThere = (await untilAnswered(zk, () => zk.exists(coordinator, { watch }))) !== null;
      return isThere;
    };
    await waitForWatch(zk, { path: coordinator, type: 'data', signal, read });
  }
}

/** The name of a participant's vote. */
export function yesName(participant: string): string {
  return `yes-${participant}`;
}

/** The name of the znode that a participant creates after it has carried out the decision. */
export function doneName(participant: string): string {
  return `done-${participant}`;
}

/** The name of the znode that exists while the coordinator waits for the outcome. */
export const coordinatorName = 'coordinator';

function checkOf(path: string, name: string): MultiOperation {
  return { op: 'check', path: childPath(path, name) };
}

function deleteOf(path: string): MultiOperation {
  return { op: 'delete', path };
}

function encode(transaction: Transaction, state: 'voting' | TransactionOutcome): string {
  const { participants, voteWithinMs, payload } = transaction;
  return JSON.stringify({ state, participants, voteWithinMs, payload: payload ?? null });
}

function decode(
  path: string,
  data: Uint8Array | null,
  token: bigint,
  children: ReadonlySet<string>,
): TransactionState {
  let read: Partial<Transaction> & { readonly state?: unknown };
  try {
    read = JSON.parse(new TextDecoder().decode(data ?? new Uint8Array(0))) as typeof read;
  } catch (cause) {
    throw undecodable(path, cause);
  }
  const { participants, voteWithinMs, payload, state } = read ?? {};
  const isNamed =
    Array.isArray(participants) && participants.every((name) => typeof name === 'string');
  if (!isNamed || typeof voteWithinMs !== 'number') throw undecodable(path);
  if (state !== 'voting' && state !== 'committed' && state !== 'aborted') throw undecodable(path);
  const transaction = { id: znodeName(path), participants, payload, voteWithinMs, token };
  return { transaction, state, children };
}

function undecodable(path: string, cause?: unknown): DataInconsistencyError {
  const message = `Cannot read the transaction ${path}: its data has another format`;
  return new DataInconsistencyError({ path, message, cause });
}
