import { recordPath, rulesRoot } from '@meerkat/engine';
import { formatZxid, isInSubtree, OpCode, PathSet, type Zxid } from '@meerkat/protocol';
import {
  type Edit,
  editsBetween,
  isProgressPath,
  isSameData,
  type LiveZnode,
  type PlanNote,
  type Repair,
  type Scratch,
  type WantedZnode,
} from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { decodeTransaction, type Transaction } from '../base/transaction.ts';
import { isOfChange, type UndoRequest } from '../base/undo-request.ts';
import { requireElections } from '../source/elections.ts';
import { readRecords, replayRecords, type ZxidRange } from '../source/read-records.ts';
import { resolvePoint } from '../source/resolve-point.ts';
import type { Source } from '../source/source.ts';
import { revertKeys } from '../values/revert-keys.ts';
import { PathFilter } from './path-filter.ts';
import { type PastState, ZnodeHistories } from './znode-histories.ts';

/**
 * Returns the repair that takes transactions back. Each znode goes directly from its state after
 * them to its state before them, so clients never see the states in between again.
 *
 * @throws ArchiveError when the source lacks the transactions, or they cannot be undone. The
 *   znodes of the repair throw it too
 */
export async function planUndo(
  source: Source,
  scratch: Scratch,
  request: UndoRequest,
): Promise<Repair> {
  const throughZxid = (await resolvePoint(source, { kind: 'zxid', zxid: request.lastZxid })).zxid;
  const afterZxid = (
    await resolvePoint(source, { kind: 'zxid', zxid: (request.firstZxid - 1) as Zxid })
  ).zxid;
  const range = { afterZxid, throughZxid };
  const changed = await changedPaths(source, range, request);
  const isWanted = (path: string): boolean => changed.mayHave(path);
  const histories = new ZnodeHistories(scratch);
  await histories.readTarget(source, request.path ?? '/', afterZxid, isWanted);
  const { elections } = await replayRecords(source, range, ({ bytes, start, end }) => {
    const transaction = decodeTransaction(bytes, start, end);
    const selected = new PathSet(selectedPaths(transaction, request));
    const roleOf = (path: string) => (selected.has(path) ? 'selected' : 'other');
    histories.add(transaction, (path) => selected.has(path) || isWanted(path), roleOf);
  });
  await requireElections(source, elections);
  await histories.readLater(source, throughZxid, isWanted);
  return { znodes: inverses(histories, request), curtain: null, adapt: merged };
}

function* inverses(histories: ZnodeHistories, request: UndoRequest): Generator<WantedZnode> {
  let [hasEdits, hasEphemerals] = [false, false];
  const isSame = (path: string, a: PastState | undefined, b: PastState | undefined): boolean =>
    editsBetween(path, unlessEphemeral(a), unlessEphemeral(b)).length === 0;
  for (const { path, span, isInterrupted, minimum } of histories.take(isSame)) {
    if (span === undefined) continue;
    if (isInterrupted) {
      const reason = `another session has changed ${path} in between. Choose a shorter range`;
      throw refusal(request, reason);
    }
    const isEphemeral = span.before?.kind === 'ephemeral' || span.after?.kind === 'ephemeral';
    const before = unlessEphemeral(span.before);
    const edits = editsBetween(path, unlessEphemeral(span.after), before);
    hasEdits ||= edits.length > 0;
    hasEphemerals ||= isEphemeral;
    yield {
      path,
      edits,
      notes: isEphemeral ? [{ type: 'ephemeral', path }] : [],
      // Each step of an ACL version would be a transaction of its own.
      minimum: before && { ...minimum, aversion: 0 },
    };
  }
  if (hasEphemerals && !hasEdits)
    throw refusal(request, 'only ephemeral znodes were changed, which belong to their sessions');
}

async function changedPaths(
  source: Source,
  range: ZxidRange,
  request: UndoRequest,
): Promise<PathFilter> {
  const paths = new PathFilter();
  let hasPaths = false;
  let keptRoot: string | undefined;
  await readRecords(source, range, ({ bytes, start, end }) => {
    const transaction = decodeTransaction(bytes, start, end);
    if (transaction.type === OpCode.closeSession && request.firstZxid === request.lastZxid) {
      throw refusal(request, 'it has ended a session. Its client creates the ephemerals again');
    }
    const selected = selectedPaths(transaction, request);
    for (const path of selected) paths.add(path);
    hasPaths ||= selected.length > 0;
    for (const { path } of transaction.changes) keptRoot ??= keptRootOf(path, request);
    if (selected.includes('/zookeeper/config')) {
      throw refusal(
        request,
        `${formatZxid(transaction.zxid)} has changed the members. Use reconfig, or exclude it with --path`,
      );
    }
  });
  if (hasPaths) return paths;
  if (keptRoot !== undefined && isInSubtree(keptRoot, request.path ?? '/')) {
    throw refusal(
      request,
      `an undo leaves ${keptRoot} alone, so that removed users stay out. To take that back, pass --path ${keptRoot}`,
    );
  }
  throw refusal(
    request,
    'no selected znode was changed. Find the zxid in the history of the znode',
  );
}

function selectedPaths(transaction: Transaction, request: UndoRequest): string[] {
  if (!isOfChange(request, transaction)) return [];
  return transaction.changes
    .map(({ path }) => path)
    .filter(
      (path) =>
        isInSubtree(path, request.path ?? '/') &&
        keptRootOf(path, request) === undefined &&
        !isProgressPath(path),
    );
}

/** The rules and the record go back only if the request names them: a removed user would get in. */
function keptRootOf(path: string, request: UndoRequest): string | undefined {
  return [rulesRoot, recordPath].find(
    (root) => isInSubtree(path, root) && !isInSubtree(request.path ?? '/', root),
  );
}

/** Returns an edit that keeps later changes of other JSON keys, if there are any, and notes it. */
function merged(edit: Edit, znode: LiveZnode | undefined, notes: PlanNote[]): Edit {
  const { path } = edit;
  const data = znode?.data;
  if (edit.type !== 'set' || data === undefined) return edit;
  if (isSameData(path, data, edit.from) || isSameData(path, data, edit.to)) return edit;
  const reverted = revertKeys(edit.to, edit.from, data);
  if (reverted === null) return edit;
  if (reverted.keys.length === 0) return { ...edit, from: data, to: data };
  notes.push({ type: 'merged', path, keys: reverted.keys });
  return { ...edit, from: data, to: reverted.data };
}

function unlessEphemeral(znode: PastState | undefined): PastState | undefined {
  return znode?.kind === 'ephemeral' ? undefined : znode;
}

function refusal({ firstZxid, lastZxid }: UndoRequest, reason: string): ArchiveError {
  return new ArchiveError(`Cannot undo ${zxidRangeText(firstZxid, lastZxid)}: ${reason}.`);
}

/** Returns `0x5..0x9`, or one zxid if both are equal. */
export function zxidRangeText(first: Zxid, last: Zxid): string {
  return first === last ? formatZxid(first) : `${formatZxid(first)}..${formatZxid(last)}`;
}
