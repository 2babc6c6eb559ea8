/** Finds the transactions that a press on Undo stands for, and asks the server for their plan. */
import type { Change, ChangesPage, ErrorBody, UndoBody, UndoReport } from '@meerkat/api';
import { isInSubtree, parentOf } from '@meerkat/protocol';
import { withQuery } from '../base/route.ts';
import type { Job } from '../data/job.ts';
import { getJson, RequestError, send, znodeUrl } from '../data/request.ts';

/** A beginning that the log allows for a deletion by another program. */
export type Reading = NonNullable<ErrorBody['readings']>[number];

/** The plan of an undo, or the readings between which the user has to choose first. */
export interface Planned {
  readonly report?: UndoReport | undefined;
  readonly readings?: readonly Reading[];
  /** The deletion of an ancestor, if the row is only a part of that. */
  readonly whole?: Change;
  /** The highest ancestor that a later change has deleted. */
  readonly missing?: string | undefined;
}

/** Sends `POST /undo`. */
export function askUndo(body: UndoBody, job: Job): Promise<UndoReport> {
  return send<UndoReport>('POST', '/undo', body, job.headers());
}

/** The root of the znodes of a row. */
export function rootOf(row: Change): string {
  return (row.folded ?? row).path;
}

/** Plans the undo of a row. */
export async function planRow(shown: Change, job: Job): Promise<Planned> {
  const missing = await highestMissing(parentOf(rootOf(shown)));
  const whole = missing === undefined ? undefined : await deletionWith(shown, missing);
  const row = whole ?? shown;
  const selection = await selectionOf(row);
  const isForeignDeletion = row.type === 'delete' && !row.tag && row.path === selection.path;
  const plan = (isForeignDeletion && (await planByPath(row, job))) || {
    report: await askUndo(selection, job),
  };
  return { ...plan, ...(whole ? { whole } : { missing }) };
}

/**
 * The log does not record where another program has begun a deletion, so its row is a guess. The
 * server looks further back, but only for the latest deletion of a path.
 */
async function planByPath({ path, zxid }: Change, job: Job): Promise<Planned | undefined> {
  try {
    const report = await askUndo({ path }, job);
    return report.selection.to === zxid ? { report } : undefined;
  } catch (error) {
    const { readings } = RequestError.of(error).body;
    return readings?.[1]?.change.includes(`..${zxid}@`) ? { readings } : undefined;
  }
}

/** The changes of a subtree can show only a part of the deletion of an ancestor. */
async function deletionWith(row: Change, ancestor: string): Promise<Change | undefined> {
  const url = withQuery('/changes', { path: ancestor, fold: true, only: 'delete', limit: 1 });
  const [deletion] = (await getJson<ChangesPage>(url)).changes;
  const isPart =
    row.type === 'delete' &&
    deletion?.folded?.path === ancestor &&
    deletion.session === row.session &&
    BigInt(deletion.folded.from) <= BigInt(row.zxid);
  return isPart ? deletion : undefined;
}

async function highestMissing(path: string): Promise<string | undefined> {
  if (path === '/') return undefined;
  const error = await getJson(znodeUrl(path, { acl: true })).then(() => undefined, RequestError.of);
  return error?.body.code === 'NONODE'
    ? ((await highestMissing(parentOf(path))) ?? path)
    : undefined;
}

/** A filter can hide one half of a move. Its transaction goes back whole, to leave no copy. */
async function selectionOf(row: Change): Promise<UndoBody> {
  const { zxid, folded, tag } = row;
  const shown = { change: folded?.change ?? zxid, path: rootOf(row) };
  // The rules need their path.
  if (isInSubtree(shown.path, '/zookeeper')) return shown;
  if (tag?.kind === 'move') return { change: shown.change };
  if ((tag && tag.kind !== 'undo') || shown.change !== zxid) return shown;
  const url = withQuery('/changes', { from: zxid, to: zxid, fold: true, limit: 2 });
  const rows = (await getJson<ChangesPage>(url)).changes;
  // Only with a path does the server tell whether a change is itself an undo.
  return rows.every((each) => isInSubtree(rootOf(each), shown.path)) ? shown : { change: zxid };
}
