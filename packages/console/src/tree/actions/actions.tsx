import type { Znode } from '@meerkat/api';
import { isInSubtree } from '@meerkat/protocol';
import { setParameters } from '../../base/navigation.ts';
import { useShortcuts } from '../../base/shortcuts.ts';
import { beginDraft } from '../../content/draft.ts';
import { useWriteButton } from '../../data/access.ts';
import { t } from '../../language/translate.ts';
import { Button } from '../../widgets/buttons.tsx';
import type { DialogChoice } from './action-dialog.tsx';
import { ExportButton, ExportState, useExport } from './export.tsx';

/** The buttons that act on a znode. */
export function Actions(props: { znode: Znode; onOpen: (choice: DialogChoice) => void }) {
  const { znode, onOpen } = props;
  const { path } = znode;
  const exporting = useExport(path);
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
  useShortcuts({ e: edit });
  return (
    <>
      <div class="controls">
        <Button {...editing} icon="edit" onClick={edit}>
          {t('Edit')}
        </Button>
        <Button {...creating} icon="add" onClick={() => onOpen({ name: 'create' })}>
          {t('New child')}
        </Button>
        <Button {...write} icon="copy" onClick={() => onOpen({ name: 'copy' })}>
          {t('Copy')}
        </Button>
        <Button {...removing} icon="arrow" onClick={() => onOpen({ name: 'move' })}>
          {t('Move')}
        </Button>
        <ExportButton {...exporting} />
        <Button {...write} icon="upload" onClick={() => onOpen({ name: 'import' })}>
          {t('Import')}
        </Button>
        <Button {...removing} icon="remove" onClick={() => onOpen({ name: 'delete' })}>
          {t('Delete')}
        </Button>
        <small>{write.label}</small>
      </div>
      <ExportState {...exporting} />
    </>
  );
}
