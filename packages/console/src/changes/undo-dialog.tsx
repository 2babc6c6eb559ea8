import type { Change, ChangesPage, UndoBody, UndoReport } from '@meerkat/api';
import { paragraph } from '@meerkat/api/text';
import { isInSubtree, parentOf } from '@meerkat/protocol';
import { useContext, useEffect, useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { navigate } from '../base/navigation.ts';
import { linkTo, withQuery } from '../base/route.ts';
import { Code } from '../content/code.tsx';
import { useWriteButton, Visit } from '../data/access.ts';
import { failConfirmed, type Job } from '../data/job.ts';
import { getJson, RequestError, send, znodeUrl } from '../data/request.ts';
import { useAction } from '../data/use-action.ts';
import { language, t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { WriteDialog } from '../widgets/dialog.tsx';
import { Failure } from '../widgets/failure.tsx';
import { InexactNotice } from '../widgets/inexact-notice.tsx';
import { Progress } from '../widgets/job-progress.tsx';
import { Notice } from '../widgets/status.tsx';

/** Opens the dialog, or says why the visitor cannot undo. */
export function UndoButton({ onClick }: { onClick: () => void }) {
  const { visitor } = useContext(Visit);
  const write = useWriteButton();
  const mayUndo = visitor?.superuser || visitor?.writes !== 'proved';
  const state = mayUndo ? write : { disabled: true, label: t('To undo, sign in as a superuser.') };
  return (
    <Button {...state} onClick={onClick}>
      {t('Undo')}
    </Button>
  );
}

/** Takes a change back, after the user has seen the plan. Then it shows the znode. */
export function UndoDialog({ change, onClose }: { change: Change; onClose: () => void }) {
  const [subject, setSubject] = useState<Subject>({ change });
  const { path } = subject.change.folded ?? subject.change;
  const ask = (job: Job, body: UndoBody) => send<UndoReport>('POST', '/undo', body, job.headers());
  const [report, setReport] = useState<UndoReport>();
  const planning = useAction();
  const plan = () =>
    planning.run(async (job) => {
      const next = await subjectOf(change);
      setSubject(next);
      setReport(await ask(job, await selectionOf(next.change)));
    });
  useEffect(plan, []);
  const undo = async (shown: UndoReport, job: Job) => {
    const { selection, digest } = shown;
    const result = await ask(job, { ...selection, apply: true, digest }).catch((error: unknown) =>
      failConfirmed(error, () => {
        setReport(undefined);
        plan();
      }),
    );
    if (result.conflicts.length > 0) return setReport(result);
    job.onWritten();
    onClose();
    navigate(linkTo('tree', { path: change.type === 'create' ? parentOf(path) : path }));
  };
  return (
    <WriteDialog
      title={t('Undo the change of {path}', { path })}
      submitText={t('Undo')}
      isDangerous={Boolean(report?.plan.counts.delete) || report?.repeats !== undefined}
      canSubmit={report !== undefined && report.conflicts.length === 0 && report.plan.parts > 0}
      onSubmit={async (job) => report && undo(report, job)}
      onClose={onClose}
    >
      <Failure error={planning.error} />
      {planning.isRunning && <div class="placeholder" />}
      <Progress action={planning} />
      {subject.change !== change && (
        <Notice tone="info">
          {t('{part} was deleted with {path}, and can only return with it.', {
            part: (change.folded ?? change).path,
            path,
          })}
        </Notice>
      )}
      {report && report.conflicts.length === 0 && <Plan {...report} />}
      {report && report.conflicts.length > 0 && (
        <Conflicts {...report} missing={subject.missing} onLeave={onClose} />
      )}
    </WriteDialog>
  );
}

/** The change that a press on Undo takes back. */
interface Subject {
  readonly change: Change;
  /** The highest ancestor that a later change has deleted. */
  readonly missing?: string;
}

/** The changes of a subtree can show only a part of the deletion of an ancestor. */
async function subjectOf(change: Change): Promise<Subject> {
  const missing = await highestMissing(parentOf((change.folded ?? change).path));
  if (missing === undefined) return { change };
  const url = withQuery('/changes', { path: missing, fold: true, only: 'delete', limit: 1 });
  const [deletion] = (await getJson<ChangesPage>(url)).changes;
  const isPart =
    change.type === 'delete' &&
    deletion?.folded?.path === missing &&
    deletion.session === change.session &&
    BigInt(deletion.folded.from) <= BigInt(change.zxid);
  return isPart ? { change: deletion } : { change, missing };
}

async function highestMissing(path: string): Promise<string | undefined> {
  if (path === '/') return undefined;
  const error = await getJson(znodeUrl(path, { acl: true })).then(() => undefined, RequestError.of);
  return error?.body.code === 'NONODE'
    ? ((await highestMissing(parentOf(path))) ?? path)
    : undefined;
}

/** One transaction goes back as a whole, so a move leaves no copy. */
async function selectionOf({ zxid: to, session, folded, ...change }: Change): Promise<UndoBody> {
  const { path, from } = folded ?? { path: change.path, from: to };
  const [limited, whole] = [
    { path, from, to, session },
    { from: to, to, session },
  ];
  // The rules need their path.
  if (isInSubtree(path, '/zookeeper')) return limited;
  const countOf = async (only?: 'create') => {
    const url = withQuery('/changes', { from: to, to, only, limit: 2 });
    return (await getJson<ChangesPage>(url)).changes.length;
  };
  // The row of a move also has the deletions that its session has made there before.
  if (from !== to) return (await countOf('create')) > 0 ? whole : limited;
  // Only with a path does the server tell whether a change is itself an undo.
  return (await countOf()) === 1 ? limited : whole;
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
