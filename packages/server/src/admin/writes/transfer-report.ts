import type { ImportEntry, ImportReport } from '@meerkat/api';
import { counted } from '@meerkat/api/text';
import type { EditConflict, Preview } from '@meerkat/subtree';
import { ApiError } from '../base/api-error.ts';
import { firstNames } from '../znodes/first-names.ts';

/** Returns the report of an import, a copy or a move that is not written yet. */
export function reportOf(preview: Preview, digest: string): ImportReport {
  const { counts, paths, conflicts, conflictCount, isExact } = preview;
  const listed = firstNames(conflicts.map(({ path }) => path)).length;
  const entries = (action: ImportEntry['action'], all: readonly string[]): ImportEntry[] =>
    firstNames(all).map((path) => ({ path, action }));
  return {
    applied: false,
    created: counts.create,
    changed: counts.set,
    unchanged: preview.noteCount('unchanged'),
    ephemerals: preview.noteCount('ephemeral'),
    conflicts: conflictCount,
    entries: [
      ...conflicts.slice(0, listed).map(({ path, name, reason }): ImportEntry => {
        return { path, action: 'conflict', ...(name && { reason: name }), detail: reason };
      }),
      ...entries('change', paths.set).map((entry): ImportEntry => {
        const values = preview.changes.get(entry.path);
        return { ...entry, ...(values && { present: values[0], imported: values[1] }) };
      }),
      ...entries('create', paths.create),
    ],
    notes: preview.noteTexts,
    isExact,
    digest,
  };
}

/** Returns the error for a report with conflicts. It has the fields of the report too. */
export function refusedReport({ path, reason }: EditConflict, report: ImportReport): ApiError {
  const message = `Cannot write because of ${counted(report.conflicts, 'conflict')}: ${path} ${reason}.`;
  const details = { ...report, path };
  return new ApiError('CONFLICT', message, 'The field entries lists the conflicts.', { details });
}
