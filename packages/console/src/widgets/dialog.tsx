import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { useWriteButton } from '../data/access.ts';
import type { Job } from '../data/job.ts';
import { useAction } from '../data/use-action.ts';
import { t } from '../language/translate.ts';
import { Button, ignoreHeldEnter } from './buttons.tsx';
import { Failure } from './failure.tsx';
import { Progress } from './job-progress.tsx';
import { type DialogProps, Modal } from './modal.tsx';
import { Notice } from './status.tsx';

/** A modal dialog in the language of the console. */
export function Dialog(props: DialogProps) {
  return <Modal {...props} closeLabel={t('Close')} />;
}

interface FormDialogProps extends DialogProps {
  submitText: string;
  isDangerous?: boolean;
  canSubmit?: boolean;
  /** A failure is shown in the dialog. */
  onSubmit: (job: Job) => Promise<void>;
}

/**
 * A dialog with a form and its two buttons. Cancel stops a running job, whose answer it then shows.
 */
export function FormDialog({ canSubmit = true, ...props }: FormDialogProps) {
  const action = useAction();
  const submit = (event: Event) => {
    event.preventDefault();
    action.run(props.onSubmit);
  };
  const cancel = () => void (action.cancel() || props.onClose());
  return (
    <Dialog title={props.title} onClose={props.onClose}>
      <form
        class="stack"
        aria-busy={action.isRunning}
        onSubmit={submit}
        onKeyDown={ignoreHeldEnter}
      >
        {props.children}
        <Progress action={action} />
        <Failure error={action.error} />
        <div class="controls end">
          <Button onClick={cancel}>{t('Cancel')}</Button>
          <Button look={props.isDangerous ? 'danger' : 'primary'} disabled={!canSubmit}>
            {props.submitText}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** A form that changes something. It cannot be submitted once "Allow changes" has ended. */
export function WriteDialog({ canSubmit = true, children, ...props }: FormDialogProps) {
  const { disabled, label } = useWriteButton();
  return (
    <FormDialog {...props} canSubmit={canSubmit && !disabled}>
      {children}
      {disabled && <Notice tone="warning">{label}</Notice>}
    </FormDialog>
  );
}

/** A button that changes something after a dialog has described the effect. */
export function ConfirmedButton(props: {
  text: string;
  onConfirm: () => Promise<unknown>;
  children: ComponentChildren;
}) {
  const { text } = props;
  const [isAsking, setAsking] = useState(false);
  const close = () => setAsking(false);
  return (
    <>
      <Button {...useWriteButton()} onClick={() => setAsking(true)}>
        {text}
      </Button>
      {isAsking && (
        <WriteDialog
          title={text}
          submitText={text}
          isDangerous
          onSubmit={() => props.onConfirm().then(close)}
          onClose={close}
        >
          <p>{props.children}</p>
        </WriteDialog>
      )}
    </>
  );
}
