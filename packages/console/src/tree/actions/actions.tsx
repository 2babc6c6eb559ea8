import type { Znode } from '@meerkat/api';
import { isInSubtree } from '@meerkat/protocol';
import { useState } from 'preact/hooks';
import { setParameters } from '../../base/navigation.ts';
import { useShortcuts } from '../../base/shortcuts.ts';
import { beginDraft } from '../../content/draft.ts';
import { useWriteButton } from '../../data/access.ts';
import type { Job } from '../../data/job.ts';
import { type Action, useAction } from '../../data/use-action.ts';
import { t } from '../../language/translate.ts';
import { Button } from '../../widgets/buttons.tsx';
import { Failure } from '../../widgets/failure.tsx';
import { Progress } from '../../widgets/job-progress.tsx';
import { Notice } from '../../widgets/status.tsx';
import { CopyDialog } from './copy-dialog.tsx';
import { CreateDialog } from './create-dialog.tsx';
import { DeleteDialog } from './delete-dialog.tsx';
import { download } from './download.ts';
import { ImportDialog } from './import-dialog.tsx';
import { type ExportCounts, exportSubtree, skippedText } from './transfer.ts';

/** The buttons that act on a znode, and their dialogs. */
export function Actions({ znode }: { znode: Znode }) {
  const { path } = znode;
  const [dialog, setDialog] = useState<'create' | 'copy' | 'move' | 'import' | 'delete'>();
  const [exported, setExported] = useState<ExportCounts>();
  const action = useAction();
  const write = useWriteButton();
  const editing = useWriteButton(znode.permissions.includes('w'));
  const creating = useWriteButton(znode.permissions.includes('c'));
  const isKept = !write.disabled && (path === '/' || isInSubtree(path, '/zookeeper'));
  const removing = isKept
    ? { disabled: true, label: t('This znode belongs to the server.') }
    : write;
  const edit = () => {
    if (editing.disabled) return;
    setParameters({ tab: undefined });
    beginDraft(znode);
  };
  const saveExport = async (job: Job) => {
    setExported(undefined);
    const result = await exportSubtree(path, job).catch((error: unknown) => {
      if (!job.isCancelled) throw error;
    });
    if (!result || job.isCancelled) return;
    download(path, 'jsonl', result.text);
    setExported(result.counts);
  };
  useShortcuts({ e: edit });
  const props = { znode, onClose: () => setDialog(undefined) };
  return (
    <>
      <div class="controls">
        <Button {...editing} icon="edit" onClick={edit}>
          {t('Edit')}
        </Button>
        <Button {...creating} icon="add" onClick={() => setDialog('create')}>
          {t('New child')}
        </Button>
        <Button {...write} icon="copy" onClick={() => setDialog('copy')}>
          {t('Copy')}
        </Button>
        <Button {...removing} icon="arrow" onClick={() => setDialog('move')}>
          {t('Move')}
        </Button>
        <Button icon="download" onClick={() => action.run(saveExport)}>
          {t('Export')}
        </Button>
        <Button {...write} icon="upload" onClick={() => setDialog('import')}>
          {t('Import')}
        </Button>
        <Button {...removing} icon="remove" onClick={() => setDialog('delete')}>
          {t('Delete')}
        </Button>
        <small>{write.label}</small>
      </div>
      <ExportState action={action} exported={exported} />
      {dialog === 'create' && <CreateDialog {...props} />}
      {(dialog === 'copy' || dialog === 'move') && (
        <CopyDialog {...props} isMove={dialog === 'move'} />
      )}
      {dialog === 'import' && <ImportDialog {...props} />}
      {dialog === 'delete' && <DeleteDialog {...props} />}
    </>
  );
}

function ExportState(props: { action: Action; exported: ExportCounts | undefined }) {
  const { action, exported } = props;
  return (
    <>
      {action.progress && (
        <div class="controls">
          <Progress action={action} />
          <Button onClick={action.cancel}>{t('Cancel')}</Button>
        </div>
      )}
      <Failure error={action.error} />
      {exported && (
        <Notice tone={exported.unreadable > 0 ? 'warning' : 'ok'}>
          {t('Exported {count} {count|znode|znodes}.', { count: exported.znodes })}{' '}
          {skippedText(exported)}
        </Notice>
      )}
    </>
  );
}
