import type { ImportReport, Znode } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { normalisePath } from '../../base/paths.ts';
import { linkTo, withQuery } from '../../base/route.ts';
import type { Job } from '../../data/job.ts';
import { send } from '../../data/request.ts';
import { t } from '../../language/translate.ts';
import { WriteDialog } from '../../widgets/dialog.tsx';
import { Field } from '../../widgets/fields.tsx';
import { Notice } from '../../widgets/status.tsx';
import { Report } from './report.tsx';
import { skippedText, useTransfer } from './transfer.ts';

/** Copies or moves a subtree with its ACLs, after a preview. */
export function CopyDialog(props: { znode: Znode; isMove: boolean; onClose: () => void }) {
  const { isMove, onClose } = props;
  const from = props.znode.path;
  const [typed, setTyped] = useState(from);
  const to = normalisePath(typed);
  const { report, isReady, submit } = useTransfer(to, (parameters, job) => {
    const url = withQuery(isMove ? '/move' : '/copy', { from, to, ...parameters });
    return send<ImportReport>('POST', url, {}, job.headers());
  });
  const onSubmit = async (job: Job) => {
    if (!(await submit(job))) return;
    onClose();
    navigate(linkTo('tree', { path: to }));
  };
  const verb = isMove ? t('Move') : t('Copy');
  const skipped = report && skippedText({ ephemerals: report.ephemerals, unreadable: 0 });
  return (
    <WriteDialog
      title={`${verb} ${from}`}
      submitText={isReady ? verb : t('Preview')}
      canSubmit={to !== from}
      onSubmit={onSubmit}
      onClose={onClose}
    >
      <Field label={t('New path')} value={typed} onInput={setTyped} />
      {report && <Report report={report} />}
      {skipped && <Notice tone="warning">{skipped}</Notice>}
    </WriteDialog>
  );
}
