import { apiLimits } from '@meerkat/api/transfer';
import { joinPaths } from '@meerkat/protocol';
import { useState } from 'preact/hooks';
import { withQuery } from '../../base/route.ts';
import type { Job } from '../../data/job.ts';
import { request } from '../../data/request.ts';
import { type Action, useAction } from '../../data/use-action.ts';
import { t } from '../../language/translate.ts';
import { Button } from '../../widgets/buttons.tsx';
import { Failure } from '../../widgets/failure.tsx';
import { Progress } from '../../widgets/job-progress.tsx';
import { Notice } from '../../widgets/status.tsx';
import { Prose } from '../../widgets/values.tsx';
import { download } from './download.ts';
import { importLimitText } from './form-problems.ts';

/** The export of a subtree, from its start to its file. */
export interface Export {
  readonly action: Action;
  readonly result: Result | undefined;
  readonly start: () => void;
  /** Saves a result that lacks unreadable subtrees. */
  readonly savePart: () => void;
}

/** The last line of an export. */
interface End {
  readonly znodes: number;
  readonly ephemerals: number;
  readonly unreadable: number;
  /** A znode that was written during the export. The file has its path below the root. */
  readonly changed?: string | undefined;
}

interface Result extends End {
  readonly file: Blob;
  readonly isSaved: boolean;
}

/** Exports the subtree at `path`; with `at`, as it was then. A part is saved only on request. */
export function useExport(path: string, at?: string): Export {
  const action = useAction();
  const [result, setResult] = useState<Result>();
  const save = (read: Result) => {
    download(path, 'jsonl', read.file);
    setResult({ ...read, isSaved: true });
  };
  const work = async (job: Job) => {
    setResult(undefined);
    const read = await readExport(path, at, job).catch((error: unknown) => {
      if (!job.isCancelled) throw error;
    });
    if (!read || job.isCancelled) return;
    if (read.unreadable > 0) setResult(read);
    else save(read);
  };
  return { action, result, start: () => action.run(work), savePart: () => result && save(result) };
}

async function readExport(path: string, at: string | undefined, job: Job): Promise<Result> {
  const url = withQuery(at ? '/past/export' : '/export', { path, at, skipUnreadable: true });
  const text = await request(url, { headers: at ? {} : job.headers() });
  const lastLine = text.slice(text.trimEnd().lastIndexOf('\n') + 1);
  const { end } = JSON.parse(lastLine) as { end?: End };
  if (end === undefined) throw new Error(t('The export is incomplete. Try again.'));
  const changed = end.changed && joinPaths(path, end.changed);
  return { ...end, changed, file: new Blob([text]), isSaved: false };
}

/** The button that begins an export. */
export function ExportButton({ start }: Export) {
  return (
    <Button icon="download" onClick={start}>
      {t('Export')}
    </Button>
  );
}

/** The progress of an export, and what its file has and lacks. */
export function ExportState({ action, result, savePart }: Export) {
  return (
    <>
      {action.progress && (
        <div class="controls">
          <Progress action={action} />
          <Button onClick={action.cancel}>{t('Cancel')}</Button>
        </div>
      )}
      <Failure error={action.error} />
      {result?.isSaved === false && (
        <Notice
          tone="warning"
          isAlert
          action={<Button onClick={savePart}>{t('Save the rest')}</Button>}
        >
          {t(
            'Nothing is saved: you cannot read {unreadable} {unreadable|subtree|subtrees}.',
            result,
          )}
        </Notice>
      )}
      {result?.isSaved && <Saved {...result} />}
    </>
  );
}

function Saved({ znodes, changed, file, ...counts }: Result) {
  const isLarge = file.size > apiLimits.importBytesMax || znodes > apiLimits.importZnodesMax;
  const sentences = [
    t('Exported {count} {count|znode|znodes}.', { count: znodes }),
    skippedText(counts),
    changed && t('`{path}` has changed during the export.', { path: changed }),
    isLarge && importLimitText(),
  ];
  return (
    <Notice tone={counts.unreadable > 0 || changed || isLarge ? 'warning' : 'ok'}>
      <Prose text={sentences.filter(Boolean).join(' ')} />
    </Notice>
  );
}

/** Names the parts that an export or a copy has left out; empty if it is complete. */
export function skippedText(counts: Pick<End, 'ephemerals' | 'unreadable'>): string {
  if (counts.ephemerals + counts.unreadable === 0) return '';
  return t(
    'Left out: {ephemerals} {ephemerals|ephemeral|ephemerals}, {unreadable} unreadable {unreadable|subtree|subtrees}.',
    counts,
  );
}
