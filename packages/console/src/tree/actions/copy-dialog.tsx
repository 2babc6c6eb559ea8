import type { ImportReport, MultiOperation, Znode } from '@meerkat/api';
import { useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { normalisePath } from '../../base/paths.ts';
import { linkTo } from '../../base/route.ts';
import { t } from '../../language/translate.ts';
import { WriteDialog } from '../../widgets/dialog.tsx';
import { Field } from '../../widgets/fields.tsx';
import { Notice } from '../../widgets/status.tsx';
import { Report } from './report.tsx';
import {
  applyMove,
  type Export,
  exportSubtree,
  importSubtree,
  planMove,
  skippedText,
} from './transfer.ts';

interface Plan {
  readonly path: string;
  readonly source: Export;
  readonly report: ImportReport;
  readonly move: MultiOperation[] | undefined;
}

/** Copies or moves a subtree with its ACLs, after a preview. */
export function CopyDialog(props: { znode: Znode; isMove: boolean; onClose: () => void }) {
  const { isMove, onClose } = props;
  const from = props.znode.path;
  const [typed, setTyped] = useState(from);
  const [lastPlan, setPlan] = useState<Plan>();
  const path = normalisePath(typed);
  const plan = lastPlan?.path === path ? lastPlan : undefined;
  const isReady = plan?.report.conflicts === 0;
  const preview = async () => {
    const source = await exportSubtree(from);
    const move = isMove ? await planMove(source, from, path) : undefined;
    setPlan({
      path,
      source,
      move,
      report: await importSubtree(source.text, { path, dryRun: true }),
    });
  };
  const apply = async (ready: Plan) => {
    // After a failure, the next step is a new preview.
    setPlan(undefined);
    if (ready.move) await applyMove(ready.move, from, path);
    else {
      const report = await importSubtree(ready.source.text, { path });
      if (!report.applied) return setPlan({ ...ready, report });
    }
    onClose();
    navigate(linkTo('tree', { path }));
  };
  const verb = isMove ? t('Move') : t('Copy');
  const skipped = plan && skippedText(plan.source.counts);
  return (
    <WriteDialog
      title={`${verb} ${from}`}
      submitText={isReady ? verb : t('Preview')}
      canSubmit={path !== from}
      onSubmit={isReady ? () => apply(plan) : preview}
      onClose={onClose}
    >
      <Field label={t('New path')} value={typed} onInput={setTyped} />
      {plan && <Report report={plan.report} />}
      {skipped && <Notice tone="warning">{skipped}</Notice>}
    </WriteDialog>
  );
}
