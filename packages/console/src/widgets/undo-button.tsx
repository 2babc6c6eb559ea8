import { useContext } from 'preact/hooks';
import { useWriteButton, Visit } from '../data/access.ts';
import { type UndoTarget, undoTarget } from '../data/undo-target.ts';
import { t } from '../language/translate.ts';
import { Button } from './buttons.tsx';

/** Opens the dialog of an undo in place of the one that `onLeave` closes, or says why it cannot. */
export function UndoButton(props: { target: UndoTarget; text?: string; onLeave?: () => void }) {
  const { target, text = t('Undo'), onLeave } = props;
  const { visitor } = useContext(Visit);
  const write = useWriteButton();
  const mayUndo = visitor?.superuser || visitor?.writes !== 'proved';
  const state = mayUndo ? write : { disabled: true, label: t('To undo, sign in as a superuser.') };
  const open = () => {
    onLeave?.();
    undoTarget.set(target);
  };
  return (
    <Button {...state} onClick={open}>
      {text}
    </Button>
  );
}
