import { recordPath, rulesRoot } from '@meerkat/engine';
import { formatZxid, isInSubtree, OpCode, type Zxid } from '@meerkat/protocol';
import {
  type Edit,
  type EditPlan,
  editsBetween,
  fitEdits,
  isProgressPath,
  isSameData,
  type LiveTree,
  type PlanNote,
  Present,
} from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import { decodeTransaction, type Transaction } from '../base/transaction.ts';
import { isOfChange, type UndoRequest } from '../base/undo-request.ts';
import type { PastZnode } from '../base/znode.ts';
import { requireElections } from '../source/elections.ts';
import { readRecords, replayRecords, type ZxidRange } from '../source/read-records.ts';
import { SubtreeTooLargeError } from '../source/replay-subtree.ts';
import { resolvePoint } from '../source/resolve-point.ts';
import type { Source } from '../source/source.ts';
import { subtreeAt } from '../source/subtree.ts';
import { revertKeys } from '../values/revert-keys.ts';
import { LaterChanges, withoutAclVersions } from './later-changes.ts';

/**
 * Plans the edits that take transactions back. Each znode goes directly from its state after them
 * to its state before them, so clients never see the states in between again.
 *
 * @throws ArchiveError when the source lacks the transactions, or they cannot be undone
 */
export async function planUndo(
  source: Source,
  tree: LiveTree,
  request: UndoRequest,
): Promise<EditPlan> {
  const throughZxid = (await resolvePoint(source, { kind: 'zxid', zxid: request.lastZxid })).zxid;
  const afterZxid = (
    await resolvePoint(source, { kind: 'zxid', zxid: (request.firstZxid - 1) as Zxid })
  ).zxid;
  const spans = await readSpans(source, { afterZxid, throughZxid }, request);
  const notes: PlanNote[] = [];
  const inverses: Edit[] = [];
  const returning: PastZnode[] = [];
  for (const [path, span] of spans) {
    if (span.before?.kind === 'ephemeral' || span.after?.kind === 'ephemeral')
      notes.push({ type: 'ephemeral', path });
    const before = unlessEphemeral(span.before);
    inverses.push(...editsBetween(path, unlessEphemeral(span.after), before));
    if (before !== undefined) returning.push(before);
  }
  if (inverses.length === 0 && notes.length > 0) {
    throw refusal(request, 'only ephemeral znodes were changed, which belong to their sessions');
  }
  const later = await LaterChanges.read(source, afterZxid, returning);
  const present = await Present.synced(tree);
  await present.read(inverses.map(({ path }) => path));
  const fitted = await fitEdits(
    inverses.map((edit) => merged(edit, present, notes)),
    present,
  );
  return { ...fitted, minimums: withoutAclVersions(later.minimums), curtain: null, notes };
}

/** A znode before its first selected change, and after its last one. */
interface Span {
  readonly before: PastZnode | undefined;
  readonly after: PastZnode | undefined;
}

async function readSpans(
  source: Source,
  range: Required<ZxidRange>,
  request: UndoRequest,
): Promise<Map<string, Span>> {
  const paths = await changedPaths(source, range, request);
  const state = await subtreeAt(source, request.path ?? '/', range.afterZxid, { paths });
  const spans = new Map<string, Span>();
  const { elections } = await replayRecords(source, range, ({ bytes, start, end }) => {
    const transaction = decodeTransaction(bytes, start, end);
    const selected = selectedPaths(transaction, request).map(
      (path) => [path, state.get(path)] as const,
    );
    state.apply(transaction);
    for (const [path, before] of new Map(selected)) {
      const span = spans.get(path) ?? { before, after: before };
      if (editsBetween(path, unlessEphemeral(span.after), unlessEphemeral(before)).length > 0) {
        throw refusal(
          request,
          `another session has changed ${path} in between. Choose a shorter range`,
        );
      }
      spans.set(path, { before: span.before, after: state.get(path) });
    }
  });
  await requireElections(source, elections);
  return spans;
}

async function changedPaths(
  source: Source,
  range: ZxidRange,
  request: UndoRequest,
): Promise<Set<string>> {
  const pathsMax = archiveLimits.undonePathsMax;
  const paths = new Set<string>();
  let keptRoot: string | undefined;
  await readRecords(source, range, ({ bytes, start, end }) => {
    const transaction = decodeTransaction(bytes, start, end);
    if (transaction.type === OpCode.closeSession && request.firstZxid === request.lastZxid) {
      throw refusal(request, 'it has ended a session. Its client creates the ephemerals again');
    }
    for (const path of selectedPaths(transaction, request)) paths.add(path);
    for (const { path } of transaction.changes) keptRoot ??= keptRootOf(path, request);
    if (paths.has('/zookeeper/config')) {
      throw refusal(
        request,
        `${formatZxid(transaction.zxid)} has changed the members. Use reconfig, or exclude it with --path`,
      );
    }
    if (paths.size > pathsMax) {
      const reason = `more than ${pathsMax} znodes were changed. Choose a shorter range`;
      throw new SubtreeTooLargeError(refusal(request, reason).message);
    }
  });
  if (paths.size > 0) return paths;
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
function merged(edit: Edit, present: Present, notes: PlanNote[]): Edit {
  const { path } = edit;
  const data = present.znodes.get(path)?.data;
  if (edit.type !== 'set' || data === undefined) return edit;
  if (isSameData(path, data, edit.from) || isSameData(path, data, edit.to)) return edit;
  const reverted = revertKeys(edit.to, edit.from, data);
  if (reverted === null) return edit;
  if (reverted.keys.length === 0) return { ...edit, from: data, to: data };
  notes.push({ type: 'merged', path, keys: reverted.keys });
  return { ...edit, from: data, to: reverted.data };
}

function unlessEphemeral(znode: PastZnode | undefined): PastZnode | undefined {
  return znode?.kind === 'ephemeral' ? undefined : znode;
}

function refusal({ firstZxid, lastZxid }: UndoRequest, reason: string): ArchiveError {
  return new ArchiveError(`Cannot undo ${zxidRangeText(firstZxid, lastZxid)}: ${reason}.`);
}

/** Returns `0x5..0x9`, or one zxid if both are equal. */
export function zxidRangeText(first: Zxid, last: Zxid): string {
  return first === last ? formatZxid(first) : `${formatZxid(first)}..${formatZxid(last)}`;
}
