import type { ImportReport } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { withQuery } from '../../base/route.ts';
import { failConfirmed, type Job } from '../../data/job.ts';
import { RequestError, request } from '../../data/request.ts';
import { t } from '../../language/translate.ts';

/** The numbers in the last line of an export. */
export interface ExportCounts {
  readonly znodes: number;
  readonly ephemerals: number;
  readonly unreadable: number;
}

/** Returns the JSON lines of the subtree at `path`, and their counts. */
export async function exportSubtree(
  path: string,
  job: Job,
): Promise<{ text: string; counts: ExportCounts }> {
  const text = await request(withQuery('/export', { path }), { headers: job.headers() });
  const lastLine = text.slice(text.trimEnd().lastIndexOf('\n') + 1);
  const { end } = JSON.parse(lastLine) as { end?: ExportCounts };
  if (end === undefined) throw new Error(t('The export is incomplete. Try again.'));
  return { text, counts: end };
}

/** Names the parts that an export has left out; empty if it is complete. */
export function skippedText({ ephemerals, unreadable }: Omit<ExportCounts, 'znodes'>): string {
  if (ephemerals + unreadable === 0) return '';
  return t(
    'Left out: {ephemerals} {ephemerals|ephemeral|ephemerals}, {unreadable} unreadable {unreadable|subtree|subtrees}.',
    { ephemerals, unreadable },
  );
}

/** The two steps of an import, a copy or a move. */
export interface Transfer {
  /** The preview of the present form, if there is one. */
  readonly report: ImportReport | undefined;
  /** Whether `submit` writes. */
  readonly isReady: boolean;
  /** Asks for a preview, or writes the one that is shown. Returns whether it has written. */
  readonly submit: (job: Job) => Promise<boolean>;
}

/**
 * Writes only what a preview has shown. If the znodes have changed since, it shows a new one.
 *
 * @param form changes with the input, which ends the preview
 */
export function useTransfer(
  form: unknown,
  ask: (parameters: { dryRun: true } | { digest: string }, job: Job) => Promise<ImportReport>,
): Transfer {
  const [tried, setTried] = useState<{ form: unknown; report: ImportReport }>();
  const report = tried?.form === form ? tried?.report : undefined;
  const isReady = report?.conflicts === 0;
  const submit = async (job: Job): Promise<boolean> => {
    const preview = async () => {
      setTried(undefined);
      setTried({ form, report: await ask({ dryRun: true }, job) });
    };
    if (!isReady) return preview().then(() => false);
    const result = await ask({ digest: report.digest }, job).catch((error: unknown) => {
      setTried(undefined);
      // No further failure may hide what is written.
      return failConfirmed(error, () => RequestError.of(error).body.written ?? preview());
    });
    if (result.applied) job.onWritten();
    else setTried({ form, report: result });
    return result.applied;
  };
  return { report, isReady, submit };
}
