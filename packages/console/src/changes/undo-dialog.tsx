import type { UndoReport } from '@meerkat/api';
import { paragraph } from '@meerkat/api/text';
import { parentOf } from '@meerkat/protocol';
import { useEffect, useState } from 'preact/hooks';
import { useServerNow } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { navigate } from '../base/navigation.ts';
import { linkTo } from '../base/route.ts';
import { Code } from '../content/code.tsx';
import { failConfirmed, type Job } from '../data/job.ts';
import type { RequestError } from '../data/request.ts';
import type { UndoTarget } from '../data/undo-target.ts';
import { useAction } from '../data/use-action.ts';
import { formatMoment } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Choice } from '../widgets/buttons.tsx';
import { WriteDialog } from '../widgets/dialog.tsx';
import { Failure } from '../widgets/failure.tsx';
import { InexactNotice } from '../widgets/inexact-notice.tsx';
import { Progress } from '../widgets/job-progress.tsx';
import { Notice } from '../widgets/status.tsx';
import { askUndo, type Planned, planRow, type Reading, rootOf } from './plan-undo.ts';

/** Takes a change back, after the user has seen the plan. Then it shows the znode. */
export function UndoDialog({ target, onClose }: { target: UndoTarget; onClose: () => void }) {
  const [{ report, readings, whole, missing }, setPlanned] = useState<Planned>({});
  const [reading, setReading] = useState<Reading>();
  const shownPath = 'row' in target ? rootOf(target.row) : target.path;
  const path = whole ? rootOf(whole) : shownPath;
  const planning = useAction();
  const plan = (chosen: Reading | undefined) =>
    planning.run(async (job) => {
      setReading(chosen);
      setPlanned((old) => ({ ...old, report: undefined }));
      const planned = await planOf(target, chosen, job);
      setPlanned((old) => ({ ...old, ...planned }));
    });
  useEffect(() => plan(undefined), []);
  const undo = async ({ selection, digest }: UndoReport, job: Job) => {
    const { change } = await askUndo({ ...selection, apply: true, digest }, job).catch(
      (error: RequestError) => failConfirmed(error, () => plan(reading)),
    );
    job.onWritten({ text: t('The change is undone.'), change });
    onClose();
    if (path === undefined) return;
    const isGone = report?.plan.edits.some((edit) => edit.type === 'delete' && edit.path === path);
    navigate(linkTo('tree', { path: isGone ? parentOf(path) : path }));
  };
  return (
    <WriteDialog
      title={path === undefined ? t('Undo') : t('Undo the change of {path}', { path })}
      submitText={t('Undo')}
      isDangerous={Boolean(report?.plan.counts.delete) || report?.repeats !== undefined}
      canSubmit={report !== undefined && report.conflicts.length === 0 && report.plan.parts > 0}
      onSubmit={async (job) => report && undo(report, job)}
      onClose={onClose}
    >
      {whole && (
        <Notice tone="info">
          {t('{part} was deleted with {path}, and can only return with it.', {
            part: shownPath ?? '',
            path: rootOf(whole),
          })}
        </Notice>
      )}
      {readings && <Readings readings={readings} chosen={reading} onChoose={plan} />}
      <Failure error={planning.error} />
      {planning.isRunning && <div class="placeholder" />}
      <Progress action={planning} />
      {report && report.conflicts.length === 0 && <Plan {...report} />}
      {report && report.conflicts.length > 0 && (
        <Conflicts {...report} missing={missing} onLeave={onClose} />
      )}
    </WriteDialog>
  );
}

async function planOf(
  target: UndoTarget,
  reading: Reading | undefined,
  job: Job,
): Promise<Planned> {
  if (reading)
    return { report: await askUndo({ change: reading.change, path: reading.path }, job) };
  if ('row' in target) return planRow(target.row, job);
  return { report: await askUndo({ change: target.change }, job) };
}

function Readings(props: {
  readings: readonly Reading[];
  chosen: Reading | undefined;
  onChoose: (reading: Reading | undefined) => void;
}) {
  const { readings, chosen, onChoose } = props;
  const nowMs = useServerNow();
  const textOf = ({ count, time }: Reading) =>
    t('{count} {count|znode|znodes} since {time}', { count, time: formatMoment(time, nowMs) });
  return (
    <>
      <Notice tone={chosen ? 'info' : 'warning'}>
        {t(
          'This session had deleted other znodes here before. The log does not tell whether they belong to this deletion. Choose what returns.',
        )}
      </Notice>
      <Choice
        label={t('What returns')}
        value={chosen?.change ?? ''}
        options={readings.map((each) => [each.change, textOf(each)])}
        onChange={(id) => onChoose(readings.find(({ change }) => change === id))}
      />
    </>
  );
}

function Conflicts(props: UndoReport & { missing: string | undefined; onLeave: () => void }) {
  const { conflicts, missing } = props;
  const path = missing ?? conflicts[0]?.path ?? '/';
  const link = (
    <a class="button" href={linkTo('changes', { path })} onClick={props.onLeave}>
      {t('Changes of {path}', { path })}
    </a>
  );
  return (
    <>
      <Notice tone="critical" action={link}>
        {missing === undefined
          ? t('These znodes are in the way. If a later change is the cause, undo that first.')
          : t('{path} was deleted later. Undo that first.', { path })}
      </Notice>
      <Lines lines={conflicts.map((each) => `${each.path} ${each.reason}`)} />
    </>
  );
}

const verbs = { create: 'create', set: 'set', delete: 'delete', setAcl: 'set ACL' } as const;

function Plan({ plan, splitDeletion, repeats }: UndoReport) {
  const { edits, notes, lowVersions, parts } = plan;
  if (parts === 0) return <Notice tone="ok">{t('This change is already undone.')}</Notice>;
  const { create: created, set, setAcl, delete: deleted } = plan.counts;
  const changed = set + setAcl;
  const ephemerals = notes.filter(({ type }) => type === 'ephemeral').length;
  const sentences = [
    created > 0 && t('This brings back {count} {count|znode|znodes}.', { count: created }),
    changed > 0 &&
      t('This restores the earlier data or ACL of {count} {count|znode|znodes}.', {
        count: changed,
      }),
    deleted > 0 && t('This deletes {count} {count|znode|znodes}.', { count: deleted }),
    ephemerals > 0 &&
      t('{count} {count|ephemeral does|ephemerals do} not return.', { count: ephemerals }),
    notes.length > ephemerals && t('Later changes of other JSON keys stay.'),
    lowVersions.length > 0 && t('Versions will be lower than before.'),
    parts === 1
      ? t('It is one transaction: all or nothing.')
      : t('It takes {count} transactions, so clients can see a part of it.', { count: parts }),
  ];
  return (
    <>
      <Notice tone="info">
        {paragraph(
          sentences.map((each) => each || null),
          language.value,
        )}
      </Notice>
      {!plan.isExact && <InexactNotice />}
      {repeats && (
        <Notice tone="warning">
          {t('This change has already taken back {zxid}. Undoing it writes that value again.', {
            zxid: repeats,
          })}
        </Notice>
      )}
      {splitDeletion && (
        <Notice tone="warning">
          {t('This is only a part of a deletion in {path}.', splitDeletion)}
        </Notice>
      )}
      <Lines
        lines={edits.map(({ type, path }) => `${t(verbs[type])} ${path}`)}
        total={created + changed + deleted}
      />
    </>
  );
}

function Lines({ lines, total = lines.length }: { lines: readonly string[]; total?: number }) {
  const count = total - Math.min(lines.length, limits.rowsPerPage);
  const shown =
    count > 0 ? [...lines.slice(0, total - count), t('and {count} more', { count })] : lines;
  return <Code label={t('Preview')} text={shown.join('\n')} as="columns" />;
}
