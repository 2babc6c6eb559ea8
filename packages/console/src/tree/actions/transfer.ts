import type { ImportReport } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { failConfirmed, type Job } from '../../data/job.ts';
import { RequestError } from '../../data/request.ts';

/** The two steps of an import, a copy or a move. */
export interface Transfer {
  /** The preview of the present form, if there is one. */
  readonly report: ImportReport | undefined;
  /** Why the last write of the present form has failed. */
  readonly refusal: RequestError['body'] | undefined;
  /** Whether `submit` writes. */
  readonly isReady: boolean;
  /** Asks for a preview, or writes the one that is shown. Returns the result if it has written. */
  readonly submit: (job: Job) => Promise<Partial<ImportReport> | undefined>;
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
  const [tried, setTried] = useState<Partial<Transfer> & { form: unknown }>();
  const { report, refusal } = tried !== undefined && tried.form === form ? tried : {};
  const isReady = report?.conflicts === 0;
  const submit: Transfer['submit'] = async (job) => {
    const preview = async (refusal?: Transfer['refusal']) => {
      setTried({ form, refusal });
      setTried({ form, refusal, report: await ask({ dryRun: true }, job) });
    };
    if (!isReady) return preview(refusal).then(() => undefined);
    try {
      return await ask({ digest: report.digest }, job);
    } catch (error) {
      const { body } = RequestError.of(error);
      if (body.isComplete) return body;
      if (body.code === 'CONFLICT') return void setTried({ form, report: body as ImportReport });
      setTried({ form, refusal: body });
      // No further failure may hide what is written.
      return failConfirmed(error, () => body.written ?? preview(body));
    }
  };
  return { report, refusal, isReady, submit };
}
