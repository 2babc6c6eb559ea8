import type { Deleted, DeletePreview } from '@meerkat/api';
import { parentOf } from '@meerkat/protocol';
import { useContext, useLayoutEffect, useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { linkTo, type Parameters } from '../../base/route.ts';
import { Code } from '../../content/code.tsx';
import { clusterName, Visit } from '../../data/access.ts';
import { failConfirmed, type Job } from '../../data/job.ts';
import { type RequestError, send, znodeUrl } from '../../data/request.ts';
import { useAction } from '../../data/use-action.ts';
import { formatBytes } from '../../language/format.ts';
import { t } from '../../language/translate.ts';
import { Failure } from '../../widgets/failure.tsx';
import { Field } from '../../widgets/fields.tsx';
import { Progress } from '../../widgets/job-progress.tsx';
import { Notice } from '../../widgets/status.tsx';
import { useAcceptChanges } from './accept-changes.tsx';
import { useSubject, ZnodeDialog, type ZnodeDialogProps } from './znode-dialog.tsx';

/** Deletes a subtree, after the user has seen its size and typed the name of the cluster. */
export function DeleteDialog(props: ZnodeDialogProps) {
  const { path } = props.znode;
  const subject = useSubject(props);
  const name = clusterName(useContext(Visit).server);
  const [typed, setTyped] = useState('');
  const [preview, setPreview] = useState<DeletePreview>();
  const [canAccept, setCanAccept] = useState<boolean>();
  const [acceptChanges, acceptSwitch] = useAcceptChanges(
    t('Also delete what other clients write or create here meanwhile'),
    canAccept,
  );
  const counting = useAction();
  const ask = <Answer,>(parameters: Parameters, job: Job) => {
    const url = znodeUrl(path, { recursive: true, inParts: true, ...parameters });
    const headers = { 'if-match': '*', ...subject.headers, ...job.headers() };
    return send<Answer>('DELETE', url, {}, headers);
  };
  const count = () => {
    setPreview(undefined);
    setTyped('');
    counting.run((job) =>
      ask<DeletePreview>({ dryRun: true, checkPermissions: true }, job).then(setPreview),
    );
  };
  useLayoutEffect(count, [subject.seen]);
  const remove = async (job: Job) => {
    const parameters = { digest: preview?.digest, acceptChanges };
    const { deleted, change } = await ask<Deleted>(parameters, job).catch((error: RequestError) => {
      setCanAccept(error.body.canAccept);
      return failConfirmed(error, count);
    });
    job.onWritten({
      text: t('Deleted `{path}`: {deleted} {deleted|znode|znodes}.', { path, deleted }),
      change,
      path,
    });
    props.onClose();
    navigate(linkTo('tree', { path: parentOf(path) }));
  };
  return (
    <ZnodeDialog
      subject={subject}
      title={`${t('Delete')} ${path}`}
      submitText={t('Delete')}
      isDangerous
      canSubmit={preview !== undefined && typed.trim() === name}
      onSubmit={remove}
    >
      <Failure error={counting.error} />
      {counting.isRunning && <div class="placeholder" />}
      <Progress action={counting} />
      {preview && props.present !== 'missing' && <Preview {...preview} />}
      {acceptSwitch}
      {!counting.error && (
        <Field
          label={t('To confirm, type the name of the cluster: `{name}`', { name })}
          value={typed}
          onInput={setTyped}
        />
      )}
    </ZnodeDialog>
  );
}

function Preview({ znodes, ephemerals, dataBytes, paths }: DeletePreview) {
  const count = znodes - paths.length;
  const lines = count > 0 ? [...paths, t('and {count} more', { count })] : paths;
  return (
    <>
      <Notice tone="critical">
        {t(
          'This deletes {znodes} {znodes|znode|znodes} with {size} of data, including {ephemerals} {ephemerals|ephemeral|ephemerals}. A superuser can undo it in Changes, except for the ephemerals.',
          { znodes, ephemerals, size: formatBytes(dataBytes) },
        )}
      </Notice>
      <Code label={t('Preview')} text={lines.join('\n')} as="columns" />
    </>
  );
}
