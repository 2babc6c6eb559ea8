import type { ImportReport } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { normalisePath } from '../../base/paths.ts';
import { linkTo, withQuery } from '../../base/route.ts';
import type { Job } from '../../data/job.ts';
import { getJson, send, znodeUrl } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { Field } from '../../widgets/fields.tsx';
import { Notice } from '../../widgets/status.tsx';
import { useAcceptChanges } from './accept-changes.tsx';
import { skippedText } from './export.tsx';
import { existingPathError, requirePathCharacters } from './form-problems.ts';
import { Report } from './report.tsx';
import { useTransfer } from './transfer.ts';
import { useSubject, ZnodeDialog, type ZnodeDialogProps } from './znode-dialog.tsx';

/** Copies or moves a subtree with its ACLs, after a preview. */
export function CopyDialog({ isMove, ...props }: ZnodeDialogProps & { isMove: boolean }) {
  const subject = useSubject(props);
  const from = props.znode.path;
  const [typed, setTyped] = useState(from);
  const to = normalisePath(typed);
  const { report, refusal, isReady, submit } = useTransfer(to, async (step, job) => {
    if ('dryRun' in step) await requireFreePath(to);
    const url = withQuery(isMove ? '/move' : '/copy', { from, to, acceptChanges, ...step });
    return send<ImportReport>('POST', url, {}, { ...subject.headers, ...job.headers() });
  });
  const [acceptChanges, acceptSwitch] = useAcceptChanges(
    t('Copy each znode as it is when the copy reaches it'),
    refusal?.canAccept,
  );
  const onSubmit = async (job: Job) => {
    const result = await submit(job);
    if (result === undefined) return;
    const { changedPath, change } = result;
    job.onWritten({
      text: t(isMove ? 'Moved `{from}` to `{to}`.' : 'Copied `{from}` to `{to}`.', { from, to }),
      warning: changedPath && t('`{path}` has changed during the copy.', { path: changedPath }),
      change,
      path: from,
    });
    props.onClose();
    navigate(linkTo('tree', { path: to }));
  };
  const verb = isMove ? t('Move') : t('Copy');
  const skipped = report && skippedText({ ephemerals: report.ephemerals, unreadable: 0 });
  return (
    <ZnodeDialog
      subject={subject}
      title={`${verb} ${from}`}
      submitText={isReady ? verb : t('Preview')}
      canSubmit={to !== from}
      onSubmit={onSubmit}
    >
      <Field label={t('New path')} value={typed} onInput={setTyped} />
      {report && <Report report={report} />}
      {skipped && <Notice tone="warning">{skipped}</Notice>}
      {acceptSwitch}
    </ZnodeDialog>
  );
}

/** Leaves a path that cannot be read to the preview. */
async function requireFreePath(path: string): Promise<void> {
  requirePathCharacters(path);
  const existing = await getJson(znodeUrl(path, { acl: true })).catch(() => undefined);
  if (existing !== undefined) throw existingPathError(path);
}
