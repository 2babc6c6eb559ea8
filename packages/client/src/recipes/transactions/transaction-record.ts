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
import type { NodeData } from '../../operations/data.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import type { RequestOptions } from '../../requests/request.ts';
import { retry, untimed } from '../../requests/retry.ts';
import { WaitTimeoutError } from '../primitives/errors.ts';
import { waitForChange, waitForWatch, withTimeout } from '../primitives/waiting.ts';
import { unlessMissing } from '../primitives/znodes.ts';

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
  // Pipelined: the children are at least as new as the state.
  const attempt = (request: RequestOptions): Promise<[NodeData, string[]]> =>
    Promise.all([zk.getData(path, request), zk.getChildren(path, request)]);
  const read = await unlessMissing(retry(zk, attempt, signal));
  if (read === null) return null;
  const [{ data, stat }, names] = read;
  return decode(path, data, stat.czxid, new Set(names));
}

/** Waits until a transaction is decided, all participants have voted, or the time is over. */
export async function waitForVotes(
  zk: ZooKeeper,
  path: string,
  { participants, voteWithinMs }: Transaction,
  signal: AbortSignal,
): Promise<void> {
  const run = async (limited: AbortSignal): Promise<void> => {
    let isOpen = true;
    const read = async (watch: () => void): Promise<boolean> => {
      await zk.exists(path, { ...untimed, watch });
      const now = await readTransaction(zk, path, limited);
      // The last participant to vote sees all votes, and decides.
      isOpen =
        now?.state === 'voting' && !participants.every((name) => now.children.has(yesName(name)));
      return isOpen;
    };
    while (isOpen) {
      const event = await waitForWatch(zk, { path, type: 'data', signal: limited, read });
      if (event?.type === 'nodeDataChanged') return;
    }
  };
  try {
    await withTimeout(
      zk,
      { signal, timeoutMs: voteWithinMs },
      `Not all participants of ${path} voted`,
      run,
    );
  } catch (error) {
    if (!(error instanceof WaitTimeoutError) || signal.aborted) throw error;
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
    await retry(zk, (request) => zk.multi(operations, request), signal);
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
      const decision = { op: 'setData', path, data, version: 0 } as const;
      await retry(zk, (options) => zk.multi([...checks, decision], options), signal);
    } catch (error) {
      if (!(error instanceof BadVersionError || error instanceof NoNodeError)) throw error;
    }
  }
}

/** Records that a participant has carried out the decision. */
export async function markDone(
  zk: ZooKeeper,
  path: string,
  participant: string,
  { acl, signal }: { readonly acl: Acl; readonly signal: AbortSignal },
): Promise<void> {
  const create = (): Promise<string> =>
    zk.create(childPath(path, doneName(participant)), '', { ...untimed, acl });
  try {
    // A participant that is closing tries once, which spares it a second call of its handler.
    await (signal.aborted ? create() : retry(zk, create, signal));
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
      await retry(zk, (request) => zk.multi([...removals, deleteOf(path)], request));
      return 'deleted';
    } catch (error) {
      if (!(error instanceof NoNodeError || error instanceof NotEmptyError)) throw error;
    }
  }
}

/** Waits until the coordinator of a transaction knows the outcome or its session has ended. */
export async function waitForCoordinator(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  while ((await waitForChange(zk, childPath(path, coordinatorName), signal)) !== 'missing') {
    // Only a missing znode ends the wait.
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
