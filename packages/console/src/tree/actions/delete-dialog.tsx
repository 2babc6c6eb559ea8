import type { DeletePreview, Znode } from '@meerkat/api';
import { parentOf } from '@meerkat/protocol';
import { useContext, useEffect, useState } from 'preact/hooks';
import { navigate } from '../../base/navigation.ts';
import { linkTo, type Parameters } from '../../base/route.ts';
import { Code } from '../../content/code.tsx';
import { clusterName, Visit } from '../../data/access.ts';
import { failConfirmed, type Job } from '../../data/job.ts';
import { send, znodeUrl } from '../../data/request.ts';
import { useAction } from '../../data/use-action.ts';
import { formatBytes } from '../../language/format.ts';
import { t } from '../../language/translate.ts';
import { WriteDialog } from '../../widgets/dialog.tsx';
import { Failure } from '../../widgets/failure.tsx';
import { Field } from '../../widgets/fields.tsx';
import { Progress } from '../../widgets/job-progress.tsx';
import { Notice } from '../../widgets/status.tsx';

/** Deletes a subtree, after the user has seen its size and typed the name of the cluster. */
export function DeleteDialog({ znode, onClose }: { znode: Znode; onClose: () => void }) {
  const [{ path }] = useState(znode);
  const name = clusterName(useContext(Visit).server);
  const [typed, setTyped] = useState('');
  const [preview, setPreview] = useState<DeletePreview>();
  const counting = useAction();
  const ask = <Answer,>(parameters: Parameters, job: Job) => {
    const url = znodeUrl(path, { recursive: true, inParts: true, ...parameters });
    return send<Answer>('DELETE', url, {}, { 'if-match': '*', ...job.headers() });
  };
  const count = () =>
    counting.run((job) => ask<DeletePreview>({ dryRun: true }, job).then(setPreview));
  useEffect(count, []);
  const remove = async (job: Job) => {
    await ask({ digest: preview?.digest }, job).catch((error: unknown) =>
      failConfirmed(error, () => {
        setPreview(undefined);
        setTyped('');
        count();
      }),
    );
    job.onWritten();
    onClose();
    navigate(linkTo('tree', { path: parentOf(path) }));
  };
  return (
    <WriteDialog
      title={`${t('Delete')} ${path}`}
      submitText={t('Delete')}
      isDangerous
      canSubmit={preview !== undefined && typed.trim() === name}
      onSubmit={remove}
      onClose={onClose}
    >
      <Failure error={counting.error} />
      {counting.isRunning && <div class="placeholder" />}
      <Progress action={counting} />
      {preview && <Preview {...preview} />}
      <Field
        label={t('To confirm, type the name of the cluster: `{name}`', { name })}
        value={typed}
        onInput={setTyped}
      />
    </WriteDialog>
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
