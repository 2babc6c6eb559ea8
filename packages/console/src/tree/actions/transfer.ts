import type { AclEntry, ImportReport, MultiOperation, Znode } from '@meerkat/api';
import type { ExportCounts } from '@meerkat/api/transfer';
import { joinPaths } from '@meerkat/protocol';
import { limits } from '../../base/limits.ts';
import { type Parameters, withQuery } from '../../base/route.ts';
import { getJson, request, send, znodeUrl } from '../../data/request.ts';
import { t } from '../../language/translate.ts';

/** The JSON lines of an export, and the counts in its last line. */
export interface Export {
  readonly text: string;
  readonly counts: ExportCounts;
}

/** Exports the subtree at `path`. */
export async function exportSubtree(path: string): Promise<Export> {
  const text = await request(withQuery('/export', { path }));
  const lastLine = text.slice(text.trimEnd().lastIndexOf('\n') + 1);
  const { end } = JSON.parse(lastLine) as { end?: ExportCounts };
  if (end === undefined) throw new Error(t('The export is incomplete. Try again.'));
  return { text, counts: end };
}

/** Imports the lines of an export, with the parameters of `POST /import`. */
export function importSubtree(
  lines: string | ArrayBuffer,
  parameters: Parameters,
): Promise<ImportReport> {
  return send('POST', withQuery('/import', parameters), lines);
}

/** Names the parts that an export has left out; empty if it is complete. */
export function skippedText({ ephemerals, unreadable }: ExportCounts): string {
  if (ephemerals + unreadable === 0) return '';
  return t(
    'Left out: {ephemerals} {ephemerals|ephemeral|ephemerals}, {unreadable} unreadable {unreadable|subtree|subtrees}.',
    { ephemerals, unreadable },
  );
}

/**
 * Returns the operations of one transaction that moves an exported subtree. Each deletion names the
 * version whose data is copied, so a concurrent write makes the move fail instead of being lost.
 */
export async function planMove(
  { text, counts }: Export,
  from: string,
  to: string,
): Promise<MultiOperation[]> {
  const count = limits.multiOperations / 2;
  const refusal = new Error(
    t(
      'A move is one transaction of at most {count} readable znodes, none of them ephemeral or with a TTL. Copy this subtree, then delete it.',
      { count },
    ),
  );
  if (counts.znodes > count || counts.ephemerals + counts.unreadable > 0) throw refusal;
  const creations: MultiOperation[] = [];
  const deletions: MultiOperation[] = [];
  for (const line of text.trimEnd().split('\n').slice(1, -1)) {
    const { path, acl } = JSON.parse(line) as { path: string; acl?: AclEntry[] };
    const source = joinPaths(from, path);
    const { data, encoding, kind, stat } = await getJson<Znode>(znodeUrl(source));
    if (kind === 'ttl' || kind === 'ephemeral') throw refusal;
    creations.push({
      op: 'create',
      path: joinPaths(to, path),
      data,
      encoding,
      mode: kind,
      ...(acl && { acl }),
    });
    deletions.unshift({ op: 'delete', path: source, version: stat.version });
  }
  return [...creations, ...deletions];
}

/**
 * Applies a planned move if a new plan is the same. A preview can be open for minutes, and versions
 * reveal neither a new ACL nor a znode that was deleted and created again.
 */
export async function applyMove(plan: MultiOperation[], from: string, to: string): Promise<void> {
  const current = await planMove(await exportSubtree(from), from, to);
  if (JSON.stringify(current) !== JSON.stringify(plan))
    throw new Error(t('The znode has changed meanwhile.'));
  await send('POST', '/multi', plan);
}
