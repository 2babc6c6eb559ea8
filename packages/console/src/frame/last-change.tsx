import { useStore } from '../base/store.ts';
import { lastChange } from '../data/job.ts';
import { t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { Notice } from '../widgets/status.tsx';
import { UndoButton } from '../widgets/undo-button.tsx';
import { Prose } from '../widgets/values.tsx';

/** Says what the last change of a subtree in this window has written, and offers its undo. */
export function LastChange() {
  const last = useStore(lastChange);
  if (last === undefined) return null;
  const { text, warning, change, path } = last;
  const actions = (
    <>
      {change && <UndoButton target={{ change, path }} />}
      <Button
        look="quiet"
        icon="close"
        label={t('Close')}
        onClick={() => lastChange.set(undefined)}
      />
    </>
  );
  return (
    <Notice tone={warning ? 'warning' : 'ok'} isAlert={Boolean(warning)} action={actions}>
      <Prose text={warning ? `${text} ${warning}` : text} />
    </Notice>
  );
}
